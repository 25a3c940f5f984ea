/** AssemblyScript. The state set: `states/segment.ts` describes its entries, and `../stripes.ts` allocates them. */
import { stateSize, WORD } from './state';

/** The bits of a hash below the number of its segment. */
export const HASH_BITS: u32 = 26;
const HASH_MASK: u32 = (1 << HASH_BITS) - 1;
const STEP: u32 = 1 << HASH_BITS;
/** The width of an entry whose head lacks its lowest byte. */
const SHORT: usize = 3;
const CROWDED: u32 = 60 * STEP;

/** By segment: the number of its entries, and its `Segment`. */
export const COUNTS: usize = 1024;
export const SEGMENTS: usize = COUNTS + 64 * WORD;

/** Its address, and its `Shape`. */
@unmanaged class Segment {
  base: usize;
  bits: u32;
  scale: u32;
  exponent: u32;
  width: usize;
  restMask: u32;
  slots: u32;
  capacity: u32;
}

// @ts-ignore: decorator
@external("env", "grow")
declare function grow(segment: u32): void;

// @ts-ignore: decorator
@inline function mix(word: u32): u32 {
  const once = (word ^ (word >>> 16)) * 0x85ebca6b;
  const twice = (once ^ (once >>> 13)) * 0xc2b2ae35;
  return twice ^ (twice >>> 16);
}

// @ts-ignore: decorator
@inline export function hashOf(state: usize): u32 {
  let hash: u32 = 0;
  for (let at = stateSize - WORD; at > WORD; at -= WORD) hash = mix(hash ^ load<u32>(state + at));
  return mix(mix(hash ^ load<u32>(state, WORD)) ^ load<u32>(state));
}

// @ts-ignore: decorator
@inline function segmentOf(hash: u32): Segment {
  return changetype<Segment>(SEGMENTS + (hash >>> HASH_BITS) * offsetof<Segment>());
}

/** The address of a hash's first slot. */
// @ts-ignore: decorator
@inline export function homeOf(hash: u32): usize {
  const segment = segmentOf(hash);
  return segment.base + segment.width * (((hash & HASH_MASK) * segment.scale) >>> (HASH_BITS - segment.exponent));
}

// @ts-ignore: decorator
@inline function fractionOf(scaled: u32, exponent: u32): u32 {
  return (~(scaled | 7) << exponent) & HASH_MASK;
}

/** Adds a state; returns whether it is new. */
// @ts-ignore: decorator
@inline export function insert(state: usize, hash: u32): bool {
  const segment = segmentOf(hash);
  const farthest = segment.width == SHORT ? place(state, hash, 8) : place(state, hash, 0);
  if (farthest == 0) return false;
  const counter = COUNTS + WORD * (hash >>> HASH_BITS);
  const count = load<u32>(counter) + 1;
  store<u32>(counter, count);
  if (count > segment.capacity || farthest >= CROWDED) grow(hash >>> HASH_BITS);
  return true;
}

/**
 * Returns the greatest head written; 0 if the state is there. The tail of an entry is at the same offset as those bytes
 * of the state.
 */
// @ts-ignore: decorator
@inline function place(state: usize, hash: u32, dropped: u32): u32 {
  const segment = segmentOf(hash);
  const width = dropped ? SHORT : segment.width;
  const rest = (load<u32>(state + max(width, WORD)) & segment.restMask) << dropped;
  let rank = STEP | fractionOf((hash & HASH_MASK) * segment.scale, segment.exponent);
  let at = homeOf(hash);
  for (let there = load<u32>(at) << dropped; there >= rank; there = load<u32>(at) << dropped) {
    if (there == (rank | rest) && hasTail(at, state, width)) return 0;
    rank += STEP;
    at += width;
  }
  return width <= WORD ? putHead(at, rank | rest, dropped) : putEntry(at, rank | rest, state, width);
}

// @ts-ignore: decorator
@inline function hasTail(entry: usize, state: usize, width: usize): bool {
  let differing: u32 = 0;
  for (let at = WORD; at < width; at++) differing |= load<u8>(entry + at) ^ load<u8>(state + at);
  return differing == 0;
}

/** Inserts an entry without a tail, and moves those up to the next empty slot. Returns the greatest head written. */
// @ts-ignore: decorator
@inline function putHead(at: usize, head: u32, dropped: u32): u32 {
  let farthest: u32 = 0;
  do {
    const moved = (load<u32>(at) << dropped) + STEP;
    if (dropped) {
      store<u16>(at, head >>> 8);
      store<u8>(at, head >>> 24, 2);
    } else store<u32>(at, head);
    farthest = max(farthest, head);
    head = moved;
    at += dropped ? SHORT : WORD;
  } while (head != STEP);
  return farthest;
}

/** The same for any width. */
function putEntry(at: usize, head: u32, state: usize, width: usize): u32 {
  let farthest = head;
  let end = at;
  while (load<u32>(end) != 0) end += width;
  for (; end > at; end -= width) {
    const moved = load<u32>(end - width) + STEP;
    write(end, moved, end - width, width);
    farthest = max(farthest, moved);
  }
  write(at, head, state, width);
  return farthest;
}

/** Writes an entry with the tail of `from`. The head comes last, since the tail's words may overlap it. */
// @ts-ignore: decorator
@inline function write(entry: usize, head: u32, from: usize, width: usize): void {
  for (let at = <isize>(width - WORD); at > 0; at -= WORD) store<u32>(entry + at, load<u32>(from + at));
  store<u32>(entry, head);
}

/** Not by `memory.fill`, which is slow in a shared memory. */
export function clearSegment(number: u32): void {
  const segment = segmentOf(number << HASH_BITS);
  const end = segment.base + segment.slots * segment.width;
  for (let at = segment.base; at < end; at += 16) v128.store(at, i32x4.splat(0));
}

/** Of a scale; exact for dividends below 2^30. If it were a local variable, V8 would move its division into the loop. */
export let reciprocal: u64 = 0;

/**
 * `Segment.copyTo`; returns whether the copy is crowded. Empty slots are unpredictable, so they are copied too, as zeros
 * that the next entry may overwrite.
 */
export function copySegment(base: usize, slots: u32, scale: u32, exponent: u32, width: usize, number: u32): bool {
  const to = segmentOf(number << HASH_BITS);
  const restMask: u32 = (8 << exponent) - 1;
  const isPlain = width <= WORD && to.width <= WORD;
  const dropped: u32 = width == SHORT ? 8 : 0;
  const toDrop: u32 = to.width == SHORT ? 8 : 0;
  reciprocal = ((<u64>1 << 34) + scale - 1) / scale;
  let farthest: u32 = 0;
  let next: u32 = 0;
  for (let slot: u32 = 1, at = base; slot <= slots; slot++, at += width) {
    const head = load<u32>(at) << dropped;
    const used: u32 = -i32(head != 0);
    const before = ((slot - (head >>> HASH_BITS)) << (HASH_BITS - exponent)) | ((~head & HASH_MASK) >>> exponent);
    const scaled = <u32>((<u64>(before | 7) * reciprocal) >>> 34) * to.scale;
    const home = (scaled >>> (HASH_BITS - to.exponent)) & used;
    const gap = <i32>(home - next);
    next += gap & ~(gap >> 31);
    const entry = to.base + to.width * next;
    let rest = (head & restMask) >>> dropped;
    if (!isPlain) rest = resizeTail(entry, max(to.width, WORD), at, max(width, WORD), rest);
    const moved = (((next + 1 - home) << HASH_BITS) | fractionOf(scaled, to.exponent) | (rest << toDrop)) & used;
    // A short head spills a zero into the next slot, which is still empty.
    if (isPlain) store<u32>(entry, moved >>> toDrop);
    else write(entry, moved, at, min(width, to.width));
    farthest = max(farthest, moved);
    next -= used;
  }
  return farthest >= CROWDED;
}

/** Moves bytes between the end of a tail and the rest in the head; returns the new rest. */
// @ts-ignore: decorator
@inline function resizeTail(entry: usize, width: usize, old: usize, oldWidth: usize, rest: u32): u32 {
  for (let at = oldWidth; at > width; at--) rest = (rest << 8) | load<u8>(old + at - 1);
  for (let at = oldWidth; at < width; at++, rest >>>= 8) store<u8>(entry + at, rest);
  return rest;
}
