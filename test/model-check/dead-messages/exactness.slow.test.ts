/** The reduction of dead messages against the reference checker, on random systems. */
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import type { InternalCheckOptions } from '../../../model-check/check-options.ts';
import { DeadMessages } from '../../../model-check/dead-messages/forgetting.ts';
import type { Report } from '../../../model-check/index.ts';
import { StepLists } from '../../../model-check/kernel/step-lists.ts';
import { LiveChannel } from '../../../model-check/tables/live-channel.ts';
import { SentHistory } from '../../../model-check/tables/sent-history.ts';
import { budget, everyNth } from '../../budget.ts';
import { kernelWork, little, roundWork, shared } from '../kernel/kernels.ts';
import { type Any, prototypeOf } from '../untyped.ts';
import { pools } from '../worker-pools.ts';
import { expectSameRuns, expectSameVerdicts } from './compare.ts';
import { FAMILIES, type Sample } from './samples.ts';

const SIZE = budget({ ci: { count: 12, maxStates: 200 }, night: { count: 120, maxStates: 600 } });
const TIMEOUT_MS = budget({ ci: 120_000, night: 900_000 });

const samplesByFamily: Record<string, Sample[]> = {};
const allSamples = () => Object.values(samplesByFamily).flat();
const workerPools = pools(2);
const withThreads = () => ({ workers: workerPools()[0], tuning: { ...shared, maxBlockStates: 4 } });

beforeAll(async () => {
  for (const [family, createSamples] of Object.entries(FAMILIES))
    samplesByFamily[family] = await createSamples(SIZE);
}, TIMEOUT_MS);
afterEach(() => {
  vi.restoreAllMocks();
});

async function compareAll(
  compare: typeof expectSameRuns | typeof expectSameVerdicts,
  samples: readonly Sample[],
  options: InternalCheckOptions = {},
) {
  const reports = [];
  for (const sample of samples) reports.push(await compare(sample, options));
  return reports.flat();
}

const loopCounts = new Map<Sample, number[]>();

/**
 * Compares in the kernel. It only repeats steps that TypeScript has tabulated, so a mistake of its own may change
 * nothing but the counts. These must therefore equal the counts of the TypeScript loop.
 */
async function compareInKernel(samples: readonly Sample[], beforeKernel = () => {}) {
  const countsOf = ({ distinctStates, transitions }: Report) => [distinctStates, transitions];
  for (const sample of samples)
    if (!loopCounts.has(sample)) loopCounts.set(sample, countsOf(await expectSameRuns(sample)));
  beforeKernel();
  for (const sample of samples)
    expect(countsOf(await expectSameRuns(sample, { tuning: little })), sample.name).toEqual(
      loopCounts.get(sample),
    );
}

describe('the reduced check agrees with the reference checker', { timeout: TIMEOUT_MS }, () => {
  test.each(Object.keys(FAMILIES))('on %s systems', async (family) => {
    const { shouldDrop } = DeadMessages.prototype;
    let dropCount = 0;
    vi.spyOn(DeadMessages.prototype, 'shouldDrop').mockImplementation(function (
      this: DeadMessages<Any, Any, Any>,
      ...args
    ) {
      const isDropped = shouldDrop.apply(this, args);
      if (isDropped) dropCount += 1;
      return isDropped;
    });
    await compareAll(expectSameRuns, samplesByFamily[family]!, { symmetry: false });
    expect(dropCount).toBeGreaterThan(0);
  });

  test('with symmetry', async () => {
    const samples = allSamples().filter(({ system }) => system.symmetry);
    const reports = await compareAll(expectSameRuns, samples);
    expect(reports.filter(({ symmetry, deadMessages }) => symmetry && deadMessages).length).toBeGreaterThan(
      5,
    );
  });

  test('on each property alone, and with receive-only actors', async () => {
    const samples = ['quiet', 'symmetric', 'plain'].flatMap((family) => samplesByFamily[family]!);
    const reports = await compareAll(expectSameVerdicts, samples);
    expect(reports.filter(({ passive, deadMessages }) => passive && deadMessages).length).toBeGreaterThan(5);
    expect(reports.filter(({ counterexample }) => counterexample).length).toBeGreaterThan(5);
  });

  test('if the kernel starts at the first state', async () => {
    const work = kernelWork();
    await compareInKernel(allSamples());
    expect(work.states).toBeGreaterThan(100);
  });

  test('with threads', async () => {
    const work = roundWork();
    await compareAll(expectSameRuns, everyNth(allSamples(), 3), withThreads());
    expect(work.states).toBeGreaterThan(100);
  });
});

describe('the comparison notices', { timeout: TIMEOUT_MS }, () => {
  const { attach, noteTransition } = DeadMessages.prototype;
  const expectDisagreement = () =>
    expect(compareAll(expectSameRuns, allSamples())).rejects.toMatchObject({ name: 'AssertionError' });

  test('a skipped verification pass', async () => {
    vi.spyOn(DeadMessages.prototype, 'verify').mockReturnValue(true);
    await expectDisagreement();
  });

  test('a forgotten restart edge', async () => {
    vi.spyOn(DeadMessages.prototype, 'noteTransition').mockImplementation(function (
      this: DeadMessages<Any, Any, Any>,
      transition,
      id,
    ) {
      const selfLoop = Object.create(transition, { to: { value: transition.from } });
      noteTransition.call(this, transition.crash ? selfLoop : transition, id);
    });
    await expectDisagreement();
  });

  const { noteRead } = prototypeOf(SentHistory);
  test.each<[string, (select: unknown) => boolean]>([
    ['an ignored read of sent', (select) => select === undefined],
    ['an ignored selector', (select) => select !== undefined],
  ])('%s', async (_, isIgnored) => {
    vi.spyOn(prototypeOf(SentHistory), 'noteRead').mockImplementation(function (
      this: SentHistory<Any>,
      actor: Any,
      select: Any,
    ) {
      if (!isIgnored(select)) noteRead?.call(this, actor, select);
    });
    await expectDisagreement();
  });

  test('a sweep in the kernel that drops live messages', async () => {
    // Only the kernel reads `sweeps`. The record with the id 0 is the empty channel.
    const plantFault = () =>
      vi.spyOn(DeadMessages.prototype, 'attach').mockImplementation(function (
        this: DeadMessages<Any, Any, Any>,
        tables,
      ) {
        for (const { sweeps } of tables.observers.filter((observer) => observer instanceof LiveChannel))
          sweeps.push = (sweep) => Array.prototype.push.call(sweeps, { ...sweep, next: 0 });
        attach.call(this, tables);
      });
    // The search for an always-reachable property would notice the missing states before the comparison does.
    const samples = allSamples().filter(
      ({ system }) => !system.properties.some(({ alwaysReachable }) => alwaysReachable),
    );
    await expect(compareInKernel(samples, plantFault)).rejects.toMatchObject({ name: 'AssertionError' });
  });
});

/** A pass reuses the tables of the previous pass only if no property is violated, which is rare among the samples. */
describe('passes that share their tables', { timeout: TIMEOUT_MS }, () => {
  const samples: Sample[] = [];
  beforeAll(async () => {
    const startOver = vi.spyOn(DeadMessages.prototype, 'startOver');
    const attach = vi.spyOn(DeadMessages.prototype, 'attach');
    for (const { name, system, expected, combinations } of allSamples()) {
      const properties = system.properties.filter(
        (property) => expected.found[property.name] === undefined && !property.alwaysReachable,
      );
      const sample = { name, system: { ...system, properties, coverageGoals: [] }, expected, combinations };
      startOver.mockClear();
      attach.mockClear();
      await expectSameRuns(sample);
      // `attach` calls `startOver` too.
      if (startOver.mock.calls.length > attach.mock.calls.length) samples.push(sample);
    }
    vi.restoreAllMocks();
  }, TIMEOUT_MS);

  test('agree with the reference checker, also in the kernel and with threads', async () => {
    expect(samples.length).toBeGreaterThan(3);
    await compareInKernel(samples);
    await compareAll(expectSameRuns, samples, withThreads());
  });

  test("disagree if a pass keeps the previous pass's sweeps", async () => {
    vi.spyOn(LiveChannel.prototype, 'repeatSweeps').mockImplementation(() => {});
    await expect(compareAll(expectSameRuns, samples)).rejects.toMatchObject({ name: 'AssertionError' });
  });

  test("disagree if the kernel keeps the previous pass's sweeps", async () => {
    const plantFault = () => vi.spyOn(StepLists.prototype, 'recopySweeps').mockImplementation(() => {});
    await expect(compareInKernel(samples, plantFault)).rejects.toMatchObject({ name: 'AssertionError' });
  });
});
