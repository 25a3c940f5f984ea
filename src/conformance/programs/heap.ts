/** A walk keeps all messages and states of its programs, whose number and size only the programs decide. */
import { getHeapStatistics } from 'node:v8';
import { usableHeapBytes } from '../../support/heap-size.ts';
import { LimitError } from '../../support/input-error.ts';

/** V8 may give up above 80 % of the heap. It collects garbage before it has used half of the free room, so most of this is alive. */
const MAX_USED_BYTES = 0.75 * usableHeapBytes();

export const HEAP_LIMIT_TEXT =
  "Node's limit on memory, which the messages and states of a walk have nearly reached";

export const isHeapNearlyFull = (): boolean => getHeapStatistics().used_heap_size > MAX_USED_BYTES;

export const createHeapError = (): LimitError =>
  new LimitError(
    `incomplete: stopped by ${HEAP_LIMIT_TEXT}; check that the program's messages come to an end`,
  );
