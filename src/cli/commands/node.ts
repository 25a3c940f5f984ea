import { writeSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { InputError } from '../../input-error.ts';
import { AddressError } from '../../store/net/listen.ts';
import { readConfig } from '../../store/node/config.ts';
import { StorageError, StorageUnavailable } from '../../store/node/interfaces.ts';
import { runNode } from '../../store/node/node.ts';
import { isReadByAll } from '../../store/storage/private.ts';
import { refuseNodeData } from '../files.ts';
import { printError } from '../report/terminal.ts';

/** Fields that the log redacts, in case it is given a configuration. */
const SECRET = ['key', 'password', '*.key', '*.password'];

interface Options {
  readonly config: string;
  readonly firstStart?: boolean;
  readonly trace?: string;
}

/**
 * `synod node`: runs one node until SIGTERM or SIGINT.
 *
 * @returns the exit status: 0 stopped as asked, 1 it failed, 2 bad input, or data that cannot be trusted
 */
export async function runNodeCommand({ config: file, firstStart = false, trace }: Options): Promise<number> {
  const config = readConfig(file);
  if (trace !== undefined) refuseNodeData(trace);
  const options = { base: { node: config.node }, redact: SECRET, timestamp: pino.stdTimeFunctions.isoTime };
  const log = pino(options, { write: writeLine });
  // The node outlives its terminal. Node.js restores the effect of this signal even under nohup.
  process.on('SIGHUP', () => {});
  const node = await runNode(config, { firstStart, log, trace }).catch((error: Error) => {
    if (error instanceof AddressError || error instanceof StorageUnavailable) printError(error.message);
    else throw error instanceof StorageError ? new InputError(error.message) : error;
  });
  if (!node) return 1;
  const { peers, clients } = config.tls;
  for (const path of [file, peers?.key, clients?.key, join(config.data, 'journal-0')])
    if (path !== undefined && isReadByAll(path)) log.warn({ path }, 'other users can read a private file');
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.once(signal, () => {
      log.info({ signal }, 'stopping');
      void node.stop();
    });
  const error = await node.stopped;
  return error instanceof InputError ? 2 : Number(error !== undefined);
}

/** Writes a line of the log. One that cannot be written is lost: the disk may be full, or the terminal gone, or nobody reads the pipe. */
function writeLine(line: string): void {
  try {
    writeSync(2, line);
  } catch {
    // The store is more important than its log.
  }
}
