/**
 * AssemblyScript. Finds the enabled steps of a batch of states, source by source: the inner loops have their table in
 * registers, and their cache misses overlap. `../sources.ts` lays out the tables.
 */
import { COLUMN, clear, gather, mark, subtract } from './columns';
import { lookUp, lookUpAll, Pairs } from './pairs';
import { arrayOf, WORD, word } from './state';

export let sources: usize = 0;
export let sourceCount: u32 = 0;

@unmanaged export class Source {
  /** See `SleepElement`. */
  bit: u32;
  before: u32;
  independent: u32;
  /** The numbers of earlier sources that may offer the same steps, ended by -1; 0 if there are none. */
  rivals: usize;
  /** The field that gives the first row, and a handle of the rows by its value. */
  field: u32;
  rows: usize;
  /** If rows are bit sets: a handle of the bits that do not matter, by the value of the only stage's field. Else 0. */
  ignored: usize;
  stages: usize;
  stagesEnd: usize;
}

/** A look-up by the result of the previous one, and by a field: its value, or after the first stage its view. */
@unmanaged class Stage {
  field: u32;
  views: usize;
  table: Pairs;
}

// @ts-ignore: decorator
@inline export function sourceAt(number: u32): Source {
  return changetype<Source>(sources + number * offsetof<Source>());
}

/** After the cells of all sources: for each 32 of them, a column of bits for the cells that are not 0. */
// @ts-ignore: decorator
@inline export function masksOf(cells: usize, number: u32): usize {
  return cells + COLUMN * (sourceCount + (number >>> 5));
}

/** Writes a column of cells for each source: the address of its steps, 0 for none, or `UNKNOWN`. */
export function findSteps(fields: usize, spare: usize, cells: usize, size: usize): void {
  for (let number: u32 = 0; number < sourceCount; number++) {
    if (number % 32 == 0) clear(masksOf(cells, number));
    const source = sourceAt(number);
    const found = cells + COLUMN * number;
    if (!gather(arrayOf(source.rows), fields + COLUMN * source.field, found, size)) continue;
    if (source.ignored != 0) lookUpPending(source, fields, spare, found, size);
    else
      for (let at = source.stages; at < source.stagesEnd; at += offsetof<Stage>()) {
        const stage = changetype<Stage>(at);
        const values = fields + COLUMN * stage.field;
        if (at != source.stages) gather(arrayOf(stage.views), values, spare, size);
        lookUpAll(stage.table, found, at == source.stages ? values : spare, size);
      }
    mark(found, masksOf(cells, number), 1 << (number & 31), size);
  }
}

/** Most outboxes have nothing but ignored messages: only the others are looked up. */
function lookUpPending(source: Source, fields: usize, spare: usize, rows: usize, size: usize): void {
  const stage = changetype<Stage>(source.stages);
  const values = fields + COLUMN * stage.field;
  gather(arrayOf(source.ignored), values, spare, size);
  for (let left = subtract(rows, spare, size); left != 0; left &= left - 1) {
    const k = <u32>ctz(left);
    store<u32>(rows + WORD * k, lookUp(stage.table, word(rows, k), word(values, k)));
  }
}
