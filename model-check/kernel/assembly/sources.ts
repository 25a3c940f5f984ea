/**
 * AssemblyScript. Finds the enabled steps of a batch of states, source by source: the branches are predictable, and
 * cache misses overlap. `../sources.ts` lays out the tables.
 */
import { COLUMN, clear, SKIPPED, SLEEP_SETS, subtract, ZEROS } from './columns';
import { lookUpAll, Pairs } from './pairs';
import { WORD } from './state';

export let sources: usize = 0;
export let sourceCount: u32 = 0;
/** For each source a column of *cells*: the address of its `Steps`, 0 for none, or `UNKNOWN`. */
export let cells: usize = 0;

@unmanaged export class Source {
  /** See `SleepElement`. */
  bit: u32;
  before: u32;
  independent: u32;
  /** The numbers of earlier sources that may offer the same steps, ended by -1; 0 if there are none. */
  rivals: usize;
  /** Columns. The first row is the guard without the ignored bits. */
  guard: usize;
  ignored: usize;
  stages: usize;
  stagesEnd: usize;
}

/** A look-up by the result of the previous one, and by a column. */
@unmanaged class Stage {
  column: usize;
  table: Pairs;
}

/** The steps follow. */
@unmanaged export class Steps {
  count: u32;
  /** The count again; or 0 if each step needs a closer look, since there are effects or rivals. */
  plain: u32;
}

// @ts-ignore: decorator
@inline export function sourceAt(number: u32): Source {
  return changetype<Source>(sources + number * offsetof<Source>());
}

/** After the cells: for each 32 sources a column of bits, for those whose steps are to be taken. */
// @ts-ignore: decorator
@inline export function masksOf(number: u32): usize {
  return cells + COLUMN * (sourceCount + (number >>> 5));
}

/** Writes the cells and masks of the first `count` states, and counts the plain steps of sleeping sources. */
export function findSteps(batch: usize, count: u32): void {
  const all = <u64>-1 >>> (64 - count);
  clear(batch + SKIPPED);
  for (let number: u32 = 0; number < sourceCount; number++) {
    if (number % 32 == 0) clear(batch + masksOf(number));
    const source = sourceAt(number);
    const found = batch + cells + COLUMN * number;
    // In most states a source has nothing but ignored messages: only the others are looked up.
    const pending = subtract(batch + source.guard, batch + source.ignored, found) & all;
    if (pending == 0) continue;
    for (let at = source.stages; at < source.stagesEnd; at += offsetof<Stage>()) {
      const stage = changetype<Stage>(at);
      lookUpAll(stage.table, found, batch + stage.column, pending, count);
    }
    const withSteps = subtract(found, batch + ZEROS, found) & all;
    mark(number, batch, withSteps);
  }
}

/**
 * Sets the source's bit in the masks of these states, or counts its steps as skipped. It has no branches, which would be
 * unpredictable: for `UNKNOWN` it reads the zeros at address 0.
 */
function mark(number: u32, batch: usize, states: u64): void {
  const found = cells + COLUMN * number;
  const masks = masksOf(number);
  const bit = sourceAt(number).bit;
  for (; states != 0; states &= states - 1) {
    const state = batch + WORD * <usize>ctz(states);
    const cell = load<i32>(state + found);
    const plain = changetype<Steps>(<usize>(cell & ~(cell >> 31))).plain;
    const skipped = plain & -i32((load<u32>(state, SLEEP_SETS) & bit) != 0);
    store<u32>(state, load<u32>(state, SKIPPED) + skipped, SKIPPED);
    store<u32>(state + masks, load<u32>(state + masks) | (u32(skipped == 0) << number));
  }
}
