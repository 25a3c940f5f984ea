/**
 * Runs the roles of Multi-Paxos on long logs. An acceptor or a replica of the specification copies its whole
 * list of slots in each step, which would take quadratic time in a trace that never truncates. So a long list is
 * kept in a `SlotMap`, and the role sees only the entries that its event can concern. For all other code, the
 * state still has the whole list, which is built when it is read.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Outcome } from '../../model-check/internal.ts';
import type { Decided } from '../../spec/multi-paxos/entry.ts';
import { MAX_DECISIONS_PER_RESPONSE } from '../../spec/multi-paxos/full/catch-up.ts';
import type { ReplicaEvent, ReplicaState } from '../../spec/multi-paxos/full/states.ts';
import type { LogReceive } from '../../spec/multi-paxos/message.ts';
import { changesIn } from '../../spec/multi-paxos/reconfiguration.ts';
import { uniqueBy } from '../support/collections.ts';
import { SlotMap } from './slot-map.ts';

type State = Readonly<Record<string, unknown>>;

/** Copying a shorter list is faster than updating a `SlotMap`. */
const MIN_LONG_LOG_ENTRIES = 256;

/** The list of slots in the state of an acceptor or a replica. */
interface LongLog {
  readonly field: 'accepted' | 'decided';
  readonly entries: SlotMap<Decided>;
  /** The entries that change the acceptors. A replica needs all of them in every step. */
  readonly changes: readonly Decided[];
}

const PARTS = Symbol('parts');

/** A state with a long log. `rest` is the same state with an empty list. */
interface Parts {
  readonly rest: State;
  readonly log: LongLog;
}

const partsOf = (state: State) => (state as { [PARTS]?: Parts })[PARTS];

function listEntries(this: State): Decided[] {
  return partsOf(this)!.log.entries.list();
}

function joinParts(fields: State, log: LongLog): State {
  const { [log.field]: _, ...others } = fields;
  const parts: Parts = { rest: { ...others, [log.field]: [] }, log };
  Object.defineProperty(others, log.field, { enumerable: true, get: listEntries });
  return Object.defineProperty(others, PARTS, { value: parts });
}

function withEntries(log: LongLog, added: readonly Decided[]): LongLog {
  let { entries, changes } = log;
  for (const entry of added) {
    const known = entries.get(entry.slot);
    if (known === entry || (known && isDeepStrictEqual(known, entry))) continue;
    entries = entries.with(entry);
    if (log.field === 'decided' && changesIn([entry]).length > 0) changes = [...changes, entry];
  }
  return entries === log.entries ? log : { field: log.field, entries, changes };
}

/** Moves the list of a plain state into a `SlotMap`, if the list is long. */
function splitIfLong(state: State): State {
  const field = 'decided' in state ? 'decided' : 'accepted';
  const list = state[field];
  if (!Array.isArray(list) || list.length < MIN_LONG_LOG_ENTRIES) return state;
  return joinParts(state, withEntries({ field, entries: new SlotMap(), changes: [] }, list));
}

/** Returns the entries that an acceptor may read for an event, or null if the event may remove entries. */
function selectForAcceptor({ entries }: LongLog, { message }: LogReceive): Decided[] | null {
  if (message.type === 'truncated') return null;
  return message.type === 'prepare' ? entries.list(message.first) : [];
}

/** Returns the entries that a replica may read for an event, or null if the event may remove entries. */
function selectForReplica(log: LongLog, state: ReplicaState, event: ReplicaEvent): Decided[] | null {
  const { entries } = log;
  const message = event.type === 'receive' ? event.message : undefined;
  if (event.type === 'truncate' || message?.type === 'snapshot') return null;

  const selected = [...log.changes];
  if (message?.type === 'ask')
    for (const last of [message.after, state.applied])
      selected.push(...entries.list(last + 1, MAX_DECISIONS_PER_RESPONSE));
  if (message && 'slot' in message) {
    const known = entries.get(message.slot);
    if (known) selected.push(known);
    // The replica applies slots up to the first that is not decided, and cannot become decided in this step.
    const mayBeDecided = (slot: number) =>
      slot === message.slot || state.votes.some(({ proposal }) => proposal.slot === slot);
    for (let slot = state.applied + 1; !known; slot++) {
      const waiting = entries.get(slot);
      if (waiting) selected.push(waiting);
      else if (!mayBeDecided(slot)) break;
    }
  }
  return uniqueBy(selected, ({ slot }) => slot).sort((a, b) => a.slot - b.slot);
}

/** Returns the same outcome as `fire(state)`, which applies a role to `event`, without copying a long log. */
export function fireOnLog<Message>(
  state: State,
  event: unknown,
  fire: (state: State) => Outcome<State, Message>,
): Outcome<State, Message> {
  const parts = partsOf(state);
  if (!parts) {
    const outcome = fire(state);
    return outcome.state === state ? outcome : { ...outcome, state: splitIfLong(outcome.state) };
  }

  const { rest, log } = parts;
  const selected =
    log.field === 'accepted'
      ? selectForAcceptor(log, event as LogReceive)
      : selectForReplica(log, rest as ReplicaState, event as ReplicaEvent);
  const before = { ...rest, [log.field]: selected ?? log.entries.list() };
  const outcome = fire(before);
  if (outcome.state === before) return { ...outcome, state };
  const list = outcome.state[log.field] as readonly Decided[];
  const mayHaveLostEntries = !selected && !isDeepStrictEqual(list, before[log.field]);
  const after = mayHaveLostEntries
    ? splitIfLong(outcome.state)
    : joinParts(outcome.state, withEntries(log, list));
  return { ...outcome, state: after };
}

/** Returns the same as `transform(state)`, for a function that passes the list of slots on unchanged. */
export function keepingLog(state: State, transform: (state: State) => State): State {
  const parts = partsOf(state);
  return parts ? joinParts(transform(parts.rest), parts.log) : transform(state);
}

/** Returns whether a step has left a state, or the durable part of a state, as it was. */
export function isUnchanged(before: State, after: State): boolean {
  const [old, next] = [partsOf(before), partsOf(after)];
  if (old && next) return old.log === next.log && isDeepStrictEqual(old.rest, next.rest);
  return isDeepStrictEqual(before, after);
}

/** Returns a replica's decision in a slot, if it has one. */
export function findDecision(state: State, slot: number): Decided | undefined {
  const parts = partsOf(state);
  if (parts) return parts.log.entries.get(slot);
  return (state as ReplicaState).decided.find((decision) => decision.slot === slot);
}
