/** Ties the proof of the replicated log to the shipped roles: each of their steps is allowed by the proved model. */
import { deepStrictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { logRoles, multiPaxos } from '../../spec/log/model/multi-paxos.ts';
import { type LogMutant, logMutants, logMutated } from '../../spec/log/mutants/index.ts';
import { withAcceptor } from '../../spec/log/mutants/mutant.ts';
import { multiPaxos as theory } from '../../spec/verification/proofs/multi-paxos-reads.ts';
import { Choices } from '../../spec/verification/random/choices.ts';
import { shippedSubjects } from '../../spec/verification/random/run.ts';
import { checkRandomRuns } from '../../src/systems/suite/random-runs.ts';
import { randomStatements } from '../../src/systems/suite/random-statements.ts';
import { budget } from '../budget.ts';
import { type LogCorrespondence, RejectedStep } from './multi-paxos-correspondence.ts';
import {
  type Bounds,
  createCorrespondence,
  followAllRuns,
  followCounterexample,
  followRandomRun,
} from './multi-paxos-runs.ts';
import { assignments, isTrue, next, parse, relation, type Structure } from './structure.ts';

const ALL_ACTIONS = new Set(theory.actions.map(({ name }) => name));
const findMutant = (name: string) => logMutants.find((mutant) => mutant.name === name) as LogMutant;
const oneReplica = { acceptors: 1, replicas: 1, learning: 'distinguished' } as const;

describe('all runs of small configurations', () => {
  const configurations: Bounds[] = [
    { acceptors: 3, leaders: 2, slots: 1, crashes: 1 },
    { acceptors: 3, leaders: 1, replicas: 1, slots: 1, crashes: 1 },
    { acceptors: 1, leaders: 2, slots: 2, crashes: 1 },
    { acceptors: 1, leaders: 2, slots: 1, election: 'asynchronous', nacks: true },
    { acceptors: 1, leaders: 2, replicas: 1, slots: 2, snapshots: true },
    { acceptors: 1, leaders: 1, replicas: 2, slots: 1, snapshots: true, catchUp: true, crashes: 1 },
    { acceptors: 1, leaders: 2, replicas: 1, slots: 1, clients: 'w,r' },
    { ...oneReplica, leaders: 2, slots: 1, clients: 'r', reconfigure: 'a2' },
    { ...oneReplica, leaders: 2, slots: 2, window: 1, commands: 1, reconfigure: 'a2' },
    ...budget<Bounds[]>({
      ci: [],
      night: [
        { acceptors: 3, leaders: 2, replicas: 1, slots: 1, crashes: 1 },
        { ...oneReplica, slots: 3, window: 2, commands: 1, crashes: 1, reconfigure: 'a2' },
      ],
    }),
  ];

  test('the shipped roles take all actions of the model, and no other steps', async () => {
    const actions: string[] = [];
    for (const bounds of configurations) {
      const tie = createCorrespondence(bounds);
      const system = multiPaxos(bounds);
      // The checker's count shows that the search of this test misses no state.
      const { distinctStates } = await check({
        ...system,
        observers: [],
        coverageGoals: [],
        properties: system.properties.filter(({ name }) => name === 'agreement'),
      });
      expect(followAllRuns(tie, system), JSON.stringify(bounds)).toBe(distinctStates);
      actions.push(...tie.actionsTaken);
    }
    expect(new Set(actions)).toEqual(ALL_ACTIONS);
  });

  test('the search finds the wrong step of a mutant', () => {
    const mutant = findMutant('leader-ballot-reused');
    expect(() =>
      followAllRuns(createCorrespondence(mutant.smallest), logMutated(mutant.smallest, mutant)),
    ).toThrow(RejectedStep);
  });
});

describe('the large random runs', () => {
  function followSample(log = logRoles) {
    const { check: logRuns, sample } = randomStatements.logRuns;
    const actions = new Set<string>();
    const play: typeof logRuns.play = (run, ...inputs) => {
      const tie = followRandomRun(run, () => logRuns.play(run, ...inputs));
      for (const action of tie.actionsTaken) actions.add(action);
      for (const [name, axiom] of Object.entries(theory.axioms))
        expect(tie.model.holds(axiom), name).toBe(true);
    };
    return {
      actions,
      ...checkRandomRuns(
        { ...logRuns, play },
        { ...sample, maxShrinkingSteps: 0 },
        { ...shippedSubjects, log },
      ),
    };
  }

  test('satisfy the axioms, take all actions of the model, and take no other steps', () => {
    const { verdict, wrong, actions, sample } = followSample();
    expect({ verdict, wrong, actions }).toEqual({ verdict: 'holds', actions: ALL_ACTIONS });
    expect(sample?.steps).toBeGreaterThan(50_000);
  });

  test('show a leader that takes its window for α', () => {
    const { rules } = logRoles.leader;
    const leader: typeof logRoles.leader = {
      ...logRoles.leader,
      rules: Object.fromEntries(
        Object.entries(rules).map(([name, rule]) => [
          name,
          (context, state, event) =>
            rule({ ...context, changesAfter: context.changesAfter && context.window }, state, event),
        ]),
      ),
    };
    expect(followSample({ ...logRoles, leader }).wrong).toContain('the model does not allow "Phase 2a"');
  });

  test('show a wrong step that violates no requirement', () => {
    const keepsTruncatedVotes = withAcceptor(logRoles, {
      forget: (context, state, event) => {
        const effect = logRoles.acceptor.rules['forget']?.(context, state, event);
        return effect && { ...effect, state: { ...effect.state, accepted: state.accepted } };
      },
    });
    expect(followSample(keepsTruncatedVotes).wrong).toContain("the model disagrees with an acceptor's votes");
  });
});

describe('the counterexample of each unsafe mutant', () => {
  /** These mutants apply the right log wrongly, or give a wrong reply. The proof does not speak of either. */
  const WRONG_RESULTS = [
    'applied-twice',
    'sessions-not-durable',
    'machine-not-durable',
    'snapshot-without-sessions',
    'read-at-any-replica',
    'retry-answered-anew',
    'overtaken-retry-answered',
    'answered-before-applied',
  ];
  /** The counterexamples of these mutants show a lack of progress or a skipped precaution, but no wrong result. */
  const NO_WRONG_RESULTS = [
    'waits-for-all',
    'deposer-forgotten',
    'repetition-refused',
    'decision-ignored',
    'proposal-forgotten',
    'window-exceeded',
    'waits-ever-longer',
    'read-before-change-is-decided',
    'one-report-at-a-time',
    'silent-leader',
    'one-read-at-a-time',
    'learned-in-silence',
    'deposed-leader-stays',
    'stale-heartbeat-obeyed',
    'last-truncated-slot-not-supplied',
    'removed-member-deposes',
    'votes-left-uncounted',
    'decision-announced-once',
    'truncation-announced-once',
  ];
  const gallery: { name: string; harmless: boolean; smallest: { story: { property: string } } }[] =
    JSON.parse(readFileSync('spec/log/mutants/gallery.json', 'utf8')).mutants;

  test.each(gallery.filter(({ harmless }) => !harmless))('$name', async ({ name, smallest: { story } }) => {
    const mutant = findMutant(name);
    const system = logMutated(mutant.smallest, mutant);
    const { counterexample } = await check(system, { properties: [story.property] });
    if (!counterexample) throw new Error(`${name} does not violate ${story.property}`);
    const follow = () => followCounterexample(createCorrespondence(mutant.smallest), system, counterexample);
    if ([...WRONG_RESULTS, ...NO_WRONG_RESULTS].includes(name)) expect(follow).not.toThrow();
    else expect(follow).toThrow(RejectedStep);
  });
});

/** Returns the model's state in the form of structure.ts. A sort has the elements that facts or `given` mention. */
function toStructure({ model, universe }: LogCorrespondence, given: Structure['sorts']): Structure {
  const sorts: Record<string, readonly string[]> = { ...given };
  const relations: Record<string, Set<string>> = {};
  for (const [sort, elements] of Object.entries(universe.sorts)) sorts[sort] = elements.map(String);
  for (const [name, signature] of Object.entries({ ...theory.fixed, ...theory.state })) {
    const parameters = parse(`(${signature})`) as [string, string][];
    const computed = universe.computed[name];
    const tuples = computed
      ? assignments({ sorts, relations }, parameters)
          .map(Object.values)
          .filter((terms) => computed(...(terms.map(Number) as never[])))
      : model.list(name).map((terms) => terms.map(String));
    relations[name] = relation(tuples);
    for (const [index, [, sort]] of parameters.entries())
      sorts[sort] = [...new Set([...(sorts[sort] ?? []), ...tuples.map((terms) => terms[index])])];
  }
  return { sorts, relations };
}

test('the interpreter starts in the initial state, and agrees with the brute-force evaluator on random actions', () => {
  const tie = createCorrespondence({ ...oneReplica, acceptors: 2, leaders: 2, slots: 1, reconfigure: 'a2' });
  const sorts = { Value: ['no-op', 'x'], Replica: ['r1', 'r2'], Read: ['x1', 'x2', 'x3'] };
  for (const value of sorts.Value) tie.model.add('yields', 'initial', 1, value, 'initial');
  const start = toStructure(tie, sorts);
  expect(isTrue(start, parse(theory.initially))).toBe(true);

  const taken = new Set<string>();
  const choose = new Choices([1, 2, 3, 4, 5, 6]);
  const walk = () => {
    let before = start;
    for (let count = 0; count < 400; count++) {
      const action = choose.pick(theory.actions);
      const ways = assignments(before, parse(`(${action.parameters})`));
      const enabled = ways.filter((way) => action.guard.every((guard) => isTrue(before, parse(guard), way)));
      const way = choose.pick(enabled.length > 0 && choose.oneIn(2) ? enabled : ways);
      const given = Object.entries(way).map(([name, text]) => [
        name,
        /^\d+$/.test(text) ? Number(text) : text,
      ]);
      expect(tie.model.take(action.name, Object.fromEntries(given)), action.name).toBe(enabled.includes(way));
      if (!enabled.includes(way)) continue;
      taken.add(action.name);
      const after = toStructure(tie, sorts);
      deepStrictEqual(after.relations, next(theory, action, before, way));
      before = after;
    }
  };
  for (let count = 0; count < 5; count++) tie.model.tentatively(walk);
  expect(taken).toEqual(ALL_ACTIONS);
  expect(toStructure(tie, sorts)).toEqual(start);
});

test('a replica may spell a change anew when it installs a snapshot, but may not alter the change', () => {
  const follow = (installed: string) => {
    const tie = createCorrespondence({ ...oneReplica, replicas: 2, leaders: 1, slots: 1, reconfigure: 'a2' });
    tie.model.add('learned', 'r1', 1, 'acceptors=a3,a2');
    tie.model.add('snapshot', 'r1', 1);
    const log = { applied: 1, truncated: 1, machine: '', sessions: {} };
    tie.follow({
      actor: 'r2',
      role: 'replica',
      event: {
        type: 'receive',
        message: { type: 'snapshot', from: 'r1', to: ['r2'], last: 1, machine: '', sessions: {} },
      },
      state: { ...log, votes: [], decided: [{ slot: 1, value: installed }] },
      sent: [],
    });
  };
  expect(() => follow('acceptors=a2,a3')).not.toThrow();
  expect(() => follow('acceptors=a2')).toThrow(RejectedStep);
});
