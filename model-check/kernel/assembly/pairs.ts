/** AssemblyScript. Look-ups in the tables of `../pairs.ts`, without loops. */
import { WORD, word } from './state';

export const UNKNOWN: u32 = <u32>-1;

@unmanaged export class Pairs {
  cells: usize;
  /** 0 for a grid; of a hash table the factor of its hash. */
  seed: u32;
  /** Of a grid the bits of a column, of a hash table those that a hash loses. */
  shift: u32;
  /** Of a grid. They stand for all greater ones. */
  lastRow: u32;
  lastColumn: u32;
}

/** Cuckoo hashing: a pair is in one of two slots, nearly always in the first. Values are stored plus 1. */
// @ts-ignore: decorator
@inline function inHashTable(cells: usize, shift: u32, seed: u32, row: u32, column: u32): u32 {
  const pair = (<u64>row) | ((<u64>column) << 32);
  const sum = row * seed + column;
  const hash = (sum ^ (sum >>> 15)) * 0x85ebca6b;
  const first = cells + 12 * (hash >>> shift);
  if (load<u64>(first) == pair) return load<u32>(first, 8) - u32(row != 0);
  const second = cells + 12 * ((((hash ^ (hash >>> 13)) + row) * 0xc2b2ae35) >>> shift);
  return (load<u32>(second, 8) & -i32(load<u64>(second) == pair)) - u32(row != 0);
}

// @ts-ignore: decorator
@inline export function lookUp(table: Pairs, row: u32, column: u32): u32 {
  if (table.seed != 0) return inHashTable(table.cells, table.shift, table.seed, row, column);
  return word(table.cells, (min(row, table.lastRow) << table.shift) + min(column, table.lastColumn));
}

/** The same for some states of two columns, given by a bit each; the others have row 0. The results replace the rows. */
export function lookUpAll(table: Pairs, rows: usize, columns: usize, states: u64, count: u32): void {
  if (table.seed == 0 && <u32>popcnt(states) > count / 4) {
    lookUpInGrid(table, rows, columns, WORD * count);
    return;
  }
  for (; states != 0; states &= states - 1) {
    const at = WORD * <usize>ctz(states);
    store<u32>(rows + at, lookUp(table, load<u32>(rows + at), load<u32>(columns + at)));
  }
}

/** Four states at a time. */
function lookUpInGrid(table: Pairs, rows: usize, columns: usize, size: usize): void {
  for (const end = rows + size; rows < end; rows += 16, columns += 16) {
    const row = i32x4.min_u(v128.load(rows), splat(table, offsetof<Pairs>('lastRow')));
    const last = splat(table, offsetof<Pairs>('lastColumn'));
    const cell = i32x4.add(i32x4.add(i32x4.mul(row, last), row), i32x4.min_u(v128.load(columns), last));
    const at = i32x4.add(splat(table, offsetof<Pairs>('cells')), i32x4.shl(cell, 2));
    store<u32>(rows, load<u32>(i32x4.extract_lane(at, 0)));
    store<u32>(rows, load<u32>(i32x4.extract_lane(at, 1)), WORD);
    store<u32>(rows, load<u32>(i32x4.extract_lane(at, 2)), 2 * WORD);
    store<u32>(rows, load<u32>(i32x4.extract_lane(at, 3)), 3 * WORD);
  }
}

/** From memory each time: V8 would not keep it in a register, but compute it again. */
// @ts-ignore: decorator
@inline function splat(table: Pairs, field: usize): v128 {
  return v128.load32_splat(changetype<usize>(table) + field);
}
