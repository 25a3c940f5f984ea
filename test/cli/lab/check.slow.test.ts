/**
 * Runs `synod lab check` and `synod lab replay` on the example server behind the lab's interface (fixture/).
 * Each new folder costs a compilation, so the styles and mistakes share one folder for each layout.
 */

import { appendFileSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import { matches } from '../../docs/documents.ts';
import { needsTool } from '../../needs.ts';
import {
  command,
  type Ended,
  folderForAll,
  reportIn,
  root,
  start,
  synod,
  temporaryFile,
  temporaryFolder,
} from '../run.ts';
import { hasRecentGo, type LayoutName, writeLab } from './layouts.ts';

const folder = folderForAll();
const labs = new Map<LayoutName, string>();
const labOf = (layout: LayoutName) =>
  labs.getOrInsertComputed(layout, () => writeLab(join(folder, layout), layout));
const needsRecentGo = needsTool('go 1.25', hasRecentGo);

/** Runs `synod lab`. The words of `settings` are environment variables, such as `STYLE=placeholder`. */
function lab(settings: string, ...args: string[]): Promise<Ended> {
  return start(['env', ...settings.split(' ').filter(Boolean), ...command, 'lab', ...args]).ended;
}

/** Runs `synod lab check`, and asserts that its hints name only options that it accepts. */
async function check(settings: string, raft: string, options: string): Promise<Ended> {
  const ended = await lab(settings, 'check', raft, '--workers', '1', ...options.split(' '));
  const { stdout: help } = await synod('lab', 'check', '--help');
  for (const option of (ended.stdout + ended.stderr).match(/ --[a-z-]+/g) ?? [])
    expect(help).toContain(option);
  return ended;
}

/** Returns the error of a solution that cannot be checked, after asserting that no verdict was printed. */
function problemIn({ status, stdout, stderr }: Ended): string {
  expect({ status, stdout, stderr }).toMatchObject({ status: 2, stdout: '' });
  return stderr;
}

const ELECTIONS = '--campaigns 1,1,0 --entries 0 --crashes 1 --failed-calls 0';
const ONE_ENTRY = '--campaigns 1,0,0 --entries 1 --failed-calls 0';

describe('a correct solution holds', needsRecentGo, () => {
  test.each<[LayoutName, string, string]>([
    ['2020', 'from-0,one-in-flight,commit-ticker', ONE_ENTRY],
    ['2017', 'placeholder,sleeps-with-mutex,busy-loop', ONE_ENTRY],
    ['2026', 'placeholder,call-timeouts,vote-ticker,apply-ticker,snapshots,relative-commit', ONE_ENTRY],
    ...budget<[LayoutName, string, string][]>({
      ci: [],
      night: [
        ['2021 without go.mod', 'placeholder', ELECTIONS],
        ['2021', 'placeholder,snapshots', ONE_ENTRY],
        ['2023', 'one-in-flight', '--campaigns 1,0,0 --entries 1'],
        ['2025', 'placeholder,no-op,call-timeouts,vote-ticker', ONE_ENTRY],
      ],
    }),
  ])('in the layout %s, with the style %s and %s', async (layout, style, options) => {
    const raft = labOf(layout);
    const filesBefore = readdirSync(join(raft, '..'), { recursive: true });
    const ended = await check(`STYLE=${style}`, raft, `${options} --json`);
    expect(ended).toMatchObject({ status: 0, stderr: '' });

    const covers = reportIn(ended).covers.join('\n');
    expect(covers).toContain('reads the log from rf.log, and the commit index from rf.commitIndex');
    expect(covers).toContain('no timing, so election timers');
    expect(covers).not.toContain('no lemmas about');
    expect(covers.includes('no snapshots: ')).toBe(!style.includes('snapshots'));
    expect(covers.includes('it ignores late replies')).toBe(style.includes('call-timeouts'));
    expect(covers.includes('may arrive on applyCh again')).toBe(layout === '2017');
    expect(readdirSync(join(raft, '..'), { recursive: true })).toEqual(filesBefore);
  });

  test('in a working directory behind a symbolic link', async () => {
    const link = join(temporaryFolder(), 'link');
    symlinkSync(join(labOf('2026'), '../..'), link);
    const script = 'cd "$0" && exec "$@" lab check --campaigns 1,0,0 --entries 0';
    const ended = await start(['sh', '-c', script, join(link, 'src/raft1'), ...command]).ended;
    expect(ended).toMatchObject({ status: 0 });
  });
});

describe('a planted bug is found', needsRecentGo, () => {
  type Row = [mistake: string, style: string, options: string, property: string, facts: string];
  const TWO_ENTRIES = '--campaigns 1,0,0 --entries 2 --failed-calls 0';
  test.each<Row>([
    ['counts-failed-calls', 'placeholder', '--campaigns 1,0,0 --entries 1', 'majority-keeps', '1 of 3 logs'],
    ['forgets-snapshot', 'snapshots', `${ONE_ENTRY} --crashes 1`, 'well-behaved', 'persisted no snapshot'],
    ['returns-no-term', 'placeholder', ONE_ENTRY, 'well-behaved', 'returns the term -1, but GetState'],
    ['votes-twice', 'from-0', '--quick', 'one-vote', 'votes for'],
    ['ignores-logs', 'one-in-flight', '--campaigns 1,1,0 --entries 1', 'votes-by-log', 'whose log ends'],
    ['truncates-always', 'placeholder,commit-ticker', TWO_ENTRIES, '', ''],
    ['applies-uncommitted', 'call-timeouts', ONE_ENTRY, 'well-behaved', 'not among its committed entries'],
  ])('%s, with the style %s', async (mistake, style, options, property, facts) => {
    const ended = await check(`STYLE=${style} MISTAKE=${mistake}`, labOf('2026'), `${options} --json`);
    expect(ended).toMatchObject({ status: 1 });
    const { counterexample, covers } = reportIn(ended);
    expect(covers.join()).not.toContain('no lemmas about');
    expect(counterexample?.property).toContain(property);
    expect(counterexample?.facts).toContain(facts);
    expect(counterexample?.statement).not.toContain('external program');
    expect(counterexample?.facts).not.toMatch(/panic|stderr|synod-violation/);
  });
});

test('two leaders in one term are not played down as only a lemma', needsRecentGo, async () => {
  const ended = await check(
    'STYLE=vote-ticker MISTAKE=counts-late-votes',
    labOf('2026'),
    '--campaigns 2,0,1 --entries 0 --failed-calls 0',
  );
  expect(ended.stdout).toContain('violated: one-leader');
  // The probe recognizes the votes, although a vote of an earlier election could elect its leader.
  expect(ended.stdout).toMatch(/Cause .*\n +s\d receives vote \(term 1\)/);
  expect(ended.stdout).not.toMatch(/Only a lemma|\\"/);
});

describe('walks', needsRecentGo, () => {
  const WALKS = '--random-walks --episodes --walks 200';
  // Each mistake always violates the same property first, so the results do not depend on the choices of a walk.
  test.each([
    [
      'STYLE=unseen-counter MISTAKE=counts-failed-calls',
      '--quick',
      'majority-keeps',
      'no search, because rf.isPestered',
    ],
    ['MISTAKE=ignores-refusals', `${WALKS} --property recovers`, 'recovers', 'reads the log'],
    [
      'STYLE=placeholder MISTAKE=commits-old-terms',
      '--quick',
      'counts-own-term',
      'within the bounds of --quick',
    ],
  ])(
    'with %s and %s, find a violation of %s, which replays',
    async (settings, options, property, covered) => {
      const ended = await check(settings, labOf('2026'), `${options} --json`);
      const { counterexample, covers } = JSON.parse(ended.stdout);
      expect(counterexample.property).toBe(property);
      expect(covers.join('\n')).toContain(covered);
      const replayed = await lab(
        settings,
        'replay',
        labOf('2026'),
        temporaryFile('found.json', ended.stdout),
      );
      expect(replayed.status).toBe(1);
      expect(replayed.stdout).not.toMatch(/\\"|#[\da-f]{8}/);
    },
  );

  test('give only a warning for a stall, which a timer that the adapter misses could explain', async () => {
    const options = '--random-walks --episodes --walks 12 --json';
    const { status, stdout } = await check('MISTAKE=ignores-refusals', labOf('2026'), options);
    expect([status, JSON.parse(stdout).namedWarnings]).toMatchObject([3, [{ name: 'no-recovery' }]]);
  });

  test.each([
    'placeholder,call-timeouts,vote-ticker,apply-ticker,snapshots,check-quorum',
    'retries-votes',
    ...budget({
      ci: [],
      night: [
        'from-0,one-in-flight,commit-ticker',
        'no-op,sleeps-with-mutex,busy-loop',
        'heartbeat-first,unseen-counter',
      ],
    }),
  ])('find nothing in a correct solution with the style %s', async (style) => {
    const walks = budget({ ci: 4, night: 60 });
    const ended = await check(
      `STYLE=${style}`,
      labOf('2026'),
      `--random-walks --episodes --walks ${walks} --json`,
    );
    expect(JSON.parse(ended.stdout)).toMatchObject({ verdict: 'incomplete', walked: walks });
  });

  test('are part of --quick, which says what the full check adds', async () => {
    const style = budget({ ci: 'placeholder', night: 'snapshots' });
    const options = budget({ ci: '--quick --verbose --walks 14', night: '--quick --verbose' });
    const { status, stdout, stderr } = await check(`STYLE=${style}`, labOf('2026'), options);
    expect(status).toBe(0);
    expect(stdout).toMatch(/sampled: +\d+ walks/);
    expect(stderr).toMatch(/walks of 4 servers: no violation.*The full check adds \d+ configurations/s);
  });
});

describe('synod lab replay', needsRecentGo, () => {
  const WRONG = 'STYLE=placeholder MISTAKE=forgets-vote';
  const found = join(folder, 'found.json');
  beforeAll(async () => {
    const ended = await check(WRONG, labOf('2026'), '--quick --skip-lemma term-grows --json');
    expect(ended.status).toBe(1);
    writeFileSync(found, ended.stdout);
  });

  test("shows the solution's own output under each step, as in docs/mit-lab.md", async () => {
    const { status, stdout } = await lab(WRONG, 'replay', labOf('2026'), found);
    expect(status).toBe(1);
    const withoutTimes = (text: string) =>
      text
        .replace(/ \d\d:\d\d:\d\d /g, ' ')
        .trimEnd()
        .split('\n');
    const printed = withoutTimes(stdout.replace(labOf('2026'), 'src/raft1'));
    const [, shown = ''] =
      /```text\n(s1 is peer[\s\S]*?)```/.exec(readFileSync(join(root, 'docs/mit-lab.md'), 'utf8')) ?? [];
    expect(matches(withoutTimes(shown), printed), stdout).toBe(true);

    // DPrintf is switched on. The probe and the adapter's other private runs print nothing.
    expect(stdout).toMatch(/\| 2000\/01\/01 \S+ peer \d starts an election\n/);
    expect(stdout.match(/\| peer \d starts in term/g)).toHaveLength(4);
    expect(readFileSync(join(labOf('2026'), 'raft.go'), 'utf8')).toContain('const Debug = false');
  });

  test.each([
    ['', 'is empty: expected a report of synod lab check --json'],
    ['raft  servers 3', 'is not JSON: expected a report'],
    ['{"verdict": "holds"}', 'has no run to replay: its verdict is "holds"'],
  ])('refuses the report %j', async (text, problem) => {
    const ended = await synod('lab', 'replay', labOf('2026'), temporaryFile('found.json', text));
    expect(problemIn(ended)).toContain(problem);
  });

  test('does not confirm a bug that is fixed', async () => {
    const { status, stdout } = await lab('STYLE=placeholder', 'replay', labOf('2026'), found);
    expect(status).toBe(0);
    expect(stdout).toContain('this run no longer violates one-vote');
  });
});

describe('a solution that cannot be checked gets an explanation instead of a verdict', needsRecentGo, () => {
  test.each([
    ['STYLE=no-persistence', '--without-persistence'],
    ['STYLE=no-elections', "Finish the lab's leader election first"],
    ['STYLE=hidden-state', 'depends on something that the adapter cannot see'],
    ['STYLE=impatient-leader', 'a leader steps down if it gets no reply for'],
    ['MISTAKE=no-heartbeats', 'expected periodic heartbeats'],
    ['MISTAKE=forgets-unlock', 'rf.mu is still locked from raft.go:'],
    ['MISTAKE=panics-at-once', 'panic: Start is not written yet'],
  ])('%s', async (settings, explanation) => {
    expect(problemIn(await check(settings, labOf('2026'), ELECTIONS))).toContain(explanation);
  });

  test('code that does not compile', async () => {
    const raft = writeLab(temporaryFolder(), '2021', (source) =>
      source.replace('rf.persist()', 'rf.persist('),
    );
    expect(problemIn(await check('', raft, '--quick'))).toMatch(/raft\.go:\d+.*does not compile/s);
  });

  test('an adapter that cannot be started', async () => {
    const bin = temporaryFolder();
    // This go builds a program that nobody may execute.
    const script = 'echo go version go1.25; while [ $# -gt 0 ]; do [ "$1" = -o ] && : > "$2"; shift; done';
    writeFileSync(join(bin, 'go'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const ended = await check(`PATH=${bin}`, labOf('2026'), '--quick');
    expect(problemIn(ended)).toContain('the adapter could not be started (exit status 126)');
  });

  test('code that the edits of the build would break is compiled as it is', async () => {
    const raft = writeLab(temporaryFolder(), '2021', (source) =>
      source.replace('var styles', 'var _ = (*sync.RWMutex).RLocker\n$&'),
    );
    expect(problemIn(await check('', raft, ONE_ENTRY))).toContain(
      'cannot advance: a goroutine runs at raft.go:',
    );
  });

  test('a dependency that Go cannot download', async () => {
    const raft = writeLab(temporaryFolder(), '2021', (source) =>
      source.replace('"log"', '$&; _ "example.com/x"'),
    );
    expect(problemIn(await check('GOPROXY=off', raft, ONE_ENTRY))).toContain('Go cannot load the packages');
  });

  test('a commit index with another name, until the field is tagged', async () => {
    const rename = (source: string) =>
      source.replaceAll('commitIndex', 'safe').replace(/\bCommit\b/g, 'Safe');
    const lab = temporaryFolder();
    const raft = writeLab(lab, '2021', rename);
    expect(problemIn(await check('', raft, ONE_ENTRY))).toContain('found no commit index');
    writeLab(lab, '2021', (source) => rename(source).replace('safe int', 'safe int `synod:"commit"`'));
    expect((await check('', raft, ONE_ENTRY)).stdout).toContain('the commit index from rf.safe');
  });

  test('a log with another name, until the field is tagged', async () => {
    const rename = (source: string) =>
      source.replaceAll('rf.log', 'rf.story').replace(/\tlog +\[/, '\tstory [');
    const lab = temporaryFolder();
    const raft = writeLab(lab, '2021', rename);
    expect(problemIn(await check('', raft, ONE_ENTRY))).toContain('found no log');
    writeLab(lab, '2021', (source) => rename(source).replace('story []LogEntry', '$& `synod:"log"`'));
    expect((await check('', raft, ONE_ENTRY)).stdout).toContain('reads the log from rf.story');
  });
});

test(
  '--without-persistence checks an unfinished solution, and says that no server crashes',
  needsRecentGo,
  async () => {
    const { status, stdout } = await check(
      'STYLE=no-persistence',
      labOf('2026'),
      `${ELECTIONS} --without-persistence`,
    );
    expect(status).toBe(0);
    expect(stdout).toMatch(/not checked: +crashes$/m);
  },
);

test('an installed adapter is used, and the verdict says if it was edited', needsRecentGo, async () => {
  const raft = writeLab(join(temporaryFolder(), "Ann's $lab"), '2021');
  await synod('lab', 'install', raft);
  appendFileSync(join(raft, 'synod/clock.go'), '// edited\n');
  const { status, stdout } = await check('', raft, ONE_ENTRY);
  expect(status).toBe(0);
  expect(stdout).toContain('an edited or outdated adapter');
  appendFileSync(join(raft, 'synod/clock.go'), 'nonsense\n');
  expect(problemIn(await check('', raft, ONE_ENTRY))).toContain("which is not this version's adapter");
});
