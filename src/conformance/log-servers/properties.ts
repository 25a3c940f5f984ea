/** The requirements of Multi-Paxos servers. Messages are opaque, so the requirements read only the decisions. */
import { isSameJson } from '../../../model-check/internal.ts';
import { previewValue } from '../../support/input-error.ts';
import type { ObservedServer } from './protocol.ts';

export type ServerView = Pick<ObservedServer, 'decided' | 'revised' | 'votes' | 'commandCount'>;

export interface SafetyProperty {
  readonly name: string;
  readonly kind: 'requirement' | 'lemma';
  readonly statement: string;
  /** Describes the violation, if there is one. Both lists are in the order of the servers. */
  check(servers: readonly string[], views: readonly ServerView[]): string | undefined;
}

/** The commands of the first server are a1, a2 and so on, and those of the second are b1, b2. */
export const nameCommand = (serverIndex: number, count: number): string =>
  `${String.fromCharCode(97 + serverIndex)}${count}`;

/** Lists the commands of all slots, with those of batches, and without no-ops. */
export const listCommands = (decided: ServerView['decided']): unknown[] =>
  Object.values(decided)
    .flat()
    .filter((command) => command !== null);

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
    isReached: ({ decided }: ServerView) => Object.keys(decided).length >= slots,
  })),
  {
    name: IS_RECOVERING,
    statement: 'A server says that it is recovering.',
    isReached: ({ recovering }: ObservedServer) => recovering === true,
  },
];

const findUnsubmitted: SafetyProperty['check'] = (servers, views) => {
  const submitted = new Set<unknown>();
  for (const [server, { commandCount }] of views.entries())
    for (let count = 1; count <= commandCount; count++) submitted.add(nameCommand(server, count));
  for (const [index, { decided }] of views.entries())
    for (const command of listCommands(decided))
      if (!submitted.has(command))
        return `${servers[index]} has decided ${previewValue(command)}, which nobody has submitted`;
  return undefined;
};

const findDisagreement: SafetyProperty['check'] = (servers, views) => {
  for (const [index, { decided: log }] of views.entries())
    for (const slot in log) {
      const other = views.findIndex(
        ({ decided }) => slot in decided && !isSameJson(decided[slot], log[slot]),
      );
      if (other !== -1)
        return `in slot ${slot}, ${servers[index]} has decided ${previewValue(log[slot])}, but ${servers[other]} has decided ${previewValue(views[other]?.decided[slot])}`;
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
