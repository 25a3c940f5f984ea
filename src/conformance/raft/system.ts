/**
 * Builds the system that the checker explores for external Raft servers. Every actor is an external program
 * with its own message format. The system supplies the election timeouts, client commands and crashes, and
 * the events of the optional capabilities, within the bounds of a scenario.
 */

import type { Break, System } from '../../../model-check/index.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { isBreak, type OpaqueSystem } from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { isChecked } from '../programs/skipped.ts';
import { type ProgramLimits, withPrograms } from '../programs/system.ts';
import {
  type Cluster,
  type CompactedLog,
  createCluster,
  type ExternalServerEvent,
  findTermAt,
  lastIndexOf,
  type ServerLocalStep,
  type ServerMessage,
} from './cluster.ts';
import { createServerCoverageGoals, describeServerCoverage } from './coverage.ts';
import { createServerObservers } from './history.ts';
import { describeBreak, withLinks } from './links.ts';
import { listLostKinds } from './lost-messages.ts';
import { createServerProperties } from './properties.ts';
import type { ServerScenario } from './scenarios.ts';
import { showMessage } from './show.ts';

export type ServerSystem = System<RaftServerState, ServerMessage, ExternalServerEvent>;

/** Returns the system of a scenario without its transitions, which come from the programs. */
export function createServerSystem(scenario: ServerScenario, cluster: Cluster): ServerSystem {
  const { servers, asks, entries, crashes } = raftTopologyOf(scenario.configuration);
  const [firstServer = ''] = servers;
  return {
    name: 'raft',
    covers: describeServerCoverage(scenario, cluster),
    actors: servers.map((name) => ({
      name,
      role: 'server',
      // `withPrograms` replaces the initial state and the transition function with calls to the program.
      initial: { role: 'follower', term: 0, log: [], commit: 0 },
      transition: (state) => ({ rule: null, state, send: [] }),
      internal(state): ExternalServerEvent[] {
        const optionalEvents = listOptionalEvents(scenario, cluster, name, state);
        if (state.role !== 'leader') return [{ type: 'time-out' }, ...optionalEvents];
        // A client command is the server's own letter (from `asks`) followed by the new log index: `x1`.
        const log = cluster.logOf(name, state);
        const index = lastIndexOf(log) + 1;
        const freeEntries = scenario.countsEmptyEntries ? 0 : countEmptyFirstEntries(log);
        if (index - freeEntries > entries && !scenario.isUnbounded) return optionalEvents;
        return [
          { type: 'command', command: `${asks[scenario.sameCommands ? firstServer : name]}${index}` },
          ...optionalEvents,
        ];
      },
    })),
    crashes: { budget: crashes },
    observers: createServerObservers(cluster),
    properties: createServerProperties(cluster).filter((each) =>
      isChecked(each, undefined, scenario.skipped),
    ),
    coverageGoals: createServerCoverageGoals(scenario, cluster),
    describe: describeStep,
  };
}

/** Returns the system of a scenario, whose servers the started programs in `roles` play. */
export function createExternalRaftSystem(
  scenario: ServerScenario,
  roles: readonly ExternalRole[],
): OpaqueSystem {
  const { servers, campaigns } = raftTopologyOf(scenario.configuration);
  const cluster = createCluster(servers, roles);
  const system = createServerSystem(scenario, cluster);
  const lostKinds = listLostKinds(scenario);
  const limitsOf = (server: string): ProgramLimits => ({
    // Commands need no budget, because a leader gets none once its log has no room for commands.
    budgets: {
      'time-out': campaigns[server]!,
      command: Number.POSITIVE_INFINITY,
      timer: scenario.timers,
      fail: scenario.failedCalls,
      compact: scenario.compactions,
    },
    freeIfUnchanged: ['timer', 'fail'],
    isLost: (message, input) =>
      lostKinds.some(({ matches }) => matches(message as ServerMessage, Object(input).message)),
  });
  const limits = new Map(servers.map((server) => [server, limitsOf(server)]));
  return withLinks(withPrograms({ system: system as unknown as OpaqueSystem, limits }, roles), cluster);
}

/**
 * Counts the empty entries that leaders have appended when they were elected. They take no room from the commands.
 * A log has at most one for each term, so it stays bounded. Those in a snapshot are unknown, and do take room.
 */
function countEmptyFirstEntries(log: CompactedLog): number {
  const isFirstOfTerm = (term: number, position: number) =>
    findTermAt(log, log.snapshot.index + position) !== term;
  return log.entries.filter(
    ({ term, command }, position) => command === null && isFirstOfTerm(term, position),
  ).length;
}

const listDistinct = (names: readonly string[]): Iterable<string> =>
  names.length > 1 ? new Set(names) : names;

/** Returns the events that a server's optional capabilities enable in a state. */
function listOptionalEvents(
  scenario: ServerScenario,
  cluster: Cluster,
  server: string,
  state: RaftServerState,
): ExternalServerEvent[] {
  const { timers, failingCalls, snapshots } = cluster.capabilitiesOf(server);
  const events: ExternalServerEvent[] = [];
  if (timers && scenario.timers > 0)
    for (const name of listDistinct(state['timers'] as string[])) events.push({ type: 'timer', name });
  if (failingCalls && scenario.failedCalls > 0)
    for (const call of listDistinct(state['calls'] as string[])) events.push({ type: 'fail', call });
  if (snapshots) {
    const log = cluster.logOf(server, state);
    const last = Math.min(state.commit, lastIndexOf(log));
    // A walk draws one of the events, and would rarely compact a long log up to its end.
    const first = Math.max(log.snapshot.index + 1, scenario.isUnbounded ? last - 1 : 0);
    for (let index = first; index <= last; index++) events.push({ type: 'compact', index });
  }
  return events;
}

function describeStep(step: ServerLocalStep): string {
  const { actor, event } = step;
  if (isBreak(step)) return describeBreak(actor, event as unknown as Break);
  switch (event.type) {
    case 'crash':
      return `${actor} crashes${event.lost ? ' before its last write is on disk' : ''}, and restarts`;
    case 'time-out':
      return `${actor} times out`;
    case 'command':
      return `${actor} accepts the command ${event.command}`;
    case 'timer':
      return `the timer ${event.name} of ${actor} fires`;
    case 'fail':
      return `the call ${event.call} of ${actor} fails`;
    case 'read':
      return `${actor} gets the read ${event.id}`;
    case 'compact':
      return `${actor} compacts its log up to index ${event.index}`;
    default:
      return `${actor} receives ${showMessage(event.message)} from ${event.message.from}`;
  }
}
