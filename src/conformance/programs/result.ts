import type { Report, Warning } from '../../../model-check/internal.ts';
import type { OpaqueSystem } from './local-state.ts';
import type { ExternalRole } from './role.ts';
import type { ScopePart } from './scope.ts';
import type { ConformanceDraft } from './stop-reason.ts';

/** A line of a report's `covers` that describes a further configuration. */
export interface FurtherLine {
  readonly text: string;
  /** Whether only selected runs of that configuration were searched. */
  readonly isRestricted: boolean;
}

/** The result of a check of external programs. */
export interface ConformanceResult {
  readonly report: Report;
  /** A short report only counts these lines. */
  readonly furtherLines: readonly FurtherLine[];
  /** The system that the report describes. */
  readonly system: OpaqueSystem;
  /**
   * One list for each scenario, with one `ExternalRole` for each program. Their processes have ended, but
   * their responses are still recorded.
   */
  readonly roles: readonly (readonly ExternalRole[])[];
}

/** A result whose stop reason and scope are still data. */
export interface ConformanceResultDraft extends Pick<ConformanceResult, 'system' | 'roles'> {
  readonly report: ConformanceDraft;
  /** The other systems that were searched or walked. */
  readonly otherSystems?: readonly OpaqueSystem[];
  readonly scope?: readonly ScopePart[];
  /** The warnings that only this kind of check has. */
  readonly warnings?: readonly Warning[];
}
