import type { TraceReport } from './report.ts';

/** The bounds of an explanation. */
export type TraceBounds = Readonly<TraceReport['bounds']>;

/** No hidden steps; a small clock skew between nodes; enough memory for days of messages. */
export const DEFAULT_BOUNDS: TraceBounds = { bridge: 0, skew: 1000, remember: 100_000, attempts: 5_000 };
