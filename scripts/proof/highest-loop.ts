/**
 * The translator cannot unroll a loop over a list of unknown length. `highest` in spec/proposal.ts is such a loop, so
 * the proof replaces it by its invariant: the result is a highest proposal among those seen, or null if there is none.
 */
import type { Formula } from '../../spec/verification/proofs/theory.ts';
import { get, getBallot, unlessNull } from './protocol.ts';
import { call } from './translator/operators.ts';
import { join, type Paths } from './translator/paths.ts';
import { arrayOf, conforms, createArbitrary, INT, STRING } from './translator/schemas.ts';
import { and, equals, forAll, implies, not } from './translator/terms.ts';
import {
  asList,
  isPrimitive,
  type List,
  list,
  listCases,
  NULL,
  refuse,
  type Schema,
  single,
  termOf,
  type Value,
} from './translator/values.ts';

interface LoopSummary {
  readonly result: Value;
  /** Says that each iteration keeps the invariant. The result is right only if the solver proves this. */
  readonly keepsInvariant: Formula;
}

const NOT_PROPOSALS = 'a loop over values that are not proposals';

/** Summarizes `proposals.reduce(callback, start)`. An element of `proposals` may be null. */
export function summarizeHighest(paths: Paths, proposals: List, callback: Value, start: Value): LoopSummary {
  if (start.kind !== 'null') refuse('a loop that does not start with a number or null');
  if (proposals.parts.length === 0) return { result: NULL, keepsInvariant: 'true' };
  const proposal = inferSchema(findPresentElement(proposals));
  const proposalOrNull: Schema = { type: 'nullable', inner: proposal };
  if (!conforms(proposals, arrayOf(proposalOrNull))) refuse('a loop over values of several types');

  // Run one iteration from any point of the loop.
  const seenBefore = asList(createArbitrary(paths, arrayOf(proposal), 'seen'));
  const bestBefore = createArbitrary(paths, proposalOrNull, 'best');
  const next = createArbitrary(paths, proposalOrNull, 'next');
  const bestAfter = join(paths.explore(() => call(callback, bestBefore, next)));
  if (!conforms(bestAfter, proposalOrNull)) refuse('a loop that does not select a proposal');
  const seenAfter = list([...seenBefore.parts, single(next)]);
  const keepsInvariant = forAll(
    paths.bound,
    implies(isHighest(bestBefore, seenBefore, paths), isHighest(bestAfter, seenAfter, paths)),
  );

  const result = createArbitrary(paths, proposalOrNull, 'highest');
  paths.assume(isHighest(result, proposals, paths));
  return { result, keepsInvariant };
}

/** The invariant: `best` is among the proposals and none is higher, or `best` and all elements are null. */
function isHighest(best: Value, proposals: List, paths: Paths): Formula {
  const everyProposal = (test: (proposal: Value) => Formula) =>
    paths.every(proposals, (each) => unlessNull(each, 'true', test));
  const someProposal = (test: (proposal: Value) => Formula) =>
    paths.some(proposals, (each) => unlessNull(each, 'false', test));
  const hasNoProposal = everyProposal(() => 'false');
  return unlessNull(best, hasNoProposal, (highest) =>
    and(
      everyProposal((other) => not(`(below ${getBallot(highest)} ${getBallot(other)})`)),
      someProposal((other) => areEqual(highest, other)),
    ),
  );
}

function findPresentElement({ parts }: List): Value {
  const cases = parts.flatMap(({ element }) => listCases(element));
  return cases.find(({ plain }) => plain.kind !== 'null')?.plain ?? refuse(NOT_PROPOSALS);
}

/** A proposal of the log has a slot, and one of single-decree Paxos has none, so the schema comes from an element. */
function inferSchema(value: Value): Schema {
  if (value.kind === 'string') return STRING;
  if (value.kind === 'number') return INT;
  if (value.kind !== 'object') refuse(NOT_PROPOSALS);
  const shape = new Map([...value.fields].map(([name, field]) => [name, inferSchema(field)]));
  return { type: 'object', shape };
}

/** Compares two values that have one schema from `inferSchema`. */
function areEqual(left: Value, right: Value): Formula {
  if (isPrimitive(left)) return equals(left.term, termOf(right, left.kind));
  if (left.kind !== 'object') refuse(NOT_PROPOSALS);
  return and(...[...left.fields].map(([name, field]) => areEqual(field, get(right, name))));
}
