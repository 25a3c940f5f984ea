/** AssemblyScript. The cache of recent property checks: a check is due only for a view that it has not seen lately. */
import { order } from './orbit';
import { arrayOf, codeOf, copy, isSame, own, stateSize, unpack, WORD, word } from './state';

/** A handle of the `CheckSet`s. */
export let checkSets: usize = 0;
/** An entry is a view, packed like a state (a field has no more views than values), and the number of a set of checks. */
export let checkCache: usize = 0;
export let checkCacheMask: u32 = 0;
/** An unpacked state. */
export let checkScratch: usize = 0;
/** Keeps the compiler from removing the reads. */
export let entriesRead: u32 = 0;

/** The fields that it reads. */
@unmanaged class CheckSet {
  from: usize;
  end: usize;
}
@unmanaged class Seen {
  field: u32;
  /** A handle of the numbers of views, by value. */
  views: usize;
}

/**
 * Of the successors whose addresses are at `waiting`, writes those with a new view to `into`: each as its state and its
 * set of checks. Returns their number. The entries are first read in a loop of their own, so that the cache misses
 * overlap.
 */
export function newChecks(waiting: usize, count: u32, into: usize): u32 {
  const size = stateSize + WORD;
  const checked = order == 0 ? 0 : size + WORD;
  const locals = own(checkScratch);
  const cache = own(checkCache);
  for (let k: u32 = 0, view = into; k < count; k++, view += size) {
    const successor: usize = word(waiting, k);
    unpack(successor + checked, locals);
    const entry = cache + size * (project(load<u32>(successor + size), locals, view) & checkCacheMask);
    store<u32>(view + stateSize, <u32>entry);
  }
  let all: u32 = 0;
  for (let k: u32 = 0, at = into + stateSize; k < count; k++, at += size) all ^= load<u32>(load<u32>(at));
  entriesRead = all;
  let put = into;
  for (let k: u32 = 0, view = into; k < count; k++, view += size) {
    const successor: usize = word(waiting, k);
    const number = load<u32>(successor + size);
    const entry: usize = load<u32>(view + stateSize);
    if (isSame(entry, view) && load<u32>(entry + stateSize) == number) continue;
    copy(entry, view);
    store<u32>(entry + stateSize, number);
    copy(put, successor + checked);
    store<u32>(put + stateSize, number);
    put += size;
  }
  return <u32>((put - into) / size);
}

/** Writes the view that a set of checks has of a state, and returns a hash of both. */
// @ts-ignore: decorator
@inline function project(number: u32, locals: usize, view: usize): u32 {
  const checks = changetype<CheckSet>(arrayOf(checkSets) + number * offsetof<CheckSet>());
  let hash = <u64>number * 0xc2b2ae3d27d4eb4f;
  for (let part: usize = 0; part < stateSize; part += 8) {
    let bits: u64 = 0;
    for (let at = checks.from; at < checks.end; at += offsetof<Seen>()) {
      const seen = changetype<Seen>(at);
      bits |= load<u64>(codeOf(seen.field, word(arrayOf(seen.views), word(locals, seen.field))) + part);
    }
    store<u64>(view + part, bits);
    hash = (hash ^ bits ^ (bits >>> 32)) * 0x9e3779b97f4a7c15;
  }
  return <u32>(hash >>> 44);
}
