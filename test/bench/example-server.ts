/**
 * `node --import ./register.mjs test/bench/example-server.ts`: how long a command takes in examples/server, by the length
 * of the log. Three servers start from a file in which each command has come from another client. That is the worst
 * case, because the servers then copy as many sessions as slots.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePorts } from '../ports.ts';

const LOG_SIZES = [1000, 10_000, 20_000, 50_000];
const SERVERS = ['1', '2', '3'];
const DURATION_MS = 20_000;

function createFile(commands: number): string {
  const ballot = { round: 1, proposer: 'p1' };
  const changes = Array.from({ length: commands }, (_, index) => {
    const entry = { slot: index + 1, value: `${crypto.randomUUID()}:1:+1` };
    return [{ voted: { ...entry, ballot } }, { decided: entry }];
  });
  return changes.flatMap((pair) => pair.map((change) => `${JSON.stringify(change)}\n`)).join('');
}

function run(program: string, ...args: string[]) {
  const file = join(import.meta.dirname, '../../examples/server', program);
  const child = spawn(process.execPath, [...process.execArgv, file, ...args]);
  return { child, lines: createInterface(child.stdout) };
}

for (const commands of LOG_SIZES) {
  const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
  const ports = (await freePorts(SERVERS.length)).join();
  const text = createFile(commands);
  for (const id of SERVERS) writeFileSync(join(folder, `${id}.jsonl`), text);
  const servers = SERVERS.map((id) => run('server.ts', ports, id, folder));
  await Promise.all(servers.map(({ lines }) => once(lines, 'line')));

  const client = run('client.ts', ports, ...Array(20_000).fill('+1'));
  // The first reply waits for an election.
  await once(client.lines, 'line');
  let replies = 0;
  client.lines.on('line', () => replies++);
  await new Promise((resolve) => setTimeout(resolve, DURATION_MS));
  console.log(`${commands} commands in the log: ${Math.round(DURATION_MS / replies)} ms for a command`);

  const children = [client, ...servers].map(({ child }) => child);
  await Promise.all(children.map((child) => child.kill('SIGKILL') && once(child, 'exit')));
  rmSync(folder, { recursive: true });
}
