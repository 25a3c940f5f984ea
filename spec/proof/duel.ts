/** Duelling proposers: the livelock in which two proposers preempt each other forever. */
import type { Raise } from '../../model-check/index.ts';

/** Adds to every round in a state, an event or a message of Paxos. Round 0 means "none", and stays. */
export const raiseRounds: Raise = (value, by) => raised(value, by) as typeof value;

function raised(value: unknown, by: number): unknown {
  if (Array.isArray(value)) return value.map((item) => raised(item, by));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => {
      const isRound = key === 'round' || key === 'seenRound';
      return [key, isRound ? item && item + by : raised(item, by)];
    }),
  );
}
