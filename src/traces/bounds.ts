import type { TraceReport } from './report.ts';

/**
 * The limits of the search for a run that explains a trace. Each of these numbers is a maximum:
 *
 * - `bridge`: the number of hidden steps between two lines of one actor.
 * - `skew`: the number of lines by which the receipt of a message may precede its sending.
 * - `remember`: the number of recent messages, and of recent slots, that are kept in memory.
 * - `attempts`: the number of hidden steps that are tried in order to explain one line.
 */
export type TraceBounds = Readonly<TraceReport['bounds']>;

/** The defaults allow no hidden steps, and tolerate a small clock skew between nodes. */
export const DEFAULT_BOUNDS: TraceBounds = { bridge: 0, skew: 1000, remember: 100_000, attempts: 5_000 };
