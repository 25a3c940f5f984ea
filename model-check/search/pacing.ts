/** Helps a long computation to yield to the event loop, so that timers and signals are still handled. */

/** The intended time between two yields. */
const YIELD_INTERVAL_MS = 40;

/** Setting up the reuse of results takes longer than a small batch does, so batches run together for this long. */
export const MIN_TURN_MS = 25;

/**
 * Creates a function that returns how much work to do before the next yield. The batch size starts at 1,
 * doubles after a fast batch and halves after a slow one. A fixed size would not do, because calls of the
 * system may be slow, for example if an external program responds to them.
 */
export function createAdaptiveBatchSize(maxBatchSize: number): () => number {
  let batchSize = 0;
  let lastCallAt = performance.now();
  return () => {
    const now = performance.now();
    const wasSlow = now - lastCallAt > YIELD_INTERVAL_MS;
    batchSize = wasSlow ? Math.max(1, batchSize >> 1) : Math.min(maxBatchSize, 2 * batchSize || 1);
    lastCallAt = now;
    return batchSize;
  };
}

/** Yields to the event loop. A message does so without a timer, which a test may have replaced by a fake one. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => {
    // Jest's environment for jsdom has no channels.
    if (typeof MessageChannel === 'undefined') return void setTimeout(resolve);
    const { port1, port2 } = new MessageChannel();
    const finish = () => {
      port1.close();
      resolve();
    };
    // In Node, `onmessage` would load the whole of `fetch` for the class of its event.
    const nodePort = port1 as { once?(event: 'message', listener: () => void): unknown };
    if (nodePort.once) nodePort.once('message', finish);
    else Object.assign(port1, { onmessage: finish });
    port2.postMessage(null);
  });
}

/**
 * Creates a function that yields to the event loop, unless it has yielded in the last `YIELD_INTERVAL_MS`.
 */
export function createThrottledYield(): () => Promise<void> {
  let lastYieldAt = performance.now();
  return async () => {
    if (performance.now() - lastYieldAt < YIELD_INTERVAL_MS) return;
    await yieldToEventLoop();
    lastYieldAt = performance.now();
  };
}
