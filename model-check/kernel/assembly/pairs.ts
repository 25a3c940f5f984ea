/** AssemblyScript. Look-ups in the tables of `../pairs.ts`, without loops. */
import { word } from './state';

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
