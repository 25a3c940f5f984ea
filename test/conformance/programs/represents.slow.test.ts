import { expect, test } from 'vitest';
import { MultiPaxosConfiguration } from '../../../spec/index.ts';
import { createLogSetup } from '../../../src/conformance/paxos/setup/setup.ts';
import type { BuiltInRoleName } from '../../../src/conformance/programs/protocol.ts';
import { budget, everyNth } from '../../budget.ts';
import { report as reportOfCheck, synod } from '../../cli/run.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { checkPlan } from '../parts.ts';
import { ours } from './external.ts';
import { plays } from './log.ts';
import { found, mistaken, reportOn } from './represents.ts';

callAsFunctions('test/conformance/programs/represents.mjs');

test('repeats the calls of a correct program under other labels, and reports that', async () => {
  const report = await reportOn('acceptor', mistaken('none'));
  expect(found(report)).toBe('holds');
  expect(report.covers.join('\n')).toMatch(
    /^\d+ calls gave the same responses with other rounds, values and names: rounds of 1 to 4 digits, names of several lengths, rounds above 2\^32, equal rounds above 256$/m,
  );
});

test('reports a harmless difference under other labels without a violation', async () => {
  const report = await reportOn('learner', mistaken('names-by-length'));
  expect(found(report)).toBe('holds');
  expect(report.covers.join('\n')).toMatch(
    /^with other rounds, values or names, a response differs but violates nothing: l1, given accepted \(9\.p2, false\)/m,
  );
});

test('the walks with equal rounds catch a learner that adds up the votes of rounds 300 and 65,836', async () => {
  const options = ['--quick', '--property', 'learned-is-chosen'];
  const report = await reportOfCheck('paxos', '--learner', mistaken('modulo'), ...options);
  expect(found(report)).toBe('learned-is-chosen');
});

test.each([
  ['none', 'holds'],
  ['disk-loses-empty', 'reports-votes'],
])('a harmless difference in equal rounds takes no walk away: %s gives %s', async (mistake, result) => {
  // With this seed, a walk under the usual labels can find the mistake.
  const options = ['--quick', '--seed', '3'];
  const report = await reportOfCheck('paxos', '--acceptor', mistaken(`${mistake} ignores-ties`), ...options);
  expect(found(report)).toBe(result);
});

test('diff shows a response that depends on labels', async () => {
  const diff = (mistake: string) => synod('diff', '--acceptor', mistaken(mistake), '--acceptors', '1');
  expect((await diff('none')).stdout).not.toContain('with other rounds');
  const { status, stdout } = await diff('text');
  expect(status).toBe(1);
  expect(stdout).toContain(
    'with other rounds, values or actor names: a1, given prepare 80.p2, sends nothing',
  );
});

/** Mistakes in how a program represents ballots, values or names, with the result of `--quick` for each role. */
const verdicts: Readonly<Partial<Record<BuiltInRoleName, Readonly<Record<string, string>>>>> = {
  acceptor: {
    text: 'agreement',
    'sorted-as-text': 'agreement',
    padded: 'makes-progress',
    modulo: 'agreement',
    'modulo-10': 'agreement',
    'int-32': 'agreement',
    'uint-16': 'agreement',
    'names-by-length': 'agreement',
    'names-as-numbers': 'agreement',
    'empty-is-none': 'agreement',
    'zero-is-none': 'agreement',
    'null-is-none': 'agreement',
    'false-is-none': 'agreement',
    // An acceptor has no dictionary keyed by name.
    'inherited-names': 'holds',
  },
  learner: {
    text: 'makes-progress',
    modulo: 'makes-progress',
    // These learners are safe, but drop a newer vote.
    'modulo counts-exactly': 'makes-progress',
    'uint-16 counts-exactly': 'makes-progress',
    'int-32': 'makes-progress',
    'names-by-length': 'holds',
    'empty-is-none': 'makes-progress',
    'null-is-none': 'makes-progress',
    'inherited-names': 'makes-progress',
  },
  proposer: {
    text: 'agreement',
    modulo: 'agreement',
    'zero-is-none': 'agreement',
    'null-is-none': 'agreement',
    'inherited-names': 'makes-progress',
  },
  'log-acceptor': { text: 'agreement', 'int-32': 'agreement', 'empty-is-none': 'agreement' },
  leader: { text: 'agreement', modulo: 'agreement', 'inherited-names': 'makes-progress' },
  replica: { 'inherited-names': 'makes-progress' },
};

const rows = Object.entries(verdicts).flatMap(([role, mistakes]) =>
  Object.entries(mistakes).map(([mistake, verdict]) => [role as BuiltInRoleName, mistake, verdict] as const),
);
/** Only the random walks under unusual labels find these stalls. */
const STALLS = [
  'acceptor padded',
  'learner int-32',
  'learner modulo counts-exactly',
  'proposer inherited-names',
];
/** These mistakes show only in a third ballot. */
const RIVALRIES = ['acceptor false-is-none', 'proposer modulo', 'leader modulo'];
const sample = rows.filter(
  ([role, mistake]) =>
    mistake === 'empty-is-none' || [...STALLS, ...RIVALRIES].includes(`${role} ${mistake}`),
);

test.each(budget({ ci: sample, night: rows }))(
  'the %s with the mistake %s gives the result %s',
  async (role, mistake, verdict) => {
    expect(found(await reportOn(role, mistaken(mistake)))).toBe(verdict);
  },
);

test.each(
  everyNth(
    [
      ['paxos', 'proposer', 'modulo', '--strict --acceptors 4', 'agreement'],
      ['paxos', 'acceptor', 'false-is-none', '--strict --acceptors 5', 'agreement'],
      ['multi-paxos', 'leader', 'text', '--strict', 'agreement'],
      ['multi-paxos', 'replica', 'text', '--strict', 'makes-progress'],
      ['paxos', 'acceptor', 'false-is-none', '--strict', 'agreement'],
      ['paxos', 'proposer', 'modulo', '--strict', 'agreement'],
    ] as const,
    3,
  ),
)(
  'the default check of %s finds that the %s with the mistake %s and %s violates %s',
  async (system, role, mistake, options, property) => {
    expect(found(await reportOfCheck(system, `--${role}`, mistaken(mistake), ...options.split(' ')))).toBe(
      property,
    );
  },
);

test.each(everyNth(plays, 4))(
  'the responses of the built-in %j do not depend on labels: %j',
  async (roles, bounds) => {
    const configuration = MultiPaxosConfiguration.parse(bounds);
    const program = ours('none', 'stateless', configuration);
    const { report } = await checkPlan(
      { main: { configuration, setup: createLogSetup(configuration) }, further: [], leftOut: [] },
      {
        commands: Object.fromEntries(roles.map((role) => [role, program])),
        callOptions: { timeout: 60, maxDeliveries: 4 },
        checkOptions: {},
      },
    );
    expect(report.verdict).toBe('holds');
    expect(report.covers.filter((text) => text.includes('other rounds'))).toEqual([
      expect.stringMatching(/^[\d,]+ calls gave the same responses/),
    ]);
  },
);
