import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { BallotTimer } from '../../../examples/server/ballot-timer.ts';

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, 'random').mockReturnValue(0.25);
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('the timeout doubles with each ballot up to a limit, and progress resets it', () => {
  const timer = new BallotTimer();
  const startBallot = () => timer.onBallot();
  const measureTimeoutMs = () => {
    const start = Date.now();
    timer.onRequest('x', startBallot);
    timer.onRequest('x', startBallot);
    vi.runAllTimers();
    return Date.now() - start;
  };
  expect(Array.from({ length: 8 }, measureTimeoutMs)).toEqual([
    500, 1000, 2000, 4000, 8000, 16_000, 32_000, 32_000,
  ]);
  timer.onProgress();
  expect(measureTimeoutMs()).toBe(500);
});

test('no ballot starts while the log moves, or for a request that arrives after its command is applied', () => {
  const startBallot = vi.fn();
  const timer = new BallotTimer();
  timer.onRequest('x', startBallot);
  timer.onRequest('x', startBallot);
  timer.onProgress();
  timer.onRequest('x', startBallot);
  vi.runAllTimers();
  expect(startBallot).not.toHaveBeenCalled();
});
