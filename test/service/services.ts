import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { assertService, type Service, type ServiceHost, type ServiceReport } from '../../src/index.ts';
import { assertService as checkService } from '../../src/service/check.ts';
import { root, temporaryFolder } from '../cli/run.ts';

// biome-ignore lint/suspicious/noExplicitAny: the tests change services at will
export type Any = any;

const FIXTURES = join(root, 'test/fixtures/services');

/** Node loads the fixtures itself, which is several times as fast as Vite's module runner. */
const load = (file: string): Any =>
  process.getBuiltinModule('node:module').createRequire(pathToFileURL(file))(file);

export const lockMutants: Record<string, [string, string, string][]> = load(
  join(FIXTURES, 'mutants.ts'),
).default;
export const createRegister: (mistake?: string) => Service = load(
  join(FIXTURES, 'register.ts'),
).createRegister;

export const createRaft: (options?: { hasLeases?: boolean; mistakes?: string[] }) => Service = load(
  join(FIXTURES, 'raft.ts'),
).createRaft;

export function createLocks(mutant?: string): Service {
  if (!mutant) return load(join(FIXTURES, 'locks.ts')).default;
  const folder = temporaryFolder();
  cpSync(FIXTURES, folder, { recursive: true });
  for (const [file, before, after] of lockMutants[mutant]!) {
    const parts = readFileSync(join(folder, file), 'utf8').split(before);
    if (parts.length !== 2) throw new Error(`${mutant} does not apply exactly once`);
    writeFileSync(join(folder, file), parts.join(after));
  }
  return load(join(folder, 'locks.ts')).default;
}

/** A durable counter on one server. `change` returns handlers that replace or extend those of the correct server. */
export function createCounter(change: (host: ServiceHost, server: Any) => object = () => ({})): Any {
  function start(host: ServiceHost) {
    const state = JSON.parse(host.disk.read() || '{"count":0,"sessions":{}}');
    const server = {
      receive() {},
      async request({ client, seq, input }: Any, reply: (output: number) => void) {
        if (input === 'add' && seq > (state.sessions[client]?.seq ?? 0)) {
          state.sessions[client] = { seq, output: ++state.count };
          host.disk.replace(JSON.stringify(state));
        }
        const output = input === 'add' ? state.sessions[client].output : state.count;
        await host.disk.sync();
        reply(output);
      },
    };
    return { ...server, ...change(host, server) };
  }
  const model = {
    state: { count: 0 },
    apply: (self: Any, input: string) => (input === 'add' ? ++self.count : self.count),
  };
  return { start, model, inputs: ['add', 'read'], servers: [1], runs: 30, quiet: true };
}

export const failureOf = (service: Any): Promise<Error & { report: ServiceReport }> =>
  assertService(service).then(
    () => Promise.reject(new Error('the sample has passed')),
    (error) => error,
  );

/** Returns the failure of the first failing run. Shortening and explaining that run would take most of a test's time. */
export const findViolation = (service: Any): Promise<Any> =>
  checkService(service, (_subject, _plan, failure) => Promise.reject(failure)).catch((failure) => failure);
