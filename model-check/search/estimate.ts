/** Estimates the final size of a running search, for its progress reports. */

/** The number of complete levels that the first estimate needs. */
const MIN_LEVELS = 8;
/**
 * A trend is fitted to each of these numbers of recent levels. The spread of the results is the uncertainty.
 */
const WINDOW_SIZES = [4, 6, 8, 12];
/**
 * The extrapolated number of remaining states is multiplied by these factors to give the bounds. The factors
 * are far apart because levels may shrink faster than they grew, or grow again.
 */
const LOWER_BOUND_FACTOR = 0.15;
const UPPER_BOUND_FACTOR = 2;
/** An estimate is withheld if its upper bound exceeds its lower bound by more than this factor. */
const MAX_BOUNDS_RATIO = 4;

/** An extrapolation that exceeds this number of states counts as infinite. */
const MAX_ESTIMATED_STATES = 1e15;

/** A lower bound (`least`) and an upper bound (`most`) for a number of states. */
export interface Bounds {
  readonly least: number;
  readonly most: number;
}

/**
 * Estimates the number of reachable states from the sizes of the levels so far. The growth ratio from one
 * level to the next falls as the runs use up the system's bounds, such as its ballots, so the estimate
 * extrapolates a linear trend in the logarithm of that ratio.
 *
 * @param sizes the sizes of the complete levels
 * @returns undefined while there are too few levels, or while the trend is too uncertain
 */
export function estimateTotalStates(sizes: readonly number[]): Bounds | undefined {
  if (sizes.length < MIN_LEVELS) return undefined;
  const statesSoFar = sizes.reduce((sum, size) => sum + size, 0);
  const logRatios = sizes.slice(1).map((size, index) => Math.log(size / sizes[index]!));
  const remainders = WINDOW_SIZES.map((windowSize) =>
    extrapolateRemainingStates(sizes[sizes.length - 1]!, logRatios, windowSize),
  );
  const least = statesSoFar + LOWER_BOUND_FACTOR * Math.min(...remainders);
  const most = statesSoFar + UPPER_BOUND_FACTOR * Math.max(...remainders);
  return Number.isFinite(most) && most <= MAX_BOUNDS_RATIO * least ? { least, most } : undefined;
}

/**
 * Returns the number of states in future levels if the trend of the last `windowSize` ratios continues.
 * Returns Infinity if the ratios hardly fall, or if the number exceeds `MAX_ESTIMATED_STATES`.
 */
function extrapolateRemainingStates(
  lastLevelSize: number,
  logRatios: readonly number[],
  windowSize: number,
): number {
  // Fit a line to the recent ratios by least squares.
  const recent = logRatios.slice(-windowSize);
  const middle = (recent.length - 1) / 2;
  const mean = recent.reduce((sum, ratio) => sum + ratio, 0) / recent.length;
  const sumOfSquares = recent.reduce((sum, _, index) => sum + (index - middle) ** 2, 0);
  const slope =
    recent.reduce((sum, ratio, index) => sum + (index - middle) * (ratio - mean), 0) / sumOfSquares;
  if (slope > -0.001) return Number.POSITIVE_INFINITY;

  // Follow the line, starting at the next level, until a level has less than one state.
  let ratio = mean + slope * (recent.length - middle);
  let states = 0;
  for (let levelSize = lastLevelSize * Math.exp(ratio); levelSize >= 1; levelSize *= Math.exp(ratio)) {
    states += levelSize;
    if (states > MAX_ESTIMATED_STATES) return Number.POSITIVE_INFINITY;
    ratio += slope;
  }
  return states;
}
