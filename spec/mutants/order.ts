/**
 * Orders configurations by size, so that the gallery can show that no smaller configuration exposes a mutant.
 */
import { PaxosConfiguration, topologyOf } from '../model/configuration.ts';
import type { Bounds } from './mutant.ts';

/**
 * The size of a configuration. All other settings have their defaults: majorities, one value per proposer,
 * votes sent to every learner, and no nacks.
 */
export interface Size {
  readonly acceptors: number;
  readonly proposers: number;
  readonly learners: number;
  readonly crashes: number;
  /** The maximum number of ballots, indexed by proposer. */
  readonly ballots: readonly number[];
}

/** Returns the size of a configuration. */
export function sizeOf(bounds: Bounds): Size {
  const configuration = PaxosConfiguration.parse(bounds);
  const { acceptors, proposers, learners, crashes } = configuration;
  const ballots = Object.values(topologyOf(configuration).bounds);
  return { acceptors, proposers, learners, crashes, ballots };
}

/** Returns the sum of the numbers of acceptors, proposers, learners, crashes and ballots. */
export function totalSize({ acceptors, proposers, learners, crashes, ballots }: Size): number {
  return acceptors + proposers + learners + crashes + ballots.reduce((sum, count) => sum + count, 0);
}

/** Returns all sizes that are smaller than the size of this configuration, in ascending order. */
export function listSmallerSizes(bounds: Bounds): Size[] {
  const size = sizeOf(bounds);
  const totals = Array.from({ length: totalSize(size) }, (_, index) => index + 1);
  return totals
    .flatMap(listSizesWithTotal)
    .filter((candidate) => compareSizes(candidate, size) < 0)
    .sort(compareSizes);
}

/**
 * Compares two sizes, and returns a negative number if `a` is smaller. Sizes are ordered by their total. Ties
 * are broken by the number of acceptors, then of proposers, learners and crashes, then by the ballots of the
 * first proposer, of the second proposer, and so on.
 */
export function compareSizes(a: Size, b: Size): number {
  const counts = ['acceptors', 'proposers', 'learners', 'crashes'] as const;
  const differences = [
    totalSize(a) - totalSize(b),
    ...counts.map((count) => a[count] - b[count]),
    ...a.ballots.map((ballots, index) => ballots - (b.ballots[index] ?? 0)),
  ];
  return differences.find((difference) => difference !== 0) ?? 0;
}

/**
 * Returns the sizes that result from reducing one bound by 1, or from using any smaller number of acceptors.
 * A proposer that loses its only ballot is removed, unless it is the only proposer.
 */
export function listReducedSizes(bounds: Bounds): Size[] {
  const size = sizeOf(bounds);
  const { acceptors, proposers, learners, crashes, ballots } = size;
  const ballotsWithout = (index: number) => ballots.filter((_, proposer) => proposer !== index);
  return [
    ...upTo(acceptors - 1).map((fewer) => ({ ...size, acceptors: fewer })),
    ...ballots.flatMap((count, index) => {
      if (count > 1) return [{ ...size, ballots: ballots.with(index, count - 1) }];
      return proposers > 1 ? [{ ...size, proposers: proposers - 1, ballots: ballotsWithout(index) }] : [];
    }),
    ...(learners > 0 ? [{ ...size, learners: learners - 1 }] : []),
    ...(crashes > 0 ? [{ ...size, crashes: crashes - 1 }] : []),
  ];
}

/**
 * Returns all sizes with the given total. For each number of proposers, the rest of the total is split into
 * positive parts: acceptors, learners, crashes, and the ballots of each proposer. Learners and crashes may be
 * 0, so their parts are 1 too large, which adds 2 to the sum.
 */
function listSizesWithTotal(sum: number): Size[] {
  return upTo(sum).flatMap((proposers) =>
    listCompositions(sum - proposers + 2, proposers + 3).map(
      ([acceptors = 1, learners = 1, crashes = 1, ...ballots]) => ({
        acceptors,
        proposers,
        learners: learners - 1,
        crashes: crashes - 1,
        ballots,
      }),
    ),
  );
}

/** Returns all lists of `length` positive integers that add up to `sum`. */
function listCompositions(sum: number, length: number): number[][] {
  if (sum < length) return [];
  if (length === 1) return [[sum]];
  return upTo(sum - length + 1).flatMap((first) =>
    listCompositions(sum - first, length - 1).map((rest) => [first, ...rest]),
  );
}

/** Returns the integers from 1 to `last`. */
function upTo(last: number): number[] {
  return Array.from({ length: Math.max(0, last) }, (_, index) => index + 1);
}
