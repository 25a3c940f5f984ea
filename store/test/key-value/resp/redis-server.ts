/** A private Redis server, from `redis-server` on the PATH. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { Client } from './client.ts';

/** Starts a server for one test. It listens on a socket in a new folder, so the test cannot reach another server. */
export async function startRedis(): Promise<{ readonly path: string }> {
  const folder = mkdtempSync(join(tmpdir(), 'synod-redis-'));
  const path = join(folder, 'socket');
  const options = ['--port', '0', '--unixsocket', path, '--save', '', '--dir', folder];
  const child = spawn('redis-server', options, { stdio: 'ignore' });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(folder, { recursive: true });
  });
  await vi.waitFor(async () => {
    const client = new Client({ path });
    await client.send('PING').finally(() => client.close());
  }, 60_000);
  return { path };
}
