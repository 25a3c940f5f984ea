/** The job queue of docs/your-own-server.md, as three processes in a project that has installed the package. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test, vi } from 'vitest';
import { budget } from '../budget.ts';
import { built, root, temporaryFolder } from '../cli/run.ts';
import { needsPosix } from '../needs.ts';
import { freePorts } from '../store/node/machine.ts';

const readExample = (name: string) => readFileSync(join(root, 'docs/examples/job-queue', name), 'utf8');

test.each(['queue.mjs', 'single.mjs', 'cluster.mjs'])('the guide shows %s', (name) => {
  expect(readFileSync(join(root, 'docs/your-own-server.md'), 'utf8')).toContain(readExample(name));
});

test('no acknowledged job is lost or repeated through kills and pauses', needsPosix, async () => {
  const cwd = temporaryFolder();
  const ports = await freePorts(3);
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(built, join(cwd, 'node_modules/synod'));
  for (const name of ['queue.mjs', 'cluster.mjs'])
    writeFileSync(
      join(cwd, name),
      readExample(name).replace(/710(\d)/g, (_, digit) => `${ports[digit - 1]}`),
    );

  const acknowledged: { id: number; body: string }[] = [];
  let sent = 0;
  let isLoaded = true;
  function startProcess(index: number, ...flags: string[]) {
    const child = spawn(process.execPath, ['cluster.mjs', `n${index + 1}`, ...flags], {
      cwd,
      env: { QUEUE_KEY: 'a key of the tests' },
      stdio: ['pipe', 'pipe', 'ignore'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    child.stdin.on('error', () => {});
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const ask = async (line: string): Promise<string | undefined> => {
      child.stdin.write(`${line}\n`);
      return (await lines.next()).value;
    };
    let count = 0;
    const load = async () => {
      for (let reply: string | undefined = ''; isLoaded && reply !== undefined; ) {
        const body = `job ${sent++}`;
        reply = await ask(`add ${body}`);
        if (Number(reply) > 0) count = acknowledged.push({ id: Number(reply), body });
      }
    };
    const makesProgress = () => expect.poll(() => count).toBeGreaterThan(acknowledged.length + 5);
    return { child, ask, makesProgress, loaded: load() };
  }

  const processes = [0, 1, 2].map((index) => startProcess(index, '--first-start'));
  for (let round = 0; round < budget({ ci: 6, night: 30 }); round++) {
    for (const { makesProgress } of processes) await makesProgress();
    const victim = round % 3;
    if (round % 2 === 1) {
      processes[victim]?.child.kill('SIGSTOP');
      await processes[(victim + 1) % 3]?.makesProgress();
      processes[victim]?.child.kill('SIGCONT');
      continue;
    }
    const killAndRestart = async (index: number) => {
      const { child } = processes[index]!;
      child.kill('SIGKILL');
      await once(child, 'exit');
      processes[index] = startProcess(index);
    };
    await Promise.all((round % 10 === 4 ? [0, 1, 2] : [victim]).map(killAndRestart));
  }
  isLoaded = false;
  await Promise.all(processes.map(({ loaded }) => loaded));

  for (const { ask } of processes) {
    const jobs: typeof acknowledged = await vi.waitFor(
      async () => JSON.parse((await ask('list')) ?? ''),
      60_000,
    );
    expect(acknowledged.filter(({ id, body }) => jobs[id - 1]?.body !== body)).toEqual([]);
    expect(new Set(jobs.map(({ body }) => body)).size).toBe(jobs.length);
  }
});
