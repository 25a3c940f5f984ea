/** Mistakes in the rules of the lease clock. Each one violates a property of model.ts. */
import { type LeaseClockRules, leaseClockRules } from './rules.ts';

export interface LeaseClockMutant {
  readonly name: string;
  /** One sentence: what the mutant does instead. */
  readonly breaks: string;
  readonly rules: LeaseClockRules;
}

const mutant = (name: string, breaks: string, changes: Partial<LeaseClockRules>): LeaseClockMutant => ({
  name,
  breaks,
  rules: { ...leaseClockRules, ...changes },
});

export const leaseClockMutants: readonly LeaseClockMutant[] = [
  mutant('starts-at-the-checkpoint', 'A new lease counts from the last checkpoint, which may be old.', {
    latestStart: (clock) => clock.time,
  }),
  mutant('passes-the-horizon', 'The reading keeps running when checkpoints are late.', {
    advance: (reading, elapsed) => reading + elapsed,
  }),
  mutant('keeps-its-own-reading', 'A new timekeeper continues from its own reading, which may be ahead.', {
    adjust: (reading, _before, after) => Math.max(reading, after.time),
  }),
  mutant('counts-from-zero', 'A new timekeeper counts the whole duration of every lease again.', {
    startEpoch: (clock) => ({ ...clock, epoch: clock.epoch + 1, time: 0 }),
  }),
  mutant('accepts-a-stale-expiry', 'A proposal of an earlier timekeeper still ends a lease.', {
    acceptsExpiry: () => true,
  }),
  mutant('accepts-a-stale-checkpoint', 'A checkpoint of an earlier timekeeper still moves the clock.', {
    applyCheckpoint: (clock, checkpoint) =>
      leaseClockRules.applyCheckpoint(clock, { ...checkpoint, epoch: clock.epoch }),
  }),
  mutant('trusts-a-stale-report', 'The time to live comes from a timekeeper that has been replaced.', {
    trustsReport: () => true,
  }),
];
