import { z } from 'zod';
import { EFFECT_LABELS, type FaultEffect } from './effects.ts';

const count = z.int().min(0);
const digest = z.string().regex(/^[0-9a-f]{64}$/);

/** The report that `synod simulate --json` prints. Its counts are totals over all simulated seeds. */
export const NodeSimulationReport = z.strictObject({
  /**
   * `clean` means that these seeds found no failure, which says nothing about other seeds. `incomplete` means
   * that the run was interrupted, or that the linearizability of some history is undecided.
   */
  verdict: z.enum(['clean', 'violated', 'incomplete']),
  /** The name of the deliberate mistake with which the nodes ran, if any. */
  mutant: z.string().nullable(),
  /** The first seed. */
  seed: count,
  /** The number of consecutive seeds that were simulated. */
  seeds: count,
  /** The number of planned requests of clients. */
  operations: count,
  /** The simulated time. */
  milliseconds: count,
  /** The number of messages between nodes. Messages that are sent together count as one. */
  messages: count,
  /** The number of writes to the nodes' disks. */
  writes: count,
  /** The number of times that a node was started. */
  starts: count,
  /** The number of slots in which a value was chosen. */
  slots: count,
  /**
   * How often faults actually hit something, by kind of effect, such as a lost message or a torn write.
   * Membership changes and acquired locks are counted here too.
   */
  effects: z.record(z.enum(Object.keys(EFFECT_LABELS) as FaultEffect[]), count).readonly(),
  /**
   * The SHA-256 of the seeds' digests, written one per line. A seed's digest is the hash of all its events.
   */
  digest,
  /** The seeds for which the linearizability search gave up. */
  undecided: z.array(count).readonly(),
  failure: z
    .strictObject({
      seed: count,
      /** The kind of failure, such as `agreement`. */
      what: z.string(),
      /** The explanation of the failure, as lines of text. */
      told: z.array(z.string()).readonly(),
      /**
       * The digest of this seed before shrinking, which removes faults and requests for as long as the
       * failure remains.
       */
      digest,
      /** The initial voters of the plan (the input of the simulation). */
      nodes: z.array(z.string()).readonly(),
      /** The faults that remain in the plan after shrinking. */
      faults: z.array(z.record(z.string(), z.json())).readonly(),
      /** The number of requests that remain in the plan after shrinking. */
      operations: count,
      /** The number of plans that were tried while shrinking. */
      tried: count,
    })
    .nullable(),
});
export type NodeSimulationReport = z.infer<typeof NodeSimulationReport>;
