/**
 * The immutable state of the store: the values of the keys, their leases, and the clients that watch them.
 *
 * A state has one of two forms. A store that holds nothing but values is a bare `StringMap`, which is the
 * format of earlier versions. Any other store is a `FullState`.
 *
 * For storage and for transfer to other nodes, a state is flattened into rows. A key of the store is a row
 * under its own name. Everything else goes into rows whose names start with a reserved character.
 */
import type { Lease } from '../../../../spec/leases/expiry.ts';
import {
  INITIAL_LEASE_CLOCK,
  LeaseClock,
  leaseClockRules,
} from '../../../../spec/leases/lease-clock/rules.ts';
import { checkProtocol, UnsupportedVersion } from '../../node/contracts/node-protocol.ts';
import {
  diffMaps,
  entriesOf,
  estimateEntryBytes,
  estimateMapBytes,
  getLeafEntries,
  lookUp,
  type StringMap,
  sizeOf,
  withValue,
} from './map.ts';

interface FullState {
  readonly values: StringMap;
  /**
   * The lease of each key that has one, as `number:lasts` or `number:lasts:latestStart`. See `StoredLease`. A
   * `latestStart` of 0 is omitted.
   */
  readonly leases: StringMap;
  /**
   * The clients that watch each key, as their names with a space after each name. A change of the key removes
   * the key from this map, which is how a client later detects the change.
   */
  readonly watches: StringMap;
  /** The number of the most recently granted lease. Leases are numbered from 1. */
  readonly granted: number;
  /**
   * The protocol version that the log requires of every node. It is absent until the log records one, which
   * never happens before protocol 4.
   */
  readonly protocol?: number;
  /**
   * The replicated state of the lease clock. It is absent until the clock first runs, which needs protocol 4.
   */
  readonly clock?: LeaseClock;
}
export type StoreState = StringMap | FullState;

/**
 * Once this many keys are watched, the next `watch` drops the watches of all clients. A client whose watch is
 * dropped sees its transaction fail, and retries. Replicas of all releases must agree on this number.
 */
const MAX_WATCHED_KEYS = 10_000;

/**
 * The reserved first characters of the rows that do not hold values. They cannot collide with a key, because
 * keys consist of characters up to U+00FF. A lease or watch row is named by its prefix and the key.
 */
const ROW_PREFIXES = { leases: '\u0100', watches: '\u0101' } as const;
const GRANTED_ROW = '\u0102';
const PROTOCOL_ROW = '\u0103';
const CLOCK_ROW = '\u0104';

const isFullState = (state: StoreState): state is FullState => state !== null && 'values' in state;

function toFullState(state: StoreState): FullState {
  return isFullState(state) ? state : { values: state, leases: null, watches: null, granted: 0 };
}

/** Returns the bare map of values if the state holds nothing else, and otherwise the full state. */
function toCompactState(fullState: FullState): StoreState {
  const { values, leases, watches, granted, protocol, clock } = fullState;
  return leases === null && watches === null && granted === 0 && !protocol && !clock ? values : fullState;
}

/** Returns the map from keys to values. */
export function valuesOf(state: StoreState): StringMap {
  return isFullState(state) ? state.values : state;
}

/**
 * Returns the map from keys to encoded leases. If the result for two states is the same object, the states
 * have the same leases, so a caller can detect changes cheaply.
 */
export function leasesOf(state: StoreState): StringMap {
  return isFullState(state) ? state.leases : null;
}

/** A lease, with its unique `number` and its duration `lasts` in milliseconds. */
export interface StoredLease extends Lease {
  /** The latest time on the lease clock at which the lease can have started. */
  readonly latestStart: number;
}

/** Parses a lease as it is stored in the map of leases. */
export function parseLease(text: string): StoredLease {
  const [number, lasts, latestStart = 0] = text.split(':').map(Number);
  return { number: number as number, lasts: lasts as number, latestStart };
}

/**
 * Encodes a new lease for the map of leases. Until the lease clock runs, `latestStart` is 0 and is omitted,
 * so the text equals what replicas of protocol 3 store.
 */
function formatLease(number: number, lasts: number, clock: LeaseClock): string {
  const latestStart = leaseClockRules.latestStart(clock);
  return latestStart === 0 ? `${number}:${lasts}` : `${number}:${lasts}:${latestStart}`;
}

/** Returns the lease of a key, or undefined if the key has no lease. */
export function leaseOf(state: StoreState, key: string): StoredLease | undefined {
  const text = lookUp(leasesOf(state), key);
  return text === null ? undefined : parseLease(text);
}

/**
 * Finds the key that holds a lease, given the key's hash and the lease's number. Returns undefined if no key
 * does.
 */
export function findLeasedKey(state: StoreState, keyHash: number, leaseNumber: number): string | undefined {
  // `getLeafEntries` returns a few entries, among them all whose keys have this hash.
  return getLeafEntries(leasesOf(state), keyHash).find(([, text]) => text.startsWith(`${leaseNumber}:`))?.[0];
}

export function leaseClockOf(state: StoreState): LeaseClock {
  return (isFullState(state) && state.clock) || INITIAL_LEASE_CLOCK;
}

export function withLeaseClock(state: StoreState, clock: LeaseClock): StoreState {
  return clock === leaseClockOf(state) ? state : { ...toFullState(state), clock };
}

/** Returns the protocol version that the log has recorded for the cluster, or 0 if there is none. */
export function recordedProtocolOf(state: StoreState): number {
  return (isFullState(state) && state.protocol) || 0;
}

/**
 * Raises the recorded protocol version. A version that is not higher changes nothing.
 *
 * @throws UnsupportedVersion if this release does not speak that protocol version
 */
export function withProtocol(state: StoreState, protocol: number): StoreState {
  checkProtocol(protocol);
  return protocol > recordedProtocolOf(state) ? { ...toFullState(state), protocol } : state;
}

/** Returns whether a client's watch on a key is intact, which means that the key has not changed since. */
export function isWatched(state: StoreState, key: string, client: string): boolean {
  return isFullState(state) && (lookUp(state.watches, key) ?? '').split(' ').includes(client);
}

/** Yields every watch: a key, and one client that watches the key. */
export function* listWatches(
  state: StoreState,
): Generator<{ readonly key: string; readonly client: string }> {
  for (const [key, clients] of entriesOf(toFullState(state).watches))
    for (const client of clients.trimEnd().split(' ')) yield { key, client };
}

/** Returns the state in which a client watches the given keys. */
export function withWatches(state: StoreState, keys: readonly string[], client: string): StoreState {
  const fullState = toFullState(state);
  const keptWatches = sizeOf(fullState.watches) < MAX_WATCHED_KEYS ? fullState.watches : null;
  const watches = keys.reduce((map, key) => {
    const clients = lookUp(map, key) ?? '';
    return clients.split(' ').includes(client) ? map : withValue(map, key, `${clients}${client} `);
  }, keptWatches);
  return toCompactState({ ...fullState, watches });
}

/** Returns the state in which a client no longer watches the given keys. */
export function withoutWatches(state: StoreState, keys: readonly string[], client: string): StoreState {
  if (!isFullState(state)) return state;
  const watches = keys.reduce((map, key) => {
    const otherClients = (lookUp(map, key) ?? '').split(' ').filter((name) => name !== '' && name !== client);
    return withValue(
      map,
      key,
      otherClients.length === 0 ? null : otherClients.map((name) => `${name} `).join(''),
    );
  }, state.watches);
  return toCompactState({ ...state, watches });
}

/**
 * Returns the state in which a key has a new value, or is removed if `value` is null. All watches on the key
 * end.
 *
 * @param leaseMs the duration of a new lease, 'keep' to keep the current lease, or null for no lease
 */
export function withKey(
  state: StoreState,
  key: string,
  value: string | null,
  leaseMs: number | 'keep' | null = null,
): StoreState {
  if (!isFullState(state) && typeof leaseMs !== 'number') return withValue(state, key, value);
  const fullState = toFullState(state);
  const granted = fullState.granted + (typeof leaseMs === 'number' ? 1 : 0);
  const lease = typeof leaseMs === 'number' ? formatLease(granted, leaseMs, leaseClockOf(state)) : null;
  return toCompactState({
    ...fullState,
    values: withValue(fullState.values, key, value),
    leases: leaseMs === 'keep' && value !== null ? fullState.leases : withValue(fullState.leases, key, lease),
    watches: withValue(fullState.watches, key, null),
    granted,
  });
}

/**
 * Yields the rows that differ between two states, each with its new value, or with null if it was removed.
 */
export function* diffRows(
  before: StoreState,
  after: StoreState,
): Generator<readonly [string, string | null]> {
  yield* diffMaps(valuesOf(before), valuesOf(after));
  if (!isFullState(before) && !isFullState(after)) return;

  const oldState = toFullState(before);
  const newState = toFullState(after);
  for (const part of ['leases', 'watches'] as const)
    for (const [key, value] of diffMaps(oldState[part], newState[part]))
      yield [`${ROW_PREFIXES[part]}${key}`, value];
  if (oldState.granted !== newState.granted) yield [GRANTED_ROW, String(newState.granted)];
  if (oldState.protocol !== newState.protocol) yield [PROTOCOL_ROW, String(newState.protocol)];
  if (oldState.clock !== newState.clock) yield [CLOCK_ROW, JSON.stringify(newState.clock)];
}

/**
 * Applies one changed row, as `diffRows` yields it, to a state.
 *
 * @throws UnsupportedVersion if a later version has written the row
 */
export function withRow(state: StoreState, row: string, value: string | null): StoreState {
  const prefix = row[0] ?? '';
  // A row that starts below the first reserved character is an ordinary key.
  if (prefix < ROW_PREFIXES.leases) {
    const values = withValue(valuesOf(state), row, value);
    return isFullState(state) ? { ...state, values } : values;
  }

  const fullState = toFullState(state);
  if (prefix === GRANTED_ROW) return toCompactState({ ...fullState, granted: Number(value) });
  if (prefix === PROTOCOL_ROW) return withProtocol(state, Number(value));
  if (prefix === CLOCK_ROW) return withLeaseClock(state, LeaseClock.parse(JSON.parse(String(value))));
  if (prefix !== ROW_PREFIXES.leases && prefix !== ROW_PREFIXES.watches)
    throw new UnsupportedVersion(
      'the store contains data that this version does not know: start a later version of synod',
    );
  const part = prefix === ROW_PREFIXES.leases ? 'leases' : 'watches';
  return toCompactState({ ...fullState, [part]: withValue(fullState[part], row.slice(1), value) });
}

/**
 * The approximate memory of a lease, apart from its map entry: each node of the cluster also tracks the time
 * of every lease (store/src/key-value/node/leases.ts).
 */
const LEASE_OVERHEAD_BYTES = 350;

/** Estimates the memory that one row adds to a state. */
export function estimateRowBytes(row: string, value: string): number {
  return estimateEntryBytes(row, value) + (row.startsWith(ROW_PREFIXES.leases) ? LEASE_OVERHEAD_BYTES : 0);
}

/** Estimates the memory that a key adds to a state, with the shortest text that its lease can have. */
export function estimateKeyBytes(key: string, value: string, hasLease: boolean): number {
  const leaseBytes = hasLease ? estimateEntryBytes(key, '1:1') + LEASE_OVERHEAD_BYTES : 0;
  return estimateEntryBytes(key, value) + leaseBytes;
}

/** Estimates the memory of a state in bytes. */
export function estimateStateBytes(state: StoreState): number {
  const { values, leases, watches } = toFullState(state);
  return (
    estimateMapBytes(values) +
    estimateMapBytes(leases) +
    LEASE_OVERHEAD_BYTES * sizeOf(leases) +
    estimateMapBytes(watches)
  );
}
