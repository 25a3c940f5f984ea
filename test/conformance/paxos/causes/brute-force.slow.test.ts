/**
 * Compares the wrong responses of every harmful mutant with a brute-force search over all subsets of the
 * differing responses.
 */
import { describe, expect, test } from 'vitest';
import { canonical, check, exploreByReferenceUnvalidated } from '../../../../model-check/internal.ts';
import type { PaxosSystem } from '../../../../spec/index.ts';
import { describeWrongResponses } from '../../../../src/conformance/paxos/causes/describe.ts';
import {
  type DifferingResponse,
  findDifferingResponses,
} from '../../../../src/conformance/paxos/causes/differing.ts';
import { createMixedSystem } from '../../../../src/conformance/paxos/causes/mixed.ts';
import {
  type ComparedVersions,
  findWrongResponses,
  type WrongResponses,
} from '../../../../src/conformance/paxos/causes/wrong-responses.ts';
import { VectorLine } from '../../../../src/conformance/paxos/vectors/format.ts';
import { everyNth } from '../../../budget.ts';
import { caught, demonstrated, failsAt } from './gallery.ts';

test.each(everyNth(caught, 12))(
  '$name has wrong responses and fails the test vector of each',
  async (mutant) => {
    const { run, ...versions } = await demonstrated(mutant);
    const wrong = (await findWrongResponses(versions, run)) as WrongResponses;
    const { answers } = describeWrongResponses(wrong, versions.ours);
    expect(answers.length).toBeGreaterThan(0);
    for (const { actor, vector: written } of answers) {
      const vector = VectorLine.parse(written);
      expect(failsAt(versions.ours, actor, vector)).toBe(-1);
      // A lost write is not a response to an input, so no vector detects it.
      if (mutant.name !== 'send-before-write')
        expect(failsAt(versions.theirs, actor, vector)).toBeGreaterThanOrEqual(0);
    }
    for (const answer of wrong.alone ? wrong.responses : [])
      if (isOfOneTable(answer)) expect(await breaksInTable(versions, answer, run.property)).toBe(true);
  },
);

/**
 * Whether the reference actor and the mutant were in the same state, so that one response can replace the
 * other.
 */
const isOfOneTable = ({ statesBefore: before, losesLastWrite: isLost }: DifferingResponse) =>
  !isLost && canonical(before.ours) === canonical(before.theirs);

/**
 * Whether the property is violated if a single transition of the reference actor is replaced by the mutant's.
 */
async function breaksInTable(
  { ours, theirs, specification }: ComparedVersions,
  answer: DifferingResponse,
  property: string,
) {
  const state = canonical(answer.statesBefore.ours);
  const isAnswered = (at: unknown, input: unknown) =>
    canonical(at) === state && canonical(bare(input)) === canonical(bare(answer.input));
  const bare = (input: unknown) => {
    const { message } = input as { message?: object };
    return message ? { ...message, to: [] } : input;
  };
  const actors = ours.actors.map((actor, at) => {
    const other = theirs.actors[at] as typeof actor;
    const isAlike = actor.role === answer.role && (actor.role !== 'proposer' || actor.name === answer.actor);
    if (!isAlike) return actor;
    return {
      ...actor,
      transition: (...call: Parameters<typeof actor.transition>) =>
        (isAnswered(...call) ? other : actor).transition(...call),
      restart: (from: Parameters<NonNullable<typeof actor.restart>>[0]) =>
        (isAnswered(from, 'restart') ? other : actor).restart?.(from) ?? from,
    };
  });
  const { symmetry: _none, ...system } = { ...ours, actors, properties: specification.properties };
  return (await check(system as PaxosSystem, { properties: [property] })).verdict === 'violated';
}

describe('brute force over all subsets of the differing responses', () => {
  const small = caught.filter(({ smallest }) => Number(smallest.acceptors) <= 2 && !smallest.learners);

  /** The minimal sets of responses that violate the property, as bit masks over `differing`. */
  function minimal(
    { ours, theirs, specification }: ComparedVersions,
    differing: readonly DifferingResponse[],
    name: string,
  ) {
    const properties = specification.properties.filter((property) => property.name === name);
    const sets = Array.from({ length: 2 ** differing.length }, (_, bits) => bits).filter((bits) => {
      const chosen = differing.filter((_each, at) => bits & (1 << at));
      return (
        name in
        exploreByReferenceUnvalidated(
          createMixedSystem(ours, theirs, chosen, { ...specification, properties }),
        ).found
      );
    });
    return sets.filter((bits) => !sets.some((other) => other !== bits && (other & bits) === other));
  }

  /** Whether the result agrees with these sets. */
  function agrees(
    { alone, responses: answers }: WrongResponses,
    differing: readonly DifferingResponse[],
    sets: readonly number[],
  ) {
    const bits = answers.map(({ step }) => 1 << differing.findIndex((each) => each.step === step));
    const single = sets.filter((set) => (set & (set - 1)) === 0);
    if (alone) return canonical(bits) === canonical(single);
    return single.length === 0 && sets.includes(bits.reduce((sum, bit) => sum | bit, 0));
  }

  test.each(everyNth(small, 4))('finds the same wrong responses for $name', async (mutant) => {
    const { run, ...versions } = await demonstrated(mutant);
    const differing = findDifferingResponses(versions.ours, versions.theirs, run);
    const wrong = (await findWrongResponses(versions, run)) as WrongResponses;
    const sets = minimal(versions, differing, run.property);
    expect(sets).not.toContain(0);
    expect(agrees(wrong, differing, sets)).toBe(true);
    // Wrong results are noticed.
    expect(agrees({ ...wrong, responses: wrong.responses.slice(1) }, differing, sets)).toBe(false);
    expect(agrees({ ...wrong, alone: !wrong.alone }, differing, sets)).toBe(false);
  });
});
