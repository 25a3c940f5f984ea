/**
 * The kinds of messages that the network drops as soon as they are sent. They are irrelevant in most runs, and
 * dropping them saves most of the states. The smallest configurations deliver them.
 */
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import type { ServerMessage } from './cluster.ts';
import type { ServerScenario } from './scenarios.ts';

interface MessageKind {
  /** The name of the kind in a verdict. */
  readonly name: string;
  /** @param received the message to which the server responds, if there is one */
  matches(message: ServerMessage, received: ServerMessage | undefined): boolean;
}

const REFUSED_VOTES: MessageKind = {
  name: 'refused votes',
  matches: ({ type, granted }) => type === 'vote' && granted === false,
};

const PAST_TERM_REFUSALS: MessageKind = {
  name: 'refusals of outdated appends',
  matches: ({ type, success, term }, received) =>
    type === 'appended' &&
    success === false &&
    received?.type === 'append' &&
    Number(received.term) < Number(term),
};

const isEmptyAppend = ({ type, entries, prevIndex, commit }: ServerMessage): boolean =>
  type === 'append' && Array.isArray(entries) && entries.length === 0 && prevIndex === 0 && commit === 0;

/**
 * An empty append that follows a refusal is delivered, and so is the answer to it. A leader may look for the end of
 * the common log in that way, and send its entries only afterwards.
 */
const EMPTY_APPENDS: MessageKind = {
  name: 'heartbeats at index 0 and their replies, unless they follow a refusal',
  matches: (message, received) =>
    message.type === 'appended'
      ? message.success === true && message.index === 0 && !(received && isEmptyAppend(received))
      : isEmptyAppend(message) && !(received?.type === 'appended' && received.success === false),
};

/** Returns the kinds of messages that are never delivered in a scenario. */
export function listLostKinds({ configuration, isUnbounded }: ServerScenario): MessageKind[] {
  if (isUnbounded) return [];
  const { servers, campaigns, entries, crashes } = raftTopologyOf(configuration);
  const limits = Object.values(campaigns).filter((limit) => limit > 0);
  const elections = limits.reduce((sum, limit) => sum + limit, 0);
  const isSmall = servers.length <= 3 && elections <= 2 && entries <= (limits.length === 1 ? 1 : 0);
  if (!isSmall) return [REFUSED_VOTES, PAST_TERM_REFUSALS, EMPTY_APPENDS];
  return crashes === 0 ? [] : [EMPTY_APPENDS];
}
