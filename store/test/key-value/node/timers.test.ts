import { describe, expect, test } from 'vitest';
import { nodeRoles } from '../../../src/key-value/node/runtime.ts';
import { Settings } from '../../../src/node/runtime/settings.ts';
import { Timers } from '../../../src/node/runtime/timers.ts';

const settings = Settings.parse({});
const [leader, replica] = [nodeRoles.leader.initial, nodeRoles.replica.initial];
const prompt = { isLeaderCutOff: false, isElectionPremature: false, isResponseOverdue: () => true };
const timers = () => new Timers(settings, 32 * 2 ** 20, () => 0, 0, leader);

describe('a node', () => {
  test('starts a ballot after the election timeout, not counting the time that it was suspended', () => {
    const due = (times: readonly number[]) => {
      const own = timers();
      return times.filter((now) => own.poll(now, leader, replica, prompt).includes('time-out'));
    };
    const steps = Array.from({ length: 40 }, (_, at) => 25 * at);
    expect(due(steps)[0]).toBe(settings.election);
    expect(due(steps.map((now) => (now < 100 ? now : now + 10_000)))[0]).toBe(settings.election + 10_025);
  });

  test('truncates a log that takes much memory, even if it has few slots', () => {
    const value = 'x'.repeat(2 ** 20);
    const due = (slots: number, truncated = 0) => {
      const decided = Array.from({ length: slots }, (_, at) => ({ slot: at + 1, value }));
      const state = { ...replica, decided, applied: slots, truncated };
      return timers()
        .poll(0, { ...leader, chosenUpTo: slots }, state, prompt)
        .includes('truncate');
    };
    expect([due(10), due(31), due(32), due(32, 32)]).toEqual([false, false, true, false]);
  });
});
