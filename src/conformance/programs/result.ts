import type { Report, Warning } from '../../../model-check/internal.ts';
import type { OpaqueSystem } from './local-state.ts';
import type { ExternalRole } from './role.ts';
import type { ScopePart } from './scope.ts';
import type { ConformanceDraft } from './stop-reason.ts';

/** The result of a check of external programs. */
export interface ConformanceResult {
  readonly report: Report;
  /** The lines of the report's `covers` that describe further configurations. A short report only counts them. */
  readonly furtherLines: readonly string[];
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
