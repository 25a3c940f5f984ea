/** What the proof assumes about the trusted functions of the log. test/proof/stand-ins.slow.test.ts compares each with Node. */
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import { createQuorums, get, getList, getNumber, getString } from '../protocol.ts';
import { checkCallback, exactly } from '../translator/library.ts';
import { call } from '../translator/operators.ts';
import type { Paths } from '../translator/paths.ts';
import type { Program } from '../translator/program.ts';
import { arrayOf, createArbitrary, STRING } from '../translator/schemas.ts';
import { and, equals, implies, ite, not, or } from '../translator/terms.ts';
import {
  asList,
  either,
  type List,
  list,
  NULL,
  native,
  number,
  object,
  opaque,
  refuse,
  single,
  string,
  termOf,
  tokenOf,
  type Value,
} from '../translator/values.ts';
import { forSlotsUpTo, hasSlot, slotOf } from './chosen.ts';
import { areChosenChanges, CHANGE_FIELDS, knowsChangeIn, membershipOf, reencode } from './memberships.ts';

type StandIn = (program: Program) => Value;

/** The lists that are sorted by slot and have one entry per slot, which the translator itself cannot tell. */
export const sortedLists = new WeakSet<Value>();

export const isSorted = (entries: List): boolean =>
  entries.parts.length === 0 ||
  sortedLists.has(entries) ||
  (entries.filteredFrom !== undefined && isSorted(entries.filteredFrom));

/** Given a sorted list, `withEntry` replaces the entry of one slot, and returns a sorted list. */
export const withEntry: StandIn = ({ library }) =>
  exactly((entries, entry) => {
    if (!isSorted(asList(entries))) refuse('withEntry of a list that may not be sorted');
    const others = library.filter(asList(entries), (each) => not(equals(slotOf(each), slotOf(entry))));
    const result = list([...others.parts, single(entry)]);
    sortedLists.add(result);
    return result;
  });

/** `withDecided` adds an entry, and may drop others of its slot. Its cache is right only if those have the same meaning. */
export const withDecided: StandIn = ({ paths, library }) =>
  exactly((entries, entry) => {
    const value = getString(entry, 'value');
    const isInSlot = (each: Value) => equals(slotOf(each), slotOf(entry));
    const meansTheSame = (other: Formula) =>
      or(equals(other, value), and(`(is-change ${value})`, equals(other, reencode(value))));
    paths.addGoals({
      'no decision is overwritten': paths.every(asList(entries), (each) =>
        implies(isInSlot(each), meansTheSame(getString(each, 'value'))),
      ),
    });
    const kept = library.filter(asList(entries), (each) =>
      or(not(isInSlot(each)), paths.createUnknown('isKept', 'Bool')),
    );
    return list([...kept.parts, single(entry)]);
  });

export const groupBySlot: StandIn = ({ paths, library }) =>
  exactly((entries) => {
    const slot = paths.createVariable('slot');
    const element = library.filter(asList(entries), (entry) => equals(slotOf(entry), slot.name));
    return list([{ variables: [slot], guard: hasSlot(asList(entries), slot.name, paths), element }]);
  });

/** `applyInTurn` is a `reduce` over some of the entries, which appends the answer of each step. */
export const applyInTurn: StandIn = ({ paths, library }) =>
  exactly((start, entries, apply) => {
    checkCallback(apply);
    const step = exactly((done, entry) => {
      const effect = paths.force(call(apply, get(done, 'state'), entry));
      if (effect.kind === 'undefined') return done;
      const answer = paths.force(get(effect, 'answer'));
      const added = answer.kind === 'undefined' ? [] : [single(answer)];
      return object({
        state: get(effect, 'state'),
        answers: list([...getList(done, 'answers').parts, ...added]),
      });
    });
    return library.reduce(
      library.takeSome(asList(entries)),
      step,
      object({ state: start, answers: list([]) }),
    );
  });

export const decodeCommand: StandIn = () =>
  exactly((encoded) => {
    const value = termOf(encoded, 'string');
    const command = object({
      client: string(`(client-of ${value})`),
      number: number(`(number-of ${value})`),
      operation: string(`(operation-of ${value})`),
    });
    return either(`(is-command ${value})`, command, NULL);
  });

export const changesIn: StandIn = () =>
  exactly((entries) => {
    const parts = asList(entries).parts.map(({ variables, guard, element }) => {
      const value = getString(element, 'value');
      const fields = CHANGE_FIELDS.map((name) => [name, opaque(`(${name}-of ${value})`)]);
      const change = object({ slot: number(slotOf(element)), ...Object.fromEntries(fields) });
      // `changesIn` validates the slot too.
      return {
        variables,
        guard: and(guard, `(is-change ${value})`, `(>= ${slotOf(element)} 1)`),
        element: change,
      };
    });
    return list(parts);
  });

export const encodeChange: StandIn = () =>
  exactly((acceptors, change) => {
    const fields = [acceptors, get(change, 'after'), get(change, 'about')];
    return string(`(encode ${fields.map(tokenOf).join(' ')})`);
  });

const quorumsOf = (era: Formula, paths: Paths): Value =>
  createQuorums(paths, (phase, quorum) => `(of${phase} ${quorum} (membership ${era}))`);

const initialQuorums = new WeakSet<Value>();

/** Returns the settings from which the following functions compute the acceptors of a slot. */
export function createMembership(paths: Paths): Record<string, Value> {
  const quorums = quorumsOf('0', paths);
  initialQuorums.add(quorums);
  return { quorums, changesAfter: number('alpha') };
}

function checkArguments(context: Value, changes: List, paths: Paths): void {
  if (!initialQuorums.has(get(context, 'quorums')) || getNumber(context, 'changesAfter') !== 'alpha')
    refuse('other initial quorums or another delay than those of the context');
  paths.addGoals({ 'the acceptors are computed from chosen changes': areChosenChanges(changes, paths) });
}

/** Returns a test of whether a slot precedes the first change of the log that the list lacks. */
function readChanges(context: Value, changes: List, paths: Paths): (slot: Formula) => Formula {
  checkArguments(context, changes, paths);
  const firstMissing = paths.createUnknown('missing');
  const isMissing = and(`(is-change (log-at ${firstMissing}))`, not(hasSlot(changes, firstMissing, paths)));
  paths.assume(implies(`(>= ${firstMissing} 1)`, isMissing));
  return (slot) => `(or (< ${firstMissing} 1) (< ${slot} ${firstMissing}))`;
}

/** Nothing is assumed about `acceptors`, which the rules use only as recipients. */
const createAcceptors = (paths: Paths): Value => createArbitrary(paths, arrayOf(STRING), 'acceptors');

/** The result has the slot's quorums if the changes are complete up to α slots earlier. */
export const membersAt: StandIn = ({ paths }) =>
  exactly((context, changes, slot) => {
    checkArguments(context, asList(changes), paths);
    const index = termOf(slot, 'number');
    const isComplete = forSlotsUpTo(`(- ${index} alpha)`, knowsChangeIn(asList(changes), paths));
    const other = paths.createUnknown('other', 'Membership');
    const quorums = createQuorums(paths, (phase, q) =>
      ite(isComplete, `(of${phase} ${q} ${membershipOf(index)})`, `(of${phase} ${q} ${other})`),
    );
    return object({
      since: number(paths.createUnknown('since')),
      acceptors: createAcceptors(paths),
      quorums,
    });
  });

/** As far as the changes are complete, the result has each era of the slots `first` to `last`. None starts after `last`. */
export const membersFrom: StandIn = ({ paths }) =>
  native((context, changes, first, last) => {
    if (!context || !changes || !first) refuse('a parameter without an argument');
    const isCompleteUpTo = readChanges(context, asList(changes), paths);
    const variable = paths.createVariable('era');
    const [era, start] = [variable.name, termOf(first, 'number')];
    const isNeeded = and(
      `(is-era ${era})`,
      `(<= (since ${start}) ${era})`,
      isCompleteUpTo(era),
      isCompleteUpTo(`(- ${start} alpha)`),
    );
    const isInForce = last ? `(or (= ${era} 0) (<= (+ ${era} alpha) ${termOf(last, 'number')}))` : 'true';
    return paths.bind([variable], () => {
      const guard = and(`(>= ${era} 0)`, isInForce, or(isNeeded, paths.createUnknown('isExtra', 'Bool')));
      const element = object({
        since: number(era),
        acceptors: createAcceptors(paths),
        quorums: quorumsOf(era, paths),
      });
      return list([{ variables: [variable], guard, element }]);
    });
  });

/** As far as the changes are complete, no era after `covered` is in force in the returned slot. */
export const lastCoveredSlot: StandIn = ({ paths }) =>
  exactly((context, state) => {
    const isCompleteUpTo = readChanges(context, getList(state, 'changes'), paths);
    const bound = paths.createUnknown('last');
    const isUncovered = and(
      '(is-era t)',
      '(> t 0)',
      `(> t ${getNumber(state, 'covered')})`,
      isCompleteUpTo('t'),
    );
    paths.assume(`(forall ((t Int)) (=> ${isUncovered} (< ${bound} (+ t alpha))))`);
    return { kind: 'limit', bound };
  });
