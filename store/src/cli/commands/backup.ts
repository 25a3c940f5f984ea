/** `synod backup`: downloads the store from a node of a running cluster. */

import { createWriteStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { ReadableStream } from 'node:stream/web';
import { assertWritable, toWriteError } from '../../../../src/cli/files.ts';
import { assertSafeToOverwrite } from '../../../../src/cli/protected-files.ts';
import { InputError } from '../../../../src/support/input-error.ts';
import { resolveLinkTarget } from '../../../../src/support/link-target.ts';
import { type BackupHeader, checkBackup } from '../../key-value/node/backup.ts';
import { saveThroughPart } from '../../node/storage/part-files.ts';
import {
  describeBackup,
  type RespondingNode,
  runTransfer,
  StoreClient,
  TransferError,
  type TransferOptions,
} from '../store-transfer.ts';
import { fetchStatus } from '../survey.ts';

type BackupOptions = TransferOptions & { readonly withoutMajority?: boolean; readonly replace?: boolean };

const NO_MAJORITY =
  'no node that responds reaches a majority, so acknowledged writes may be missing: start the other nodes, or use --without-majority if their data is lost';

/**
 * Runs `synod backup FILE`. The backup shows the store at a single slot of the replicated log.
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
    const download = async (part: string) => saveBackup(await requestBackup(client, options), part);
    const { result: header, keptAs } = await saveThroughPart(
      resolveLinkTarget(file),
      options,
      download,
    ).catch((error: Error) => {
      throw 'syscall' in error ? toWriteError(file, error) : error;
    });
    const remark = keptAs ? `; the earlier backup was kept as ${keptAs}` : '';
    return { header, keptAs, text: `${describeBackup(header)}: written to ${file}${remark}` };
  });
}

/** Downloads to a temporary file, and validates the download before it takes the place of an earlier backup. */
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
  const read = await client.request(node, JSON.stringify({ step: 'compare', entries: [] }));
  await read.body?.cancel();
  if (!read.ok) return undefined;
  const response = await client.request(node);
  if ((await fetchStatus(client.config, node.id, node.http)).status?.starts === node.status.starts)
    return response;
  await response.body?.cancel();
  throw new TransferError(`${node.id} has restarted or stopped responding during the backup`);
}
