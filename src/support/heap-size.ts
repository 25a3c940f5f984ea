import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

/** Returns the memory of the machine, or the limit of a container. `constrainedMemory` is 0 if there is no limit. */
export const usableMemoryBytes = (): number => Math.min(totalmem(), process.constrainedMemory() || Infinity);

/**
 * Returns the size of the heap that can hold long-lived data. V8's limit also counts the young generation,
 * which keeps its size when `--max-old-space-size` shrinks the old generation. Without that option, the young
 * generation is only a few percent of the limit.
 *
 * @param nodeOptions the options of Node.js; a later option overrides an earlier one
 */
export function usableHeapBytes(
  limitBytes: number = getHeapStatistics().heap_size_limit,
  nodeOptions: string = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
): number {
  // A percentage takes precedence over a size, in whatever order.
  const percent = Number(
    [...nodeOptions.matchAll(/--max[-_]old[-_]space[-_]size[-_]percentage[= ]"?([\d.]+)/g)].at(-1)?.[1],
  );
  if (percent > 0) return Math.min(limitBytes, Math.floor((usableMemoryBytes() * percent) / 100));
  const oldSpaceOptions = [...nodeOptions.matchAll(/--max[-_]old[-_]space[-_]size="?(\d+)/g)];
  const oldSpaceMib = Number(oldSpaceOptions.at(-1)?.[1]);
  return oldSpaceMib > 0 ? Math.min(limitBytes, oldSpaceMib * 2 ** 20) : limitBytes;
}
