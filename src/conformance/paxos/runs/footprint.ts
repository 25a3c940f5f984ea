/** Limits the memory of a run, which keeps all its steps. The estimate is the same on every machine. */
import { isSameJson } from '../../../../model-check/internal.ts';
import type { Replicated } from '../../../../spec/index.ts';
import { RunStopped } from './players.ts';
import type { Outcome } from './step.ts';

/** A check holds up to three runs at a time: a failure, its shortened form, and a repetition. */
const MAX_RUN_BYTES = 80 * 2 ** 20;
const BYTES = { perStep: 300, perObject: 48, perReference: 8, perDelivery: 48 };

function estimateBytes(value: unknown): number {
  if (typeof value === 'string') return BYTES.perReference + value.length;
  if (typeof value !== 'object' || value === null) return BYTES.perReference;
  let bytes = BYTES.perObject;
  for (const part of Object.values(value)) bytes += estimateBytes(part);
  return bytes;
}

export class Footprint {
  private bytes = 0;

  /**
   * Returns an outcome whose log shares its unchanged parts with the replica's log before the step.
   *
   * @throws RunStopped if the run has become too large
   */
  add(outcome: Outcome, before: Replicated | undefined): Outcome {
    const { send, log } = outcome;
    this.bytes += BYTES.perStep;
    for (const message of send) this.bytes += estimateBytes(message) + BYTES.perDelivery * message.to.length;
    if (this.bytes > MAX_RUN_BYTES) throw new RunStopped({ kind: 'run-size-limit', bytes: MAX_RUN_BYTES });
    if (!log) return outcome;
    const { applied, truncated } = log;
    const decided = this.shareEntries(log.decided, before?.decided ?? []);
    const machine = this.share(log.machine, before?.machine);
    const sessions = this.share(log.sessions, before?.sessions);
    return { ...outcome, log: { decided, applied, truncated, machine, sessions } };
  }

  private share<T>(value: T, earlier: T | undefined): T {
    if (earlier !== undefined && isSameJson(value, earlier)) return earlier;
    this.bytes += estimateBytes(value);
    return value;
  }

  /** Both lists are sorted by slot. */
  private shareEntries(
    entries: Replicated['decided'],
    earlier: Replicated['decided'],
  ): Replicated['decided'] {
    let position = 0;
    const shared = entries.map((entry) => {
      while (position < earlier.length && earlier[position]!.slot < entry.slot) position += 1;
      const known = earlier[position];
      return known?.slot === entry.slot && known.value === entry.value ? known : this.share(entry, undefined);
    });
    if (shared.length === earlier.length && shared.every((entry, index) => entry === earlier[index]))
      return earlier;
    this.bytes += BYTES.perReference * shared.length;
    return shared;
  }
}
