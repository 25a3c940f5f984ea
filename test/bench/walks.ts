/** The part of the benchmark that compares walks of external servers with a bare loop of the same calls. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SimulationReport } from '../../model-check/walks/simulation-report.ts';
import { measuredEnvironment, timed } from './native.ts';
import type { WalkTiming } from './results.ts';
import type { Setup } from './setup.ts';

export interface WalkSample {
  /** The name that `--only` selects. */
  readonly name: string;
  readonly system: 'raft' | 'multi-paxos';
  readonly interpreter: string;
  /** The server's path in the repository. */
  readonly file: string;
  readonly walks: number;
}

export const walkSamples: readonly WalkSample[] = [
  {
    name: 'node-server',
    system: 'raft',
    interpreter: 'node',
    file: 'test/conformance/raft/servers/server.mjs',
    walks: 40,
  },
  {
    name: 'python-server',
    system: 'raft',
    interpreter: 'python3',
    file: 'examples/python/raft.py',
    walks: 40,
  },
  {
    name: 'multi-paxos-server',
    system: 'multi-paxos',
    interpreter: 'node',
    file: 'docs/examples/multi-paxos-server.mjs',
    walks: 1200,
  },
];

export const smallestWalkSamples: readonly WalkSample[] = walkSamples.map((sample) => ({
  ...sample,
  walks: 2,
}));

const EXIT_INCOMPLETE = 3;
const quoteForShell = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/**
 * Records the calls of the walks once, and then times the walks and the bare loop in turns. The times are elapsed
 * times, because the operating system does not add the processor time of a killed server to that of Synod.
 */
export async function measureWalks(
  { name, system, interpreter, file, walks }: WalkSample,
  setup: Setup,
  say: (line: string) => void,
): Promise<WalkTiming> {
  const server = `${interpreter} ${quoteForShell(fileURLToPath(new URL(`../../${file}`, import.meta.url)))}`;
  const recordings = mkdtempSync(join(setup.folder, 'calls-'));
  // Synod starts several processes, and `$$` gives each its own file.
  const recorded = await takeWalks(system, `tee ${quoteForShell(recordings)}/$$ | ${server}`, walks, setup);
  const callsByProcess = readdirSync(recordings).map((pid) =>
    readFileSync(join(recordings, pid), 'utf8').split('\n').slice(0, -1),
  );

  const synodSeconds: number[] = [];
  const bareSeconds: number[] = [];
  for (let round = 1; round <= setup.times; round++) {
    const { steps, seconds } = await takeWalks(system, server, walks, setup);
    if (steps !== recorded.steps)
      throw new Error(`${name}: ${steps} steps: expected ${recorded.steps}, as recorded`);
    let bare = 0;
    for (const calls of callsByProcess) bare += await timeBareLoop(server, calls, setup.folder);
    synodSeconds.push(seconds);
    bareSeconds.push(bare);
    say(`${round}/${setup.times}  ${name}: ${seconds.toFixed(2)} s, bare loop: ${bare.toFixed(2)} s`);
  }
  return { run: setup.id, name, file, walks, calls: callsByProcess.flat().length, synodSeconds, bareSeconds };
}

async function takeWalks(
  system: WalkSample['system'],
  server: string,
  walks: number,
  { timer, main }: Setup,
): Promise<{ steps: number; seconds: number }> {
  const options = [
    ...(system === 'raft' ? ['--random-walks', '--episodes'] : []),
    '--walks',
    `${walks}`,
    '--workers',
    '1',
    '--json',
    '--quiet',
  ];
  const command = [process.execPath, main, 'check', system, '--server', server, ...options] as const;
  const { output, cost } = await timed(timer, command, EXIT_INCOMPLETE);
  const { walked, stepsTaken } = SimulationReport.parse(JSON.parse(output));
  if (walked !== walks) throw new Error(`${server}: ${walked} walks: expected ${walks}`);
  return { steps: stepsTaken, seconds: cost.wallSeconds };
}

/**
 * Starts a server, sends it one call at a time through named pipes, and returns the elapsed seconds.
 *
 * @throws Error unless the server responds to each call with the call's id
 */
export async function timeBareLoop(
  server: string,
  calls: readonly string[],
  folder: string,
): Promise<number> {
  const cwd = mkdtempSync(join(folder, 'pipes-'));
  execFileSync('mkfifo', ['calls', 'responses'], { cwd });
  const ids: unknown[] = calls.map((call) => JSON.parse(call).id);
  const buffer = Buffer.alloc(1 << 16);

  const startedAtMs = performance.now();
  const child = spawn(`${server} <calls >responses`, {
    cwd,
    env: measuredEnvironment(),
    shell: true,
    stdio: 'ignore',
  });
  const input = openSync(join(cwd, 'calls'), 'w');
  const output = openSync(join(cwd, 'responses'), 'r');
  try {
    for (const [index, call] of calls.entries()) {
      writeFileSync(input, `${call}\n`);
      let response = '';
      while (!response.endsWith('\n')) {
        const length = readSync(output, buffer);
        if (length === 0) throw new Error(`${server} has ended before it responded to call ${ids[index]}`);
        response += buffer.toString('utf8', 0, length);
      }
      const { id } = JSON.parse(response);
      if (id !== ids[index]) throw new Error(`${server}: a response with id ${id}: expected ${ids[index]}`);
    }
    return (performance.now() - startedAtMs) / 1000;
  } finally {
    closeSync(input);
    closeSync(output);
    await once(child, 'exit');
  }
}
