/** Adds the results of walks to the report of the searches. */
import type { DraftReport, Report, Warning } from '../../../model-check/internal.ts';
import { uniqueBy } from '../../collections.ts';
import type { ScopePart } from '../programs/scope.ts';
import { buildProgramReport } from '../programs/verdict.ts';
import { RECOVERS } from './recovery.ts';
import type { PlannedWalks } from './walks.ts';

/** Says what the walks have sampled, or returns undefined if none was taken. */
export function summarizeWalks(
  walks: readonly PlannedWalks[],
): Extract<ScopePart, { kind: 'walks' }> | undefined {
  const taken = walks.filter(({ walked }) => walked > 0);
  const sample = taken[0]?.results[0]?.report;
  if (!sample) return undefined;
  return {
    kind: 'walks',
    seed: sample.seed,
    testsRecovery: sample.properties.some(({ name }) => name === RECOVERS.name),
    counts: taken.map(({ walked, plan }) => ({
      walks: walked,
      servers: plan.scenario.configuration.servers,
    })),
  };
}

/** Returns the report with the property `recovers`, and with the violation of a walk. */
export function withWalks(report: DraftReport, walks: readonly PlannedWalks[]): DraftReport {
  const recovers: Report['properties'][number] = {
    ...RECOVERS,
    verdict: report.stopped === null ? 'holds' : 'incomplete',
    ...(listWalkWarnings(walks).some(({ name }) => name === 'no-recovery') && {
      notApplicable: 'the wrapper may cause the stall; see the warning',
    }),
  };
  const properties = [...report.properties, ...(summarizeWalks(walks)?.testsRecovery ? [recovers] : [])];

  const violating = walks.find(({ violation }) => violation)?.violation?.report;
  if (!violating?.counterexample) return { ...report, properties };
  const { configuration, covers, counterexample } = violating;
  return {
    ...report,
    verdict: 'violated',
    stopped: { kind: 'violation' },
    configuration,
    covers,
    counterexample,
    properties: properties.map((property) => {
      if (property.name !== counterexample.property) return property;
      const { name, kind, statement } = property;
      return { name, kind, statement, verdict: 'violated', length: counterexample.length };
    }),
  };
}

/** Returns the first warning of each kind, since the others would say the same about other runs. */
export const listWalkWarnings = (walks: readonly PlannedWalks[]): Warning[] =>
  uniqueBy(
    walks.flatMap(({ results }) =>
      results.flatMap(({ report }) => (report.namedWarnings ?? []) as Warning[]),
    ),
    ({ name }) => name,
  );

/** Returns the figures of the programs that took the walks. Of the findings, only the counterexample's is kept. */
export const listWalkedPrograms = (walks: readonly PlannedWalks[]): NonNullable<Report['foreign']> =>
  walks
    .flatMap(({ results }) => results)
    .flatMap(({ roles, report }) =>
      roles.map((role) => ({
        ...buildProgramReport(role, undefined),
        findings: role.findings.filter(({ text }) => text === report.counterexample?.facts).slice(0, 1),
      })),
    );
