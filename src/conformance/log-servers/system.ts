/** Builds the system in which external Multi-Paxos servers get commands, timers and crashes. */
import type { Break, Envelope, LocalStep, System } from '../../../model-check/internal.ts';
import { toTruncatedJson } from '../../brief.ts';
import { previewValue } from '../../input-error.ts';
import { isBreak, type OpaqueSystem } from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';
import { type ProgramLimits, withPrograms } from '../programs/system.ts';
import { createLossyLinks } from '../raft/links.ts';
import type { ObservedServer, ServerEvent } from './adapter.ts';
import { createSafetyProperties, DECIDES, LOG_LENGTH_GOALS, nameCommand } from './properties.ts';

type ServerStep = LocalStep<ObservedServer, Envelope, ServerEvent>;

const MAX_CRASHES = 9;
const MAX_MESSAGE_CHARS = 300;

/** What may happen in one run of a search. A list has a number for each of the first servers, and the others get 0. */
export interface SearchBounds {
  readonly elections: readonly number[];
  readonly commands: readonly number[];
  /** How often each server fires timers other than `election`. */
  readonly timers: number;
  readonly crashes: number;
}

export const canCrash = (roles: readonly ExternalRole[], crashes = MAX_CRASHES): boolean =>
  crashes > 0 && roles.some(({ hello }) => hello.restart);

export function createServerSystem(
  roles: readonly ExternalRole[],
  crashes = MAX_CRASHES,
  bounds?: SearchBounds,
): OpaqueSystem {
  const servers = roles.flatMap(({ actors }) => actors).sort();
  const isOrdered = roles.some(({ hello }) => hello.orderedLinks);
  const budget = canCrash(roles, crashes) ? crashes : 0;
  const covers = [
    isOrdered ? 'ordered links that break at any time' : 'reordered, delayed, duplicated and lost messages',
    `commands and timers at any time, and ${budget > 0 ? `up to ${budget} crashes in a walk` : 'no crashes'}`,
  ];
  const host: System<ObservedServer, Envelope, ServerEvent> = {
    name: 'multi-paxos',
    covers,
    actors: servers.map((name, index) => ({
      name,
      role: 'server',
      // `withPrograms` replaces the initial state and the transition function with calls to the program.
      initial: {} as ObservedServer,
      transition: (state) => ({ rule: null, state, send: [] }),
      internal: (state) => listEvents(index, state),
    })),
    crashes: { budget },
    properties: createSafetyProperties(servers),
    coverageGoals: bounds ? [DECIDES] : [DECIDES, ...LOG_LENGTH_GOALS],
    describe: (step) => [describeEvent(step), ...listEffects(step)].join(', and '),
  };
  const limits = bounds && new Map(servers.map((name, index) => [name, toLimits(bounds, index)]));
  const commands = new Set(roles.map(({ options }) => options.command));
  return {
    ...withPrograms({ system: host as unknown as OpaqueSystem, ...(limits && { limits }) }, roles),
    covers: [...covers, `the servers are ${[...commands].join(' and ')}`],
    ...(isOrdered && { links: createLossyLinks(servers) }),
  };
}

const toLimits = ({ elections, commands, timers }: SearchBounds, index: number): ProgramLimits => ({
  budgets: { election: elections[index] ?? 0, command: commands[index] ?? 0, timer: timers, start: Infinity },
});

function listEvents(
  serverIndex: number,
  { timers, leads, commandCount, unsent }: ObservedServer,
): ServerEvent[] {
  const events: ServerEvent[] = timers.map((name) => ({ type: name === 'election' ? name : 'timer', name }));
  if (leads !== false) events.push({ type: 'command', command: nameCommand(serverIndex, commandCount + 1) });
  if (unsent.length > 0) events.push({ type: 'start' });
  return events;
}

function describeEvent(step: ServerStep): string {
  const { actor, event } = step;
  if (isBreak(step))
    return `the connection from ${actor} to ${(event as unknown as Break).to} loses a message`;
  switch (event.type) {
    case 'crash':
      return `${actor} crashes, and restarts`;
    case 'start':
      return `${actor} sends the messages of its start`;
    case 'command':
      return `${actor} gets the command ${event.command}`;
    case 'timer':
    case 'election':
      return `${actor} fires its timer ${event.name}`;
    default: {
      const { from, to: _, ...content } = event.message;
      return `${actor} receives ${toTruncatedJson(content, MAX_MESSAGE_CHARS)} from ${from}`;
    }
  }
}

function listEffects({ before: { state: before }, after: { state: after } }: ServerStep): string[] {
  const decisions = Object.entries(after.decided)
    .filter(([slot]) => !(slot in before.decided))
    .map(([slot, value]) => `${previewValue(value)} in slot ${slot}`);
  return [
    ...(!before.leads === !after.leads ? [] : [after.leads ? 'now leads' : 'no longer leads']),
    ...(decisions.length > 0 ? [`decides ${decisions.join(', ')}`] : []),
  ];
}
