/** Checks each variant of the protocols in examples/protocols/since-2001, and compares with their lesson. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import viewstampedReplication from '../../../examples/protocols/since-2001/viewstamped-replication.ts';
import { check, type Design, SystemError, unreached } from '../../../model-check/index.ts';
import { listWarnings, searchSystem } from '../../../model-check/internal.ts';
import { listExpectations, nameVariant } from '../../../src/check/variants.ts';
import { everyNth } from '../../budget.ts';

const folder = new URL('../../../examples/protocols/since-2001/', import.meta.url);
const lesson = readFileSync(new URL('README.md', folder), 'utf8');

const protocols = await Promise.all(
  readdirSync(folder)
    .filter((name) => name.endsWith('.ts'))
    .map(async (file) => ({ file, design: (await import(new URL(file, folder).href)).default as Design })),
);

const findSection = (file: string): string =>
  lesson.split('\n## ').find((text) => text.includes(`](${file})`)) ?? '';

/** Returns the verdicts that the lesson's section on a file states, keyed by the names of the variants. */
function readVerdicts(file: string): Record<string, string> {
  const rows = findSection(file).matchAll(/^\| `?([^|`]+)`? \| (holds|violated) \|/gm);
  return Object.fromEntries([...rows].map(([, variant, verdict]) => [variant, verdict]));
}

test('the lesson describes exactly the files of the folder', () => {
  const linked = [...lesson.matchAll(/\]\(([\w-]+\.ts)\)/g)].map(([, file]) => file);
  expect(linked.length).toBeGreaterThan(0);
  expect(new Set(linked)).toEqual(new Set(protocols.map(({ file }) => file)));
});

test('Viewstamped Replication holds with four views', async () => {
  const report = await searchSystem(viewstampedReplication.with({ views: 4, operations: 1 }), {
    reduce: true,
  });
  expect(report.verdict).toBe('holds');
  expect(unreached(report)).toHaveLength(2);
});

const INCREASING = 'expected increasing lists of distinct whole numbers from 1';
const DISTINCT = 'expected lists of distinct whole numbers from 1';
const NEEDS_CRASH = 'has no effect unless crashes is at least 1';

test.each<[string, Record<string, unknown>, string]>([
  ['caspaxos.ts', { ballots: { Ann: [3, 1], Bo: [2] } }, INCREASING],
  ['caspaxos.ts', { ballots: { Ann: [1, 2], Bo: [2] } }, INCREASING],
  ['caspaxos.ts', { ballots: { Ann: [0, 1] } }, INCREASING],
  ['caspaxos.ts', { ballots: { Ann: ['1'] } }, INCREASING],
  ['caspaxos.ts', { ballots: { Ann: 1 } }, INCREASING],
  ['caspaxos.ts', { ballots: { Ann: [] } }, INCREASING],
  ['caspaxos.ts', { ballots: {} }, INCREASING],
  ['epaxos.ts', { ballots: { P3: [1] } }, 'ballots: "P3": expected one of p1, p2, p3'],
  ['epaxos.ts', { ballots: { p1: [1], p2: [1] } }, DISTINCT],
  ['epaxos.ts', { ballots: { p1: [0] } }, DISTINCT],
  ['epaxos.ts', { ballots: { p1: 1 } }, DISTINCT],
  ['viewstamped-replication.ts', { hasViewOnDisk: false }, `hasViewOnDisk: false ${NEEDS_CRASH}`],
  ['viewstamped-replication.ts', { votesWhileRecovering: true }, `votesWhileRecovering: true ${NEEDS_CRASH}`],
  ['viewstamped-replication.ts', { views: 0 }, 'views: 0: expected a whole number from 1'],
  ['viewstamped-replication.ts', { operations: 1.5 }, 'operations: 1.5: expected a whole number from 1'],
  ['leader-leases.ts', { leaseTicks: 0.5 }, 'leaseTicks: 0.5: expected a whole number from 0'],
  ['leader-leases.ts', { leaseTicks: -1 }, 'leaseTicks: -1: expected a whole number from 0'],
  ['leader-leases.ts', { drift: 0.5 }, 'drift: 0.5: expected a whole number from 0'],
  ['leader-leases.ts', { heartbeats: -1 }, 'heartbeats: -1: expected a whole number from 0'],
  ['leader-leases.ts', { waitsAfterRestart: false, crashes: 0 }, `waitsAfterRestart: false ${NEEDS_CRASH}`],
])('%s refuses %j', (file, parameters, message) => {
  const build = () => protocols.find((each) => each.file === file)?.design.with(parameters);
  expect(build).toThrow(SystemError);
  expect(build).toThrow(message);
});

describe.each(protocols)('$file', ({ file, design }) => {
  const verdicts = readVerdicts(file);
  const reduce = !findSection(file).includes('without `--reduce`');
  const expectations = listExpectations(design).map((each) => ({ ...each, name: nameVariant(each) }));

  test('has a coverage goal and a broken variant, and the lesson lists all its variants with their verdicts', () => {
    expect(design.coverageGoals?.length).toBeGreaterThan(0);
    expect(expectations.some(({ violates }) => violates !== null)).toBe(true);
    expect(verdicts).toEqual(
      Object.fromEntries(expectations.map(({ name, violates }) => [name, violates ? 'violated' : 'holds'])),
    );
  });

  const holding = expectations.filter(({ violates }) => !violates);
  const broken = expectations.filter(({ violates }) => violates);
  // The default is the first variant that holds.
  test.each([...everyNth(holding, 3), ...everyNth(broken, 3)])(
    '$name gets its expected verdict',
    async ({ name, violates }) => {
      const system = design.with(design.variants[name]?.parameters ?? {});
      const report = await check(system, { reduce, ...(violates && { properties: [violates] }) });
      expect(verdicts[name]).toBe(report.verdict);
      if (violates) {
        expect(report.counterexample?.property).toBe(violates);
      } else {
        expect(report.verdict).toBe('holds');
        expect(unreached(report)).toEqual([]);
        if (name === '(default)') expect(listWarnings(report)).toEqual([]);
      }
    },
  );
});
