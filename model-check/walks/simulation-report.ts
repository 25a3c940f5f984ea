/**
 * The report of a simulation. The format is published, and its JSON Schema is generated from the Zod schema
 * in this file.
 *
 * The reports of shards can be merged.
 */

import { z } from 'zod';
import { Counterexample, Report } from '../report/report.ts';

const count = z.int().min(0);
const positive = z.int().min(1);

/** The largest number of shards, which is the limit of an Indexed Job in Kubernetes. */
export const MAX_SHARDS = 100_000;

/** There is no verdict `holds`, because random walks never show that a property holds. */
const Verdict = z.enum(['violated', 'incomplete']);

/** The result of a series of random walks, as `simulate` returns it. */
export const SimulationReport = z.strictObject({
  format: z.literal('synod-simulation/1'),
  system: z.string(),
  configuration: z.record(z.string(), z.json()),
  /** The name of the mutant, or null for the correct system. */
  mutant: z.string().nullable(),
  verdict: Verdict,
  /** Present if the user accepts samples, and this sample has passed. The verdict is still `incomplete`. */
  accepted: z.literal(true).optional(),
  /** The names of the warnings that the user has accepted as false alarms. */
  acceptedWarnings: z.array(z.string()).optional(),
  /** Present if warnings keep the sample from passing, and no limit has ended it. */
  failedByWarnings: z.literal(true).optional(),
  /** The bounds of the system, in words. */
  covers: z.array(z.string()),
  /** Present in a sample of whole servers, unless the verdict is `violated`. */
  scope: Report.shape.scope,
  /** Describes the restriction, if only some of the runs within the bounds are sampled. */
  restricted: z.string().optional(),
  /** Present if the walks were taken by episodes. Each shard then stops at its first violation. */
  episodes: z.literal(true).optional(),
  seed: count,
  /**
   * The number of walks requested, for all shards together. Walks are numbered from 0, and walk w belongs to
   * shard w mod `shards.of`.
   */
  walks: positive,
  /** The maximum number of steps in one walk. */
  steps: positive,
  shards: z.strictObject({
    /** The total number of shards. */
    of: positive.max(MAX_SHARDS),
    /** The indices of the shards that this report covers. */
    done: z.array(count),
    /** In a merged report, the shards that no input covers. */
    missing: z.array(count).optional(),
  }),
  /** The shards that stopped before they had taken all their walks, each with the reason in `by`. */
  stopped: z.array(z.strictObject({ shard: count, by: z.string() })),
  /** The number of walks taken. The last walk of a stopped shard may be incomplete. */
  walked: count,
  /** The number of steps taken in all walks together. */
  stepsTaken: count,
  /** The number of steps in the longest walk. */
  longest: count,
  /** The number of walks that ended because no enabled step changed the state. */
  deadEnds: count,
  /** The running time, summed over all shards. */
  seconds: z.number().min(0),
  stepsPerSecond: z.number().min(0),
  peakMemoryBytes: count,
  /** Signs of a bug that the walks cannot tell from a gap in a program's wrapper. */
  namedWarnings: Report.shape.namedWarnings,
  properties: z.array(
    z.strictObject({
      name: z.string(),
      kind: z.enum(['requirement', 'lemma']),
      statement: z.string(),
      verdict: Verdict,
      /**
       * Why this configuration is too small for the property to apply, or why random walks cannot decide it.
       */
      notApplicable: z.string().optional(),
      /** The number of walks that violate the property. */
      walks: count,
      /** The lowest index of a violating walk, and the number of steps to that walk's first violation. */
      first: z.strictObject({ walk: count, length: count }).optional(),
    }),
  ),
  /** The results of the coverage goals. */
  reached: z.array(
    z.strictObject({
      name: z.string(),
      statement: z.string(),
      /** The number of walks that reach the goal. */
      walks: count,
      /** Why this configuration is too small to reach the goal. */
      notApplicable: z.string().optional(),
    }),
  ),
  /** The rules, sorted by name. */
  rules: z.array(
    z.strictObject({
      name: z.string(),
      /** The number of walks in which the rule fires. */
      walks: count,
      /** Why the rule cannot fire in this configuration. */
      idle: z.string().optional(),
    }),
  ),
  /**
   * The first walk that violates the property which `selectPropertyToShow` picks, up to the violation. A
   * shorter run may exist. Without a violation, it is the stall of the warning `no-recovery`, if there is one.
   */
  counterexample: Counterexample.optional(),
});
export type SimulationReport = z.infer<typeof SimulationReport>;

/**
 * Selects the violated property whose counterexample the report shows, or undefined if none is violated.
 * Requirements come before lemmas. Ties go to the lowest walk index, and then to the fewest steps.
 */
export function selectPropertyToShow(
  properties: SimulationReport['properties'],
): SimulationReport['properties'][number] | undefined {
  const violated = properties.filter(({ first }) => first !== undefined);
  violated.sort((a, b) => a.first!.walk - b.first!.walk || a.first!.length - b.first!.length);
  return violated.find(({ kind }) => kind === 'requirement') ?? violated[0];
}
