/** What `synod backup` and `synod restore` share: the requests to a node's HTTP server, and the report of the result. */

import type { ConnectionOptions } from 'node:tls';
import { type OutputOptions, withProgress } from '../../../src/report/progress.ts';
import { print, printJson } from '../../../src/report/terminal.ts';
import { InputError, toSingleLine } from '../../../src/support/input-error.ts';
import { formatCount, formatInteger } from '../../../src/support/words.ts';
import { fetchWithPermit, toStoreSecret } from '../key-value/http/permit.ts';
import type { NodeStatus } from '../key-value/http/status.ts';
import { STORE_PATH } from '../key-value/http/store.ts';
import type { BackupHeader } from '../key-value/node/backup.ts';
import { type NodeConfig, readConfig } from '../key-value/node/config.ts';
import { fetchClusterStatus, readClientTls, type StatusResult, WRONG_KEY } from './survey.ts';

export type TransferOptions = OutputOptions & { readonly config: string };
export type RespondingNode = StatusResult & { readonly status: NodeStatus };

/** A failure of a backup or a restore that is not caused by bad input. It leads to exit status 1. */
export class TransferError extends Error {}

export class StoreClient {
  readonly config: NodeConfig;
  private readonly tls: ConnectionOptions | undefined;

  constructor(configFile: string) {
    this.config = readConfig(configFile);
    this.tls = readClientTls(this.config);
  }

  /** @throws InputError if the key is mistyped, even if one stale node shares the typo */
  async survey(): Promise<StatusResult[]> {
    const results = await fetchClusterStatus(this.config);
    const refusing = results.filter(({ hasOtherKey }) => hasOtherKey).map(({ id }) => id);
    const responding = results.filter(({ status }) => status).length;
    if (refusing.length > 0 && refusing.length >= responding) {
      const advice = `; if the address of ${refusing.join(', ')} now belongs to another cluster, remove that node from a copy of the configuration`;
      throw new InputError(`${WRONG_KEY}${responding > 0 ? advice : ''}`);
    }
    return results;
  }

  /**
   * Sends a request with proof of the cluster's key: a POST if there is a body, and otherwise a GET.
   *
   * @throws TransferError if this node cannot be used, and InputError if the configuration does not fit the cluster
   */
  async request({ id, http, status }: RespondingNode, body?: string): Promise<Response> {
    if (this.tls && !status.encryptsBackups)
      throw new TransferError(
        `${id} cannot encrypt the data, because it has no tls.peers: to send the data in clear text over a network that you trust, use a copy of the configuration without "tls"`,
      );
    if (!this.tls && status.encryptsBackups)
      throw new InputError(`tls: peers: missing: expected the files for TLS, because ${id} has them`);
    const response = await fetchWithPermit(toStoreSecret(this.config), `http://${http}${STORE_PATH}`, {
      body,
      tls: this.tls,
    }).catch((error: Error) => {
      const hint = this.tls
        ? ' (the nodes must accept the certificate of tls.peers, and its ca must have signed theirs)'
        : '';
      throw new TransferError(`${id}: ${toSingleLine(error.message)}${hint}`);
    });
    if (response.status === 401) throw new InputError(WRONG_KEY);
    return response;
  }
}

export const describeBackup = ({ keys, cluster, slot }: BackupHeader): string =>
  `${formatCount(keys, 'key')} of the cluster ${JSON.stringify(cluster)} as of slot ${formatInteger(slot)}`;

interface TransferResult {
  /** Undefined if the transfer has failed. */
  readonly header?: BackupHeader;
  readonly text: string;
  /** The path at which a backup has kept the earlier file. */
  readonly keptAs?: string | undefined;
}

/** Runs a backup or a restore with a progress line, prints the result, and returns the exit status. */
export async function runTransfer(
  options: TransferOptions,
  transfer: (showProgress: (text: string) => void) => Promise<TransferResult>,
): Promise<number> {
  const { header, text, keptAs } = await withProgress(options, ({ note }) => transfer(note)).catch(
    (error): TransferResult => {
      if (error instanceof TransferError) return { text: error.message };
      throw error;
    },
  );

  const succeeded = header !== undefined;
  if (options.json) printJson({ done: succeeded, text, ...header, keptAs });
  else print(`${succeeded ? '✓' : '✗'} ${text}`);
  return succeeded ? 0 : 1;
}
