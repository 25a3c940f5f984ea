/**
 * The lemmas of the lease clock on one node, with many epochs, large times, and checkpoints that arrive late
 * or twice. The model in spec/leases/lease-clock/ shows that rules of this kind end no lease early.
 */
import type { LeaseClock } from '../../leases/lease-clock/rules.ts';
import type { Choices } from './choices.ts';
import type { RandomCheck } from './run.ts';
import { playMoves } from './run.ts';

const LEMMAS = {
  'checkpoint-is-kept':
    'The clock counts the epochs, and has the highest time and horizon of the checkpoints that arrived in their own epochs.',
  'reading-follows-the-clock':
    'A reading advances with the local time up to the horizon, and catches up with each checkpoint. In a new epoch, it continues from the last checkpoint.',
  'lease-starts-by-the-horizon': 'The latest start of a new lease is the horizon.',
  'only-the-timekeeper-counts': 'An expiry or a report counts exactly if it was made in the current epoch.',
};

export const leaseClockCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: [
    'there are more than 256 epochs',
    'a reading is above 2^32',
    'a checkpoint is overtaken in its epoch',
  ],
  play(run, { moves }, { leaseClock: rules, initialLeaseClock }) {
    let clock: LeaseClock = { epoch: 0, time: 0, horizon: 0 };
    run.expectEqual('checkpoint-is-kept', 'the initial clock', initialLeaseClock, clock);
    let reading = 0;
    const checkpoints: LeaseClock[] = [];
    const record = (type: string, fields: object = {}) =>
      run.steps.push({ actor: 'the clock', event: { type, ...fields }, rule: null, sent: [] });

    function expectChange(actual: LeaseClock, expected: LeaseClock, expectedReading: number): void {
      run.expectEqual('checkpoint-is-kept', 'clock', actual, expected);
      run.expectEqual(
        'reading-follows-the-clock',
        'reading',
        rules.adjust(reading, clock, actual),
        expectedReading,
      );
      run.expectEqual('lease-starts-by-the-horizon', 'start', rules.latestStart(actual), expected.horizon);
      [clock, reading] = [expected, expectedReading];
    }

    function startEpochs(choose: Choices): void {
      for (let count = choose.count(150); count > 0; count--) {
        record('new epoch');
        expectChange(rules.startEpoch(clock), { ...clock, epoch: clock.epoch + 1 }, clock.time);
      }
      run.reach('there are more than 256 epochs', clock.epoch > 256);
    }

    /** The timekeeper may be another node, whose reading is ahead. Any earlier checkpoint may arrive instead. */
    function applyCheckpoint(choose: Choices): void {
      const newTime = choose.pick([reading, clock.horizon]);
      checkpoints.push({ epoch: clock.epoch, time: newTime, horizon: choose.above(newTime) });
      const checkpoint = choose.pickRecent(checkpoints) as LeaseClock;
      record('checkpoint', checkpoint);
      const { epoch, time, horizon } = checkpoint.epoch === clock.epoch ? checkpoint : clock;
      const expected = { epoch, time: Math.max(clock.time, time), horizon: Math.max(clock.horizon, horizon) };
      run.reach('a checkpoint is overtaken in its epoch', horizon < clock.horizon);
      expectChange(rules.applyCheckpoint(clock, checkpoint), expected, Math.max(reading, time));
    }

    function advance(choose: Choices): void {
      const elapsed = choose.above(0);
      record('time', { elapsed });
      const expected = Math.min(reading + elapsed, clock.horizon);
      run.expectEqual(
        'reading-follows-the-clock',
        'reading',
        rules.advance(reading, elapsed, clock),
        expected,
      );
      reading = expected;
      run.reach('a reading is above 2^32', reading > 2 ** 32);
    }

    function ask(choose: Choices): void {
      const epoch = clock.epoch + 1 - choose.count(clock.epoch + 1);
      record('expiry and report', { epoch });
      const actual = {
        expiry: rules.acceptsExpiry(clock, epoch),
        report: rules.trustsReport(epoch, clock.epoch),
      };
      const isCurrent = epoch === clock.epoch;
      run.expectEqual('only-the-timekeeper-counts', 'counts', actual, {
        expiry: isCurrent,
        report: isCurrent,
      });
    }

    playMoves(moves, [
      [1, startEpochs],
      [4, applyCheckpoint],
      [2, advance],
      [3, ask],
    ]);
  },
};
