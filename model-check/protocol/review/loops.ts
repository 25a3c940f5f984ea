/** The review calls the user's functions with states that no run reaches, in which a correct function may loop. */
import { getNodeModule } from '../../purity/node-module.ts';
import { forgetRunningHandler } from '../parts/choices.ts';

/** A call that takes this long counts as a loop. */
const LOOP_TIMEOUT_MS = 250;

/** The tracing channel that announces each call with a timeout, so that the watchdogs of all copies of Synod can pause. */
export const TIMED_CALLS = 'synod:timed-call';

/**
 * Returns the first index from `start` for which `test` returns true or does not return, and otherwise `end`. A timeout
 * needs a thread, so the calls share one, and the call that it interrupts gets a new one. A browser has no timeout.
 */
export function findFirstOrLoop(start: number, end: number, test: (index: number) => boolean): number {
  let index = start;
  const search = (): void => {
    while (index < end && !test(index)) index++;
  };
  for (let first = -1; index !== first;) {
    first = index;
    if (returnsInTime(search)) break;
  }
  return index;
}

/** A new context takes longer than most searches for a loop do. */
let context: Record<string, unknown> | undefined;

function returnsInTime(task: () => void): boolean {
  const vm = getNodeModule('node:vm');
  if (!vm) {
    task();
    return true;
  }
  context ??= vm.createContext();
  context['task'] = task;
  try {
    getNodeModule('node:diagnostics_channel')!
      .tracingChannel(TIMED_CALLS)
      .traceSync(() => vm.runInContext('task()', context!, { timeout: LOOP_TIMEOUT_MS }));
    return true;
  } catch (error) {
    if (Object(error).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    forgetRunningHandler();
    return false;
  } finally {
    context['task'] = undefined;
  }
}
