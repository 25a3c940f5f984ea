/** Multi-Paxos roles as external programs. */
import { describe, expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../spec/index.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { leadingMutants } from '../../../spec/multi-paxos/mutants/leading.ts';
import { createLogSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import { budget, everyNth } from '../../budget.ts';
import { refusal, synod } from '../../cli/run.ts';
import { checked, ours } from './external.ts';
import { byTurns, expectAsInProcess, expectBrokenAlike, logMutant, plays } from './log.ts';

describe('the Multi-Paxos roles behave as external programs as they do in process', () => {
  const rows = [...byTurns(plays, 'stateless'), ...byTurns(plays, 'stateful')];
  test.each(everyNth(rows, 4))('$kind: $each', ({ kind, each: [roles, bounds] }) =>
    expectAsInProcess(kind, roles, bounds),
  );
});

/** Skipped mutants. One needs timeouts that the protocol cannot express; the others have too many states. */
const OTHERS = [
  'deposed-leader-stays',
  'read-confirmed-by-one',
  'read-nonce-reused',
  'read-confirmed-by-phase-1-quorum',
];

describe('mutants have equally long counterexamples as external programs and in process', () => {
  const ofAcceptors = ['promise-per-slot', 'confirms-whoever-asks', 'truncation-not-durable'];
  // Those whose ballots nobody hears of, and the others, in turn with the kinds of program.
  const ofLeaders = ['hole-filled-with-nothing', 'phase-1-skipped', 'phase-1-for-one-slot'];
  const ofReplicas = ['gap-applied', 'sessions-not-durable', 'answered-before-applied'];

  // The mutants in `leading` violate properties of a leader's internal state. Programs cannot be checked with
  // `--recovery`: progress.slow.test.ts has their stalls.
  const tested = logMutants.filter(
    (mutant) =>
      !OTHERS.includes(mutant.name) && !leadingMutants.includes(mutant) && !mutant.smallest.recovery,
  );

  test.each([
    ...everyNth(byTurns([...ofAcceptors, ...ofLeaders, ...ofReplicas], 'stateless'), 4),
    ...budget({
      ci: [],
      night: byTurns(
        tested.map(({ name }) => name),
        'stateful',
      ),
    }),
  ])('$kind: $each', ({ kind, each }) => expectBrokenAlike(kind, logMutant(each)));
});

/** A leader that only stores its requests. */
const HOARDER = `
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, type, state = [], event } = JSON.parse(line);
    const answer = type === 'hello' ? { protocol: 1, kind: 'stateless' }
      : { state: type === 'step' && event.type === 'request' ? [...state, event.value] : state };
    console.log(JSON.stringify({ id, ...answer }));
  });`;

test('a leader that stores every request is reported for unbounded state growth', async () => {
  const configuration = MultiPaxosConfiguration.parse({ acceptors: 1, leaders: 1, slots: 1 });
  const program = `'${process.execPath}' -e "${HOARDER.replace(/\s+/g, ' ')}"`;
  const report = await checked(createLogSetup(configuration), { leader: program });
  expect([report.verdict, report.stopped]).toEqual([
    'incomplete',
    expect.stringMatching(
      /^unbounded state growth: p1, given request c\d:1:\w in state .* 100 times in a row/,
    ),
  ]);
  // The search alone does not check progress.
  const bounds = ['--acceptors', '1', '--leaders', '1', '--slots', '1', '--quick'];
  const { status, stdout } = await synod('check', 'multi-paxos', ...bounds, '--leader', program);
  expect([status, stdout]).toEqual([1, expect.stringContaining('violated: makes-progress')]);
});

/** A leader that counts its timeouts, and sends nothing. */
const SILENT = `
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, type, state = 0, event } = JSON.parse(line);
    const answer = type === 'hello' ? { protocol: 1, kind: 'stateless' }
      : { state: type === 'step' && event.type === 'time-out' ? state + 1 : state };
    console.log(JSON.stringify({ id, ...answer }));
  });`;

test.each([[[]], [['--max-states', '1000']]])(
  'the random walks report a leader that never sends a prepare request, with the options %j',
  async (options) => {
    const program = `'${process.execPath}' -e "${SILENT.replace(/\s+/g, ' ')}"`;
    const { status, stdout } = await synod('check', 'multi-paxos', '--leader', program, ...options);
    expect([status, stdout]).toEqual([1, expect.stringContaining('p1 should start a ballot')]);
  },
);

/** A leader that starts a ballot at every 150th timeout. */
const PATIENT = SILENT.replace(
  '{ id, ...answer }',
  `{ id, ...answer, ...(answer.state > state && answer.state % 150 === 0 && { send: [
    { type: 'prepare', from: 'p1', to: ['a1'], ballot: { round: answer.state / 150, proposer: 'p1' }, first: 1 },
  ] }) }`,
);

test.each([
  [
    'grows without bound if it never sends',
    SILENT,
    expect.stringMatching(/given time-out .* 1000 times in a row/),
  ],
  ['is searched to the end if it only waits', PATIENT, null],
])('a leader that counts its timeouts %s', async (_, source, stopped) => {
  const configuration = MultiPaxosConfiguration.parse({ acceptors: 1, leaders: 1, slots: 1 });
  const program = `'${process.execPath}' -e "${source.replace(/\s+/g, ' ')}"`;
  const report = await checked(createLogSetup(configuration), { leader: program });
  expect(report.stopped).toEqual(stopped);
});

test('the command line accepts programs for the roles of multi-paxos and refuses unsupported ones', async () => {
  const configuration = MultiPaxosConfiguration.parse({ acceptors: 1, leaders: 1, replicas: 1, slots: 1 });
  const program = ours('none', 'stateless', configuration);
  const bounds = ['multi-paxos', '--acceptors', '1', '--leaders', '1', '--replicas', '1', '--slots', '1'];
  const programs = ['--acceptor', program, '--leader', program, '--replica', program, '--quick'];
  const { status, stdout } = await synod('check', ...bounds, ...programs, '--walks', '1', '--verbose');
  expect(status).toBe(0);
  for (const actor of ['a1', 'p1', 'r1']) expect(stdout).toContain(`${actor} is ${program}, stateless`);
  expect(stdout).toContain('p1 may receive any command at any time');
  const refused = async (...args: string[]) => refusal(await synod('check', ...bounds, ...args));
  expect(await refused('--learner', program)).toMatch(
    /^--learner: .*: requires the system paxos, not "multi-paxos"/,
  );
  expect(await refused('--acceptor', program, '--proposer', program)).toMatch(
    /^--proposer: .*: requires the system paxos, not "multi-paxos"/,
  );
  expect(await refused('--leader', program, '--election', 'timely', '--leaders', '2')).toMatch(
    /^--leader: .*: cannot be used with --election timely, because a time-out of p1 depends on who leads, /,
  );
  expect(await refused('--replica', program, '--replicas', '0')).toMatch(
    /^--replica: .*: there is no replica in this configuration; set --replicas to 1 or more/,
  );
  expect(refusal(await synod('check', 'paxos', '--leader', program))).toMatch(
    /^--leader: .*: requires the system multi-paxos, not "paxos"/,
  );
});
