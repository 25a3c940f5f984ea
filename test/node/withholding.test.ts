import { expect, test } from 'vitest';
import { SnapshotWithholding } from '../../src/node/runtime/snapshots/withholding.ts';

function createSender(resend = 250) {
  let now = 0;
  const withholding = new SnapshotWithholding(resend, { now: () => now });
  return {
    /** Lets a peer ask after a gap, and then every second for a while. Returns whether the peer is served. */
    ask({ gap = 1, seconds = 0, applied = 1, doesMajorityRun = true }) {
      for (let second = 0; second <= seconds; second++) {
        now += 1000 * (second === 0 ? gap : 1);
        withholding.noteRequest('n1', applied, doesMajorityRun);
      }
      return withholding.hasWaitedEnough('n1');
    },
    fetch(seconds: number) {
      for (let second = 0; second < seconds; second++, now += 1000) withholding.noteFetch('n1');
    },
  };
}

test.each([
  [10, 15],
  [250, 15],
  [1000, 60],
])('with resend %i, a peer waits for %i s', (resend, seconds) => {
  const { ask } = createSender(resend);
  expect([ask({ seconds: seconds - 1 }), ask({})]).toEqual([false, true]);
});

test('time without a majority neither counts nor starts the wait over', () => {
  const { ask } = createSender();
  expect([ask({ seconds: 14 }), ask({ seconds: 100, doesMajorityRun: false })]).toEqual([false, false]);
  expect(ask({})).toBe(true);
});

test("a peer's progress starts the wait over, and a transfer from another node counts for little", () => {
  const { ask } = createSender();
  expect([ask({ seconds: 14 }), ask({ applied: 2 }), ask({ applied: 2, gap: 50 })]).not.toContain(true);
});

test('a peer that is being served does not wait again, until it has been silent for a minute', () => {
  const { ask, fetch } = createSender();
  ask({ seconds: 15 });
  fetch(100);
  expect([ask({ applied: 100 }), ask({ applied: 100, gap: 61 })]).toEqual([true, false]);
});
