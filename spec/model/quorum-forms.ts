/** Shorthand forms in which a user can write a quorum system, and their expansion into lists of quorums. */
import { z } from 'zod';
import { ActorId } from '../ballot.ts';
import { QuorumSystem, subsets } from '../quorum.ts';

const Row = z.array(ActorId).min(1).readonly();

/**
 * Acceptors arranged in rows of equal length. Each row is a phase 1 quorum and each column is a phase 2
 * quorum, so the quorums of the two phases always intersect.
 */
export const Grid = z.strictObject({
  grid: z
    .array(Row)
    .min(1)
    .refine((rows) => new Set(rows.map((row) => row.length)).size <= 1, {
      error: 'expected rows of equal length',
    })
    .readonly(),
});
export type Grid = z.infer<typeof Grid>;

/** Expanding weights into quorums enumerates every subset of the acceptors, so their number is limited. */
const MAX_WEIGHTED_ACCEPTORS = 12;

/**
 * Weighted acceptors (Gifford, "Weighted Voting for Replicated Data", 1979). A phase 2 quorum has a total
 * weight of at least `phase2`, which defaults to more than half of the sum of all weights. A phase 1 quorum
 * weighs more than that sum minus `phase2`. An acceptor may have the weight 0.
 */
export const Weights = z
  .strictObject({
    weights: z
      .record(ActorId, z.int().min(0).max(1_000_000))
      .refine((weights) => Object.keys(weights).length <= MAX_WEIGHTED_ACCEPTORS, {
        error: `expected at most ${MAX_WEIGHTED_ACCEPTORS} acceptors`,
      })
      .readonly(),
    phase2: z.int().min(1).optional(),
  })
  .refine((form) => sumWeights(form.weights, Object.keys(form.weights)) >= (form.phase2 ?? 1), {
    path: ['weights'],
    error: 'expected weights that add up to at least the weight of a phase 2 quorum',
  });
export type Weights = z.infer<typeof Weights>;

/** A quorum system in any of the forms in which it can be written down. */
export const QuorumForm = z.union([QuorumSystem, Grid, Weights]);
export type QuorumForm = z.infer<typeof QuorumForm>;

/** Returns the schema of the form in which `input` is written, judging by its keys. */
export function quorumForm(input: unknown): z.ZodType<QuorumForm> {
  const hasKey = (key: string) => typeof input === 'object' && input !== null && Object.hasOwn(input, key);
  return hasKey('grid') ? Grid : hasKey('weights') ? Weights : QuorumSystem;
}

/** Expands a quorum system in any form into its minimal quorums. */
export function quorumSystemOf(form: QuorumForm): QuorumSystem {
  if ('grid' in form) {
    const [firstRow = []] = form.grid;
    const column = (index: number) => form.grid.map((row) => row[index] as ActorId);
    return { phase1: form.grid.map((row) => [...row]), phase2: firstRow.map((_, index) => column(index)) };
  }
  if (!('weights' in form)) return form;
  const total = sumWeights(form.weights, Object.keys(form.weights));
  const phase2 = form.phase2 ?? Math.floor(total / 2) + 1;
  return {
    phase1: findMinimalQuorums(form.weights, total - phase2 + 1),
    phase2: findMinimalQuorums(form.weights, phase2),
  };
}

function sumWeights(weights: Readonly<Record<ActorId, number>>, members: readonly ActorId[]): number {
  return members.reduce((sum, member) => sum + (weights[member] ?? 0), 0);
}

/** Returns the sets of acceptors that weigh at least `minWeight`, and from which no member can be removed. */
function findMinimalQuorums(weights: Weights['weights'], minWeight: number): ActorId[][] {
  const members = Object.keys(weights);
  const candidates = members.flatMap((_, index) => subsets(members, index + 1));
  return candidates.filter((set) => {
    const weight = sumWeights(weights, set);
    return weight >= minWeight && set.every((member) => weight - (weights[member] as number) < minWeight);
  });
}
