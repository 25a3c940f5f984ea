/** The random checks can fail, and explain a failure. `npm run check` runs them on the shipped roles. */
import { describe, expect, test } from 'vitest';
import { fire, logTopologyOf, topologyOf } from '../../spec/index.ts';
import { leaseClockMutants } from '../../spec/leases/lease-clock/mutants.ts';
import { logMutants } from '../../spec/multi-paxos/mutants/index.ts';
import type { StateMachine } from '../../spec/multi-paxos/state-machine.ts';
import { mutants } from '../../spec/mutants/index.ts';
import type { ServerRule } from '../../spec/raft/states.ts';
import { LemmaError, type Subjects, shippedSubjects } from '../../spec/verification/random/run.ts';
import { checkRandomRuns } from '../../src/suite/random-runs.ts';
import { randomStatements } from '../../src/suite/random-statements.ts';
import { formatViolation } from '../../src/suite/statement.ts';
import { budget } from '../budget.ts';
import type { Any } from '../model-check/untyped.ts';

type CheckName = keyof typeof randomStatements;
const { paxos, log } = shippedSubjects;

/** Returns the subjects with one more rule in a role, which is tried first. */
function withFirstRule(
  system: 'paxos' | 'log' | 'plainLog',
  roleName: string,
  rule: (...inputs: never[]) => unknown,
) {
  const roles = shippedSubjects[system] as unknown as Record<string, { rules: object }>;
  const role = { ...roles[roleName], rules: { planted: rule, ...roles[roleName]?.rules } };
  return { [system]: { ...roles, [roleName]: role } };
}

/** Returns the subjects with a plain role that changes or drops its messages of one type. */
function withPlainMessage(
  roleName: keyof Subjects['plainLog'],
  type: string,
  change: (message: Any) => object | null,
) {
  return withFirstRule('plainLog', roleName, (context: Any, state: Any, event: Any) => {
    const outcome = fire(shippedSubjects.plainLog[roleName] as Any, context, state, event);
    const send = outcome.send.flatMap((message) => {
      const fields = message.type === type ? change(message) : {};
      return fields ? { ...message, ...fields } : [];
    });
    return { ...outcome, send };
  });
}

/** Returns the subjects with a plain role that gets a wrong context or state. */
const withPlainInput = (roleName: keyof Subjects['plainLog'], wrong: { context?: object; state?: object }) =>
  withFirstRule('plainLog', roleName, (context: Any, state: Any, event: Any) =>
    fire(
      shippedSubjects.plainLog[roleName] as Any,
      { ...context, ...wrong.context },
      { ...state, ...wrong.state },
      event,
    ),
  );

type Result = ReturnType<StateMachine['apply']>;

/** Returns the subjects with a replica that changes the result of each command. */
const withResult = (change: (result: Result, before: Result['state']) => Result): Partial<Subjects> => ({
  replicaOf: (machine) =>
    shippedSubjects.replicaOf({
      ...machine,
      apply: (state, operation) => change(machine.apply(state, operation), state),
    }),
});

const { executeLockCommand, keyValue, raftServer } = shippedSubjects;

const withLockCommand = (change: (command: Any) => object): Partial<Subjects> => ({
  executeLockCommand: (lock, command) => executeLockCommand(lock, { ...command, ...change(command) }),
});

const withKeyValueCommand = (change: (command: Any) => object): Partial<Subjects> => ({
  keyValue: {
    ...keyValue,
    apply: (state, text) => keyValue.apply(state, JSON.stringify(change(JSON.parse(text)))),
  },
});

const withRaftRule = (planted: ServerRule): Partial<Subjects> => ({
  raftServer: { ...raftServer, rules: { planted, ...raftServer.rules } },
});

/** The faults by name: the mutants that replace a rule, and a fault for each lemma that no mutant violates. */
const faults: Record<string, Partial<Subjects>> = Object.fromEntries([
  ...mutants.map(({ name, roles, smallest }) => [
    name,
    { paxos: roles?.(paxos, topologyOf(smallest)) ?? paxos },
  ]),
  ...logMutants.map(({ name, roles, smallest }) => [name, { log: roles(log, logTopologyOf(smallest)) }]),
  ...leaseClockMutants.map(({ name, rules }) => [name, { leaseClock: rules }]),
  ...Object.entries({
    'silent-learner': withFirstRule('paxos', 'learner', (context: never, state: never, event: never) =>
      paxos.learner.rules['learn']?.({ ...(context as object), announcesTo: [] } as never, state, event),
    ),
    'plain-promise-capped': withPlainMessage('acceptor', 'promise', ({ accepted }) => ({
      accepted: accepted.slice(0, 1000),
    })),
    'plain-promise-empty': withPlainMessage('acceptor', 'promise', () => ({ accepted: [] })),
    'plain-vote-to-one': withPlainMessage('acceptor', 'accepted', ({ to }) => ({ to: to.slice(0, 1) })),
    'plain-prepare-to-five': withPlainMessage('leader', 'prepare', ({ to }) => ({ to: to.slice(0, 5) })),
    'plain-proposal-changed': withPlainMessage('leader', 'accept', ({ value }) => ({ value: `${value}!` })),
    'plain-proposal-dropped': withPlainMessage('leader', 'accept', () => null),
    'plain-window-ignored': withPlainInput('leader', { context: { window: 1000 } }),
    'plain-promises-forgotten': withPlainInput('leader', { state: { promisedBy: [] } }),
    'plain-votes-forgotten': withPlainInput('replica', { state: { votes: [] } }),
    'plain-machine-forgotten': withPlainInput('replica', { state: { machine: '' } }),
    'plain-reply-changed': withPlainMessage('replica', 'reply', () => ({ reply: 'ok' })),
    'plain-decision-changed': withPlainMessage('replica', 'decision', () => ({ value: 'no-op' })),
    'plain-decision-dropped': withPlainMessage('replica', 'decision', () => null),
    'plain-ask-dropped': withPlainMessage('replica', 'ask', () => null),
    'null-state-ignored': withResult(({ state, reply }, before) => ({ state: state ?? before, reply })),
    'reply-trimmed': withResult(({ state, reply }) => ({ state, reply: reply.trim() })),
    'lease-ends-early': withLockCommand(({ passed }) => (passed > 10_000 ? { passed: passed + 1 } : {})),
    'holder-compared-by-prefix': withLockCommand(({ by }) => (by ? { by: by.slice(0, 65_536) } : {})),
    'increment-in-32-bits': withKeyValueCommand((command) =>
      command.by ? { ...command, by: command.by | 0 } : command,
    ),
    'conditions-dropped-in-transactions': withKeyValueCommand((command) =>
      command.op === 'all'
        ? { ...command, operations: command.operations.map(({ if: _, ...rest }: Any) => rest) }
        : command,
    ),
    'large-entries-dropped': withRaftRule((context, state, event: Any) => {
      if (!event.message?.entries?.some(({ command }: Any) => command.length > 65_536)) return undefined;
      return raftServer.rules['append']?.(context, state, {
        ...event,
        message: { ...event.message, entries: [] },
      });
    }),
    'leader-commits-alone': withRaftRule((context, state, event) => {
      const effect = raftServer.rules['command']?.(context, state, event);
      return effect && { ...effect, state: { ...effect.state, commit: effect.state.log.length } };
    }),
    'deaf-learner': withFirstRule('paxos', 'learner', (_context, state) => ({ state, send: [] })),
    'client-counts-to-one': withFirstRule('log', 'client', (context, state: never, event) =>
      log.client.rules['invoke']?.(context, { ...(state as object), number: 0 } as never, event),
    ),
    'client-takes-any-reply': withFirstRule(
      'log',
      'client',
      (_context, state: never, { type }: { type: string }) =>
        type === 'receive' ? { state: { ...(state as object), pending: null }, send: [] } : undefined,
    ),
    'leader-changes-requests': withFirstRule('log', 'leader', (context, state, { type }: { type: string }) =>
      type === 'request'
        ? log.leader.rules['propose']?.(context, state, { type, value: 'invented' })
        : undefined,
    ),
  }),
]);

function withFault(fault: string): Subjects {
  expect(faults).toHaveProperty([fault]);
  return { ...shippedSubjects, ...faults[fault] };
}

/** For each check and each of its lemmas, a fault that violates the lemma. */
const faultsByLemma: Record<CheckName, Record<string, string>> = {
  acceptor: { 'promise-is-phase-1b': 'reports-first-accepted', 'vote-is-phase-2b': 'accepts-lower' },
  proposer: { 'ballot-is-new': 'ballot-reused', 'proposal-is-phase-2a': 'lowest-reported' },
  learner: { 'learns-what-is-chosen': 'learner-counts-values', 'learner-announces': 'silent-learner' },
  logAcceptor: {
    'promise-is-phase-1b': 'promise-reports-one-slot',
    'vote-is-phase-2b': 'truncated-as-new',
    'confirms-no-deposed-leader': 'confirms-whoever-asks',
  },
  leader: {
    'ballot-is-new': 'leader-ballot-reused',
    'proposal-is-phase-2a': 'leads-without-promises-of-new-acceptors',
    'within-window': 'window-exceeded',
    'no-hole-left': 'one-report-at-a-time',
    'asks-again': 'proposal-forgotten',
    'read-index-covers-decisions': 'read-confirmed-by-one',
    'reads-served': 'one-read-at-a-time',
    'leads-when-elected': 'stale-heartbeat-obeyed',
    'backs-off': 'waits-ever-longer',
  },
  replica: {
    'knows-what-is-decided': 'votes-left-uncounted',
    'applies-the-log': 'applied-twice',
    'replica-answers': 'read-at-any-replica',
    'tells-the-truth': 'truncation-overstated',
    'replica-announces': 'learned-in-silence',
    'catches-up': 'last-truncated-slot-not-supplied',
  },
  stateMachine: { 'state-is-opaque': 'null-state-ignored', 'reply-is-opaque': 'reply-trimmed' },
  client: { 'request-is-new': 'client-counts-to-one', 'reply-is-for-the-request': 'client-takes-any-reply' },
  leaseClock: {
    'checkpoint-is-kept': 'counts-from-zero',
    'reading-follows-the-clock': 'passes-the-horizon',
    'lease-starts-by-the-horizon': 'starts-at-the-checkpoint',
    'only-the-timekeeper-counts': 'trusts-a-stale-report',
  },
  lock: { 'lease-lasts': 'lease-ends-early', 'only-the-holder-acts': 'holder-compared-by-prefix' },
  keyValue: {
    'acts-as-a-map': 'increment-in-32-bits',
    'all-or-nothing': 'conditions-dropped-in-transactions',
  },
  raftRuns: { 'size-is-irrelevant': 'large-entries-dropped', 'state-machine-safety': 'leader-commits-alone' },
  paxosRuns: {
    validity: 'default-value',
    agreement: 'lowest-reported',
    'learned-is-chosen': 'learner-counts-values',
    'eventually-chosen': 'deaf-learner',
  },
  logRuns: {
    validity: 'leader-changes-requests',
    agreement: 'promise-reports-one-slot',
    'learned-is-chosen': 'believes-one',
    'in-order': 'machine-not-durable',
    linearizable: 'read-not-confirmed',
    'eventually-applied': 'phase-1-skipped',
  },
  plainAcceptor: { 'promise-is-phase-1b': 'plain-promise-capped', 'vote-is-phase-2b': 'plain-vote-to-one' },
  plainLeader: {
    'ballot-is-new': 'plain-prepare-to-five',
    'proposal-is-phase-2a': 'plain-proposal-changed',
    'within-window': 'plain-window-ignored',
    'no-hole-left': 'plain-proposal-dropped',
    'leads-when-elected': 'plain-promises-forgotten',
  },
  plainReplica: {
    'knows-what-is-decided': 'plain-votes-forgotten',
    'applies-the-log': 'plain-machine-forgotten',
    'replica-answers': 'plain-reply-changed',
    'tells-the-truth': 'plain-decision-changed',
    'replica-announces': 'plain-decision-dropped',
    'catches-up': 'plain-ask-dropped',
  },
  plainLogRuns: {
    validity: 'plain-proposal-changed',
    agreement: 'plain-promise-empty',
    'learned-is-chosen': 'plain-decision-changed',
    'in-order': 'plain-machine-forgotten',
    linearizable: 'plain-reply-changed',
    'eventually-applied': 'plain-votes-forgotten',
  },
};

describe.each(Object.keys(randomStatements) as CheckName[])('the check %s', (name) => {
  const { check, sample } = randomStatements[name];

  test.each(Object.keys(check.lemmas))('finds a fault that violates %s', async (lemma) => {
    // A fault often violates several lemmas, so a run that violates another lemma first counts as passed.
    const play: typeof check.play = (...inputs) => {
      try {
        check.play(...inputs);
      } catch (error) {
        if (!(error instanceof LemmaError) || error.lemma === lemma) throw error;
      }
    };
    const subjects = withFault(faultsByLemma[name][lemma] ?? 'none');
    const { verdict, wrong } = await checkRandomRuns(
      { ...check, play },
      { ...sample, maxShrinkingSteps: 0 },
      subjects,
    );
    expect([verdict, wrong?.split(':')[0]]).toEqual(['violated', lemma]);
  });
});

// A smaller sample would be incomplete, so CI tries one cheap check. `npm run check` runs them all with their own seeds.
test.each(budget<CheckName[]>({ ci: ['learner'], night: Object.keys(randomStatements) as CheckName[] }))(
  'the check %s holds in runs from another seed',
  async (name) => {
    const { sample, decideSample } = randomStatements[name];
    const seed = budget({ ci: 2001, night: Math.floor(Date.now() / 86_400_000) });
    const runs = sample.runs * budget({ ci: 2, night: 10 });
    expect(await decideSample({ seed, runs }), `seed ${seed}`).toMatchObject({ verdict: 'holds' });
  },
);

test('a failure is shrunk, and printed as a run that ends with the cause', async () => {
  const { check, sample } = randomStatements.proposer;
  const first = await checkRandomRuns(check, { ...sample, maxShrinkingSteps: 0 }, withFault('own-value'));
  const shrunk = await checkRandomRuns(check, sample, withFault('own-value'));
  expect(shrunk.shrunkRun?.steps.length).toBeLessThan(first.shrunkRun?.steps.length ?? 0);
  expect(formatViolation(shrunk)).toMatchInlineSnapshot(`
    [
      "  A proposer proposes once in a ballot, as soon as a quorum has promised that ballot, unless it was refused. The value is that of the highest-numbered reported proposal, or its own value if none is reported.",
      "    acceptors a1, a2, a3, a4, a5, with majorities",
      "      1  p2 gets start(value "no-op"); rule 1a sends prepare(ballot 1.p2)",
      "      2  p2 receives promise(ballot 1.p2, accepted null) from a1; rule collect",
      "      3  p2 receives promise(ballot 1.p2, accepted null) from a2; rule collect",
      "      4  p2 receives promise(ballot 1.p2, accepted (ballot 1.p1, value "0")) from a3; rule 2a sends accept(ballot 1.p2, value "no-op")",
      "  proposal-is-phase-2a: sent[0].value: "no-op": expected "0"",
    ]
  `);
});

test('a long run is printed without its middle', () => {
  const steps = Array.from({ length: 100 }, (_, index) => `step ${index + 1}`);
  const lines = formatViolation({ distinctStates: 0, shrunkRun: { statement: '', settings: [], steps } });
  expect(lines.slice(15, 18).map((line) => line.trim())).toEqual([
    '15  step 15',
    '… 60 steps; synod suite --json has them all',
    '76  step 76',
  ]);
});

test('a rule that returns a malformed state is a violation, with the run that leads to it', async () => {
  const fault = withFirstRule('paxos', 'acceptor', () => ({ state: { promised: 1 }, send: [] }));
  const { check, sample } = randomStatements.acceptor;
  const result = await checkRandomRuns(check, sample, { ...shippedSubjects, ...fault });
  expect(result).toMatchObject({
    verdict: 'violated',
    wrong: expect.stringMatching(/^no-error: .*promised/),
  });
  expect(result.shrunkRun?.steps).toHaveLength(1);
});

test('an error outside of the rules is thrown, and does not become a verdict', async () => {
  const { check, sample } = randomStatements.acceptor;
  const error = new Error('the coverage cannot be read');
  const play: typeof check.play = (run) => {
    Object.defineProperty(run, 'coverage', {
      get() {
        throw error;
      },
    });
  };
  await expect(checkRandomRuns({ ...check, goals: [], play }, { ...sample, maxMoves: 0 })).rejects.toBe(
    error,
  );
});

test('a sample that misses a goal or a rule is incomplete', async () => {
  expect(await randomStatements.leader.decideSample({ runs: 1, maxMoves: 0 })).toMatchObject({
    verdict: 'incomplete',
    wrong: expect.stringMatching(/more than 256 slots.*rule read-index of the leader/),
  });
});
