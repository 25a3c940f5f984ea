/** `synod replay` for the report of a check of external programs. A command in a report is never run. */

import { z } from 'zod';
import {
  type Counterexample,
  type Report,
  SimulationReport,
  selectPropertyToShow,
} from '../../../model-check/internal.ts';
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import { ClusterSize, LOG_SERVER_PROPERTIES } from '../../conformance/log-servers/check.ts';
import { replayLogServers } from '../../conformance/log-servers/walks.ts';
import { replayLargeRun } from '../../conformance/paxos/large-runs.ts';
import { createScenario } from '../../conformance/paxos/plan.ts';
import { findMaxInteger } from '../../conformance/paxos/setup/max-integer.ts';
import { withAnyValue } from '../../conformance/paxos/setup/setup.ts';
import { withStartedRoles } from '../../conformance/paxos/startup.ts';
import { toCluster } from '../../conformance/paxos/walks/cluster.ts';
import { PROGRESS_PROPERTY } from '../../conformance/paxos/walks/exchange.ts';
import { toCounterexample } from '../../conformance/paxos/walks/report.ts';
import { DEFAULT_CALL_LIMITS } from '../../conformance/programs/limits.ts';
import { withNestedChanges } from '../../conformance/programs/nested-changes.ts';
import { Self } from '../../conformance/programs/protocol.ts';
import { type Replay, replayOnAny, replayOnPrograms } from '../../conformance/programs/replay.ts';
import { withPrograms } from '../../conformance/programs/system.ts';
import { findScenario, replayRaftServers } from '../../conformance/raft/replay.ts';
import { InputError, type PlaceFormatter, parseInput } from '../../support/input-error.ts';
import type { RunOptions } from '../run-options.ts';
import { getCommandsByRole } from './external.ts';

const LogServerReport = z.object({
  configuration: z.object({ servers: ClusterSize }),
  seed: SimulationReport.shape.seed,
  properties: SimulationReport.shape.properties,
  counterexample: z.object({ property: z.enum(LOG_SERVER_PROPERTIES.map(({ name }) => name)) }),
});

/** Synod's own roles trust their events, so those of a saved random walk are validated. */
const RunEvent = z.union([
  z.object({ type: z.enum(['start', 'request']), value: z.string() }),
  z.object({ type: z.literal('receive'), message: z.object({}) }),
  z.object({ type: z.enum(['time-out', 'beat', 'resend', 'truncate', 'catch-up', 'invoke', 'crash']) }),
]);
const hasEveryRole = (selves: readonly Self[]) =>
  [
    ['proposer', 'acceptor', 'learner'],
    ['leader', 'log-acceptor', 'replica'],
  ].some(
    (roles) =>
      selves.every(({ role }) => roles.includes(role)) &&
      new Set(selves.map(({ role }) => role)).size === roles.length,
  );
const LargeRunReport = z.object({
  largeRun: z.object({
    selves: z.array(Self).refine(hasEveryRole, { error: 'expected actors of every role' }),
    labelSet: z.int().min(0).optional(),
  }),
  counterexample: z.object({ steps: z.array(z.object({ event: RunEvent })) }),
});

const PlayedRoles = z.object({ foreign: z.array(z.object({ role: z.string() })).optional() });

/** Gives the programs that the options name the steps of a report. */
export async function replayReport(
  report: Pick<Report, 'system' | 'configuration'> & { readonly counterexample: Counterexample },
  run: RunOptions,
  locate: PlaceFormatter,
): Promise<Replay> {
  const { system, configuration, counterexample } = report;
  // A program that does not report its state must get every delivery of the run.
  const callOptions = {
    ...DEFAULT_CALL_LIMITS,
    maxDeliveries: counterexample.steps.length + 1,
    flag: run.roles && '--roles',
  };
  const parseBounds = <Schema extends z.ZodType>(schema: Schema, bounds: object = configuration) =>
    parseInput(schema, bounds, (path) => locate(['configuration', ...path]));

  if (run.server) {
    const programs = { commands: run.server, callOptions, checkOptions: {} };
    if (system === 'raft') {
      const { skipped: _, ...bounds } = configuration;
      const scenario = findScenario(
        parseBounds(RaftConfiguration, bounds),
        !('campaigns' in bounds),
        counterexample.steps.length,
      );
      return replayRaftServers(programs, scenario, counterexample);
    }
    const saved = parseInput(LogServerReport, report, locate);
    const walk = selectPropertyToShow(saved.properties)?.first?.walk ?? 0;
    return replayLogServers(programs, { ...saved.configuration, seed: saved.seed, walk, counterexample });
  }

  const isSearched = counterexample.isShortest !== false && counterexample.property !== PROGRESS_PROPERTY;
  if ('foreign' in report && !('largeRun' in report || 'covering' in report || isSearched))
    throw new InputError(
      `${locate(['largeRun'])}: missing, so the actors of this run are unknown; run the check again`,
    );
  const schema = system === 'paxos' ? PaxosConfiguration : MultiPaxosConfiguration;
  const { setup } = createScenario(parseBounds(schema, 'largeRun' in report ? {} : configuration));
  // Of a program that plays every role, the check may have used only one.
  const played = parseInput(PlayedRoles, run.roles ? report : {}, locate).foreign?.map(({ role }) => role);
  const commands = Object.fromEntries(
    Object.entries(getCommandsByRole(setup, run)).filter(([role]) => played?.includes(role) ?? true),
  );
  if ('largeRun' in report) {
    const { selves, labelSet } = parseInput(LargeRunReport, report, locate).largeRun;
    const cluster = toCluster(selves);
    return replayLargeRun(
      { commands, callOptions, checkOptions: {} },
      cluster,
      labelSet,
      counterexample,
    ).then((failure) => ({
      system: setup.system,
      replayed: failure && toCounterexample(failure),
    }));
  }

  // A report does not say under which labels the search has found its run.
  const maxInteger = await withStartedRoles(setup, commands, callOptions, async (roles) =>
    findMaxInteger(roles),
  );
  const relabelled = setup
    .relabelledSetups('proposer' in commands || 'leader' in commands, maxInteger)
    .filter((each) =>
      counterexample.steps.every(({ actor }) => each.system.actors.some(({ name }) => name === actor)),
    );
  return replayOnAny(
    [setup, ...relabelled, ...('proposer' in commands ? [withAnyValue(setup)] : [])],
    (candidate) =>
      withStartedRoles(candidate, commands, callOptions, async (roles) => {
        const replay = replayOnPrograms(withPrograms(candidate, roles), roles, counterexample);
        const { replayed } = replay;
        return replayed
          ? { ...replay, replayed: withNestedChanges({ counterexample: replayed }).counterexample }
          : replay;
      }),
  );
}
