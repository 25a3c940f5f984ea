/** Duelling proposers: the livelock in which two proposers preempt each other forever. */
import type { Raise } from '../../../model-check/index.ts';

/**
 * Adds `amount` to every round in a state, an event or a message of Paxos. Round 0 means "none", and is left
 * unchanged.
 */
export const raiseRounds: Raise = (value, amount) => addToRounds(value, amount) as typeof value;

function addToRounds(value: unknown, amount: number): unknown {
  if (Array.isArray(value)) return value.map((item) => addToRounds(item, amount));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => {
      const isRound = key === 'round' || key === 'seenRound';
      return [key, isRound ? item && item + amount : addToRounds(item, amount)];
    }),
  );
}
