/**
 * Converts the durable state of a node's roles to key-value rows and back. The specification of each role
 * says which fields are durable. This file decides the layout, so that a transition that changes one slot or
 * one key writes one row. States are immutable, so a part that is the same object before and after is skipped
 * without comparing it.
 */
import type { Slot } from '../../../../spec/multi-paxos/entry.ts';
import { LeaderState, LogAcceptorState, ReplicaState } from '../../../../spec/multi-paxos/full/states.ts';
import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';
import { pushAll } from '../../../../src/support/collections.ts';
import { describeThrownValue } from '../../../../src/support/input-error.ts';
import { type RowChange, StorageError } from '../contracts/interfaces.ts';
import { Marks } from '../contracts/marks.ts';
import type { StoredMachine } from '../contracts/stored-machine.ts';

/**
 * The durable parts of the three roles of a node. `truncated` is the last slot that was dropped from the
 * replicated log, and `machine` is the state of the state machine.
 */
export interface DurableState {
  readonly acceptor: Pick<LogAcceptorState, 'promised' | 'accepted' | 'truncated'>;
  readonly leader: Pick<LeaderState, 'ballot'>;
  readonly replica: Pick<ReplicaState, 'decided' | 'applied' | 'truncated' | 'machine' | 'sessions'>;
  /**
   * How often the node has started. Each start numbers its requests to the replicated log in a range of its
   * own, so no sequence number is reused after a restart.
   */
  readonly starts: number;
  readonly marks?: Marks | undefined;
}

export const MACHINE_PREFIX = 'replica/machine/';

/** Pads a slot with zeros, so that the keys of rows sort in slot order. */
const formatSlot = (slot: Slot) => String(slot).padStart(16, '0');

/** What a role keeps for one slot: an acceptor's accepted proposal, or a replica's decision. */
interface SlotEntry {
  readonly slot: Slot;
}

/**
 * Returns the length of the common prefix of two lists. The lists are long, and one is nearly always a prefix
 * of the other.
 */
function commonPrefixLength(oldEntries: readonly SlotEntry[], newEntries: readonly SlotEntry[]): number {
  let oldIndex = 0;
  while (oldIndex < oldEntries.length && oldEntries[oldIndex] === newEntries[oldIndex]) oldIndex++;
  return oldIndex;
}

/** Yields the row changes that turn one list of entries into another. Both lists are sorted by slot. */
function* diffSlotEntries(
  prefix: string,
  oldEntries: readonly SlotEntry[],
  newEntries: readonly SlotEntry[],
): Generator<RowChange> {
  if (oldEntries === newEntries) return;
  let oldIndex = commonPrefixLength(oldEntries, newEntries);
  for (const entry of newEntries.slice(oldIndex)) {
    for (; oldIndex < oldEntries.length && oldEntries[oldIndex]!.slot < entry.slot; oldIndex++)
      yield [`${prefix}/${formatSlot(oldEntries[oldIndex]!.slot)}`, null];
    const oldEntry = oldEntries[oldIndex];
    if (oldEntry?.slot === entry.slot) oldIndex++;
    if (oldEntry !== entry) yield [`${prefix}/${formatSlot(entry.slot)}`, JSON.stringify(entry)];
  }
  for (const { slot } of oldEntries.slice(oldIndex)) yield [`${prefix}/${formatSlot(slot)}`, null];
}

/**
 * Returns the row changes that turn the stored state `before` into `after`. `before` is null if nothing is
 * stored. A change with the value null deletes its row.
 */
export function diffDurableState<T extends StateMachine['initial']>(
  machine: StoredMachine<T>,
  before: DurableState | null,
  after: DurableState,
): RowChange[] {
  const changes: RowChange[] = [];
  const addIfChanged = (key: string, old: unknown, value: unknown) => {
    if (before === null || old !== value) changes.push([key, JSON.stringify(value)]);
  };
  const { acceptor, leader, replica } = after;
  const old = before ?? undefined;

  addIfChanged('starts', old?.starts, after.starts);
  if (after.marks) addIfChanged('marks', old?.marks, after.marks);
  addIfChanged('leader/ballot', old?.leader.ballot, leader.ballot);
  addIfChanged('acceptor/promised', old?.acceptor.promised, acceptor.promised);
  addIfChanged('acceptor/truncated', old?.acceptor.truncated, acceptor.truncated);
  pushAll(changes, diffSlotEntries('acceptor/accepted', old?.acceptor.accepted ?? [], acceptor.accepted));
  addIfChanged('replica/applied', old?.replica.applied, replica.applied);
  addIfChanged('replica/truncated', old?.replica.truncated, replica.truncated);
  pushAll(changes, diffSlotEntries('replica/decided', old?.replica.decided ?? [], replica.decided));
  // A session is the last reply to one client of the log. Sessions are never removed, so there are no session
  // rows to delete.
  for (const [client, session] of Object.entries(replica.sessions))
    if (session !== old?.replica.sessions[client])
      changes.push([`replica/session/${client}`, JSON.stringify(session)]);
  const oldMachineState = old ? (old.replica.machine as T) : machine.initial;
  // The state machine flattens its own state into rows, and lists those that differ.
  for (const [key, value] of machine.changes(oldMachineState, replica.machine as T))
    changes.push([`${MACHINE_PREFIX}${key}`, value]);
  return changes;
}

/**
 * Rebuilds the durable state from its rows. Returns null if there are no rows.
 *
 * @throws StorageError if the rows are invalid
 */
export function parseDurableState<T extends StateMachine['initial']>(
  machine: StoredMachine<T>,
  rows: ReadonlyMap<string, string>,
): DurableState | null {
  if (rows.size === 0) return null;

  // A key such as `acceptor/accepted/<slot>` belongs to a collection. All other keys hold a single value.
  const rowsByPrefix: Record<string, [string, string][]> = {
    'acceptor/accepted': [],
    'replica/decided': [],
    'replica/session': [],
    'replica/machine': [],
  };
  const singleRows: Record<string, unknown> = {};
  for (const [key, text] of rows) {
    const [, prefix = '', suffix = ''] = /^([^/]+\/[^/]+)\/(.*)$/s.exec(key) ?? [];
    if (Object.hasOwn(rowsByPrefix, prefix)) rowsByPrefix[prefix]?.push([suffix, text]);
    else singleRows[key] = parseRow(key, text);
  }

  const parseSlotRows = (prefix: string) =>
    (rowsByPrefix[prefix] ?? [])
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([suffix, text]) => parseRow(`${prefix}/${suffix}`, text));
  const acceptor = { promised: singleRows['acceptor/promised'], truncated: singleRows['acceptor/truncated'] };
  const replica = { applied: singleRows['replica/applied'], truncated: singleRows['replica/truncated'] };
  const sessions = (rowsByPrefix['replica/session'] ?? []).map(([client, text]) => [
    client,
    parseRow(client, text),
  ]);
  try {
    return {
      starts: Number(singleRows['starts']),
      ...('marks' in singleRows && { marks: Marks.parse(singleRows['marks']) }),
      acceptor: durableAcceptor.parse({ ...acceptor, accepted: parseSlotRows('acceptor/accepted') }),
      leader: durableLeader.parse({ ballot: singleRows['leader/ballot'] }),
      replica: {
        ...durableReplica.parse({
          ...replica,
          decided: parseSlotRows('replica/decided'),
          sessions: Object.fromEntries(sessions),
        }),
        machine: machine.withChanges(machine.initial, rowsByPrefix['replica/machine'] ?? []),
      },
    };
  } catch (error) {
    throw new StorageError(`the stored data is not a valid state of a node: ${describeThrownValue(error)}`);
  }
}

const durableAcceptor = LogAcceptorState.pick({ promised: true, accepted: true, truncated: true });
const durableLeader = LeaderState.pick({ ballot: true });
const durableReplica = ReplicaState.pick({ decided: true, applied: true, truncated: true, sessions: true });

function parseRow(key: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new StorageError(`the row ${key} is not JSON`);
  }
}
