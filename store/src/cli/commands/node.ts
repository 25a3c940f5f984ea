/**
 * `synod node`: the process around one node of the store. This file handles the diagnostic log, signals and
 * the exit status. The node itself is assembled by `runNode`.
 */
import { writeSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { assertNotNodeData } from '../../../../src/cli/files.ts';
import { describeThrownValue, InputError } from '../../../../src/support/input-error.ts';
import { readConfig } from '../../key-value/node/config.ts';
import { type RunningNode, runNode } from '../../key-value/server.ts';
import { StorageError, StorageUnavailable } from '../../node/contracts/interfaces.ts';
import { AddressError } from '../../node/net/listen.ts';
import { OlderCopyError } from '../../node/runtime/older-copy.ts';
import { isWorldReadable } from '../../node/storage/permissions.ts';

/** The secret fields of a configuration. The logger redacts them, in case a configuration is ever logged. */
const REDACTED_FIELDS = ['key', 'password', '*.key', '*.password'];

interface NodeCommandOptions {
  /** The path of the node's configuration file. */
  readonly config: string;
  /** Whether the node is new, and so may start without data. */
  readonly firstStart?: boolean;
  /** The path of a file in which the node records a trace of its steps. */
  readonly trace?: string;
}

/**
 * Runs `synod node`: runs one node until SIGTERM or SIGINT.
 *
 * @returns the exit status: 0 if the node was stopped on request, 1 if it failed, 2 for bad input or for
 *   stored data that cannot be trusted
 */
export async function runNodeCommand({
  config: configFile,
  firstStart = false,
  trace,
}: NodeCommandOptions): Promise<number> {
  const config = readConfig(configFile);
  if (trace !== undefined) assertNotNodeData(trace);
  const logOptions = {
    base: { node: config.node },
    redact: REDACTED_FIELDS,
    timestamp: pino.stdTimeFunctions.isoTime,
  };
  const log = pino(logOptions, { write: writeLogLine });

  // Ignore SIGHUP, so that the node survives when its terminal closes. `nohup` is not enough, because Node.js
  // resets the signal to its default action.
  process.on('SIGHUP', () => {});

  let node: RunningNode;
  try {
    node = await runNode(config, { firstStart, log, trace });
  } catch (error) {
    // `writeLogLine` may drop a line, and this one is the only explanation of the exit status.
    pino(logOptions, process.stderr).fatal({ error: describeThrownValue(error) }, 'the node cannot start');
    if (error instanceof AddressError || error instanceof StorageUnavailable) return 1;
    if (error instanceof StorageError || error instanceof InputError) return 2;
    throw error;
  }

  const tlsKeys = Object.values(config.tls).flatMap((files) => (files ? files.key : []));
  // The files that hold secrets or data: the configuration, the TLS private keys, and the first of the
  // journal's two files.
  const privateFiles = [configFile, ...tlsKeys, join(config.data, 'journal-0')];
  for (const path of privateFiles)
    if (isWorldReadable(path)) log.warn({ path }, 'other users can read a private file');

  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.once(signal, () => {
      log.info({ signal }, 'stopping');
      void node.stop();
    });

  const error = await node.stopped;
  if (error === undefined) return 0;
  return error instanceof InputError || error instanceof OlderCopyError ? 2 : 1;
}

/** Writes one line of the diagnostic log to standard error, and drops the line if the write fails. */
function writeLogLine(line: string): void {
  try {
    writeSync(2, line);
  } catch {
    // The disk may be full, the terminal gone, or the pipe unread. Serving the store matters more than the
    // log.
  }
}
