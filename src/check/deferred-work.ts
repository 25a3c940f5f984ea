/** Lets the work that handlers leave for later happen now, without replacing a global of the user's process. */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { MessageChannel } from 'node:worker_threads';
import { RUN_WITH_TIMERS } from '../../model-check/internal.ts';
import type { AnySystem } from '../systems/registry.ts';

/** Each turn of the event loop follows one more link in a chain of timers. */
const EVENT_LOOP_TURNS = 32;

/** Node has no public way to read a timer's callback. test/check/deferred-work.test.ts notices if the fields change. */
interface Timer extends NodeJS.Timeout {
  readonly _destroyed?: boolean;
  readonly _timerArgs?: unknown[];
}

/** Returns a copy of a plain system whose review sees what timers do. The checker itself knows no timers. */
export function withTimersInReview(system: AnySystem): AnySystem {
  const { reviewExploration: review } = system;
  if (!review) return system;
  return {
    ...system,
    reviewExploration: (explored) => review({ ...explored, [RUN_WITH_TIMERS]: runWithTimers }),
  };
}

/** Runs a task, and waits for its callbacks. The task's own timers fire early, and all other timers are left alone. */
async function runWithTimers(task: () => void): Promise<void> {
  const insideTask = new AsyncLocalStorage<true>();
  const timers: Timer[] = [];
  let hasDeferred = false;
  const hook = createHook({
    init(_id, type, _triggerId, resource) {
      if (!insideTask.getStore()) return;
      hasDeferred = true;
      if (type === 'Timeout') timers.push(resource as Timer);
    },
  }).enable();
  try {
    insideTask.run(true, task);
    for (let turn = 0; hasDeferred && turn < EVENT_LOOP_TURNS; turn++) {
      // Waiting first gives a promise the time to cancel its timeout.
      await waitForNextTurn();
      // A callback's own exceptions are no finding, since the sampled states need not occur together.
      for (const timer of timers.splice(0)) insideTask.run(true, fireEarly, timer).catch(() => {});
    }
  } finally {
    hook.disable();
    insideTask.disable();
  }
}

async function fireEarly(timer: Timer): Promise<void> {
  const { _destroyed: hasEnded, _timerArgs: args = [] } = timer;
  if (hasEnded) return;
  const callback = Reflect.get(timer, '_onTimeout') as (...args: unknown[]) => unknown;
  timer.close();
  await callback.apply(timer, args);
}

/**
 * Uses no timer, because a test may have installed fake timers, which never fire. Closing a port is not enough: on
 * Windows, a port that is closed by a listener of `close` is closed in the same turn. A message needs a new turn.
 */
function waitForNextTurn(): Promise<void> {
  const { port1, port2 } = new MessageChannel();
  port1.once('message', () => port1.close());
  port2.postMessage(null);
  return new Promise((resolve) => port1.once('close', resolve));
}
