/**
 * Signed 64-bit integers, as Redis counters use them. They are stored as text, because a JSON number cannot
 * represent all of them exactly.
 */

/** A decimal integer of up to 19 digits, without a plus sign, leading zeros or "-0". */
const CANONICAL_INTEGER = /^(0|-?[1-9]\d{0,18})$/;

export const isInt64 = (value: bigint): boolean => BigInt.asIntN(64, value) === value;

/** Parses a signed 64-bit integer. Returns null if the text is malformed or out of range. */
export function parseInt64(text: string): bigint | null {
  const value = CANONICAL_INTEGER.test(text) ? BigInt(text) : null;
  return value !== null && isInt64(value) ? value : null;
}
