/** The events of Multi-Paxos servers, and how a report describes their system and their steps. */
import type { Envelope } from '../../../model-check/internal.ts';
import { toTruncatedJson } from '../../support/brief.ts';
import { previewValue } from '../../support/input-error.ts';
import type { OpaqueSystem } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import { createLossyLinks } from '../raft/links.ts';
import type { LiveStep } from '../servers/live-run.ts';
import { nameCommand } from './properties.ts';
import type { ObservedServer, ServerEvent } from './protocol.ts';

type ServerStep = LiveStep<ObservedServer, Envelope, ServerEvent>;

const MAX_CRASHES = 99;
const MAX_MESSAGE_CHARS = 300;

/** Returns the system of a report, without its properties. Only a `LogRun` takes steps. */
export function createServerSystem(
  servers: readonly string[],
  programs: readonly StartedProgram[],
  crashes = MAX_CRASHES,
): OpaqueSystem {
  const isOrdered = programs.some(({ hello }) => hello.orderedLinks);
  const budget = programs.some(({ hello }) => hello.restart) ? crashes : 0;
  return {
    name: 'multi-paxos',
    covers: [
      isOrdered ? 'ordered links that break at any time' : 'reordered, delayed, duplicated and lost messages',
      `commands and timers at any time, and ${budget > 0 ? `up to ${budget} crashes in a walk` : 'no crashes'}`,
      `the servers are ${[...new Set(programs.map(({ options }) => options.command))].join(' and ')}`,
    ],
    actors: servers.map((name) => ({
      name,
      role: 'server',
      initial: {},
      transition: (state) => ({ rule: null, state, send: [] }),
    })),
    crashes: { budget },
    ...(isOrdered && { links: createLossyLinks(servers) }),
    properties: [],
  };
}

export const describeServerStep = (step: ServerStep): string =>
  [describeEvent(step), ...listEffects(step)].join(', and ');

export function listEvents(
  serverIndex: number,
  { timers, leads, commandCount, unsent }: ObservedServer,
): ServerEvent[] {
  const events: ServerEvent[] = timers.map((name) => ({ type: name === 'election' ? name : 'timer', name }));
  if (leads !== false) events.push({ type: 'command', command: nameCommand(serverIndex, commandCount + 1) });
  if (unsent.length > 0) events.push({ type: 'start' });
  return events;
}

function describeEvent({ actor, event }: ServerStep): string {
  switch (event.type) {
    case 'crash':
      return `${actor} crashes, and restarts`;
    case 'start':
      return `${actor} sends the messages of its start`;
    case 'command':
      return `${actor} gets the command ${event.command}`;
    case 'read':
      return `${actor} gets the read ${event.id}`;
    case 'timer':
    case 'election':
      return `${actor} fires its timer ${event.name}`;
    default: {
      const { from, to: _, ...content } = event.message;
      return `${actor} receives ${toTruncatedJson(content, MAX_MESSAGE_CHARS)} from ${from}`;
    }
  }
}

function listEffects({ before, after, answers }: ServerStep): string[] {
  const decisions = Object.entries(after.decided)
    .filter(([slot]) => !(slot in before.decided))
    .map(([slot, value]) => `${previewValue(value)} in slot ${slot}`);
  const votes = Object.entries(after.votes ?? {}).flatMap(([slot, inSlot]) =>
    inSlot
      .slice(before.votes?.[slot]?.length)
      .map(
        ({ ballot, value }) => `${previewValue(value)} in slot ${slot} and ballot ${previewValue(ballot)}`,
      ),
  );
  return [
    ...(!before.leads === !after.leads ? [] : [after.leads ? 'now leads' : 'no longer leads']),
    ...(votes.length > 0 ? [`votes for ${votes.join(', ')}`] : []),
    ...(decisions.length > 0 ? [`decides ${decisions.join(', ')}`] : []),
    ...answers.map(([id, slot]) => `answers the read ${previewValue(id)} at slot ${slot}`),
  ];
}
