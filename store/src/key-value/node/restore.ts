/**
 * The steps of a restore on a node. Each step can be repeated, so the command retries a step whose outcome is unknown.
 * From `begin` to `finish`, the store holds the checksum of the backup, which keeps clients and other restores away.
 */
import { z } from 'zod';
import type { StoreCommand } from '../machine/commands.ts';
import { GENERATION_KEY, RESTORING_KEY } from '../machine/reserved-keys.ts';
import { BackupEntry } from './backup.ts';
import type { RequestFailure, RequestResult } from './request-failure.ts';
import type { Runtime } from './runtime.ts';

const Entries = z.array(BackupEntry).readonly();

export const RestoreStep = z.discriminatedUnion('step', [
  /** Compares entries with the store, and writes nothing. */
  z.strictObject({ step: z.literal('compare'), entries: Entries }),
  /** Reserves the store for a backup, unless the store is reserved already. */
  z.strictObject({ step: z.literal('begin'), sha256: z.string().max(64) }),
  z.strictObject({ step: z.literal('set-generation'), generation: z.int().min(1) }),
  /** Adds the entries whose keys are absent. */
  z.strictObject({ step: z.literal('add'), entries: Entries }),
  z.strictObject({ step: z.literal('finish') }),
]);
export type RestoreStep = z.infer<typeof RestoreStep>;

/** The store after a step. */
export interface RestoreProgress {
  readonly keys: number;
  readonly generation: number;
  /** The checksum of the backup for which the store is reserved. */
  readonly restoring: string | null;
  /** How many keys of the step's entries were absent. */
  readonly absentCount: number;
  /** The first key of those entries that has another value, which it keeps. */
  readonly conflict: string | undefined;
}

const SUMMARY: readonly StoreCommand[] = [
  { op: 'size' },
  { op: 'get', key: GENERATION_KEY },
  { op: 'get', key: RESTORING_KEY },
];

export async function takeRestoreStep(
  runtime: Runtime,
  step: RestoreStep,
): Promise<RestoreProgress | RequestFailure> {
  const result = await new Promise<RequestResult>((resolve) =>
    runtime.execute([...toCommands(step), ...SUMMARY], resolve),
  );
  if (!('replies' in result)) return result;
  const entries = 'entries' in step ? step.entries : [];
  const { replies } = result;
  // The replies to a read are cut off only if the store has much longer values than the backup, which is a conflict.
  const [keys, generation, restoring] = replies.slice(-SUMMARY.length);
  return {
    keys: Number(keys),
    generation: Number(generation) || 0,
    restoring: restoring as string | null,
    absentCount: entries.filter((_, index) => replies[index] === null).length,
    conflict: entries.find(([, value], index) => replies[index] !== null && replies[index] !== value)?.[0],
  };
}

/** The reply to the command for an entry is the earlier value of its key. */
function toCommands(step: RestoreStep): StoreCommand[] {
  switch (step.step) {
    case 'compare':
      return step.entries.map(([key]) => ({ op: 'get', key }));
    case 'begin':
      return [{ op: 'set', key: RESTORING_KEY, value: step.sha256, if: 'absent' }];
    case 'set-generation':
      return [{ op: 'set', key: GENERATION_KEY, value: String(step.generation) }];
    case 'add':
      return step.entries.map(([key, value, lasts]) => {
        const command = { key, value, if: 'absent', get: true } as const;
        return lasts === undefined ? { op: 'set', ...command } : { op: 'put', ...command, lasts };
      });
    case 'finish':
      return [{ op: 'del', keys: [RESTORING_KEY] }];
  }
}
