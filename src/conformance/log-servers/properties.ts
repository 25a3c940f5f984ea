/** The requirements of Multi-Paxos servers. Messages are opaque, so the requirements read only the decisions. */
import { isSameJson } from '../../../model-check/internal.ts';
import { previewValue } from '../../support/input-error.ts';
import type { ObservedServer } from './protocol.ts';

export type ServerView = Pick<ObservedServer, 'decided' | 'revised' | 'votes' | 'commandCount'>;

export interface SafetyProperty {
  readonly name: string;
  readonly kind: 'requirement' | 'lemma';
  readonly statement: string;
  /**
   * Describes the violation, if there is one. `servers` and `views` are in the same order.
   *
   * @param slots the only slots that have changed since the last check; by default, all slots are checked
   */
  check(
    servers: readonly string[],
    views: readonly ServerView[],
    slots?: readonly number[],
  ): string | undefined;
}

/** The commands of the first server are a1, a2 and so on, and those of the second are b1, b2. */
export const nameCommand = (serverIndex: number, count: number): string =>
  `${String.fromCharCode(97 + serverIndex)}${count}`;

/** Lists the commands of a slot, which may hold a batch or a no-op. */
export const listCommandsOfSlot = (value: unknown): unknown[] =>
  (Array.isArray(value) ? value : [value]).filter((command) => command !== null);

const listCommands = (decided: ServerView['decided']): unknown[] =>
  Object.values(decided).flatMap(listCommandsOfSlot);

/** Lists the slots in which some server has decided or voted. */
export const listSlots = (views: readonly ServerView[]): number[] =>
  Object.keys(Object.assign({}, ...views.flatMap(({ decided, votes }) => [decided, votes]))).map(Number);

export const DECIDES = {
  name: 'decides',
  statement: 'A command is decided.',
  isReached: ({ decided }: ServerView): boolean => listCommands(decided).length > 0,
};

export const LOG_LENGTHS = [3, 10, 30];
export const nameLengthGoal = (slots: number): string => `decides-${slots}-slots`;
export const IS_RECOVERING = 'is-recovering';

/** No state shows this goal, so the recovery marks it as reached. */
export const NEEDS_TIMEOUT = {
  name: 'needs-timeout',
  statement: 'The servers recover only after an election has started although a server leads.',
  isReached: () => false,
};

/** No single state shows this goal either. The lemmas count as checked only if a run has reached it. */
export const HAS_VOTES = {
  name: 'has-votes',
  statement: 'Every program has the field votes, and some server has voted.',
  isReached: () => false,
};

/** The goals after the first only count walks, on any number of threads. No server has to reach them. */
export const GOALS = [
  DECIDES,
  NEEDS_TIMEOUT,
  HAS_VOTES,
  ...LOG_LENGTHS.map((slots) => ({
    name: nameLengthGoal(slots),
    statement: `A server decides ${slots} slots.`,
    isReached: ({ decidedCount }: ObservedServer) => decidedCount >= slots,
  })),
  {
    name: IS_RECOVERING,
    statement: 'A server says that it is recovering.',
    isReached: ({ recovering }: ObservedServer) => recovering === true,
  },
];

function isSubmitted(command: unknown, views: readonly ServerView[]): boolean {
  if (typeof command !== 'string') return false;
  const count = Number.parseInt(command.slice(1), 10);
  return views.some(
    ({ commandCount }, server) =>
      count >= 1 && count <= commandCount && command === nameCommand(server, count),
  );
}

const findUnsubmitted: SafetyProperty['check'] = (servers, views, slots = listSlots(views)) => {
  for (const slot of slots)
    for (const [index, { decided }] of views.entries())
      for (const command of slot in decided ? listCommandsOfSlot(decided[slot]) : [])
        if (!isSubmitted(command, views))
          return `${servers[index]} has decided ${previewValue(command)}, which nobody has submitted`;
  return undefined;
};

const findDisagreement: SafetyProperty['check'] = (servers, views, slots = listSlots(views)) => {
  for (const slot of slots) {
    const first = views.findIndex(({ decided }) => slot in decided);
    const value = views[first]?.decided[slot];
    const other = views.findIndex(({ decided }) => slot in decided && !isSameJson(decided[slot], value));
    if (other !== -1)
      return `in slot ${slot}, ${servers[first]} has decided ${previewValue(value)}, but ${servers[other]} has decided ${previewValue(views[other]?.decided[slot])}`;
  }
  return undefined;
};

const findRevision: SafetyProperty['check'] = (servers, views) => {
  const index = views.findIndex(({ revised }) => revised);
  const { decided, revised } = views[index] ?? {};
  if (!revised) return undefined;
  const [slot, value] = revised;
  return `in slot ${slot}, ${servers[index]} had decided ${previewValue(decided?.[slot])}, and now decides ${previewValue(value)}`;
};

export const SAFETY_PROPERTIES: readonly SafetyProperty[] = [
  { name: 'validity', statement: 'Only submitted commands and no-ops are decided.', check: findUnsubmitted },
  { name: 'agreement', statement: 'No two servers decide differently in a slot.', check: findDisagreement },
  {
    name: 'stability',
    statement: 'A server never changes a decision, even after a crash.',
    check: findRevision,
  },
].map((property) => ({ ...property, kind: 'requirement' }));
