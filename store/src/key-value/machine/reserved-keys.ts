/**
 * The keys that `synod restore` writes. A client can read them by name, but cannot write them. They are not counted,
 * listed or backed up. They are ordinary keys in the log, so that a node of any release can apply a restore.
 */
import { lookUp, sizeOf } from './map.ts';
import { type StoreState, valuesOf } from './state.ts';

/** A number that rises with every restore, which makes fencing tokens unique. */
export const GENERATION_KEY = 'synod:generation';
/** The checksum of the backup whose restore has begun, and is not finished. */
export const RESTORING_KEY = 'synod:restoring';
const RESERVED_KEYS = [GENERATION_KEY, RESTORING_KEY];

export const isReservedKey = (key: string): boolean => RESERVED_KEYS.includes(key);

/** Returns the number of the clients' keys. */
export function countKeys(state: StoreState): number {
  const values = valuesOf(state);
  return sizeOf(values) - RESERVED_KEYS.filter((key) => lookUp(values, key) !== null).length;
}
