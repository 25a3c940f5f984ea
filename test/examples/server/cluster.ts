/** Runs examples/server as processes, with or without a planted mistake. */
import { cpSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'rolldown';
import { expect, onTestFinished } from 'vitest';
import type { LogMessage } from '../../../spec/index.ts';
import { root, start, temporaryFolder } from '../../cli/run.ts';
import { freePorts } from '../../ports.ts';

export type Mistake = readonly [file: string, from: string | RegExp, to: string];
export type Cluster = Awaited<ReturnType<typeof createCluster>>;

/** A bundle starts several times faster than the sources, and the tests start many processes. */
async function bundleExample(folder: string, mistake?: Mistake): Promise<void> {
  cpSync(join(root, 'examples/server'), folder, { recursive: true });
  if (mistake) {
    const [file, from, to] = mistake;
    const code = readFileSync(join(folder, file), 'utf8');
    expect(code).toMatch(from);
    writeFileSync(join(folder, file), code.replace(from, to));
  }
  await build({
    input: [join(folder, 'server.ts'), join(folder, 'client.ts')],
    platform: 'node',
    resolve: { alias: { 'synod/spec': join(root, 'spec/index.ts') } },
    treeshake: { moduleSideEffects: (path) => !path.startsWith(join(root, 'spec')) },
    output: { dir: folder, entryFileNames: '[name].mjs', chunkFileNames: '[name].mjs' },
  });
}

function runNode(...args: string[]) {
  const { child, ended } = start([process.execPath, ...args]);
  const lines: string[] = [];
  createInterface(child.stdout!).on('line', (line) => lines.push(line));
  const kill = async () => {
    child.kill('SIGKILL');
    await ended;
  };
  onTestFinished(kill);
  return {
    lines,
    ended,
    kill,
    /** Returns the index of the first printed line that contains the text. */
    async waitFor(text: string): Promise<number> {
      const find = () => lines.findIndex((line) => line.includes(text));
      await expect.poll(find, { message: text }).not.toBe(-1);
      return find();
    },
    listSent: (): LogMessage[] =>
      lines.filter((line) => line.startsWith('sent ')).map((line) => JSON.parse(line.slice('sent '.length))),
  };
}

export async function createCluster(size: number, mistake?: Mistake) {
  const folder = temporaryFolder();
  await bundleExample(folder, mistake);
  const ports = await freePorts(size);
  const spy = join(root, 'test/examples/server/spy.mjs');
  const fileOf = (id: number) => join(folder, `${id}.jsonl`);
  const spawnServer = (
    id: number,
    flags = statSync(fileOf(id), { throwIfNoEntry: false })?.size ? [] : ['--first-start'],
  ) => runNode('--import', spy, join(folder, 'server.mjs'), ports.join(), `${id}`, folder, ...flags);
  const spawnClient = (operations: readonly string[]) =>
    runNode(join(folder, 'client.mjs'), ports.join(), ...operations);
  return {
    fileOf,
    spawnServer,
    spawnClient,
    async startServer(id: number) {
      const server = spawnServer(id);
      await server.waitFor('listens');
      return server;
    },
    /** Returns the client's line for the last operation. */
    async submit(...operations: string[]): Promise<string | undefined> {
      const client = spawnClient(operations);
      expect(await client.ended).toMatchObject({ status: 0 });
      return client.lines.at(-1);
    },
    /** Resolves once server 1 has read the data and has closed the connection. */
    sendToFirst(data: string | Buffer): Promise<unknown> {
      const socket = connect(ports[0]!, '127.0.0.1').on('error', () => {});
      return new Promise((resolve) => socket.resume().end(data).on('close', resolve));
    },
  };
}
