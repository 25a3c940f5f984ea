/** Keeps a test of Vitest from passing before the end of an assertion that the test does not await. */

interface RunningTest {
  readonly concurrent?: boolean;
  readonly context?: {
    /** Is aborted when the test times out. */
    readonly signal?: AbortSignal;
    onTestFinished?(hook: () => unknown, timeoutMs: number): void;
  };
}

/** `await` calls the method `then` of any promise that is not a plain one. */
class WatchedPromise<T> extends Promise<T> {
  static override readonly [Symbol.species] = Promise;
  isAwaited = false;

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise
  override then<A = T, B = never>(
    onFulfilled?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.isAwaited = true;
    return super.then(onFulfilled, onRejected);
  }
}

/** Outside a test, and among concurrent tests, no test is known to be the caller, so none can wait in its place. */
function requireAwait<T>(watched: WatchedPromise<T>): Promise<T> {
  const error = new Error('an assertion of Synod is not awaited, so Vitest could end before its verdict');
  // A tick that a promise job asks for comes after all promise jobs, in which `await` calls `then`.
  queueMicrotask(() => process.nextTick(() => watched.isAwaited || Promise.reject(error)));
  return watched;
}

/**
 * Lets the running test wait for the assertion. If nobody has awaited the assertion, its rejection fails the test.
 * Otherwise the rejection belongs to the code that awaits it, such as a helper that the test has not awaited in turn.
 * If that code does not handle the rejection, Vitest fails the run.
 */
export function awaitedByTest<T>(assertion: Promise<T>): Promise<T> {
  // Vitest documents no way to the running test without an import of Vitest, which would come too late.
  // test/check/accidents.slow.test.ts notices if this field changes.
  const current: RunningTest | undefined = Reflect.get(globalThis, '__vitest_worker__')?.current;
  if (!current) return assertion;
  const watched = new WatchedPromise<T>((resolve, reject) => assertion.then(resolve, reject));
  const { context } = current;
  if (!context?.onTestFinished || current.concurrent) return requireAwait(watched);
  const waitForVerdict = async () => {
    if (context.signal?.aborted) return;
    await (watched.isAwaited ? assertion.catch(() => {}) : assertion);
  };
  context.onTestFinished(waitForVerdict, /* no timeout */ 0);
  // The hook reports the rejection, so the rejection is not unhandled.
  Promise.prototype.then.call(watched, undefined, () => {});
  return watched;
}
