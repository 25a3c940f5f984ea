/**
 * Decides linearizability (Herlihy and Wing, 1990) exactly and incrementally. A history is linearizable if
 * every operation can take effect at one instant between its invocation and its reply, so that the replies
 * are those that the state machine gives in that order.
 *
 * A history is summarized by its possible linearizations, called *ways*: all the ways in which the operations
 * invoked so far may have taken effect, consistently with the replies so far. An invocation adds ways, and a
 * reply keeps only the ways that predict it. A history is linearizable if and only if some way remains.
 */
import type { ActorId } from '../../ballot.ts';
import type { ClientState } from '../full/states.ts';
import type { StateMachine } from '../state-machine.ts';
import { READ } from './journal.ts';
import { showReply } from './show.ts';

/** A client's request. */
export type Asked = NonNullable<ClientState['pending']>;

/** An operation whose client is still waiting for the reply. */
interface PendingOperation {
  readonly client: ActorId;
  readonly asked: Asked;
  /** The reply that the client will get, or null if the operation has not taken effect yet. */
  readonly reply: string | null;
}

/** A possible linearization: the resulting state of the machine, and the pending operation of each client. */
interface Way {
  readonly machine: StateMachine['initial'];
  readonly pending: readonly PendingOperation[];
}

/** The summary of a history. Once `wrong` is set, no extension is linearizable. */
export interface History {
  /** The possible linearizations, sorted and without duplicates, so that equal summaries are equal values. */
  readonly ways: readonly Way[];
  /** A description of the first violation, or null while the history is linearizable. */
  readonly wrong: string | null;
}

/** Returns the summary of the empty history. */
export function emptyHistory({ initial }: StateMachine): History {
  return { ways: [{ machine: initial, pending: [] }], wrong: null };
}

/** Records an invocation by an idle client. */
export function invoked(machine: StateMachine, history: History, client: ActorId, asked: Asked): History {
  const ways = history.ways.map((way) => withPending(way, { client, asked, reply: null }));
  return { ...history, ways: sortAndDeduplicate(ways.flatMap((way) => extendWay(machine, way))) };
}

/** Records the reply to a client's pending operation. */
export function returned(history: History, client: ActorId, reply: string): History {
  const consistentWays = history.ways.filter(({ pending }) =>
    pending.some((entry) => entry.client === client && entry.reply === reply),
  );
  const ways = sortAndDeduplicate(consistentWays.map((way) => withoutPending(way, client)));
  if (ways.length > 0 || history.wrong !== null) return { ...history, ways };

  // This is the first reply that no way predicts, so describe the violation.
  const asked = history.ways[0]?.pending.find((entry) => entry.client === client)?.asked;
  const possibleReplies = history.ways.flatMap(({ pending }) =>
    pending.flatMap((entry) => (entry.client === client && entry.reply !== null ? [entry.reply] : [])),
  );
  const request = asked?.operation === READ ? 'read' : `${asked?.kind} ${asked?.operation}`;
  const allowed = [...new Set(possibleReplies)].map(showReply).join(' or ');
  const wrong = `${client}'s ${request} returns ${showReply(reply)}, but to agree with the earlier replies it must return ${allowed}`;
  return { ways, wrong };
}

/**
 * Returns `way`, and every way that results when some of its pending operations take effect, in any order.
 */
function extendWay(machine: StateMachine, way: Way): Way[] {
  const next = way.pending
    .filter(({ reply }) => reply === null)
    .map(({ client, asked }) => {
      const effect = executeRequest(machine, way.machine, asked);
      return withPending({ ...way, machine: effect.state }, { client, asked, reply: effect.reply });
    });
  return [way, ...next.flatMap((nextWay) => extendWay(machine, nextWay))];
}

function executeRequest(machine: StateMachine, state: Way['machine'], { kind, operation }: Asked) {
  if (kind === 'command' || !machine.query) return machine.apply(state, operation);
  return { state, reply: machine.query(state, operation) };
}

function withoutPending({ machine, pending }: Way, client: ActorId): Way {
  return { machine, pending: pending.filter((entry) => entry.client !== client) };
}

function withPending(way: Way, operation: PendingOperation): Way {
  const pending = [...withoutPending(way, operation.client).pending, operation];
  return { machine: way.machine, pending: pending.sort((a, b) => (a.client < b.client ? -1 : 1)) };
}

/** Returns a string that is the same for equal ways, whatever the order of their object keys. */
const canonicalText = (way: Way) =>
  JSON.stringify(way, (_key, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

function sortAndDeduplicate(ways: readonly Way[]): Way[] {
  const waysByText = new Map(ways.map((way) => [canonicalText(way), way]));
  return [...waysByText].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, way]) => way);
}
