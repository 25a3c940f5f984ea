/** Simulations are deterministic, and find no violation in the correct node. */
import { describe, expect, test } from 'vitest';
import { Scheduler } from '../../../src/simulation/scheduler.ts';
import { budget } from '../../../test/budget.ts';
import { refusal, synod } from '../../../test/cli/run.ts';
import { StorageError } from '../../src/node/contracts/interfaces.ts';
import { Disk } from '../../src/simulation/disk.ts';
import { generatePlan } from '../../src/simulation/plan.ts';
import { NodeSimulationReport } from '../../src/simulation/report.ts';
import { shrinkPlan } from '../../src/simulation/shrink.ts';
import { simulatePlan } from '../../src/simulation/simulate.ts';
import { cleanSeeds } from './seeds.ts';

test('the simulation finds no violation in three seeds that together cover every effect of a fault', async () => {
  const { wrong, effects } = await cleanSeeds([3, 34, 36]);
  expect(wrong).toEqual([]);
  expect(Object.entries(effects).filter(([, times]) => times === 0)).toEqual([]);
});

test.each([2, 3, 4, 5, 6])('a plan for %i nodes damages the disks of at most a minority', (nodes) => {
  const damaged = Array.from({ length: 100 }, (_, seed) => generatePlan(seed, { nodes, operations: 1 }))
    .flatMap(({ faults }) => faults)
    .flatMap((fault) => (fault.type === 'crash' && fault.damages ? [fault.nodes[0]] : []));
  expect(new Set(damaged).size).toBe(Math.floor((nodes - 1) / 2));
});

test('the same seed gives an identical run, and another seed gives a different run', async () => {
  const digestOf = async (seed: number) =>
    (await simulatePlan(generatePlan(seed, { operations: budget({ ci: 25, night: 60 }) }))).digest;
  const digests = [await digestOf(3), await digestOf(4)];
  expect([await digestOf(3), await digestOf(4)]).toEqual(digests);
  expect(digests[0]).not.toBe(digests[1]);
});

test('shrinking keeps only the requests that the failure needs', async () => {
  const plan = generatePlan(5, { operations: 40 });
  const needed = [plan.requests[7]!, plan.requests[31]!];
  const { plan: shrunk, tried } = await shrinkPlan(plan, async ({ requests }) =>
    needed.every((each) => requests.includes(each)),
  );
  expect(shrunk.requests).toEqual(needed);
  expect(shrunk.faults).toEqual([]);
  expect(tried).toBeLessThan(100);
});

describe('a simulated disk', () => {
  const row = (value: string) => [['k', value]] as const;

  test('keeps all synced records in a crash, and the given share of the unsynced ones', () => {
    for (const [keeps, value] of [
      [0, 'a'],
      [0.5, 'b'],
      [0.7, 'b'],
      [1, 'c'],
    ] as const) {
      const disk = new Disk();
      disk.markSynced(disk.append(row('a'))!);
      disk.append(row('b'));
      disk.append(row('c'));
      disk.crash(keeps);
      expect(disk.load()).toEqual(new Map([['k', value]]));
      disk.markSynced(disk.append([['k', null]])!);
      disk.crash(0);
      expect(disk.load()).toEqual(new Map());
    }
  });

  test('rejects a write when it is full, and fails to load when synced data is damaged', () => {
    const disk = new Disk();
    disk.markSynced(disk.append(row('a'))!);
    disk.full = 0.9;
    expect(disk.append(row('b'))).toBeNull();
    expect(disk.load()).toEqual(new Map([['k', 'a']]));
    disk.damage();
    expect(() => disk.load()).toThrow(StorageError);
  });

  test.each([
    [0, 'a'],
    [0.5, 'a'],
    [1, 'b'],
  ])('does not sync earlier records when it is full and a share of %d of a write fits', (fits, value) => {
    const disk = new Disk();
    disk.append(row('a'));
    disk.full = fits;
    disk.append(row('b'));
    disk.crash(1);
    expect(disk.load()).toEqual(new Map([['k', value]]));
    disk.crash(0);
    expect(disk.load()).toEqual(new Map());
  });

  test('keeps the records that survived one crash through the next crash', () => {
    const disk = new Disk();
    disk.append(row('a'));
    disk.append(row('b'));
    disk.crash(0.7);
    disk.crash(0);
    expect(disk.load()).toEqual(new Map([['k', 'a']]));
  });
});

test('the scheduler runs callbacks in order of time, and breaks ties in order of scheduling', () => {
  const scheduler = new Scheduler();
  const times = Array.from({ length: 200 }, (_, at) => (at * 37) % 50);
  const happened: [number, number][] = [];
  for (const [at, time] of times.entries()) scheduler.scheduleAt(time, () => void happened.push([time, at]));
  while (scheduler.runNext());
  expect(happened).toEqual(times.map((time, at) => [time, at]).sort(([a, i], [b, j]) => a! - b! || i! - j!));
});

describe('synod simulate', () => {
  test('reports a clean run with status 0 and a caught mutant with status 1', async () => {
    const clean = await synod('simulate', '--seed', '3', '--operations', '30', '--json');
    expect(clean).toMatchObject({ status: 0, stderr: '' });
    expect(NodeSimulationReport.parse(JSON.parse(clean.stdout))).toMatchObject({
      verdict: 'clean',
      seeds: 1,
    });
    const mutant = ['--mutant', 'skip-the-sync', '--no-shrink', '--seeds', '40'];
    const caught = await synod('simulate', ...mutant, '--json');
    expect(caught).toMatchObject({ status: 1, stderr: '' });
    expect(NodeSimulationReport.parse(JSON.parse(caught.stdout))).toMatchObject({ verdict: 'violated' });
  });

  test.each([
    [['--seed', '-1'], '--seed: "-1": expected a whole number from 0'],
    [['--seeds', '0'], '--seeds: "0": expected a whole number from 1'],
    [['--nodes', '10'], '--nodes: "10": expected a whole number from 1 to 9'],
    [['--mutant', 'none'], '--mutant: "none": expected one of send-before-sync, '],
  ])('%j is refused', async (args, expected) => {
    expect(refusal(await synod('simulate', ...args))).toContain(expected);
  });
});
