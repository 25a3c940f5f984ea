/** The safety properties of Multi-Paxos servers. Messages are opaque, so the properties read only the decisions. */
import {
  type CoverageGoal,
  type Envelope,
  isSameJson,
  type Property,
} from '../../../model-check/internal.ts';
import { previewValue } from '../../input-error.ts';
import type { ObservedServer, ServerEvent } from './adapter.ts';

type Decisions = ObservedServer['decided'];

/** The commands of the first server are a1, a2 and so on, and those of the second are b1, b2. */
export const nameCommand = (serverIndex: number, count: number): string =>
  `${String.fromCharCode(97 + serverIndex)}${count}`;

/** Lists the commands of all slots, with those of batches, and without no-ops. */
export const listCommands = (decided: Decisions): unknown[] =>
  Object.values(decided)
    .flat()
    .filter((command) => command !== null);

export const DECIDES: CoverageGoal<ObservedServer, Envelope, ServerEvent> = {
  name: 'decides',
  statement: 'A command is decided.',
  step: ({ after }) => listCommands(after.state.decided).length > 0,
};

export const LOG_LENGTHS = [3, 10, 30];
/** These goals only count the walks with long logs, on any number of threads. */
export const LOG_LENGTH_GOALS = LOG_LENGTHS.map((slots): typeof DECIDES => ({
  name: `decides-${slots}-slots`,
  statement: `A server decides ${slots} slots.`,
  step: ({ after }) => Object.keys(after.state.decided).length >= slots,
}));

export function createSafetyProperties(
  servers: readonly string[],
): Property<ObservedServer, Envelope, ServerEvent>[] {
  const createFact = (name: 'decided' | 'commandCount') => ({
    name,
    of: servers,
    view: ({ state }: { readonly state: ObservedServer }) => state[name],
    combine: (views: readonly unknown[]) => views,
  });
  const decided = createFact('decided');

  function findUnsubmitted(logs: readonly Decisions[], counts: readonly number[]): string | undefined {
    const submitted = new Set<unknown>(
      counts.flatMap((length, server) =>
        Array.from({ length }, (_, index) => nameCommand(server, index + 1)),
      ),
    );
    for (const [index, log] of logs.entries())
      for (const command of listCommands(log))
        if (!submitted.has(command))
          return `${servers[index]} has decided ${previewValue(command)}, which nobody has submitted`;
    return undefined;
  }

  function findDisagreement(logs: readonly Decisions[]): string | undefined {
    for (const [index, log] of logs.entries())
      for (const [slot, value] of Object.entries(log)) {
        const other = logs.findIndex((each) => slot in each && !isSameJson(each[slot], value));
        if (other !== -1)
          return `in slot ${slot}, ${servers[index]} has decided ${previewValue(value)}, but ${servers[other]} has decided ${previewValue(logs[other]?.[slot])}`;
      }
    return undefined;
  }

  return [
    {
      name: 'validity',
      kind: 'requirement',
      statement: 'Only submitted commands and no-ops are decided.',
      clauses: [{ facts: [decided, createFact('commandCount')], check: findUnsubmitted }],
    },
    {
      name: 'agreement',
      kind: 'requirement',
      statement: 'No two servers decide differently in a slot.',
      clauses: [{ facts: [decided], check: findDisagreement }],
    },
    {
      name: 'stability',
      kind: 'requirement',
      statement: 'A server never changes a decision, even after a crash.',
      step({ actor, after: { state } }) {
        if (!state.revised) return undefined;
        const [slot, value] = state.revised;
        return `in slot ${slot}, ${actor} had decided ${previewValue(state.decided[slot])}, and now decides ${previewValue(value)}`;
      },
    },
  ];
}
