/** The job queue of store/docs/your-own-server.md, as three processes under load in a project that has installed the package. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, vi } from 'vitest';
import { root, temporaryFolder } from '../../../test/cli/run.ts';
import { freePorts } from '../../../test/ports.ts';

export const readExample = (name: string) =>
  readFileSync(join(root, 'docs/examples/job-queue', name), 'utf8');

/**
 * @param firstRelease the folder of the package with which the nodes start
 * @param settings the settings that are added to the guide's program
 */
export async function startJobQueue(firstRelease: string, settings = {}) {
  const projects = [0, 1, 2].map(() => temporaryFolder());
  const ports = await freePorts(3);
  const program = readExample('cluster.mjs')
    .replace(/710(\d)/g, (_, digit) => `${ports[digit - 1]}`)
    .replace('  id,', `  id, settings: ${JSON.stringify(settings)},`);
  for (const project of projects) {
    mkdirSync(join(project, 'node_modules'));
    writeFileSync(join(project, 'queue.mjs'), readExample('queue.mjs'));
    writeFileSync(join(project, 'cluster.mjs'), program);
  }

  const acknowledged: { id: number; body: string }[] = [];
  let sent = 0;
  let isLoaded = true;
  let warnings = '';
  function startProcess(index: number, release: string, ...flags: string[]) {
    const cwd = projects[index] as string;
    rmSync(join(cwd, 'node_modules/synod'), { force: true });
    symlinkSync(release, join(cwd, 'node_modules/synod'), 'junction');
    const env = { QUEUE_KEY: 'a key of the tests' };
    const child = spawn(process.execPath, ['cluster.mjs', `n${index + 1}`, ...flags], { cwd, env });
    onTestFinished(() => void child.kill('SIGKILL'));
    child.stdin.on('error', () => {});
    child.stderr.on('data', (text) => (warnings += text));
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    const ask = async (line: string): Promise<string | undefined> => {
      child.stdin.write(`${line}\n`);
      return (await lines.next()).value;
    };
    let count = 0;
    const load = async () => {
      for (let reply: string | undefined = ''; isLoaded && reply !== undefined;) {
        const body = `job ${sent++}`;
        reply = await ask(`add ${body}`);
        if (Number(reply) > 0) count = acknowledged.push({ id: Number(reply), body });
      }
    };
    const makesProgress = () => expect.poll(() => count).toBeGreaterThan(acknowledged.length + 5);
    const waitForJobs = (): Promise<{ body: string; priority?: number }[]> =>
      vi.waitFor(async () => JSON.parse((await ask('list')) ?? ''), 60_000);
    return { child, ask, makesProgress, waitForJobs, loaded: load() };
  }

  const processes = [0, 1, 2].map((index) => startProcess(index, firstRelease, '--first-start'));
  const kill = async (index: number) => {
    const { child } = processes[index]!;
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
  const restart = (index: number, release = firstRelease) => {
    processes[index] = startProcess(index, release);
  };
  /** Waits until a node has acknowledged at least 25 more commands. */
  const serve = async (index: number) => {
    for (let round = 0; round < 5; round++) await processes[index]!.makesProgress();
  };
  return {
    processes,
    kill,
    restart,
    serve,
    async makesProgress() {
      for (const { makesProgress } of processes) await makesProgress();
    },
    async killAndRestart(index: number, release = firstRelease) {
      await kill(index);
      restart(index, release);
    },
    /** Restarts a node with another machine, after the other nodes have gone on without it. */
    async deploy(index: number, machineSource: string, release = firstRelease) {
      await kill(index);
      await serve((index + 1) % 3);
      writeFileSync(join(projects[index]!, 'new.mjs'), machineSource);
      writeFileSync(join(projects[index]!, 'cluster.mjs'), program.replace('./queue.mjs', './new.mjs'));
      restart(index, release);
    },
    getWarnings: () => warnings,
    /** Ends the load, and checks that every node has each acknowledged job once. */
    async expectAllJobs({ mayDiffer = false } = {}) {
      isLoaded = false;
      await Promise.all(processes.map(({ loaded }) => loaded));
      for (const { waitForJobs } of processes) {
        const jobs = await waitForJobs();
        expect(acknowledged.filter(({ id, body }) => jobs[id - 1]?.body !== body)).toEqual([]);
        expect(new Set(jobs.map(({ body }) => body)).size).toBe(jobs.length);
      }
      if (!mayDiffer) expect(warnings).not.toMatch(/differ|deterministic/);
    },
  };
}
