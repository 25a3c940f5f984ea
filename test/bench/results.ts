/** What a run of the benchmark gives, and what may be concluded from it. */
import { z } from 'zod';
import { InputError, zodToInputError } from '../../src/support/input-error.ts';

const seconds = z.number().min(0);
const count = z.int().min(0);

/** What one process has cost. Processor seconds are of all its threads, user and system. */
export const Cost = z.strictObject({ wallSeconds: seconds, cpuSeconds: seconds, peakBytes: count });
export type Cost = z.infer<typeof Cost>;

export const Row = z.strictObject({
  /** The run that it was measured in. */
  run: z.string(),
  /** The space in words. */
  space: z.string(),
  /** The arguments of `synod check` that select it. */
  arguments: z.string(),
  level: z.enum(['lamport', 'roles', 'practical']),
  /** Of a practical system: the bits of a state, and where its search ends (see `Size`). */
  bits: count.optional(),
  depth: count.optional(),
  frontier: count.optional(),
  compared: z.boolean(),
  tool: z.enum(['synod', 'spin', 'search', 'limit']),
  /** Of Synod. */
  workers: z.int().min(1).optional(),
  symmetry: z.boolean().optional(),
  /** Distinct states, or orbits. */
  states: z.int().min(1),
  transitions: count,
  /** The number of states of the space: more than `states` where those are orbits. */
  represented: z.int().min(1),
  /** Of Spin's verifier: the seconds, by the clock, in which one thread translates and compiles it. */
  compileSeconds: seconds.optional(),
  /** One for each process. */
  costs: z.array(Cost).min(1),
});
export type Row = z.infer<typeof Row>;

/** The cost of one search up to the verdict `holds` (see questions.ts). */
export const Timing = z.strictObject({
  /** The id of the run that it was measured in. */
  run: z.string(),
  part: z.enum(['same-question', 'paxos-in-tlc', 'large-records', 'gather']),
  name: z.string(),
  /** The arguments of `synod check` that select the system. */
  arguments: z.string(),
  reduce: z.boolean(),
  /** The number of explored states. */
  states: z.int().min(1),
  /** One cost for each process. */
  costs: z.array(Cost).min(1),
  /** The same for TLC and for everystate, if they have searched the same system. */
  tlcCosts: z.array(Cost).min(1).optional(),
  everystateCosts: z.array(Cost).min(1).optional(),
});
export type Timing = z.infer<typeof Timing>;

/** The elapsed seconds of some walks and of a bare loop of their calls, for each repetition (see walks.ts). */
export const WalkTiming = z.strictObject({
  run: z.string(),
  name: z.string(),
  file: z.string(),
  walks: z.int().min(1),
  calls: z.int().min(1),
  synodSeconds: z.array(seconds).min(1),
  bareSeconds: z.array(seconds).min(1),
});
export type WalkTiming = z.infer<typeof WalkTiming>;

type Measured = Pick<Row, 'costs'>;

export const Run = z.strictObject({
  format: z.literal('synod-bench/2'),
  id: z.string(),
  /** Year, month, day. */
  date: z.string(),
  machine: z.strictObject({
    system: z.string(),
    processors: z.string(),
    memory: z.string(),
    node: z.string(),
    /** First line of what the compiler and Spin say of themselves; absent if they are not there. */
    compiler: z.string().optional(),
    spin: z.string().optional(),
  }),
  /** Processes that were running or waited to, on average over a minute: before the run, and after it. */
  load: z.strictObject({ before: z.number(), after: z.number() }),
  /** What was not measured, and why. */
  skipped: z.array(z.string()),
  rows: z.array(Row),
  timings: z.array(Timing).optional(),
  walks: z.array(WalkTiming).optional(),
});
export type Run = z.infer<typeof Run>;

/**
 * Reads the one run that the files hold.
 *
 * @param files the path and the text of each
 * @throws InputError if a file is no run, or if there is more than one run
 */
export function readRun(files: readonly { readonly path: string; readonly text: string }[]): Run {
  const runs = files.map(({ path, text }) => {
    const input = parseJson(path, text);
    const parsed = Run.safeParse(input);
    if (!parsed.success)
      throw zodToInputError(parsed.error, input, (place) => [path, place.join('.')].join(': '));
    return parsed.data;
  });
  const [run] = runs;
  const ids = new Set(
    runs.flatMap(({ id, rows, timings = [], walks = [] }) => [
      id,
      ...[...rows, ...timings, ...walks].map((row) => row.run),
    ]),
  );
  if (!run || ids.size !== 1) {
    const paths = files.map(({ path }) => path).join(', ');
    throw new InputError(
      `${paths}: figures of ${ids.size} runs: expected those of one, since runs differ in machine and load, and a ratio across them says nothing`,
    );
  }
  return run;
}

function parseJson(path: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new InputError(`${path}: not JSON: expected what npm run bench -- --json wrote`);
  }
}

export function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((first, second) => first - second);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] as number) + (sorted[Math.ceil(middle)] as number)) / 2;
}

/** Returns the median time of the repetitions. It is never 0, so that it can be a divisor. */
export function median({ costs }: Measured, measure: 'cpuSeconds' | 'wallSeconds'): number {
  return Math.max(medianOf(costs.map((cost) => cost[measure])), 1e-4);
}

/** The greatest of the processes. */
export function peak({ costs }: Measured): number {
  return Math.max(...costs.map(({ peakBytes }) => peakBytes));
}

/** How much more processor time the slowest process took than the median, as a fraction. */
export function spread(row: Measured): number {
  return Math.max(...row.costs.map(({ cpuSeconds }) => cpuSeconds)) / median(row, 'cpuSeconds') - 1;
}

const NAMES: Readonly<Record<Row['tool'], string>> = {
  synod: 'Synod',
  spin: 'Spin',
  search: 'C++ search',
  limit: 'C++ hash table alone',
};

/** A row in words. */
export function labelOf({ tool, workers, symmetry }: Pick<Row, 'tool' | 'workers' | 'symmetry'>): string {
  return [
    NAMES[tool],
    ...(symmetry ? ['symmetry'] : []),
    ...(workers === undefined ? [] : [`${workers} worker${workers === 1 ? '' : 's'}`]),
  ].join(', ');
}
