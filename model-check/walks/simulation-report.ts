/** The published format of random walks, as a Zod schema, from which its JSON Schema is generated. */
import { z } from 'zod';
import { Counterexample } from '../system/report.ts';

const count = z.int().min(0);
const positive = z.int().min(1);

/** The limit of an Indexed Job in Kubernetes. */
export const MOST_SHARDS = 100_000;

/** Random walks never show that something holds. */
const Verdict = z.enum(['violated', 'incomplete']);

export const SimulationReport = z.strictObject({
  format: z.literal('synod-simulation/1'),
  system: z.string(),
  configuration: z.record(z.string(), z.json()),
  /** The mutant, if any. */
  mutant: z.string().nullable(),
  verdict: Verdict,
  /** The bounds, in words. */
  covers: z.array(z.string()),
  /** The restriction, if only some of the runs within the bounds are sampled. */
  restricted: z.string().optional(),
  seed: count,
  /** Walks asked for, of all shards together. They are numbered from 0; walk w is in shard w mod `shards.of`. */
  walks: positive,
  /** Steps after which a walk is ended. */
  steps: positive,
  shards: z.strictObject({
    of: positive.max(MOST_SHARDS),
    done: z.array(count),
    /** In a merged report, the shards that no input covers. */
    missing: z.array(count).optional(),
  }),
  /** The shards that did not walk all of their walks, and why. */
  stopped: z.array(z.strictObject({ shard: count, by: z.string() })),
  /** The number of walks taken. The last walk of a stopped shard may be incomplete. */
  walked: count,
  /** Steps taken, in all walks. */
  stepsTaken: count,
  /** Steps of the longest walk. */
  longest: count,
  /** Walks that ended because no step was left that changes the state. */
  deadEnds: count,
  /** The sum over all shards. */
  seconds: z.number().min(0),
  stepsPerSecond: z.number().min(0),
  peakMemoryBytes: count,
  properties: z.array(
    z.strictObject({
      name: z.string(),
      kind: z.enum(['requirement', 'lemma']),
      statement: z.string(),
      verdict: Verdict,
      /** Why the property is vacuous in this configuration, if it is. */
      notApplicable: z.string().optional(),
      /** Walks that violate it. */
      walks: count,
      /** The first of them, by number, and the steps to the first violation in it. */
      first: z.strictObject({ walk: count, length: count }).optional(),
    }),
  ),
  reached: z.array(
    z.strictObject({
      name: z.string(),
      statement: z.string(),
      /** Walks in which it is reached. */
      walks: count,
      /** Why this configuration is too small for it. */
      notApplicable: z.string().optional(),
    }),
  ),
  /** By name. */
  rules: z.array(
    z.strictObject({
      name: z.string(),
      /** Walks in which it fires. */
      walks: count,
      /** Why it cannot fire in this configuration. */
      idle: z.string().optional(),
    }),
  ),
  /** The first walk that violates the property shown, up to there; a shorter one may exist. */
  counterexample: Counterexample.optional(),
});
export type SimulationReport = z.infer<typeof SimulationReport>;

/**
 * The property to show a counterexample of: a requirement before a lemma, then the lowest walk, then the fewest
 * steps.
 */
export function shownProperty(properties: SimulationReport['properties']) {
  const violated = properties.filter(({ first }) => first !== undefined);
  violated.sort((a, b) => a.first!.walk - b.first!.walk || a.first!.length - b.first!.length);
  return violated.find(({ kind }) => kind === 'requirement') ?? violated[0];
}
