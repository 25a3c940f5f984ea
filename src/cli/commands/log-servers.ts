/** `synod check multi-paxos --server ...` and `synod replay --server ...`: whole Multi-Paxos servers. */
import { z } from 'zod';
import { Counterexample, SimulationReport, selectPropertyToShow } from '../../../model-check/internal.ts';
import {
  ClusterSize,
  LOG_SERVER_PROPERTIES,
  NoCrashes,
  sampleLogServers,
} from '../../conformance/log-servers/check.ts';
import { replayLogServers } from '../../conformance/log-servers/walks.ts';
import { DEFAULT_CALL_LIMITS } from '../../conformance/programs/limits.ts';
import { InputError, type PlaceFormatter, parseInput } from '../../input-error.ts';
import type { PrintedSystem } from '../../report/counterexample.ts';
import { outputReport } from '../output.ts';
import { assertOnlySampleOptions } from '../refusals.ts';
import { type CheckRequest, getExternalCallLimits, resolvePropertyNames } from '../request.ts';
import { chooseWalkThreads, withWalkOptions } from '../resources.ts';

/** Checks external Multi-Paxos servers, and returns the exit status. */
export async function runLogServers(initialRequest: CheckRequest): Promise<number> {
  const request = resolvePropertyNames(initialRequest, { properties: LOG_SERVER_PROPERTIES });
  const { run, recipe, place } = request;
  const { servers, crashes, ...bounds } = recipe.configuration;
  assertOnlySampleOptions({ ...bounds, ...run }, 'multi-paxos --server', place);
  const size = parseInput(ClusterSize.optional(), servers, () => place(['servers']));
  const programs = {
    commands: run.server ?? [],
    callOptions: getExternalCallLimits(run),
    walkThreads: chooseWalkThreads(request),
    crashes: parseInput(NoCrashes.optional(), crashes, () => place(['crashes'])),
  };
  const { report, system } = await withWalkOptions({}, request, (options) =>
    sampleLogServers(programs, { ...options, acceptSampled: run.acceptSampled, strict: run.strict }, size),
  );
  const printed = { ...system, foldsRepeats: !run.verbose };
  return outputReport(report, printed, run);
}

const SavedReport = SimulationReport.extend({
  configuration: z.object({ servers: ClusterSize }),
  counterexample: Counterexample.extend({ property: z.enum(LOG_SERVER_PROPERTIES.map(({ name }) => name)) }),
});

/** @throws InputError if the servers do not reproduce the counterexample of the report */
export async function replayOnServers(
  content: unknown,
  commands: readonly string[],
  locate: PlaceFormatter,
): Promise<{ readonly replayed: Counterexample; readonly system: PrintedSystem }> {
  const { configuration, seed, properties, counterexample } = parseInput(SavedReport, content, locate);
  const walk = selectPropertyToShow(properties)?.first?.walk ?? 0;
  const { report, system, impossibleStep } = await replayLogServers(
    { commands, callOptions: DEFAULT_CALL_LIMITS },
    { ...configuration, seed, walk, counterexample },
  );
  if (report.counterexample) return { replayed: report.counterexample, system };
  const reason =
    impossibleStep === undefined
      ? `${counterexample.property} is not violated`
      : `step ${impossibleStep} is not possible`;
  throw new InputError(
    `${locate(['counterexample'])}: cannot confirm the violation: ${reason} with these servers`,
  );
}
