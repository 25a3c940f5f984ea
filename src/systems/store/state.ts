/**
 * The state of the store: the values by key; and, once a client has used them, leases, and keys that clients watch. A store without these is the
 * map of its values, as in data of earlier versions.
 */
import type { Lease } from '../../../spec/log/expiry.ts';
import { INITIAL_LEASE_CLOCK, LeaseClock, leaseClockRules } from '../../../spec/log/lease-clock/rules.ts';
import {
  bytesOf,
  differences,
  entriesNear,
  isMap,
  lookUp,
  type StringMap,
  sizeOf,
  withValue,
} from './map.ts';
import { checkProtocol, FIRST_PROTOCOL, LEASE_PROTOCOL, UnsupportedVersion } from './protocol.ts';

interface Parts {
  readonly values: StringMap;
  /** By key, its lease: `number:milliseconds`, followed by `:latestStart` unless that is 0. */
  readonly leases: StringMap;
  /** By key, the clients that watch it, and that no change has reached yet: their names, each with a space after it. */
  readonly watches: StringMap;
  /** The number of the last lease. */
  readonly granted: number;
  /** The protocol that the log requires of every node. Like `clock`, it is absent in states of protocol 3. */
  readonly protocol?: number;
  readonly clock?: LeaseClock;
}
export type StoreState = StringMap | Parts;

/** Watched keys; beyond that all clients lose theirs, so that what a dead client leaves behind does not accumulate. */
const MOST_WATCHED = 10_000;

/** The first character of the rows that are not values. Keys and values consist of characters up to U+00FF. */
const ROWS = { leases: '\u0100', watches: '\u0101' } as const;
const GRANTED = '\u0102';
export const PROTOCOL_ROW = '\u0103';
const CLOCK_ROW = '\u0104';

const hasParts = (state: StoreState): state is Parts => state !== null && 'values' in state;

function partsOf(state: StoreState): Parts {
  return hasParts(state) ? state : { values: state, leases: null, watches: null, granted: 0 };
}

function stateOf(parts: Parts): StoreState {
  const { values, leases, watches, granted, protocol, clock } = parts;
  return leases === null && watches === null && granted === 0 && !protocol && !clock ? values : parts;
}

/** The values by key. */
export function valuesOf(state: StoreState): StringMap {
  return hasParts(state) ? state.values : state;
}

/** The leases by key, in an opaque form: two states with the same object have the same leases. */
export function leasesOf(state: StoreState): StringMap {
  return hasParts(state) ? state.leases : null;
}

export interface StoredLease extends Lease {
  /** The latest time on the lease clock at which the lease can have started. */
  readonly latestStart: number;
}

export function parseLease(text: string): StoredLease {
  const [number, lasts, latestStart = 0] = text.split(':').map(Number);
  return { number: number as number, lasts: lasts as number, latestStart };
}

/** Until the lease clock runs, the text is the one that replicas of protocol 3 store. */
function formatLease(number: number, lasts: number, clock: LeaseClock): string {
  const latestStart = leaseClockRules.latestStart(clock);
  return latestStart === 0 ? `${number}:${lasts}` : `${number}:${lasts}:${latestStart}`;
}

export function leaseOf(state: StoreState, key: string): StoredLease | undefined {
  const text = lookUp(leasesOf(state), key);
  return text === null ? undefined : parseLease(text);
}

/** The key that has a lease, given the hash of the key and the number of the lease; undefined if none has it. */
export function findLeasedKey(state: StoreState, keyHash: number, number: number): string | undefined {
  return entriesNear(leasesOf(state), keyHash).find(([, text]) => text.startsWith(`${number}:`))?.[0];
}

export function leaseClockOf(state: StoreState): LeaseClock {
  return (hasParts(state) && state.clock) || INITIAL_LEASE_CLOCK;
}

export function withLeaseClock(state: StoreState, clock: LeaseClock): StoreState {
  return clock === leaseClockOf(state) ? state : { ...partsOf(state), clock };
}

/** The protocol that the log has recorded for the cluster; the first one if it has recorded none. */
export function recordedProtocolOf(state: StoreState): number {
  return (hasParts(state) && state.protocol) || FIRST_PROTOCOL;
}

/** The earliest protocol whose nodes understand a state. */
export function requiredProtocolOf(state: StoreState): number {
  return hasParts(state) ? (state.protocol ?? LEASE_PROTOCOL) : FIRST_PROTOCOL;
}

/**
 * Raises the recorded protocol.
 *
 * @throws UnsupportedVersion if this version does not speak that protocol
 */
export function withProtocol(state: StoreState, protocol: number): StoreState {
  checkProtocol(protocol);
  return protocol > recordedProtocolOf(state) ? { ...partsOf(state), protocol } : state;
}

/** Whether a client still watches a key, since nothing has changed it. */
export function isWatched(state: StoreState, key: string, client: string): boolean {
  return hasParts(state) && (lookUp(state.watches, key) ?? '').split(' ').includes(client);
}

/** The state after a client has begun to watch keys. */
export function watching(state: StoreState, keys: readonly string[], client: string): StoreState {
  const parts = partsOf(state);
  const known = sizeOf(parts.watches) < MOST_WATCHED ? parts.watches : null;
  const watches = keys.reduce((map, key) => {
    const clients = lookUp(map, key) ?? '';
    return clients.split(' ').includes(client) ? map : withValue(map, key, `${clients}${client} `);
  }, known);
  return stateOf({ ...parts, watches });
}

/** The state after a client has ceased to watch keys. */
export function unwatching(state: StoreState, keys: readonly string[], client: string): StoreState {
  if (!hasParts(state)) return state;
  const watches = keys.reduce((map, key) => {
    const others = (lookUp(map, key) ?? '').split(' ').filter((each) => each !== '' && each !== client);
    return withValue(map, key, others.length === 0 ? null : others.map((each) => `${each} `).join(''));
  }, state.watches);
  return stateOf({ ...state, watches });
}

/** The state after a change of a key: its value, or null for its removal; and the duration of its new lease, or that it keeps the present one. */
export function withKey(
  state: StoreState,
  key: string,
  value: string | null,
  lasts: number | 'keep' | null = null,
): StoreState {
  if (!hasParts(state) && typeof lasts !== 'number') return withValue(state, key, value);
  const parts = partsOf(state);
  const granted = parts.granted + (typeof lasts === 'number' ? 1 : 0);
  const lease = typeof lasts === 'number' ? formatLease(granted, lasts, leaseClockOf(state)) : null;
  return stateOf({
    ...parts,
    values: withValue(parts.values, key, value),
    leases: lasts === 'keep' && value !== null ? parts.leases : withValue(parts.leases, key, lease),
    watches: withValue(parts.watches, key, null),
    granted,
  });
}

/** The rows that differ between two states: its keys with their values, and those of the other parts. */
export function* rowsBetween(
  before: StoreState,
  after: StoreState,
): Generator<readonly [string, string | null]> {
  yield* differences(valuesOf(before), valuesOf(after));
  if (!hasParts(before) && !hasParts(after)) return;
  const [old, parts] = [partsOf(before), partsOf(after)];
  for (const part of ['leases', 'watches'] as const)
    for (const [key, value] of differences(old[part], parts[part])) yield [`${ROWS[part]}${key}`, value];
  if (old.granted !== parts.granted) yield [GRANTED, String(parts.granted)];
  if (old.protocol !== parts.protocol) yield [PROTOCOL_ROW, String(parts.protocol)];
  if (old.clock !== parts.clock) yield [CLOCK_ROW, JSON.stringify(parts.clock)];
}

/**
 * The state after a change of a row.
 *
 * @throws UnsupportedVersion if a later version has written the row
 */
export function withRow(state: StoreState, row: string, value: string | null): StoreState {
  const first = row[0] ?? '';
  if (first < ROWS.leases) {
    const values = withValue(valuesOf(state), row, value);
    return hasParts(state) ? { ...state, values } : values;
  }
  const parts = partsOf(state);
  if (first === GRANTED) return stateOf({ ...parts, granted: Number(value) });
  if (first === PROTOCOL_ROW) return withProtocol(state, Number(value));
  if (first === CLOCK_ROW) return withLeaseClock(state, LeaseClock.parse(JSON.parse(String(value))));
  if (first !== ROWS.leases && first !== ROWS.watches)
    throw new UnsupportedVersion('the store has a row that this version does not know: start a later one');
  const part = first === ROWS.leases ? 'leases' : 'watches';
  return stateOf({ ...parts, [part]: withValue(parts[part], row.slice(1), value) });
}

/** The approximate memory of a lease in bytes, beyond its entry here: each node keeps its time (leases.ts). */
const PER_LEASE = 350;

/** The approximate memory of a state in bytes. */
export function memoryOf(state: StoreState): number {
  const { values, leases, watches } = partsOf(state);
  return bytesOf(values) + bytesOf(leases) + PER_LEASE * sizeOf(leases) + bytesOf(watches);
}

/** Whether a value from outside is a valid state, in the shape that its rows determine. */
export function isState(value: unknown): value is StoreState {
  if (value === null || typeof value !== 'object' || !('values' in value)) return isMap(value);
  const { values, leases, watches, granted, protocol, clock, ...others } = value as Record<string, unknown>;
  const maps = [values, leases, watches];
  return (
    Object.keys(others).length === 0 &&
    maps.every(isMap) &&
    Number.isSafeInteger(granted) &&
    (protocol === undefined || Number.isSafeInteger(protocol)) &&
    LeaseClock.optional().safeParse(clock).success &&
    hasParts(stateOf(value as Parts))
  );
}
