import { expect, onTestFinished, test, vi } from 'vitest';

test('a search yields to the event loop, even if the checker was loaded under fake timers', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  // The query makes Node load the module anew.
  const url = new URL('../../../model-check/search/pacing.ts?fake-timers', import.meta.url);
  const { yieldToEventLoop } = await import(url.href);
  await yieldToEventLoop();

  vi.useRealTimers();
  const callback = vi.fn();
  setImmediate(callback);
  await yieldToEventLoop();
  expect(callback).toHaveBeenCalled();
});
