/**
 * Combines the result of the search with the findings and repetitions of the programs into the final verdict.
 */
import type { DraftReport, Report, StopReason } from '../../../model-check/internal.ts';
import type { ExternalRole } from './role.ts';
import type { ConformanceDraft, ConformanceStopReason } from './stop-reason.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

/** The result of repeating the calls of one program. */
export interface RepetitionResult {
  /** The number of transitions that were repeated in reverse order with unchanged responses. */
  readonly calls: number;
  /** Whether all planned repetitions were made, and every response was unchanged. */
  readonly isComplete: boolean;
  /**
   * How many transitions were repeated after an alternative path (`asked`), and how many could have been
   * (`of`). Set only for a stateful program that reports its state. Reports publish this object as
   * `otherWays`.
   */
  readonly alternativePaths?: { readonly asked: number; readonly of: number };
}

type ProgramReport = NonNullable<Report['foreign']>[number];

/**
 * Returns the report with its verdict and a section about each program.
 *
 * Only requirements and selected properties decide the verdict, because a program that violates a lemma may
 * differ from our role and still be safe. No property is reported to hold if a program has findings or does
 * not report its state.
 *
 * @param selected the names of the properties that the user or the caller selected, if any
 * @param ended the time limit or interrupt that has ended the whole check, or null
 */
export function withVerdict(
  report: DraftReport,
  roles: readonly ExternalRole[],
  repetitions: ReadonlyMap<ExternalRole, RepetitionResult>,
  {
    selected,
    ended,
  }: { readonly selected: readonly string[] | undefined; readonly ended: StopReason | null },
): ConformanceDraft {
  const isDeciding = ({ kind, name }: Report['properties'][number]) =>
    kind === 'requirement' || selected?.includes(name);
  const hasViolation = report.properties.filter(isDeciding).some(({ verdict }) => verdict === 'violated');
  const stopped = findStopReason(report, roles, repetitions, ended, hasViolation);
  // Two responses to one call are a violation, even if the search for a run to that call has been stopped.
  const isRunMissing =
    report.stopped !== null &&
    stopped?.kind === 'misbehaving-program' &&
    roles.some(({ findings }) => findings.some(({ kind }) => kind === 'differs'));
  const properties = report.properties.map((property) => {
    if (isRunMissing && property.name === WELL_BEHAVED_PROPERTY)
      return { ...property, verdict: 'violated' as const };
    return stopped !== null && property.verdict === 'holds'
      ? { ...property, verdict: 'incomplete' as const }
      : property;
  });

  const decidingProperties = properties.filter(isDeciding);
  const isViolated = decidingProperties.some(({ verdict }) => verdict === 'violated');
  const verdictIfNotViolated = stopped === null ? 'holds' : 'incomplete';
  const { counterexample, ...otherFields } = report;
  const isCounterexampleShown =
    counterexample && decidingProperties.some(({ name }) => name === counterexample.property);
  return {
    ...otherFields,
    properties,
    stopped,
    verdict: isViolated ? 'violated' : verdictIfNotViolated,
    ...(isCounterexampleShown ? { counterexample } : {}),
    foreign: roles.map((role) => buildProgramReport(role, repetitions.get(role))),
  };
}

/** Returns the reason why the check is incomplete, or null if it is complete. */
function findStopReason(
  { stopped }: DraftReport,
  roles: readonly ExternalRole[],
  repetitions: ReadonlyMap<ExternalRole, RepetitionResult>,
  ended: StopReason | null,
  hasViolation: boolean,
): ConformanceStopReason | null {
  const findings = roles.flatMap((role) => role.findings);
  // Growth comes before the search's own reason, because growth aborts the search like an interrupt.
  const [growth] = findings.filter(({ kind }) => kind === 'grows');
  if (growth) return { kind: 'state-growth', finding: growth.text };
  // A limit must not hide a finding.
  if (findings[0] && (stopped === null || !hasViolation))
    return { kind: 'misbehaving-program', finding: findings[0].text };
  if (stopped !== null) return stopped;

  // A program of the kind `history` does not report its state, so it is explored only up to a fixed number of
  // deliveries.
  const roleWithoutState = roles.find(({ kind }) => kind === 'history');
  if (roleWithoutState)
    return {
      kind: 'delivery-limit',
      maxDeliveries: roleWithoutState.options.maxDeliveries,
      actors: roleWithoutState.actors,
    };
  const isRepetitionIncomplete = roles.some((role) => !repetitions.get(role)?.isComplete);
  return isRepetitionIncomplete ? { kind: 'calls-not-repeated', cause: ended } : null;
}

/**
 * Returns the entry for one program in a report's list of external programs, `foreign`. `questions` counts
 * the distinct calls, and `lines` counts all lines sent to the program, including repetitions.
 */
function buildProgramReport(role: ExternalRole, repetition: RepetitionResult | undefined): ProgramReport {
  const { name, actors, options, kind, callCount, sentLineCount } = role;
  return {
    role: name,
    actors: [...actors],
    command: options.command,
    kind,
    questions: callCount,
    lines: sentLineCount,
    repeated: repetition?.calls ?? 0,
    ...(repetition?.alternativePaths ? { otherWays: repetition.alternativePaths } : {}),
    findings: [...role.findings],
  };
}
