/** `synod backup`: downloads the store from a node of a running cluster. */

import { createWriteStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ReadableStream } from 'node:stream/web';
import { assertWritable, toWriteError } from '../../../../src/cli/files.ts';
import { assertSafeToOverwrite } from '../../../../src/cli/protected-files.ts';
import { archiveFile } from '../../../../src/support/archive-file.ts';
import { InputError } from '../../../../src/support/input-error.ts';
import { resolveLinkTarget } from '../../../../src/support/link-target.ts';
import { formatCount } from '../../../../src/support/words.ts';
import { READ_BODY } from '../../key-value/http/store.ts';
import { type BackupHeader, checkBackup } from '../../key-value/node/backup.ts';
import { replaceThroughPart } from '../../node/storage/part-files.ts';
import {
  describeBackup,
  type RespondingNode,
  runTransfer,
  StoreClient,
  TransferError,
  type TransferOptions,
} from '../store-transfer.ts';
import { fetchStatus } from '../survey.ts';

type BackupOptions = TransferOptions & { readonly withoutMajority?: boolean };

const NO_MAJORITY =
  'no node that responds reaches a majority, so acknowledged writes may be missing: start the other nodes, or use --without-majority if their data is lost';

/**
 * Runs `synod backup FILE`. The backup shows the store at a single slot of the replicated log. An earlier backup in the
 * file is replaced atomically.
 *
 * @returns the exit status: 0 if the backup was written, 1 if no node provided a complete backup
 */
export function runBackup(file: string, options: BackupOptions): Promise<number> {
  assertWritable(file, /* otherPaths */ [options.config]);
  // The final rename would replace a pipe or a device, such as /dev/null, with a regular file.
  if (statSync(file, { throwIfNoEntry: false })?.isFile() === false)
    throw new InputError(`cannot write the backup to ${file}: it is not a regular file`);
  assertSafeToOverwrite(file, 'a Synod backup', (head) => head.startsWith('{"synodBackup":'));

  return runTransfer(options, async () => {
    const client = new StoreClient(options.config);
    const download = async (part: string) => {
      const header = await saveBackup(await requestBackup(client, options), part);
      const archivePath = await protectEarlierBackup(file, header);
      const remark = archivePath ? `; the backup from before the restore was kept as ${archivePath}` : '';
      return { header, text: `${describeBackup(header)}: written to ${file}${remark}` };
    };
    return await replaceThroughPart(resolveLinkTarget(file), download).catch((error: Error) => {
      throw 'syscall' in error ? toWriteError(file, error) : error;
    });
  });
}

/** Downloads to a temporary file, and validates the download before it replaces an earlier backup. */
async function saveBackup(response: Response, part: string): Promise<BackupHeader> {
  if (response.status === 409)
    throw new TransferError('the store holds only a part of a backup, because a restore has not finished');
  await pipeline(
    Readable.fromWeb(response.body as ReadableStream),
    createWriteStream(part, { flags: 'r+' }),
  ).catch((error: Error) => {
    throw new TransferError(`the backup was interrupted: ${error.message}`);
  });
  return (await checkBackup(part)).header;
}

/**
 * A scheduled backup may run between the start of a new cluster and the restore, which needs the earlier file.
 * A restored cluster is new too, but has a higher generation and most of the keys. That cluster may come from an older
 * backup than the file, so the file is kept under another name.
 *
 * @returns the path at which the earlier backup was kept, if the store has been restored since that backup
 * @throws TransferError if the store is new or behind
 */
async function protectEarlierBackup(
  file: string,
  { cluster, slot, keys, generation = 0 }: BackupHeader,
): Promise<string | undefined> {
  const earlier = (await checkBackup(file).catch(() => undefined))?.header;
  if (!earlier || earlier.keys === 0) return undefined;
  const earlierGeneration = earlier.generation ?? 0;
  const isContinued = earlier.cluster === cluster && earlier.slot <= slot && earlierGeneration <= generation;
  const isRestored = generation > earlierGeneration && earlier.keys <= 2 * keys;
  if (!isContinued && !isRestored)
    throw new TransferError(
      `the store is new or behind, and has ${formatCount(keys, 'key')}, but ${file} has ${describeBackup(earlier)}: restore that file, or back up to another file`,
    );
  return generation > earlierGeneration ? archiveFile(file) : undefined;
}

/** Asks one node after another, beginning with the node that has applied the most slots. */
async function requestBackup(client: StoreClient, { withoutMajority }: BackupOptions): Promise<Response> {
  const results = await client.survey();
  const nodes = results
    .filter((result): result is RespondingNode => result.status !== null)
    .sort((a, b) => b.status.applied - a.status.applied);
  if (nodes.length === 0) throw new TransferError(`no node responds: ${results[0]?.problem}`);

  let failure: TransferError | undefined;
  for (const node of nodes.filter(({ status }) => status.serving || !withoutMajority)) {
    try {
      const response = await requestCompleteBackup(client, node);
      if (response) return response;
    } catch (error) {
      if (!(error instanceof TransferError)) throw error;
      failure ??= error;
    }
  }
  if (withoutMajority) return await client.request(nodes[0]!);
  throw failure ?? new TransferError(NO_MAJORITY);
}

/** After a linearizable read, a node has every acknowledged write, unless it restarts from its disk. */
async function requestCompleteBackup(
  client: StoreClient,
  node: RespondingNode,
): Promise<Response | undefined> {
  const read = await client.request(node, READ_BODY);
  await read.body?.cancel();
  if (!read.ok) return undefined;
  const response = await client.request(node);
  if ((await fetchStatus(node.id, node.http)).status?.starts === node.status.starts) return response;
  await response.body?.cancel();
  throw new TransferError(`${node.id} has restarted or stopped responding during the backup`);
}
