/** Takes random walks through a system in which external programs play some of the actors. */
import {
  asKnownPure,
  type Counterexample,
  type EpisodeHooks,
  type SimulationOptions,
  type SimulationReport,
  simulateWithHooks,
} from '../../../model-check/internal.ts';
import type { AnyEvent, AnyMessage, OpaqueSystem } from './local-state.ts';
import { repeatRun } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import { WELL_BEHAVED_PROPERTY } from './system.ts';

export interface WalkResult {
  readonly report: SimulationReport;
  readonly system: OpaqueSystem;
  /** The programs, whose processes have ended. */
  readonly roles: readonly ExternalRole[];
}

/** The recorded responses save calls, but are freed after about this many, so that long walks need no more memory. */
const MAX_RECORDED_CALLS = 40_000;

/**
 * Takes the walks, and checks `well-behaved` even if it is not selected. Walks claim nothing about other runs, so
 * only the calls of a counterexample are repeated.
 *
 * @param system a system that already contains the started programs
 */
export async function walkPrograms(
  system: OpaqueSystem,
  roles: readonly ExternalRole[],
  { properties, signal, ...options }: SimulationOptions,
  hooks: Omit<EpisodeHooks<unknown, AnyMessage, AnyEvent>, 'onTablesDropped'> = {},
): Promise<SimulationReport> {
  const abandonment = new AbortController();
  for (const role of roles) {
    role.prepareForWalks();
    // A program that has hung is no longer called, and would seem to ignore its inputs while a run is shortened.
    role.shouldStop = () => {
      if (role.isAbandoned) abandonment.abort();
      return false;
    };
  }
  let forgottenCalls = 0;
  const onTablesDropped = () => {
    const calls = roles.reduce((sum, { callCount }) => sum + callCount, 0);
    if (calls - forgottenCalls < MAX_RECORDED_CALLS) return;
    forgottenCalls = calls;
    for (const role of roles) role.forgetResponses();
  };

  const report = await simulateWithHooks(
    asKnownPure(system),
    {
      ...options,
      ...(properties && { properties: [...new Set([WELL_BEHAVED_PROPERTY, ...properties])] }),
      signal: AbortSignal.any([abandonment.signal, ...(signal ? [signal] : [])]),
    },
    { ...hooks, onTablesDropped },
  );
  const { counterexample } = report;
  if (!options.episodes || !counterexample || counterexample.property === WELL_BEHAVED_PROPERTY)
    return report;
  for (const role of roles) {
    const { failedStep } = repeatRun(role, counterexample);
    if (failedStep) return blameProgram(report, failedStep.number, role);
  }
  return report;
}

/** Replaces a violation whose run the program does not repeat by a violation of `well-behaved`. */
function blameProgram(
  report: SimulationReport,
  length: number,
  { findings }: ExternalRole,
): SimulationReport {
  const walk = report.properties.find(({ first }) => first)?.first?.walk ?? 0;
  const properties = report.properties.map(({ first: _, ...property }) =>
    property.name === WELL_BEHAVED_PROPERTY
      ? { ...property, verdict: 'violated' as const, walks: 1, first: { walk, length } }
      : { ...property, verdict: 'incomplete' as const, walks: 0 },
  );
  const counterexample: Counterexample = {
    property: WELL_BEHAVED_PROPERTY,
    statement: properties.find(({ name }) => name === WELL_BEHAVED_PROPERTY)?.statement ?? '',
    length,
    isShortest: false,
    steps: report.counterexample?.steps.slice(0, length) ?? [],
    facts: findings.at(-1)?.text ?? '',
  };
  return { ...report, properties, counterexample };
}
