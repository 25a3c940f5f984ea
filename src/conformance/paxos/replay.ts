/** Gives programs in Paxos roles the steps of a saved report. */

import { z } from 'zod';
import { MultiPaxosConfiguration, PaxosConfiguration } from '../../../spec/index.ts';
import { Differences } from '../../runs/replay.ts';
import { InputError, type PlaceFormatter, parseInput } from '../../support/input-error.ts';
import type { CallOptions } from '../programs/limits.ts';
import { withNestedChanges } from '../programs/nested-changes.ts';
import { Self } from '../programs/protocol.ts';
import {
  listReplayedProperties,
  NOTHING_DELIVERED,
  type Replay,
  replayOnAny,
  replayOnPrograms,
  type SavedViolation,
} from '../programs/replay.ts';
import { withPrograms } from '../programs/system.ts';
import { replayLargeRun } from './large-runs.ts';
import { createScenario } from './scenario.ts';
import { findLimits } from './setup/input-limits.ts';
import { withAnyValue, withOptionalFields } from './setup/setup.ts';
import { type RoleCommands, withStartedRoles } from './startup.ts';
import { toCluster } from './walks/cluster.ts';
import { PROGRESS_PROPERTY } from './walks/exchange.ts';
import { toCounterexample } from './walks/report.ts';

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

const OptionalFields = z.object({
  peers: z.boolean().default(false),
  changesAfter: z.int().min(1).optional(),
});
const PlayedRoles = z.object({ foreign: z.array(z.object({ role: z.string() })).optional() });

export async function replayRoles(
  { commands: given, isPort }: { readonly commands: RoleCommands; readonly isPort?: boolean },
  report: SavedViolation,
  callOptions: CallOptions,
  locate: PlaceFormatter,
): Promise<Replay> {
  const { system, configuration, counterexample } = report;
  const isSearched = counterexample.isShortest !== false && counterexample.property !== PROGRESS_PROPERTY;
  if ('foreign' in report && !('largeRun' in report || 'covering' in report || isSearched))
    throw new InputError(
      `${locate(['largeRun'])}: missing, so the actors of this run are unknown; run the check again`,
    );
  const schema = system === 'paxos' ? PaxosConfiguration : MultiPaxosConfiguration;
  const { peers, changesAfter, ...bounds } = 'largeRun' in report ? {} : configuration;
  const locateField: PlaceFormatter = (path) => locate(['configuration', ...path]);
  const fields = parseInput(OptionalFields, { peers, changesAfter }, locateField);
  const setup = withOptionalFields(
    createScenario(parseInput(schema, bounds, locateField)).setup,
    fields.peers,
    fields.changesAfter,
  );
  // Of a program that plays every role, the check may have used only one.
  const played = parseInput(PlayedRoles, isPort ? report : {}, locate).foreign?.map(({ role }) => role);
  const commands = Object.fromEntries(
    Object.entries(given).filter(([role]) => played?.includes(role) ?? true),
  );
  if ('largeRun' in report) {
    const { selves, labelSet } = parseInput(LargeRunReport, report, locate).largeRun;
    const cluster = toCluster(selves);
    const programs = { commands, callOptions, checkOptions: {} };
    const { failure, skipped, doubt } = await replayLargeRun(
      programs,
      cluster,
      labelSet,
      counterexample,
      listReplayedProperties(report),
    );
    const replayed = failure && toCounterexample(failure);
    const differences = Object.assign(new Differences(), { skipped, doubt });
    const deliveries = counterexample.steps.filter(({ message }) => message !== null);
    if (skipped > 0 && skipped === deliveries.length) differences.doubt = NOTHING_DELIVERED;
    return { system: setup.system, replayed, steps: replayed?.steps ?? [], differences };
  }

  // A report does not say under which labels the search has found its run.
  const limits = await withStartedRoles(setup, commands, callOptions, async (roles) => findLimits(roles));
  const relabelled = setup
    .relabelledSetups('proposer' in commands || 'leader' in commands, limits)
    .filter((each) =>
      counterexample.steps.every(({ actor }) => each.system.actors.some(({ name }) => name === actor)),
    );
  return replayOnAny(
    [setup, ...relabelled, ...('proposer' in commands ? [withAnyValue(setup)] : [])],
    (candidate) =>
      withStartedRoles(candidate, commands, callOptions, async (roles) => {
        const replay = replayOnPrograms(withPrograms(candidate, roles), roles, report);
        const { replayed } = replay;
        return replayed
          ? { ...replay, replayed: withNestedChanges({ counterexample: replayed }).counterexample }
          : replay;
      }),
  );
}
