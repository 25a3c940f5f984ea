/** Validates options from programs without types: a misspelt limit must not mean no limit. */
import { z } from 'zod';
import { SystemError } from './system-error.ts';

const of = (what: string, takes: (value: unknown) => boolean) =>
  z.custom(takes, { error: `expected ${what}` }).optional();
const amount = (least = 0) =>
  of(`a number, at least ${least}`, (value) => typeof value === 'number' && value >= least);
const flag = of('true or false', (value) => typeof value === 'boolean');
const callable = of('a function', (value) => typeof value === 'function');
const object = of('an object', (value) => typeof value === 'object' && value !== null);

const common = {
  properties: of(
    'an array of names',
    (value) => Array.isArray(value) && value.every((name) => typeof name === 'string'),
  ),
  timeLimit: amount(),
  since: amount(),
  signal: object,
  onProgress: callable,
  peakMemory: callable,
  configuration: object,
  mutant: of('a name', (value) => value === null || typeof value === 'string'),
};

export const CHECK_OPTIONS = {
  ...common,
  symmetry: flag,
  passive: flag,
  maxStates: amount(),
  maxMemory: amount(),
  spill: object,
  paths: flag,
  checkpoints: object,
  resume: object,
  workers: object,
  crew: object,
  onSingleThread: callable,
  enough: callable,
};

export const WALK_OPTIONS = { ...common, seed: amount(), shard: object, walks: amount(), steps: amount() };

/** @throws SystemError if an option is unknown or invalid */
export function refuseUnknownOptions(name: string, known: Record<string, z.ZodType>, options: unknown): void {
  const [issue] = z.strictObject(known).safeParse(options, { jitless: true }).error?.issues ?? [];
  if (!issue) return;
  if (issue.code === 'unrecognized_keys')
    throw new SystemError(
      `${name}: ${issue.keys.join(', ')}: no such option: expected one of ${Object.keys(known).join(', ')}`,
    );
  throw new SystemError(`${[name, ...issue.path].join(': ')}: ${issue.message}`);
}
