/** A lemma rejects no legal design and hides no other bug, and the report of a stall says what is missing. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { assertRaftSample } from '../../../src/index.ts';
import { budget } from '../../budget.ts';
import { refusal, root, synod } from '../../cli/run.ts';
import { needsPosix } from '../../needs.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { checkServer, runCheck, walkServer } from './python.ts';

callAsFunctions('test/conformance/raft/servers/server.mjs');

const server = (variables = '') =>
  `${variables} node '${join(root, 'test/conformance/raft/servers/server.mjs')}'`;
const quorums = (servers: number, election: number, commit: number) =>
  `QUORUMS='${JSON.stringify({ [servers]: { election, commit } })}'`;
const FOUR = '--servers 4 --campaigns 1,0,0,0 --entries 1 --timers 0 --compactions 0';
const RIVALS = '--campaigns 1,1,0 --entries 1 --timers 0 --compactions 0';

describe('flexible quorums', needsPosix, () => {
  test('hold once they are announced, and the report says how to announce them', async () => {
    const { status, stdout } = await runCheck(server('HALF_COMMITS=1'), FOUR);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(/announce "quorums".*--skip-lemma majority-keeps/s),
    ]);
    const { verdict, covers } = await checkServer(server(quorums(4, 3, 2)), `${FOUR} --strict`);
    expect([verdict, covers.join()]).toEqual([
      'holds',
      expect.stringContaining('3 to elect a leader, and 2 to commit'),
    ]);
  });

  test.each([
    [`${quorums(4, 3, 2)} MISTAKE=commits-early`, FOUR, 'majority-keeps'],
    [`${quorums(3, 3, 1)} MISTAKE=majority-elects`, RIVALS, 'state-machine-safety'],
  ])('do not excuse %s', async (variables, bounds, property) => {
    expect((await checkServer(server(variables), bounds)).counterexample?.property).toBe(property);
  });

  test.each([
    [3, 1],
    [2, 3],
  ])('of %d to elect and %d to commit reach their goals and recover', async (election, commit) => {
    const flexible = server(quorums(3, election, commit));
    expect((await checkServer(flexible, RIVALS)).verdict).toBe('holds');
    expect(await walkServer(flexible, '--walks 5 --steps 20 --property recovers')).toMatchObject({
      verdict: 'incomplete',
      walked: 5,
    });
  });

  test.each([
    [quorums(4, 3, 1), 'add up to more than 4'],
    [quorums(4, 2, 3), 'at least a majority'],
    [quorums(4, 5, 2), 'at most 4'],
    [`QUORUMS='{"commit":2}'`, 'by number of servers'],
  ])('%s is refused', async (variables, problem) => {
    expect(refusal(await runCheck(server(variables), FOUR))).toContain(problem);
  });

  test('must be the same on all servers', async () => {
    const mixed = await synod(
      'check',
      'raft',
      '--server',
      server(),
      '--server',
      `s2=${server(quorums(3, 3, 1))}`,
    );
    expect(refusal(mixed)).toContain('expected the same quorums');
  });
});

describe('a server that writes its log later', needsPosix, () => {
  const bounds = '--campaigns 1,1,0 --entries 1 --crashes 1 --timers 1';

  test('may lose a write that it has not confirmed', async () => {
    expect((await checkServer(server('LATE_DISK=1'), bounds)).verdict).toBe('holds');
  });

  test.each(['', '--reduce'])('must not lose a confirmed write %s', async (flag) => {
    const hasty = server('LATE_DISK=1 MISTAKE=confirms-before-writing');
    const { counterexample } = await checkServer(hasty, `${bounds} --property restart-adds-nothing ${flag}`);
    expect(counterexample?.property).toBe('restart-adds-nothing');
  });
});

describe('--skip-lemma', needsPosix, () => {
  const NOTE = 'not checked: the lemma majority-keeps, because you skipped it';

  test('is stated in the verdict', async () => {
    const { verdict, covers, properties } = await checkServer(
      server('HALF_COMMITS=1'),
      `${FOUR} --skip-lemma majority-keeps`,
    );
    expect([verdict, covers]).toEqual(['holds', expect.arrayContaining([NOTE])]);
    expect(properties.map(({ name }) => name)).not.toContain('majority-keeps');
    expect((await checkServer(server('HALF_COMMITS=1'), FOUR)).verdict).toBe('violated');
  });

  test('shows the violation behind the lemma', async () => {
    const early = server(`${quorums(3, 2, 2)} MISTAKE=commits-early`);
    const { stdout } = await runCheck(early, '--accept-sampled --skip-lemma majority-keeps');
    expect(stdout).toMatch(/^raft .*skipped.*majority-keeps/);
    expect(stdout).toMatch(/violated: (?!.*majority-keeps)/);
  });

  test('is an option of assertRaftSample', async () => {
    const options = { walks: 3, strict: true };
    await expect(assertRaftSample(server('HALF_COMMITS=1'), options)).rejects.toThrow(
      'violated: majority-keeps',
    );
    const report = await assertRaftSample(server('HALF_COMMITS=1'), {
      ...options,
      skipLemmas: ['majority-keeps'],
    });
    expect(report.covers).toContain(NOTE);
  });

  test('also leaves out a requirement of the searches or of the walks', async () => {
    const flags = '--quick --walks 2 --skip-lemma state-machine-safety --skip-lemma recovers';
    const { verdict, scope, properties } = await checkServer(
      server(budget({ ci: 'NO_SNAPSHOTS=1', night: '' })),
      flags,
    );
    expect([verdict, scope?.notChecked]).toEqual([
      'holds',
      expect.arrayContaining([
        'the requirement state-machine-safety, because you skipped it',
        'the requirement recovers, because you skipped it',
        expect.stringContaining('assertService'),
      ]),
    ]);
    expect(properties.filter(({ kind }) => kind === 'requirement').map(({ name }) => name)).toEqual([
      'well-behaved',
    ]);
  });

  test.each([
    ['well-behaved', 'cannot be skipped'],
    ['one-vot', 'expected one of state-machine-safety, one-vote'],
    ['one-vote --property one-vote', 'both selected and skipped'],
  ])('%s is refused', async (flags, problem) => {
    expect(refusal(await runCheck(server(), `--skip-lemma ${flags}`))).toContain(problem);
  });
});

test('the command for CI finds a commit beyond a batch of one entry', needsPosix, async () => {
  const { status, stdout } = await runCheck(
    server('BATCH=1 MISTAKE=commits-past-batch'),
    '--accept-sampled --strict',
  );
  expect([status, stdout]).toEqual([1, expect.stringContaining('violated: state-machine-safety')]);
});

test.each([
  ['never-campaigns', /s\d starts no election when it times out/],
  ['never-votes', /s\d wins no election/],
  ['drops-commands', /appends no entry when it is given a command/],
  ['sends-no-entries', /does not get its new entry at index \d+ into the log of s\d/],
  ['never-commits', /does not commit its new entry at index \d+, although/],
  ['never-tells-commit', /never learns? that the leader s\d has committed/],
])('the stall of a server that %s is explained', needsPosix, async (mistake, explanation) => {
  const { counterexample } = await walkServer(server(`MISTAKE=${mistake}`), '--walks 1 --steps 1');
  expect(counterexample?.facts).toMatch(explanation);
});
