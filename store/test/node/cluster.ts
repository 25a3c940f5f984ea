/** Embedded nodes in this process, with real folders and sockets. */
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { temporaryFolder } from '../../../test/cli/run.ts';
import { freePorts } from '../../../test/ports.ts';
import { startNode } from '../../src/node/index.ts';
import { journal } from './journal.ts';

export const key = 'a key of the tests';
const settings = { timeout: 60_000, keptSlots: 5 };

export async function start(options: { folder: string } & Record<string, unknown>) {
  const logged: string[] = [];
  const onWarning = (...line: unknown[]) => logged.push(JSON.stringify(line));
  const node = await startNode({ machine: journal, settings, onWarning, ...options });
  onTestFinished(node.stop);
  return { ...node, logged, folder: options.folder };
}

export async function clusterOf(size: number) {
  const parent = temporaryFolder();
  const [spare = '', ...addresses] = (await freePorts(size + 1)).map((port) => `127.0.0.1:${port}`);
  const peers = Object.fromEntries(addresses.map((address, index) => [`n${index + 1}`, address]));
  const startPeer = (id: string, more = {}) =>
    start({ id, folder: join(parent, id), peers, key, firstStart: true, ...more });
  return { peers, spare, startPeer };
}
