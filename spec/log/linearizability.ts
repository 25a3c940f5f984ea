/**
 * Linearizability (Herlihy and Wing, 1990), decided exactly and incrementally: every operation takes effect at one moment
 * between its invocation and its response, and the responses are those of the machine, in the order of these moments.
 *
 * A history is summarized by its possible linearizations, here called ways: every way in which the operations invoked so
 * far may have taken effect that agrees with the responses so far. An invocation adds ways, and a response keeps only
 * those that predict it. A history is linearizable if and only if some way remains.
 */
import type { ActorId } from '../ballot.ts';
import type { StateMachine } from './state-machine.ts';
import type { ClientState } from './states.ts';

/** A client's request. */
export type Asked = NonNullable<ClientState['pending']>;

/** An operation without a response yet; `reply` is null until it takes effect, then the response that it will get. */
interface Pending {
  readonly client: ActorId;
  readonly asked: Asked;
  readonly reply: string | null;
}

/** A possible linearization: the resulting state of the machine, and the pending operation of each client. */
interface Way {
  readonly machine: StateMachine['initial'];
  readonly pending: readonly Pending[];
}

/** The summary of a history. Once `wrong` is set, no extension is linearizable. */
export interface History {
  /** In a fixed order, each once. */
  readonly ways: readonly Way[];
  readonly wrong: string | null;
}

/** The empty history. */
export function emptyHistory({ initial }: StateMachine): History {
  return { ways: [{ machine: initial, pending: [] }], wrong: null };
}

/** Records an invocation by an idle client. */
export function invoked(machine: StateMachine, history: History, client: ActorId, asked: Asked): History {
  const ways = history.ways.map((way) => withPending(way, { client, asked, reply: null }));
  return { ...history, ways: inOrder(ways.flatMap((way) => reachable(machine, way))) };
}

/** Records the response to a client's pending operation. */
export function returned(history: History, client: ActorId, reply: string): History {
  const foreseen = history.ways.filter(({ pending }) =>
    pending.some((each) => each.client === client && each.reply === reply),
  );
  const ways = inOrder(foreseen.map((way) => without(way, client)));
  if (ways.length > 0 || history.wrong !== null) return { ...history, ways };
  const asked = history.ways[0]?.pending.find((each) => each.client === client)?.asked;
  const due = history.ways.flatMap(({ pending }) =>
    pending.flatMap((each) => (each.client === client && each.reply !== null ? [each.reply] : [])),
  );
  const wrong = `${client} is answered ${reply || 'nothing'} to its ${asked?.kind} ${asked?.operation}; in any order that agrees with the answers before it, that is ${[...new Set(due)].map((each) => each || 'nothing').join(' or ')}`;
  return { ways, wrong };
}

/** This way, and all that result when some pending operations take effect, in any order. */
function reachable(machine: StateMachine, way: Way): Way[] {
  const next = way.pending
    .filter(({ reply }) => reply === null)
    .map(({ client, asked }) => {
      const effect = effectOf(machine, way.machine, asked);
      return withPending({ ...way, machine: effect.state }, { client, asked, reply: effect.reply });
    });
  return [way, ...next.flatMap((each) => reachable(machine, each))];
}

function effectOf(machine: StateMachine, state: Way['machine'], { kind, operation }: Asked) {
  if (kind === 'command' || !machine.query) return machine.apply(state, operation);
  return { state, reply: machine.query(state, operation) };
}

function without({ machine, pending }: Way, client: ActorId): Way {
  return { machine, pending: pending.filter((each) => each.client !== client) };
}

function withPending(way: Way, one: Pending): Way {
  const pending = [...without(way, one.client).pending, one];
  return { machine: way.machine, pending: pending.sort((a, b) => (a.client < b.client ? -1 : 1)) };
}

/** A canonical string: equal ways get the same one, whatever the order of their keys. */
const textOf = (way: Way) =>
  JSON.stringify(way, (_key, value: unknown) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

function inOrder(ways: readonly Way[]): Way[] {
  const each = new Map(ways.map((way) => [textOf(way), way]));
  return [...each].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, way]) => way);
}
