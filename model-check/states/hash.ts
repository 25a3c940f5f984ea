/**
 * The hash function of packed states, which are global states encoded in a few 32-bit words. The function is
 * invertible: a state's first word can be restored from the hash and the remaining words. Trailing zero words
 * do not change the hash, so it stays valid when states get wider. `kernel/assembly/set.ts` implements the
 * same function.
 */

/** Returns the hash of the state that starts at index `from` and is `words` words long. */
export function hashState(states: Int32Array, from: number, words: number): number {
  let hash = 0;
  for (let index = from + words - 1; index >= from; index--) hash = mix(hash ^ states[index]!);
  return hash;
}

/**
 * Turns a state into its *key* in place. The key is the packed state with its first word replaced by its
 * hash. The hash function is invertible, so the key determines the state.
 */
export function stateToKey(states: Int32Array, from: number, words: number): void {
  states[from] = hashState(states, from, words);
}

/** Turns a key back into its state in place. This is the inverse of `stateToKey`. */
export function keyToState(keys: Int32Array, from: number, words: number): void {
  keys[from] = unmix(keys[from]!) ^ hashState(keys, from + 1, words - 1);
}

/** Applies the finalizer of MurmurHash3, a bijection that maps 0 to 0. */
function mix(word: number): number {
  const round1 = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  const round2 = Math.imul(round1 ^ (round1 >>> 13), 0xc2b2ae35);
  return round2 ^ (round2 >>> 16);
}

/** Inverts `mix`. The multipliers are the inverses of those in `mix`, modulo 2^32. */
function unmix(word: number): number {
  const round1 = Math.imul(word ^ (word >>> 16), 0x7ed1b41d);
  const round2 = Math.imul(round1 ^ (round1 >>> 13) ^ (round1 >>> 26), 0xa5cb9243);
  return round2 ^ (round2 >>> 16);
}
