/** AssemblyScript. A *column* has a word for each state of a batch, so that four states are processed at a time. */
import { localsSize, WORD } from './state';

/** States whose steps are looked up together, and successors that are added together. */
export const BATCH: u32 = 64;
export const COLUMN: usize = BATCH * WORD;

/** Turns the unpacked states of a batch into a column for each field. */
export function transpose(locals: usize, columns: usize, size: usize): void {
  const stride = localsSize;
  for (let part: usize = 0; part < stride; part += 16, columns += 4 * COLUMN)
    for (let at: usize = 0, from = locals + part; at < size; at += 16, from += 4 * stride) {
      const a = v128.load(from);
      const b = v128.load(from + stride);
      const c = v128.load(from + 2 * stride);
      const d = v128.load(from + 3 * stride);
      storeHalves(columns + at, i32x4.shuffle(a, b, 0, 4, 1, 5), i32x4.shuffle(c, d, 0, 4, 1, 5));
      storeHalves(columns + at + 2 * COLUMN, i32x4.shuffle(a, b, 2, 6, 3, 7), i32x4.shuffle(c, d, 2, 6, 3, 7));
    }
}

// @ts-ignore: decorator
@inline function storeHalves(to: usize, one: v128, other: v128): void {
  v128.store(to, i64x2.shuffle(one, other, 0, 2));
  v128.store(to, i64x2.shuffle(one, other, 1, 3), COLUMN);
}

/** Looks up a column of indices in an array; false if all results are 0. */
// @ts-ignore: decorator
@inline export function gather(array: usize, from: usize, to: usize, size: usize): bool {
  let any: u32 = 0;
  for (const end = from + size; from < end; from += 16, to += 16) {
    const a = load<u32>(array + WORD * load<u32>(from));
    const b = load<u32>(array + WORD * load<u32>(from, WORD));
    const c = load<u32>(array + WORD * load<u32>(from, 2 * WORD));
    const d = load<u32>(array + WORD * load<u32>(from, 3 * WORD));
    store<u32>(to, a);
    store<u32>(to, b, WORD);
    store<u32>(to, c, 2 * WORD);
    store<u32>(to, d, 3 * WORD);
    any |= a | b | c | d;
  }
  return any != 0;
}

/** Clears the bits of a column that another has; returns a bit for each state that has any left. */
// @ts-ignore: decorator
@inline export function subtract(column: usize, other: usize, size: usize): u64 {
  let left: u64 = 0;
  for (let at: usize = 0; at < size; at += 16) {
    const rest = v128.andnot(v128.load(column + at), v128.load(other + at));
    v128.store(column + at, rest);
    left |= <u64>(15 ^ i32x4.bitmask(i32x4.eq(rest, i32x4.splat(0)))) << (at / WORD);
  }
  return left;
}

/** Sets a bit in `masks` for each state whose word in a column is not 0. */
// @ts-ignore: decorator
@inline export function mark(column: usize, masks: usize, bit: u32, size: usize): void {
  const bits = i32x4.splat(bit);
  const zero = i32x4.splat(0);
  for (const end = column + size; column < end; column += 16, masks += 16)
    v128.store(masks, v128.or(v128.load(masks), v128.andnot(bits, i32x4.eq(v128.load(column), zero))));
}

// @ts-ignore: decorator
@inline export function clear(column: usize): void {
  for (let at: usize = 0; at < COLUMN; at += 16) v128.store(column + at, i32x4.splat(0));
}
