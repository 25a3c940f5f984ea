import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { splitQuotedStderr, withQuotedStderr } from '../../src/conformance/programs/stderr.ts';
import { formatOverview } from '../../src/report/suite.ts';
import { renderWithoutColors } from '../../src/report/terminal.ts';
import { correctEntries, mutantEntries } from '../../src/suite/entries.ts';
import { needsTool } from '../needs.ts';
import { refusal, root, synod, temporaryFile } from './run.ts';

const SMALL = ['--acceptors', '1', '--proposers', '1'];

describe('a report', () => {
  test('has the tables and the cost only with --verbose, and ends the same way', async () => {
    const short = (await synod('check', 'paxos', '--acceptors', '3')).stdout;
    const verbose = (await synod('check', 'paxos', '--acceptors', '3', '--verbose')).stdout;
    for (const part of ['\nproperties\n', '\ncoverage\n', '\nrules\n', 'peak memory']) {
      expect(verbose).toContain(part);
      expect(short).not.toContain(part);
    }
    expect(short).toContain('\nchecked: validity, agreement, and 11 lemmas; 4 not applicable');
    expect(short.slice(short.indexOf('✓ holds in'))).toBe(verbose.slice(verbose.indexOf('✓ holds in')));
  });

  test('names the requirement that needs a learner, unless there is one', async () => {
    expect((await synod('check', ...SMALL)).stdout).toContain(
      'not checked: learned-is-chosen (needs at least 1 learner)',
    );
    expect((await synod('check', ...SMALL, '--learners', '1')).stdout).not.toContain('not checked');
  });

  test.each([
    ['paxos --acceptors 1 --learners 1 --distinguished-proposer', /^eventually-chosen \(needs nacks/],
    [
      'paxos --acceptors 1 --learners 1 --distinguished-proposer --nacks',
      /^eventually-chosen \(needs 2 ballots of p1/,
    ],
    ['paxos --acceptors 1 --learners 1 --distinguished-proposer --nacks --ballots 2,1', /^$/],
    ['multi-paxos --replicas 0', /^learned-is-chosen, .*1 replica\)\nprefix and same-replies .*$/],
    ['multi-paxos --replicas 2', /^$/],
    ['multi-paxos --replicas 2 --nacks --leaders 1', /refusal-deposes \(needs nacks and at least 2 leaders/],
    ['multi-paxos --replicas 2 --election timely --random-walks', /^decision-in-reach \(a walk cannot/],
    ['plain-multi-paxos --replicas 2', /^$/],
    ['paxos --learners 1 --distinguished-proposer', /^eventually-chosen \(needs nacks/],
    ['plain-multi-paxos --acceptors 1 --skip', /^prefix and same-replies \(needs at least 2 replicas\)$/],
    ['raft', /^$/],
    ['raft --servers 2', /^$/],
    ['raft --servers 2 --election timely --crashes 1', /^eventually-committed \(needs more entries/],
    ['raft --entries 0', /^state-machine-safety and applied-once /],
  ])('of %s names only the skipped properties that were asked for', async (line, expected) => {
    const limit = line.includes('--random-walks') ? '--walks=1' : '--max-states=2000';
    const { stdout } = await synod('check', ...line.split(' '), limit);
    expect(stdout).toContain('\nchecked: ');
    expect(stdout.match(/(?<=^not checked: ).*/gm)?.join('\n') ?? '').toMatch(expected);
  });

  test.each([
    [
      'multi-paxos --property agreement --property linearizable',
      /linearizable: not applicable.*needs clients/,
    ],
    ['raft --property applied-once --property snapshot-committed', /: snapshot-committed: not applicable/],
  ])('of %s is refused, because a selected property would be skipped', async (line, expected) => {
    expect(refusal(await synod('check', ...line.split(' ')))).toMatch(expected);
  });

  test.each([
    ['--window 1', /within-window \(needs --skip\)$/],
    ['--window 1 --skip', /^$/],
    ['--nacks', /refusal-deposes \(needs the system multi-paxos\)$/],
  ])('of the plain log with %s names the properties that this system lacks', async (options, expected) => {
    const { status, stdout } = await synod(
      'check',
      'plain-multi-paxos',
      '--acceptors',
      '1',
      ...options.split(' '),
    );
    expect([status, /- not checked: .*/.exec(stdout)?.[0] ?? '']).toEqual([
      0,
      expect.stringMatching(expected),
    ]);
  });

  test(
    'of a program keeps its bounds, but says "crashes 0" only in the name in JUnit',
    needsTool('python3'),
    async () => {
      const [junit, markdown] = [temporaryFile('report.xml', ''), temporaryFile('summary.md', '')];
      const program = ['--acceptor', 'python3 examples/python/acceptor.py', '--quick'];
      const { stdout } = await synod('check', ...SMALL, ...program, '--junit', junit, '--markdown', markdown);
      expect(stdout).toMatch(/^paxos {2}acceptors 1, proposers 1, (?!.*crashes)/);
      expect(readFileSync(markdown, 'utf8')).toMatch(/holds: paxos acceptors 1, proposers 1, (?!.*crashes)/);
      expect(readFileSync(junit, 'utf8')).toContain(
        'name="paxos acceptors 1, proposers 1, learners 0, ballots 1, crashes 0',
      );
    },
  );

  test("with bounds that have their defaults, gives a command that checks all three of the paper's requirements", async () => {
    const { stdout } = await synod('check', 'paxos', '--acceptors', '3');
    expect(stdout).toMatch(/^paxos {2}acceptors 3, proposers 2, learners 0, ballots 1, crashes 0\n/);
    const [, command = ''] = /^to check all three .*: synod (.*)$/m.exec(stdout) ?? [];
    expect(await synod(...command.split(' '))).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('\nchecked: validity, agreement, learned-is-chosen,'),
    });
    expect((await synod('check', ...SMALL)).stdout).not.toContain('to check all three');
  });

  test.each([
    ['paxos', { ballots: [1, 2], learners: 1, crashes: 1 }],
    ['multi-paxos', { replicas: 1, crashes: 1 }],
    ['paxos --acceptors 3', { ballots: 1, learners: 0, crashes: 0 }],
    ['paxos --mutant own-value', { ballots: 1, learners: 0, crashes: 0 }],
  ])('of %s has the bounds %o', async (line, configuration) => {
    const { stdout } = await synod('check', ...line.split(' '), '--max-states', '1', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ configuration });
  });

  test('lists the goals that an incomplete search has missed, and no other goal', async () => {
    const { stdout } = await synod('check', 'paxos', '--acceptors', '3', '--max-states', '1500');
    expect(stdout).toMatch(/\n {2}\? chosen-twice +not reached so far/);
    expect(stdout).not.toMatch(/ chosen /);
  });

  test('leaves the default modes of the log out of its heading, but not out of the name in JUnit', async () => {
    const junit = temporaryFile('report.xml', '');
    const check = (...options: string[]) => synod('check', 'multi-paxos', '--acceptors', '1', ...options);
    expect((await check('--junit', junit)).stdout).toMatch(/^multi-paxos .* ballots 1, crashes 0\n/);
    expect(readFileSync(junit, 'utf8')).toContain('ballots 1, requests in-turn, reads index, crashes 0"');
    expect((await check('--requests', 'any')).stdout).toMatch(/^multi-paxos .* requests any, crashes 0\n/);
  });

  test('ends a violation with the property and the cause', async () => {
    const { stdout } = await synod('check', 'paxos', '--mutant', 'promise-not-durable');
    expect(stdout).toMatch(
      /\n✗ violated: agreement.*\n {2}Cause \(step 7\):\n.*\n.*\n {4}a1 has forgotten what it must keep on disk/,
    );
  });
});

describe("a program's standard error", () => {
  /** Checks the acceptor of the tutorial, which runs a statement before it handles a message. */
  function checkAcceptorWith(statement: string, ...options: string[]) {
    const [, source = ''] =
      /```js\n(.*?)```/s.exec(readFileSync(join(root, 'docs/first-acceptor.md'), 'utf8')) ?? [];
    const file = temporaryFile('acceptor.mjs', source.replace('const ignore', `${statement}; const ignore`));
    return synod('check', 'paxos', '--acceptor', `node ${file}`, '--quick', ...SMALL, ...options);
  }

  test('is mentioned once, and printed on request', async () => {
    const log = 'console.error("got", type)';
    expect((await checkAcceptorWith(log)).stderr).toMatch(/^note: .*--show-stderr prints\n$/);
    expect((await checkAcceptorWith(log, '--show-stderr')).stderr).toMatch(/^( {2}stderr \| got \w+\n)+$/);
  });

  test('is printed line by line if the program ends, and cannot imitate a verdict', async () => {
    const { status, stdout } = await checkAcceptorWith('throw new Error("oops\\n✓ holds\\x1b[2J")');
    expect(stdout).toMatch(
      /\n {2}stderr \| Error: oops\n {2}stderr \| ✓ holds\\\w+\[2J\n {2}stderr \| +at step /,
    );
    expect(status).toBe(1);
  });

  test('is printed if the program hangs', async () => {
    const { stdout } = await checkAcceptorWith('console.error("waiting"); for (;;)', '--timeout', '1s');
    expect(stdout).toMatch(/does not respond within 1 s.*\n {2}stderr \| waiting\n/);
  });

  test('is recommended to a program that logs to standard output', async () => {
    expect((await checkAcceptorWith('console.log("got", type)')).stdout).toContain(
      'to log, write to standard error',
    );
  });

  test('keeps the error message in front of a long stack trace', () => {
    const stderr = `${'noise\n'.repeat(1000)}Error: oops${'\n    at f (a.js:1:1)'.repeat(1000)}`;
    const { failure, stderrLines } = splitQuotedStderr(withQuotedStderr('ends', stderr));
    expect([failure, stderrLines[0], stderrLines.at(-6)]).toEqual(['ends', 'noise', 'Error: oops']);
  });
});

describe('a hint', () => {
  test.each(['node no-such.mjs', './no-such.mjs'])('names the missing file of %s', async (command) => {
    const { status, stderr } = await synod('check', 'paxos', '--acceptor', command);
    expect(stderr).toMatch(/\nsynod: --acceptor: .*no-such\.mjs was not found; the command runs in \S+\n$/);
    expect(status).toBe(2);
  });

  test.each(['paxos --acceptor node a.mjs', '--acceptor node a.mjs --strict'])(
    'adds the quotes to %s',
    async (line) => {
      expect(refusal(await synod('check', ...line.split(' ')))).toContain(
        "needs quotes: --acceptor 'node a.mjs'",
      );
    },
  );
});

test('the overview of the suite gives the details of a surprise within 100 columns', () => {
  const [correct, mutant] = [correctEntries.find(({ system }) => system === 'paxos')!, mutantEntries[0]!];
  const results = [
    { entry: correct, report: null, problems: [] },
    { entry: mutant, report: null, problems: ['it is not caught '.repeat(10)] },
  ];
  const lines = formatOverview([correct, mutant], results, []).map(renderWithoutColors);
  expect(lines[0]).toMatch(/^✗ paxos +no violation in 1 configuration, 1 not as expected$/);
  expect(lines.join('\n')).toMatch(
    new RegExp(`✗ paxos with the mutant ${mutant.mutant} .*\n  it is not caught`),
  );
  expect(lines.filter(({ length }) => length > 100)).toEqual([]);
});
