/** Decides whether a node has the memory for a request. */

import { MAX_JSON_CHARS_PER_BYTE } from '../../../../src/support/json.ts';
import { executeCommands, isQuery, mayAddData, type StoreCommand } from '../machine/commands.ts';
import { lookUp } from '../machine/map.ts';
import { isReservedKey } from '../machine/reserved-keys.ts';
import {
  countEncodedReplyBytes,
  estimateCommandBytes,
  estimateEncodedCommandBytes,
} from '../machine/sizes.ts';
import { estimateStateBytes, leaseOf, type StoreState, valuesOf } from '../machine/state.ts';
import type { StoreFull, TooLarge } from './request-failure.ts';

/**
 * How far first expiries and watches may take a store beyond its limit. Clients use both to make room in a
 * full store: they let keys expire, and release locks with WATCH and DEL.
 */
const BOOKKEEPING_FACTOR = 9 / 8;

/** Returns the refusal of a request that would enlarge a full store, or undefined if it may be executed. */
export function refuseIfStoreFull(
  commands: readonly StoreCommand[],
  state: StoreState,
  maxBytes: number,
): StoreFull | undefined {
  const bytes = estimateStateBytes(state);
  if (bytes <= maxBytes) return undefined;
  const hasRoomForBookkeeping = bytes <= BOOKKEEPING_FACTOR * maxBytes;
  const causes = commands.filter(
    (command) => mayAddData(command) || (!hasRoomForBookkeeping && addsBookkeeping(command, state)),
  );
  return causes.length === 0 ? undefined : { kind: 'store-full', bytes, maxBytes, causes };
}

/** Returns whether a command watches keys, or gives an expiry to a key that has none. */
function addsBookkeeping(command: StoreCommand, state: StoreState): boolean {
  if (command.op !== 'lease' && command.op !== 'put') return command.op === 'watch';
  const { key, lasts } = command;
  const grantsLease = typeof lasts === 'number' && lasts > 0 && !('leased' in command && command.leased);
  return grantsLease && lookUp(valuesOf(state), key) !== null && leaseOf(state, key) === undefined;
}

/**
 * Returns the refusal of a request that takes more than `maxBytes` as JSON, or whose replies would. Only long
 * requests and replies are measured exactly.
 *
 * @param keptReplyBytes the expected size of the replies that every replica keeps; 0 for a query
 */
export function refuseIfTooLarge(
  commands: readonly StoreCommand[],
  keptReplyBytes: number,
  state: StoreState,
  maxBytes: number,
): TooLarge | undefined {
  if (MAX_JSON_CHARS_PER_BYTE * estimateCommandBytes(commands) > maxBytes) {
    const bytes = estimateEncodedCommandBytes(commands);
    if (bytes > maxBytes) return { kind: 'too-large', part: 'request', bytes, maxBytes };
  }
  if (MAX_JSON_CHARS_PER_BYTE * keptReplyBytes <= maxBytes) return undefined;
  let bytes = 0;
  for (const { reply } of executeCommands(state, commands)) bytes += countEncodedReplyBytes(reply);
  return bytes > maxBytes ? { kind: 'too-large', part: 'reply', bytes, maxBytes } : undefined;
}

/** Returns whether a client's command would change a key that only a restore may write. */
export function writesReservedKey(command: StoreCommand): boolean {
  if (command.op === 'mset') return command.pairs.some(([key]) => isReservedKey(key));
  if (command.op === 'del') return command.keys.some(isReservedKey);
  return 'key' in command && isReservedKey(command.key) && !isQuery(command);
}
