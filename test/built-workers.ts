/**
 * Worker threads and processes that tests start by the hundred come from the bundle of test/before-all.ts: from their sources, each would first load a
 * TypeScript loader and its own modules, which takes longer than most of them work.
 */
import processes, { type ForkOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import threads, { type WorkerOptions } from 'node:worker_threads';

/** Not the realm's worker: the module that it loads may be TypeScript. */
const BUILT = /\/src\/.*\/((?:child|check|suite|history|raft-walk|log-walk)-worker)\.ts$/;
const folder = join(tmpdir(), 'package/dist/cli');

class BuiltWorker extends threads.Worker {
  constructor(file: string | URL, options: WorkerOptions = {}) {
    const name = BUILT.exec(String(file))?.[1];
    super(name ? join(folder, `${name}.js`) : file, name ? { ...options, execArgv: [] } : options);
  }
}

// This runs before each file, and files share a process.
if (threads.Worker.name !== BuiltWorker.name) {
  threads.Worker = BuiltWorker;
  const { fork } = processes;
  processes.fork = ((file: string | URL, args: string[], options: ForkOptions) => {
    const name = BUILT.exec(String(file))?.[1];
    return name
      ? fork(join(folder, `${name}.js`), args, { ...options, execArgv: [] })
      : fork(file, args, options);
  }) as typeof fork;
  syncBuiltinESMExports();
}
