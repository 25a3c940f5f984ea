/** A walk keeps all messages and states of its programs, whose number and size only the programs decide. */
import { getHeapStatistics } from 'node:v8';
import { LimitError } from '../../support/input-error.ts';

/** V8's limit includes this much for new objects, which older ones cannot use. */
const YOUNG_GENERATION_BYTES = 48 * 2 ** 20;
/** V8 may give up above 80 %. It collects garbage before it has used half of the free room, so most of this is alive. */
const MAX_USED_SHARE = 0.75;

export const HEAP_LIMIT_TEXT =
  "Node's limit on memory, which the messages and states of a walk have nearly reached";

export function isHeapNearlyFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  return used > MAX_USED_SHARE * (limit - YOUNG_GENERATION_BYTES);
}

export const createHeapError = (): LimitError =>
  new LimitError(
    `incomplete: stopped by ${HEAP_LIMIT_TEXT}; check that the program's messages come to an end`,
  );
