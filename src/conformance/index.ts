/**
 * What the command and the reports use of this folder without checking a program. This file also loads in a browser.
 * The checks are in frame.ts and kinds/, which are loaded on demand.
 */
export { isWithinBudget } from './programs/budgets.ts';
export type { StderrListener } from './programs/child.ts';
export type {
  CombinedResult,
  PortOverview,
  ProgramKind,
  SampledKind,
} from './programs/kind.ts';
export { type CallOptions, DEFAULT_CALL_LIMITS, type Status } from './programs/limits.ts';
export type { SampleResult } from './programs/plan/report.ts';
export { type Extent, formatBounds, type SearchScope, withRemarks } from './programs/plan/scope.ts';
export { filterProgramActors } from './programs/program.ts';
export type { Replay, SavedViolation } from './programs/replay.ts';
export type { ExternalRole } from './programs/role.ts';
export { CHANGED_RESPONSE } from './programs/show.ts';
export { resolveSkipped } from './programs/skipped.ts';
export { splitQuotedStderr } from './programs/stderr.ts';
export { WELL_BEHAVED, WELL_BEHAVED_PROPERTY } from './programs/well-behaved.ts';
export type { CreateServer, ServerCall, ServerEvent, ServerSelf } from './servers/function-types.ts';
export type { Trace } from './servers/trace.ts';
export type { WalkThreads } from './servers/walk-pool.ts';
