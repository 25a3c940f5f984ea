/** A walk keeps all messages and states of its programs, whose number and size only the programs decide. */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { usableHeapBytes } from '../../support/heap-size.ts';
import { LimitError } from '../../support/input-error.ts';

/** V8 may give up above 80 % of the heap. */
const MAX_USED_BYTES = 0.75 * usableHeapBytes();
/** This limit is lower, so that a heap near the first limit is not collected at every step. */
const MAX_LIVE_BYTES = 0.7 * usableHeapBytes();

export const HEAP_LIMIT_TEXT =
  "Node's limit on memory, which the messages and states of a walk have nearly reached";

export function isHeapNearlyFull(): boolean {
  if (getHeapStatistics().used_heap_size <= MAX_USED_BYTES) return false;
  // More than half of a small heap may be garbage, so it is collected. The flag gives the function `gc` only to new contexts.
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return getHeapStatistics().used_heap_size > MAX_LIVE_BYTES;
}

export const createHeapError = (): LimitError =>
  new LimitError(
    `incomplete: stopped by ${HEAP_LIMIT_TEXT}; check that the program's messages come to an end`,
  );
