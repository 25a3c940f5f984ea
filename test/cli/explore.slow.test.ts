/** `synod explore` and the option `--open`: what is served, where the link leads, and how it ends. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { systemOf } from '../../docs/.vitepress/site/question.ts';
import type { Report } from '../../model-check/index.ts';
import { serveFolder } from '../../src/cli/explorer/serve.ts';
import { parseLink } from '../../src/runs/link.ts';
import { followLink } from '../../src/runs/linked-run.ts';
import { budget } from '../budget.ts';
import { chromiumHere, openSite } from '../docs/site.ts';
import { needsLinux, needsTool } from '../needs.ts';
import { type Ended, refusal, reportIn, synod, temporaryFolder } from './run.ts';

const site = vi.hoisted(() => ({ folder: '' }));
vi.mock('../../src/cli/explorer/site.ts', () => ({ siteFolder: () => site.folder }));

/** The file in which a fake browser records the URL that it is asked to open. */
let noted = '';
beforeEach(() => {
  site.folder = temporaryFolder();
  writeFileSync(join(site.folder, 'explorer.html'), 'the explorer');
  writeFileSync(join(site.folder, 'index.html'), 'the front page');
  const bin = temporaryFolder();
  noted = join(bin, 'noted');
  const note = `#!/bin/sh\nprintf %s "$1" > '${noted}.part' && mv '${noted}.part' '${noted}'\n`;
  writeFileSync(join(bin, 'xdg-open'), note, { mode: 0o755 });
  const before = process.env['PATH'] ?? '';
  process.env['PATH'] = `${bin}${delimiter}${before}`;
  onTestFinished(() => {
    process.env['PATH'] = before;
  });
});

/** Runs a command that starts a server, and sends SIGTERM after `look` has finished. */
async function serving(args: readonly string[], look: () => Promise<unknown>): Promise<Ended> {
  const ended = synod(...args);
  try {
    await look();
  } finally {
    process.emit('SIGTERM');
  }
  return await ended;
}

/** The address that the browser is asked to open. */
async function opened(): Promise<string> {
  await vi.waitUntil(() => existsSync(noted), { timeout: 20_000 });
  return readFileSync(noted, 'utf8');
}

describe('in a browser', needsLinux, () => {
  test('check --open serves a page with the run of a module, without the site', async () => {
    site.folder = '';
    const { status } = await serving(['check', 'examples/protocols/lock.ts', '--open'], async () => {
      const page = await (await fetch(await opened())).text();
      expect(page).toContain('<b>6</b> alice receives granted from server<em> (duplicate)</em>');
    });
    expect(status).toBe(1);
  });

  test('explore opens the front page', async () => {
    const { status, stdout } = await serving(['explore'], async () => {
      const url = await opened();
      expect(url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/index\.html$/);
      expect(await (await fetch(url)).text()).toBe('the front page');
    });
    expect({ status, stdout }).toEqual({ status: 0, stdout: `${await opened()}  (Ctrl-C to stop)\n` });
  });

  test.each([
    'paxos --mutant own-value',
    'paxos --mutant accepted-not-durable --acceptors 3 --crashes 1 --property agreement --symmetry on',
    'paxos --mutant learner-counts-values --learning distinguished --derive-receive-only on',
    ...budget({
      ci: [],
      night: ['paxos --mutant half-is-a-quorum --nacks --acceptors 2', 'paxos --mutant most-often-reported'],
    }),
    'multi-paxos --mutant applied-twice',
    'raft --mutant refusal-ignored',
    'replicated-log --decider single-server --crashes 1 --unrepaired',
    'paxos --mutant own-value --random-walks --walks 200',
  ])('check %s opens the counterexample', async (args) => {
    const ended = await serving(['check', ...args.split(' '), '--json', '--open'], opened);
    expect(ended).toMatchObject({ status: 1, stderr: `${await opened()}\n(Ctrl-C to stop)\n` });
    await expectOpenedRun(JSON.parse(ended.stdout));
  });

  test.each([
    'paxos --mutant own-value',
    'paxos --mutant own-value --random-walks --walks 200',
    'multi-paxos --mutant applied-twice',
    'raft --mutant refusal-ignored',
    'replicated-log --decider single-server --crashes 1 --unrepaired',
  ])('replay opens the saved counterexample of %s', async (args) => {
    const { file, report } = await saveReport(...args.split(' '));
    const ended = await serving(['replay', file, '--open'], opened);
    expect(ended).toMatchObject({ status: 1, stderr: `${await opened()}\n(Ctrl-C to stop)\n` });
    await expectOpenedRun(report);
  });

  const chromium = chromiumHere();

  describe('in Chromium', needsTool('chromium', chromium !== undefined), () => {
    /** Returns the text of each step on the page that `replay --open` serves. */
    async function replayToSteps(...args: string[]): Promise<string[]> {
      const { status } = await serving(['replay', ...args, '--open'], async () => {
        writeFileSync(join(site.folder, 'run.html'), await (await fetch(await opened())).text());
      });
      expect(status).toBe(1);
      const open = await openSite(site.folder, chromium!);
      onTestFinished(open.close);
      const { page } = await open.page();
      await page.goto(`${open.url}/run.html`);
      return await page.locator('.step').allInnerTexts();
    }

    test('replay opens the saved counterexample of a design', async () => {
      const { file, report } = await saveReport('examples/protocols/lock.ts');
      const steps = await replayToSteps(file);
      expect(steps).toHaveLength(report.counterexample.length);
      expect(steps[5]).toMatch(/^6 alice receives granted from server/);
    });

    test(
      'replay marks the step that the report of a program names as the cause',
      needsTool('python3'),
      async () => {
        const program = ['--acceptor', 'python3 examples/python/acceptor_forgets.py'];
        const { file, report } = await saveReport('paxos', ...program);
        const steps = await replayToSteps(file, ...program);
        const marked = steps.flatMap((text, index) => (text.includes('◀ Cause: ') ? index + 1 : []));
        expect(marked).toEqual(report.guiltyAnswers.answers.map(({ step }: { step: number }) => step));
        expect(marked).not.toEqual([]);
      },
    );
  });
});

async function saveReport(...args: string[]) {
  const { stdout } = await synod('check', ...args, '--json', '--quiet');
  const file = join(temporaryFolder(), 'found.json');
  writeFileSync(file, stdout);
  return { file, report: JSON.parse(stdout) };
}

/** Follows the opened link as the explorer does, and compares the run with the report. */
async function expectOpenedRun({ counterexample, guiltyAnswers }: Report): Promise<void> {
  const link = parseLink(new URL(await opened()).hash.slice(1));
  const { run, violation } = followLink(systemOf(link.check).system, link);
  expect(run.length).toBeGreaterThan(1);
  expect(run.slice(1).map(({ step }) => step)).toEqual(counterexample?.steps);
  expect(violation?.property).toBe(counterexample?.property);
  expect(link.causes).toEqual(
    guiltyAnswers?.answers.map(({ step, lines }) => ({ step, text: lines?.join(' ') })),
  );
  expect(link.step).toBe(guiltyAnswers?.answers[0]?.step);
}

test('replay prints the cause that the check has printed', async () => {
  const args = ['paxos', '--mutant', 'promise-not-durable'];
  const [cause] = /^ {2}Cause \(step 7\):\n( {4}.*\n)+/m.exec((await synod('check', ...args)).stdout)!;
  const { file } = await saveReport(...args);
  expect((await synod('replay', file)).stdout).toContain(`${cause}replayed 9 steps`);
});

test(
  'replay prints the saved cause only if the program repeats the saved run',
  needsTool('python3'),
  async () => {
    const program = ['--acceptor', 'python3 examples/python/acceptor_forgets.py'];
    const { file, report } = await saveReport('paxos', ...program);
    expect((await synod('replay', file, ...program)).stdout).toContain('Cause (step ');
    report.counterexample.steps.at(-1).sent = [];
    writeFileSync(file, JSON.stringify(report));
    const { status, stdout } = await synod('replay', file, ...program);
    expect(status).toBe(1);
    expect(stdout).not.toContain('Cause');
  },
);

test('replay --open says that a JSON file is no report', async () => {
  expect(refusal(await synod('replay', 'package.json', '--open'))).toBe(
    'package.json is not a report: save one with synod check --json',
  );
});

test('nothing is opened without a counterexample', async () => {
  const ended = await synod('check', 'paxos', '--acceptors', '3', '--open', '--json', '--quiet');
  expect(ended).toMatchObject({ status: 0, stderr: '--open: there is no counterexample to open\n' });
  expect(reportIn(ended).verdict).toBe('holds');
  expect(existsSync(noted)).toBe(false);
});

test('explore --no-open serves on the requested port, and refuses a port that is in use', async () => {
  const other = await serveFolder(site.folder);
  const port = new URL(other.url).port;
  expect(refusal(await synod('explore', '--no-open', '--port', port))).toBe(
    `port ${port} is already in use: choose a free port with --port`,
  );
  await other.close();
  const { status, stdout } = await serving(['explore', '--no-open', '--port', port], async () => {
    const answers = () => fetch(`${other.url}/explorer`).then(({ status }) => status);
    await expect.poll(() => answers().catch(() => 0)).toBe(200);
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: `${other.url}/index.html  (Ctrl-C to stop)\n` });
  expect(existsSync(noted)).toBe(false);
});

test.each([
  ['explore --port 70000', '--port: "70000": expected a number from 0'],
  ['explore --port many', '--port: "many": expected a number from 0'],
  ['explore --port ', '--port: "": expected a value'],
  [
    'check paxos --acceptor python3 --open',
    '--open: cannot be combined with --acceptor: the explorer knows only the roles of Synod',
  ],
])('%s is refused', async (args, sentence) => {
  expect(refusal(await synod(...args.split(' ')))).toContain(sentence);
});
