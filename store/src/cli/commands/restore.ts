/**
 * `synod restore`: loads a backup into a running cluster, in the steps of store/src/key-value/node/restore.ts.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { InputError } from '../../../../src/support/input-error.ts';
import { formatInteger } from '../../../../src/support/words.ts';
import type { NodeStatus } from '../../key-value/http/status.ts';
import type { RestoreResponse } from '../../key-value/http/store.ts';
import { estimateKeyBytes } from '../../key-value/machine/state.ts';
import { type CheckedBackup, checkBackup, readEntryBatches } from '../../key-value/node/backup.ts';
import { computeHeapForStore, describeHeap } from '../../key-value/node/memory-limits.ts';
import { describeRefusal, formatMegabytes } from '../../key-value/node/refusals.ts';
import type { RestoreProgress, RestoreStep } from '../../key-value/node/restore.ts';
import {
  describeBackup,
  runTransfer,
  StoreClient,
  TransferError,
  type TransferOptions,
} from '../store-transfer.ts';
import { describeStranger, pickMostUpToDateNode } from '../survey.ts';

type RestoreOptions = TransferOptions & { readonly merge?: boolean };

/** How long a step is retried while no node accepts it. */
const STEP_TIMEOUT_MS = 60_000;

const RETRY_INTERVAL_MS = 200;

const OTHER_DATA =
  'nothing was restored: the store has other data: restore into a new cluster, or use --merge, which brings back keys that were deleted since the backup';
const OTHER_RESTORE =
  'nothing was restored: the restore of another backup has not finished: repeat that restore, or restore into a new cluster';

/**
 * Runs `synod restore FILE`.
 *
 * @returns the exit status: 0 if the store has all keys of the backup, 1 if the restore was refused or is unfinished
 */
export function runRestore(file: string, options: RestoreOptions): Promise<number> {
  if (file === '-')
    throw new InputError('cannot restore from standard input, because a backup is read twice: name a file');

  return runTransfer(options, async (showProgress) => {
    const client = new StoreClient(options.config);
    const backup = await checkBackup(file);
    const { header, sha256 } = backup;
    const backupBytes = await assertStoreHasRoom(client, backup);
    const restored = { header, text: `${describeBackup(header)}: restored` };

    const before = await takeStep(client, { step: 'compare', entries: [] });
    const isEmptyOrOwn = before.restoring === null ? before.keys === 0 : before.restoring === sha256;
    if (isEmptyOrOwn) await reserveStore(client, sha256, before);
    else if (before.restoring !== null) throw new TransferError(OTHER_RESTORE);
    else if (options.merge) await assertNoConflict(client, backup);
    // The command may have been interrupted after its last step.
    else if (before.keys === header.keys && (await hasAllEntries(client, backup))) return restored;
    else throw new TransferError(OTHER_DATA);

    // Two clusters that are restored from one file share nothing but the time of day.
    const generation = Math.max(Date.now(), before.generation + 1, (header.generation ?? 0) + 1);
    await takeStep(client, { step: 'set-generation', generation });
    let restoredKeys = 0;
    for await (const entries of readEntryBatches(backup)) {
      const explainError = (error: string) =>
        `${formatInteger(restoredKeys)} keys restored, then an error: ${error}; the backup alone needs ${describeHeap(computeHeapForStore(backupBytes))}`;
      const { conflict } = await takeStep(client, { step: 'add', entries }, explainError);
      if (conflict !== undefined)
        throw new TransferError(
          `a client has written ${JSON.stringify(conflict)} during the restore: restore into a new cluster`,
        );
      restoredKeys += entries.length;
      showProgress(`${formatInteger(restoredKeys)} of ${formatInteger(header.keys)} keys`);
    }

    const extraKeys = (await takeStep(client, { step: 'finish' })).keys - header.keys;
    return extraKeys > 0
      ? { header, text: `${restored.text}; the store has ${formatInteger(extraKeys)} more` }
      : restored;
  });
}

/** @throws TransferError if a client or another restore has come first since the store was `before` */
async function reserveStore(client: StoreClient, sha256: string, before: RestoreProgress): Promise<void> {
  const { restoring, keys } = await takeStep(client, { step: 'begin', sha256 });
  if (restoring !== sha256) throw new TransferError(OTHER_RESTORE);
  if (before.restoring === sha256 || keys === 0) return;
  await takeStep(client, { step: 'finish' });
  throw new TransferError(OTHER_DATA);
}

async function assertNoConflict(client: StoreClient, backup: CheckedBackup): Promise<void> {
  for await (const entries of readEntryBatches(backup)) {
    const { conflict } = await takeStep(client, { step: 'compare', entries });
    if (conflict !== undefined)
      throw new TransferError(
        `nothing was restored: the store has a different value for ${JSON.stringify(conflict)}: restore into a new cluster`,
      );
  }
}

async function hasAllEntries(client: StoreClient, backup: CheckedBackup): Promise<boolean> {
  for await (const entries of readEntryBatches(backup)) {
    const { absentCount, conflict } = await takeStep(client, { step: 'compare', entries });
    if (absentCount > 0 || conflict !== undefined) return false;
  }
  return true;
}

/**
 * Refuses a backup that is too large for the cluster before any key is written. Returns the size of a store
 * with the backup's keys.
 */
async function assertStoreHasRoom(client: StoreClient, backup: CheckedBackup): Promise<number> {
  let bytes = 0;
  // A store accepts a batch as long as the earlier batches have not filled it.
  let bytesBeforeLastBatch = 0;
  for await (const batch of readEntryBatches(backup)) {
    bytesBeforeLastBatch = bytes;
    for (const [key, value, ttlMs] of batch) bytes += estimateKeyBytes(key, value, ttlMs !== undefined);
  }
  for (const { id, status } of await client.survey())
    if (status && bytesBeforeLastBatch > status.maxBytes)
      throw new TransferError(
        `nothing was restored: the backup takes ${formatMegabytes(bytes)}, but the store of ${id} may take ${formatMegabytes(status.maxBytes)}: give every node ${describeHeap(computeHeapForStore(bytes))}`,
      );
  return bytes;
}

/** Takes a step, and retries until a node accepts or rejects it, or time runs out. */
async function takeStep(
  client: StoreClient,
  step: RestoreStep,
  explainError = (error: string) => error,
): Promise<RestoreProgress> {
  for (const startedAt = Date.now(); ; await sleep(RETRY_INTERVAL_MS)) {
    const results = await client.survey();
    const node = pickMostUpToDateNode(results);
    let problem = node ? explainTimeout(node.status) : `no node responds${describeStranger(results)}`;
    const response =
      node &&
      (await client.request(node, JSON.stringify(step)).catch((error) => {
        if (!(error instanceof TransferError)) throw error;
        problem = error.message;
      }));
    if (response?.status === 400) throw new TransferError((await response.text()).trim());
    const result =
      response?.ok && ((await response.json().catch(() => undefined)) as RestoreResponse | undefined);
    if (result && 'error' in result) throw new TransferError(explainError(result.error));
    if (result) return result;
    if (Date.now() - startedAt > STEP_TIMEOUT_MS) throw new TransferError(problem);
  }
}

/** Explains why a node did not accept a step in time. */
function explainTimeout({ id, leader, serving, refusals }: NodeStatus): string {
  if (leader === null) return 'there is no leader';
  if (!serving) return `${id} is not connected to a majority`;
  return [`${id} did not accept the keys in time`, ...refusals.map(describeRefusal)].join('; ');
}
