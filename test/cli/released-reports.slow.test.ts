/**
 * The counterexamples of the releases stay usable. `programs-*.tar.gz` has them, with their programs.
 * The archive's `cases.json` has the arguments with which each file was written.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { Report } from '../../src/index.ts';
import { budget } from '../budget.ts';
import { fixturePath, releasesSince } from '../fixtures.ts';
import type { Any } from '../model-check/untyped.ts';
import { needsTool } from '../needs.ts';
import { folderForAll, linkPackage, spawnSynod } from './run.ts';

const commits = [...releasesSince('03144a9'), '3b949a8'];
const archiveOf = (commit: string) => fixturePath('released', `programs-${commit}.tar.gz`);
const extract = (commit: string, name: string): Any =>
  JSON.parse(execFileSync('tar', ['-xzOf', archiveOf(commit), '--no-anchored', name]).toString());

/** Returns whether the next release has saved another run for a case, or other fields. The last release has no successor. */
function differsFromNext(commit: string, name: string): boolean {
  const next = commits[commits.indexOf(commit) + 1];
  if (next === undefined) return true;
  const [own, later] = [commit, next].map((each) => {
    const report = extract(each, `${name}.json`);
    return JSON.stringify([Object.keys(report).sort(), report.counterexample]);
  });
  return own !== later;
}

describe.each(commits)('the release %s', needsTool('python3'), (commit) => {
  const archive = archiveOf(commit);
  const cases = extract(commit, 'cases.json');
  /** CI tries the cases that `isNeeded` selects, and one case of each release. The releases take turns with the cases. */
  function selectNames(all: object, isNeeded: (name: string) => boolean): string[] {
    const names = Object.keys(all);
    const turn = names[commits.indexOf(commit) % names.length];
    return budget({ ci: names.filter((name) => name === turn || isNeeded(name)), night: names });
  }
  const cwd = folderForAll();
  const read = (name: string): Any => JSON.parse(readFileSync(join(cwd, name), 'utf8'));
  const synod = (...args: string[]) => spawnSynod(args, { cwd });

  beforeAll(() => {
    execFileSync('tar', ['-xzf', archive, '-C', cwd]);
    linkPackage(cwd);
  });

  test.each(selectNames(cases.counterexamples, (name) => differsFromNext(commit, name)))(
    'saved a counterexample that still replays: %s',
    async (name) => {
      const { property, length } = read(`${name}.json`).counterexample;
      const replayed = await synod('replay', `${name}.json`, ...cases.counterexamples[name].program);
      expect(replayed.status, replayed.stderr).toBe(1);
      expect(replayed.stdout).toContain(`${property} is violated in ${length} steps`);
    },
  );
});

test('a report with the field of the former option --lock is still valid', () => {
  const saved = readFileSync(fixturePath('released', 'report-with-lock-e20fe9d7.json'), 'utf8');
  expect(Report.parse(JSON.parse(saved))).toHaveProperty('lock.unchanged', false);
});
