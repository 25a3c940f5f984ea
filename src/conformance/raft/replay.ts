import { RaftConfiguration } from '../../../spec/raft/model/configuration.ts';
import { type PlaceFormatter, parseInput } from '../../support/input-error.ts';
import {
  listReplayedProperties,
  type Replay,
  replayOnAny,
  replayOnPrograms,
  type SavedViolation,
} from '../programs/replay.ts';
import { followSteps } from '../servers/follow.ts';
import { type ServerPrograms, withRunningServers } from './programs.ts';
import { createScenario, createUnboundedScenario, type ServerScenario } from './scenarios.ts';
import { createExternalRaftSystem } from './system.ts';
import { walkServers } from './walks.ts';

/** Returns a scenario that has the run of a report. The report of an unbounded walk has no `campaigns`. */
function findScenario(
  configuration: RaftConfiguration,
  isUnbounded: boolean,
  stepCount: number,
): ServerScenario {
  // A report does not record the bounds of the optional capabilities, and no run needs more than these.
  const bounds = { timers: stepCount, failedCalls: stepCount, compactions: stepCount };
  return isUnbounded
    ? createUnboundedScenario(configuration.servers)
    : createScenario({ ...configuration, ...bounds });
}

export async function replayRaftServers(
  programs: ServerPrograms,
  saved: SavedViolation,
  locate: PlaceFormatter,
): Promise<Replay> {
  const replay = await followRun(programs, saved, locate);
  // Several lemmas read the standard messages, and cannot be violated by messages of other types.
  const [before, now] = [saved.counterexample, replay].map(({ steps }) =>
    steps.flatMap(({ sent }) => sent.map((message) => Object(message).type)),
  ) as [unknown[], unknown[]];
  const isRenamed = before.some((type) => !now.includes(type)) && now.some((type) => !before.includes(type));
  if (isRenamed) replay.differences.doubt ??= 'its messages have other types now';
  return replay;
}

function followRun(programs: ServerPrograms, saved: SavedViolation, locate: PlaceFormatter): Promise<Replay> {
  const { counterexample } = saved;
  const { recovery } = counterexample;
  const { skipped: _, ...reported } = saved.configuration;
  const bounds = recovery ? { servers: recovery.servers ?? reported['servers'] } : reported;
  const configuration = parseInput(RaftConfiguration, bounds, (path) => locate(['configuration', ...path]));
  const scenario = findScenario(configuration, !('campaigns' in bounds), counterexample.steps.length);
  if (scenario.isUnbounded)
    return followSteps(counterexample, (walks, hooks, signal) =>
      walkServers(
        scenario,
        programs,
        { walks, episodes: true, properties: listReplayedProperties(saved), ...(signal && { signal }) },
        hooks,
        recovery,
      ),
    );
  return withRunningServers(programs, (servers) => {
    const roles = servers.getRoles(scenario);
    // A report does not say whether all leaders got the same commands.
    return replayOnAny([scenario, { ...scenario, sameCommands: true as const }], async (candidate) =>
      replayOnPrograms(createExternalRaftSystem(candidate, roles), roles, saved),
    );
  });
}
