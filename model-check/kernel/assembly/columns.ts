/**
 * AssemblyScript. A *column* has a word for each state of a batch, so that four states are processed at a time.
 * A column is addressed by its offset in the batch.
 */
import { arrayOf, localsSize, WORD } from './state';

/** States whose steps are looked up together, and successors that are added together. */
export const BATCH: u32 = 64;
export const COLUMN: usize = BATCH * WORD;

/** The first columns: zeros, sleep sets, the counts of skipped steps, and the fields. The keys follow. */
export const ZEROS: usize = 0;
export const SLEEP_SETS: usize = COLUMN;
export const SKIPPED: usize = 2 * COLUMN;
export const FIELDS: usize = 3 * COLUMN;

/** The `Quartet`s, which `../keys.ts` lays out. */
export let quartets: usize = 0;
export let quartetsEnd: usize = 0;

/** Four adjacent keys in the table of a field, which has a row for each value. */
@unmanaged class Quartet {
  field: usize;
  /** A handle, the bytes of a row, and the offset in it. */
  rows: usize;
  stride: usize;
  offset: usize;
}

/** Writes the columns of the fields and of the keys, from the unpacked states. */
export function fillColumns(locals: usize, batch: usize, size: usize): void {
  const stride = localsSize;
  let to = batch + FIELDS;
  for (let part: usize = 0; part < stride; part += 16, to += 4 * COLUMN)
    for (let at: usize = 0, row = locals + part; at < size; at += 16, row += 4 * stride)
      transpose(to + at, row, row + stride, row + 2 * stride, row + 3 * stride);
  for (let at = quartets; at < quartetsEnd; at += offsetof<Quartet>(), to += 4 * COLUMN) {
    const quartet = changetype<Quartet>(at);
    gather(arrayOf(quartet.rows) + quartet.offset, quartet.stride, batch + quartet.field, to, size);
  }
}

/** Looks up a column of values in a table, for four columns of keys. */
function gather(rows: usize, stride: usize, values: usize, to: usize, size: usize): void {
  for (const end = to + size; to < end; to += 16, values += 16)
    transpose(
      to,
      rows + stride * load<u32>(values),
      rows + stride * load<u32>(values, WORD),
      rows + stride * load<u32>(values, 2 * WORD),
      rows + stride * load<u32>(values, 3 * WORD),
    );
}

/** Distributes four words of each of four rows to four columns. */
// @ts-ignore: decorator
@inline function transpose(to: usize, first: usize, second: usize, third: usize, fourth: usize): void {
  const a = v128.load(first);
  const b = v128.load(second);
  const c = v128.load(third);
  const d = v128.load(fourth);
  const lowAb = i32x4.shuffle(a, b, 0, 4, 1, 5);
  const lowCd = i32x4.shuffle(c, d, 0, 4, 1, 5);
  const highAb = i32x4.shuffle(a, b, 2, 6, 3, 7);
  const highCd = i32x4.shuffle(c, d, 2, 6, 3, 7);
  v128.store(to, i64x2.shuffle(lowAb, lowCd, 0, 2));
  v128.store(to, i64x2.shuffle(lowAb, lowCd, 1, 3), COLUMN);
  v128.store(to, i64x2.shuffle(highAb, highCd, 0, 2), 2 * COLUMN);
  v128.store(to, i64x2.shuffle(highAb, highCd, 1, 3), 3 * COLUMN);
}

/** Writes a column without the bits of another; returns a bit for each state that has any left. */
// @ts-ignore: decorator
@inline export function subtract(column: usize, other: usize, to: usize): u64 {
  let none: u64 = 0;
  for (let k: u64 = 0; k < BATCH; k += 16, column += 64, other += 64, to += 64) {
    const low = i16x8.narrow_i32x4_s(rest(column, other, to, 0), rest(column, other, to, 16));
    const high = i16x8.narrow_i32x4_s(rest(column, other, to, 32), rest(column, other, to, 48));
    // Narrowing saturates, so only 0 becomes 0.
    none |= <u64>i8x16.bitmask(i8x16.eq(i8x16.narrow_i16x8_s(low, high), i8x16.splat(0))) << k;
  }
  return ~none;
}

// @ts-ignore: decorator
@inline function rest(column: usize, other: usize, to: usize, at: usize): v128 {
  const bits = v128.andnot(v128.load(column + at), v128.load(other + at));
  v128.store(to + at, bits);
  return bits;
}

// @ts-ignore: decorator
@inline export function clear(column: usize): void {
  for (let at: usize = 0; at < COLUMN; at += 16) v128.store(column + at, i32x4.splat(0));
}
