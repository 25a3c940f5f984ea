/** Starts three servers, submits commands, kills the leader, and shows that the log goes on. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { extname, join } from 'node:path';
import { createInterface } from 'node:readline';

const ports = await findFreePorts(3);
const folder = mkdtempSync(join(tmpdir(), 'synod-demo-'));
const children: ChildProcess[] = [];
let leader: ChildProcess | undefined;

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
  rmSync(folder, { recursive: true, maxRetries: 10 });
});

await Promise.all(['1', '2', '3'].map((id) => once(run('server', id, folder, '--first-start'), 'line')));
await once(run('client', '+100', '-30'), 'close');
if (leader?.kill('SIGKILL')) console.log('The leader is killed.');
await once(run('client', '-90', '+5'), 'close');
process.exit(0);

/** Starts a program of this folder with the same loader as the demo, and prints its output. */
function run(program: 'server' | 'client', ...args: string[]) {
  const file = join(import.meta.dirname, program + extname(import.meta.filename));
  const child = spawn(process.execPath, [...process.execArgv, file, ports.join(), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(child);
  child.on('exit', (status) => status && process.exit(status));
  return createInterface(child.stdout).on('line', (line) => {
    console.log(line);
    if (line.includes(' leads ')) leader = child;
  });
}

async function findFreePorts(count: number): Promise<number[]> {
  const probes = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(probes.map((probe) => once(probe, 'listening')));
  const found = probes.map((probe) => (probe.address() as AddressInfo).port);
  await Promise.all(probes.map((probe) => once(probe.close(), 'close')));
  return found;
}
