/** Proposers whose timer does not start a ballot each time that it fires. */
import { expect, test } from 'vitest';
import { fire, proposer, restart } from '../../../spec/index.ts';
import { TIMER_ADVICE } from '../../../src/conformance/programs/timer-advice.ts';
import { assertRoles } from '../../../src/index.ts';
import type { Any } from '../../model-check/untyped.ts';

/** Returns the messages of a timeout at which the proposer starts no ballot, or undefined to start one. */
type Habit = (ticks: number, state: Any) => object[] | undefined;

const waits =
  (count: number): Habit =>
  (ticks) =>
    ticks < count ? [] : undefined;
const resends =
  (count: number): Habit =>
  (ticks, { phase, ballot }) =>
    phase === 'prepare' && ticks < count ? [{ type: 'prepare', ballot }] : undefined;
const givesUp: Habit = (ticks, state) =>
  resends(2)(ticks, state) ?? (state.ballot?.round >= 2 ? [] : undefined);

/** The proposer ignores nacks, so it overtakes a rival one round at a time. */
function createProposer(habit: Habit) {
  return {
    initial: () => ({ ticks: 0, own: proposer.initial }),
    restart: (_self: Any, { own }: Any) => ({ ticks: 0, own: restart(proposer, own) }),
    step(self: Any, { ticks, own }: Any, event: Any): Any {
      if (event.message?.type === 'nack') return { state: { ticks, own } };
      const instead = event.type === 'start' && habit(ticks, own);
      if (instead) return { state: { ticks: Math.min(ticks + 1, 10), own }, send: instead };
      const { state, send } = fire(proposer, self, own, event);
      return { state: { ticks: event.type === 'start' ? 0 : ticks, own: state }, send };
    },
  };
}

const check = (role: Any) =>
  assertRoles('paxos', { proposer: role }, { quick: true, bounds: { acceptors: 1 } });

test('the resends of a proposer that is still overtaking its rival count as no attempts', async () => {
  expect((await check(createProposer(resends(6)))).verdict).toBe('holds');
});

test.each([
  ['waits for two ticks', waits(1), 'unbounded state growth'],
  ['waits for ten ticks', waits(9), 'makes-progress'],
  ['resends ten times', resends(10), 'makes-progress'],
  ['gives up', givesUp, 'makes-progress'],
])('a proposer that %s fails, and is told of the assumption', async (_, habit, finding) => {
  const { message } = await check(createProposer(habit)).catch((error) => error);
  expect(message).toContain(finding);
  expect(message).toContain(TIMER_ADVICE);
  expect(message).not.toContain('Check how the program compares');
});

test.each([waits(9), resends(10)])('the advised wrapper makes proposer %# pass', async (habit) => {
  const role = createProposer(habit);
  function step(self: Any, state: Any, event: Any) {
    let result = role.step(self, state, event);
    while (event.type === 'start' && result.state.own.ballot?.round === state.own.ballot?.round)
      result = role.step(self, result.state, event);
    return result;
  }
  expect((await check({ ...role, step })).verdict).toBe('holds');
});
