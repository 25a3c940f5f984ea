/** Mistakes in the rules of the lease clock. Each one violates a property of model.ts. */
import { type LeaseClockRules, leaseClockRules } from './rules.ts';

export interface LeaseClockMutant {
  readonly name: string;
  /** One sentence that says what the mutant does wrong. */
  readonly breaks: string;
  readonly rules: LeaseClockRules;
}

const createMutant = (name: string, breaks: string, changes: Partial<LeaseClockRules>): LeaseClockMutant => ({
  name,
  breaks,
  rules: { ...leaseClockRules, ...changes },
});

export const leaseClockMutants: readonly LeaseClockMutant[] = [
  createMutant('starts-at-the-checkpoint', 'A new lease counts from the last checkpoint, which may be old.', {
    latestStart: (clock) => clock.time,
  }),
  createMutant('passes-the-horizon', 'The clock runs past its horizon when checkpoints are late.', {
    advance: (reading, elapsed) => reading + elapsed,
  }),
  createMutant(
    'keeps-its-own-reading',
    'A new timekeeper continues from its own clock reading, which may be ahead of the last checkpoint.',
    {
      adjust: (reading, _before, after) => Math.max(reading, after.time),
    },
  ),
  createMutant('counts-from-zero', 'A new timekeeper counts the whole duration of every lease again.', {
    startEpoch: (clock) => ({ ...clock, epoch: clock.epoch + 1, time: 0 }),
  }),
  createMutant('accepts-a-stale-expiry', 'A proposal of an earlier timekeeper still ends a lease.', {
    acceptsExpiry: () => true,
  }),
  createMutant('accepts-a-stale-checkpoint', 'A checkpoint of an earlier timekeeper still moves the clock.', {
    applyCheckpoint: (clock, checkpoint) =>
      leaseClockRules.applyCheckpoint(clock, { ...checkpoint, epoch: clock.epoch }),
  }),
  createMutant('trusts-a-stale-report', 'The time to live comes from a timekeeper that has been replaced.', {
    trustsReport: () => true,
  }),
];
