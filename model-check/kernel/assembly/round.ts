/**
 * AssemblyScript. One thread's part in a round: see `../round-worker.ts`. The successors of a block wait in a
 * *region* until the owners of their segments have added them.
 */
import { newChecks } from './checks';
import { BATCH, fillColumns, SLEEP_SETS } from './columns';
import { order } from './orbit';
import { HASH_BITS, hashOf, homeOf, insert } from './set';
import { findSteps } from './sources';
import { copy, localsSize, own, stateSize, unpack, WORD, word } from './state';
import { expand, FULL, MISSING, skipped, successorSize } from './successors';

/** For a batch: the unpacked states, and the columns. */
export let batchLocals: usize = 0;
export let batchColumns: usize = 0;
/** A word for each successor of a block. */
export let selection: usize = 0;
/** Keeps the compiler from removing the reads. */
export let touched: u32 = 0;

/** See `../blocks.ts`. */
@unmanaged class Region {
  done: u32;
  states: u32;
  count: u32;
  transitions: u32;
  deferredCount: u32;
  checkCount: u32;
  deferred: usize;
  successors: usize;
  hashes: usize;
  checks: usize;
}

/**
 * Expands records into a region. States for which a table lacks an entry are deferred. Stops before there are more
 * than `room` successors.
 */
export function expandBlock(records: usize, count: u32, region: Region, room: u32): void {
  const batch = own(batchColumns);
  const from = region.successors;
  const limit = from + room * successorSize;
  let to = from;
  let asleep: u32 = 0;
  let at: u32 = 0;
  region.deferredCount = 0;
  for (let record = records; at < count; at++, record += stateSize + WORD) {
    const k = at % BATCH;
    if (k == 0) prepare(record, min(BATCH, count - at), batch);
    const end = expand(record, batch + k * WORD, to, limit);
    if (end == FULL) break;
    if (end == MISSING) {
      defer(region, at, <u32>((to - from) / successorSize), asleep);
      continue;
    }
    to = end;
    asleep += skipped;
  }
  region.states = at;
  region.count = <u32>((to - from) / successorSize);
  region.transitions = region.count + asleep;
  if (region.deferredCount == 0) hashBlock(region);
}

function prepare(record: usize, count: u32, batch: usize): void {
  const locals = own(batchLocals);
  for (let k: u32 = 0; k < count; k++, record += stateSize + WORD) {
    unpack(record, locals + k * localsSize);
    store<u32>(batch + WORD * k, order == 0 ? load<u32>(record + stateSize) : 0, SLEEP_SETS);
  }
  // Copies of the last state pad the batch to a multiple of four.
  for (let k = count; k % 4 != 0; k++) unpack(record - stateSize - WORD, locals + k * localsSize);
  fillColumns(locals, batch, WORD * count);
  findSteps(batch, count);
}

function defer(region: Region, state: u32, successors: u32, asleep: u32): void {
  const entry = region.deferred + 3 * WORD * region.deferredCount;
  store<u32>(entry, state);
  store<u32>(entry, successors, WORD);
  store<u32>(entry, successors + asleep, 2 * WORD);
  region.deferredCount += 1;
}

/** Hashes the successors in a region, once all are there. */
export function hashBlock(region: Region): void {
  const end = region.hashes + WORD * region.count;
  for (let at = region.hashes, successor = region.successors; at < end; at += WORD, successor += successorSize)
    store<u32>(at, hashOf(successor));
}

/**
 * Adds those successors in a region that lie in the `width` segments from `segment` on, in their order. Marks the new
 * ones by a bit each, and returns their number.
 */
export function addBlock(region: Region, marks: usize, segment: u32, width: u32): u32 {
  const count = region.count;
  const hashes = region.hashes;
  const numbers = own(selection);
  for (let k: u32 = 0; k < count; k += 32) store<u32>(marks + (k >>> 3), 0);
  let owned: u32 = 0;
  for (let k: u32 = 0; k < count; k++) {
    store<u32>(numbers + WORD * owned, k);
    owned += u32((word(hashes, k) >>> HASH_BITS) - segment < width);
  }
  let fresh: u32 = 0;
  for (let at: u32 = 0; at < owned; at++) {
    if (at % BATCH == 0) readHomes(hashes, numbers + WORD * at, min(BATCH, owned - at));
    const number = word(numbers, at);
    if (!insert(region.successors + successorSize * number, word(hashes, number))) continue;
    const mark = marks + ((number >>> 5) << 2);
    store<u32>(mark, load<u32>(mark) | (1 << (number & 31)));
    fresh += 1;
  }
  return fresh;
}

/** Reads the first slots of a batch: with nothing else in the loop, the cache misses overlap. */
function readHomes(hashes: usize, numbers: usize, count: u32): void {
  const homes = own(batchLocals);
  for (let k: u32 = 0; k < count; k++) store<u32>(homes + WORD * k, <u32>homeOf(word(hashes, word(numbers, k))));
  let all: u32 = 0;
  for (let k: u32 = 0; k < count; k++) all ^= load<u8>(word(homes, k)) ^ load<u8>(word(homes, k), 24);
  touched = all;
}

/**
 * Appends the new states of a region to the queue, at `found`: those marked by one of the `owners`, whose marks lie
 * `stride` bytes from each other.
 */
export function appendBlock(region: Region, marks: usize, owners: u32, stride: usize, found: usize): void {
  const waiting = own(selection);
  let due: u32 = 0;
  for (let from: u32 = 0; from < region.count; from += 32, marks += WORD) {
    let bits: u32 = 0;
    for (let owner: u32 = 0; owner < owners; owner++) bits |= load<u32>(marks + stride * owner);
    for (; bits != 0; bits &= bits - 1, found += stateSize + WORD) {
      const successor = region.successors + successorSize * (from + ctz(bits));
      const note = load<u32>(successor + stateSize);
      copy(found, successor);
      store<u32>(found + stateSize, note);
      store<u32>(waiting + WORD * due, <u32>successor);
      due += u32(load<u32>(successor + stateSize, WORD) != 0);
    }
  }
  region.checkCount = newChecks(waiting, due, region.checks);
}
