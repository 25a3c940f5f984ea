/** What is always reachable, and what is not: decided exactly, reported with a shortest counterexample, and never claimed of unexplored states. */

import { describe, expect, test } from 'vitest';
import twoPhaseCommit from '../../../docs/examples/two-phase-commit.ts';
import unrepaired from '../../../docs/examples/two-phase-commit-unrepaired.ts';
import { check } from '../../../model-check/check.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import type { Fact, Property, System } from '../../../model-check/system/system.ts';
import { simulate } from '../../../model-check/walks/simulate.ts';
import { compareBallots } from '../../../spec/ballot.ts';
import { PaxosConfiguration, topologyOf } from '../../../spec/model/configuration.ts';
import { createPaxosFacts, type PaxosFact } from '../../../spec/model/facts.ts';
import type { PaxosProperty } from '../../../spec/model/properties.ts';
import { paxos } from '../../../spec/model/system.ts';
import { nextRound, type ProposerState } from '../../../spec/proposer.ts';
import { budget } from '../../budget.ts';
import { byEngine, byOracle, explored } from '../compare.ts';
import { compareCounterexamples } from '../compare-counterexamples.ts';

type Bounds = Parameters<typeof PaxosConfiguration.parse>[0];

/**
 * Single-decree Paxos with one property: a choice is always reachable. `exempting` exempts a lost last
 * ballot.
 */
function choosing(bounds: Bounds, exempting: boolean) {
  const configuration = PaxosConfiguration.parse(bounds);
  const topology = topologyOf(configuration);
  const { chosen } = createPaxosFacts(topology);
  const holds = (proposals: unknown) => (proposals as unknown[]).length > 0;
  const ballots: PaxosFact = {
    name: 'ballots',
    of: topology.proposers,
    view: ({ state }) => state,
    combine: (views) => views,
  };
  /** The proposer of the highest ballot has abandoned it, and no proposer can start a higher one. */
  const isLost = (states: unknown) => {
    const proposers = topology.proposers.map(
      (id, at) => ({ id, ...(states as ProposerState[])[at] }) as ProposerState & { id: string },
    );
    const last = proposers.sort((a, b) => compareBallots(b.ballot, a.ballot))[0];
    const canStart = ({ id, ...state }: ProposerState & { id: string }) => {
      const ballot = { round: nextRound(state), proposer: id };
      return ballot.round <= (topology.bounds[id] ?? 0) && compareBallots(ballot, last?.ballot ?? null) > 0;
    };
    return last?.ballot !== null && last?.phase === 'idle' && !proposers.some(canStart);
  };
  const unless = { facts: [ballots], holds: isLost };
  const property: PaxosProperty = {
    name: 'choice-in-reach',
    kind: 'requirement',
    statement: 'From every reachable state one can be reached in which a value is chosen.',
    alwaysReachable: { facts: [chosen], holds, ...(exempting ? { unless } : {}) },
  };
  return { ...paxos(configuration), properties: [property], coverageGoals: [] };
}

const row = async (...[system, options]: Parameters<typeof check>) => {
  const { properties, counterexample, distinctStates } = await check(system, options);
  const { verdict, length, outOfReach } = properties[0] ?? {};
  return {
    verdict,
    length,
    outOfReach,
    distinctStates,
    story: counterexample?.steps.map(({ text }) => text),
  };
};

describe('a choice in single-decree Paxos', () => {
  const bounds = { acceptors: 3, proposers: 2, crashes: 1 };

  test('is unreachable from 124 states, in which a crash lost the last ballot', async () => {
    const system = choosing(bounds, false);
    const expected = {
      verdict: 'violated',
      length: 4,
      outOfReach: { states: 124, exempt: 0 },
      story: [
        'proposer p2 starts ballot 1.p2, to propose v2 (Phase 1a)',
        'proposer p2 crashes and restarts, with its durable state only',
        'acceptor a1 promises ballot 1.p2 and reports nothing accepted (Phase 1b)',
        'acceptor a2 promises ballot 1.p2 and reports nothing accepted (Phase 1b)',
      ],
    };
    expect(await row(system)).toEqual({ ...expected, distinctStates: 10_242 });
    expect(await row(system, { symmetry: true })).toEqual({ ...expected, distinctStates: 2_158 });
  });

  test('has 7,337 states to explore if crashes that lose nothing are not counted', () => {
    const search = explored(choosing(bounds, false));
    const { steps, tabulation, initials } = search;
    const open = [...initials];
    const seen = new Set(open.map(String));
    for (let locals = open.pop(); locals; locals = open.pop()) {
      const take = (taken: readonly number[]) => {
        const { crash, from, to } = tabulation.transitionOf(taken[0] as number);
        const next = search.successor(locals as Int32Array, taken);
        if ((!crash || from !== to) && seen.size < seen.add(String(next)).size) open.push(next);
      };
      steps.visit(locals, search.crashesIn(locals), {
        visitLocalStep: (transition) => take([transition]),
        visitMultiActorStep: take,
      });
    }
    expect(seen.size).toBe(7_337);
  });

  test('is reachable from every state in which the last ballot is not lost', async () => {
    const exempt = { states: 124, exempt: 124 };
    expect(await row(choosing(bounds, true))).toMatchObject({ verdict: 'holds', outOfReach: exempt });
    expect(await row(choosing(bounds, true), { symmetry: true })).toMatchObject({
      verdict: 'holds',
      outOfReach: exempt,
    });
  });

  test('is always reachable without crashes', async () => {
    const none = { states: 0, exempt: 0 };
    for (const symmetry of [false, true])
      expect(
        await row(
          choosing({ acceptors: budget({ ci: 2, night: 3 }), proposers: 2, ballots: [2, 1] }, false),
          { symmetry },
        ),
      ).toMatchObject({ verdict: 'holds', outOfReach: none });
  });

  test.each([
    { acceptors: 1, proposers: 2, crashes: 1 },
    { acceptors: 1, proposers: 2, crashes: 1, nacks: true },
    { acceptors: 1, proposers: 1, ballots: 2, crashes: 2 },
  ])('is unreachable from as many states as the reference checker finds: %o', async (small) => {
    const system = choosing(small, false);
    const counts = await byEngine(system);
    expect(counts).toEqual(byOracle(system));
    expect(counts.outOfReach['choice-in-reach']?.states).toBeGreaterThan(0);
    expect(await compareCounterexamples(system)).toBeGreaterThan(1);
  });

  test('learners are still derived, and the report says why acceptors are not', async () => {
    const system = choosing({ ...bounds, learners: 1 }, true);
    const report = await check(system, { passive: true });
    expect(report.passive?.actors).toEqual(['l1']);
    expect(report.passive?.others).toMatchObject({ a1: 'an alwaysReachable property reads it' });
    expect(report).toMatchObject({ verdict: 'holds', distinctStates: 10_242 });
    expect((await row(choosing({ ...bounds, learners: 1 }, false), { passive: true })).verdict).toBe(
      'violated',
    );
  });
});

type Walk = System<number, never, { type: 'to'; place: number }>;

/** One actor that moves on a graph. `edges` lists the successors of each node. */
function walk(edges: readonly (readonly number[])[], properties: Walk['properties']): Walk {
  return {
    name: 'walk',
    covers: [],
    actors: [
      {
        name: 'w',
        role: 'walker',
        initial: 0,
        internal: (at) => (edges[at] ?? []).map((place) => ({ type: 'to' as const, place })),
        transition: (state, event) =>
          event.type === 'to'
            ? { rule: 'to', state: event.place, send: [] }
            : { rule: null, state, send: [] },
      },
    ],
    properties,
  };
}

const where: Fact<number, never> = {
  name: 'where',
  of: ['w'],
  view: ({ state }) => state,
  combine: ([at]) => at,
};
const at = (...places: readonly number[]) => ({
  facts: [where],
  holds: (place: unknown) => places.includes(place as number),
});
const inReach = (
  goal: ReturnType<typeof at>,
  unless?: ReturnType<typeof at>,
): Property<number, never, never> => ({
  name: 'in-reach',
  kind: 'requirement',
  statement: 'The goal is always reachable.',
  alwaysReachable: { ...goal, ...(unless ? { unless } : {}) },
});

describe('alwaysReachable on small graphs', () => {
  test('holds for a cycle with an exit and is violated by a cycle without one', async () => {
    const loop = walk([[1], [2], [0, 3], []], [inReach(at(3))]);
    expect(await row(loop)).toMatchObject({ verdict: 'holds', outOfReach: { states: 0, exempt: 0 } });
    const trap = walk([[1, 3], [2], [1], [0, 4], []], [inReach(at(4))]);
    expect(await row(trap)).toMatchObject({
      verdict: 'violated',
      length: 1,
      outOfReach: { states: 2, exempt: 0 },
    });
  });

  test('is violated after the goal is left for good, unless the later states are exempt', async () => {
    expect(await row(walk([[1], [2], []], [inReach(at(1))]))).toMatchObject({
      verdict: 'violated',
      length: 2,
    });
    expect(await row(walk([[1], [2], []], [inReach(at(1), at(2))]))).toMatchObject({
      verdict: 'holds',
      outOfReach: { states: 1, exempt: 1 },
    });
  });

  test('can be violated in the initial state, and skips exempt states', async () => {
    expect(await row(walk([[1], []], [inReach(at(7))]))).toMatchObject({ verdict: 'violated', length: 0 });
    expect(await row(walk([[1], []], [inReach(at(7), at(0))]))).toMatchObject({
      verdict: 'violated',
      length: 1,
    });
  });

  test('holds on a ring of 2,000 states whose last state is the goal', async () => {
    const ring = Array.from({ length: 2_000 }, (_, place) => [(place + 1) % 2_000, (place + 700) % 2_000]);
    expect(await row(walk(ring, [inReach(at(1_999))]))).toMatchObject({ verdict: 'holds' });
  });
});

describe('the limits of alwaysReachable', () => {
  const system = walk([[1, 3], [2], [1], [0, 4], []], [inReach(at(4))]);

  test('it is incomplete if the search stops early', async () => {
    const report = await check(system, { maxStates: 2 });
    expect(report).toMatchObject({ verdict: 'incomplete', properties: [{ verdict: 'incomplete' }] });
  });

  test('it is incomplete for a system that is restricted to some runs', async () => {
    const report = await check({ ...system, restricted: 'some' });
    expect(report).toMatchObject({ verdict: 'incomplete', properties: [{ verdict: 'incomplete' }] });
    expect(report.counterexample).toBeUndefined();
  });

  test('random walks leave it incomplete, and reject it if it is selected by name', async () => {
    const report = await simulate(system, { walks: 5 });
    expect(report.verdict).toBe('incomplete');
    expect(report.properties).toMatchObject([
      { verdict: 'incomplete', notApplicable: 'a walk cannot decide what remains reachable' },
    ]);
    await expect(simulate(system, { walks: 5, properties: ['in-reach'] })).rejects.toThrow(
      'in-reach is about what remains reachable, which random walks cannot decide; use an exhaustive check',
    );
  });

  test('it is incomplete if another violation stops the search', async () => {
    const wrong: Property<number, never, never> = {
      name: 'never-1',
      kind: 'requirement',
      statement: 'It is never at 1.',
      clauses: [{ facts: [where], check: (place) => (place === 1 ? 'it is at 1' : undefined) }],
    };
    const report = await check({ ...system, properties: [...system.properties, wrong] });
    expect(report.properties.map(({ verdict }) => verdict)).toEqual(['incomplete', 'violated']);
    const whole = await check(
      { ...system, properties: [...system.properties, wrong] },
      { enough: () => false },
    );
    expect(whole.properties.map(({ verdict }) => verdict)).toEqual(['violated', 'violated']);
  });

  test('it cannot be combined with clauses in one property', async () => {
    const both = { ...inReach(at(4)), clauses: [] };
    await expect(check(walk([[1], []], [both]))).rejects.toThrow(
      'the property in-reach has clauses and alwaysReachable; split it into one property for each',
    );
  });
});

test('two-phase commit blocks, in two steps, if its coordinator does not come back', async () => {
  const [, inReachOfAll] = unrepaired.properties;
  const properties = inReachOfAll ? [inReachOfAll] : [];
  const found = await row({ ...unrepaired, properties });
  expect(found).toMatchObject({ verdict: 'violated', length: 2 });
  expect(found.story).toEqual(['r1 votes yes', 'coordinator crashes']);
  expect(await row({ ...twoPhaseCommit, properties })).toMatchObject({ verdict: 'holds' });
});

test('an interrupt leaves alwaysReachable incomplete, and resuming gives the full result', async () => {
  const system = choosing({ acceptors: 3, proposers: 2, crashes: 1 }, false);
  const whole = await check(system);
  const search = new AbortController();
  let saved: { position: unknown; words: Int32Array } | undefined;
  const interrupted = await searchSystem(system, {
    signal: search.signal,
    checkpoints: {
      every: 0,
      save: (checkpoint) => {
        const words = Int32Array.from([...checkpoint.pieces()].flatMap((piece) => [...piece]));
        saved = { position: checkpoint.position, words };
        if (checkpoint.position.cursor === checkpoint.position.states) search.abort();
      },
    },
  });
  expect(interrupted).toMatchObject({ verdict: 'incomplete', frontier: 0, stopped: 'an interrupt' });
  expect(interrupted.properties).toMatchObject([{ verdict: 'incomplete' }]);
  let from = 0;
  const resumedSearch = await searchSystem(system, {
    resume: {
      position: saved?.position as never,
      read: (into) => {
        into.set((saved as { words: Int32Array }).words.subarray(from, from + into.length));
        from += into.length;
      },
    },
  });
  expect(resumedSearch.properties).toEqual(whole.properties);
  expect(resumedSearch.counterexample).toEqual(whole.counterexample);
});
