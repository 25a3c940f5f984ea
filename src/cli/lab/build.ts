/**
 * Builds a lab solution with the adapter, and runs the adapter's probe. The build never writes to the
 * student's folder: Go's option `-overlay` supplies the files that are missing or have to differ.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { InputError } from '../../input-error.ts';
import { withWriteErrors } from '../files.ts';
import { printToStderr } from '../report/terminal.ts';
import { ADAPTER_FOLDER, isInstalled, listChangedFiles, renderAdapter } from './adapter.ts';
import { VIOLATION_LINE } from './cause.ts';
import type { Solution } from './solution.ts';

/** The package testing/synctest, whose fake clock the adapter needs, came with Go 1.25. */
const MIN_GO_MINOR_VERSION = 25;
const MAX_SHOWN_LINES = 20;
/** The adapter reports a stuck solution much sooner. This limit is for code that hangs while it is loaded. */
const PROBE_TIMEOUT_MS = 120_000;

/**
 * The shell command that starts the server. The environment variable SYNOD_LAB names the temporary folder,
 * so that reports and lock files are the same in each run.
 */
export const SERVER_COMMAND = '"$SYNOD_LAB/server"';

/**
 * Returns the script behind `SERVER_COMMAND`. The adapter responds on file descriptor 3. The solution's own output is
 * dropped unless an argument names a file for it, and any log files that it creates stay out of the way.
 */
const renderServerScript = (settings: string) => `#!/bin/sh
export ${settings}
cd "$SYNOD_LAB" || exit
if [ -n "$1" ]; then exec ./raft.test 3>&1 >>"$1" 2>&1; fi
exec ./raft.test 3>&1 >/dev/null
`;

/** Matches the switch of the lab's DPrintf: `const Debug = false`, or `const Debug = 0` in 2020. */
const DEBUG_SWITCH = /^((?:const|var) +debug(?: +\w+)? *= *|\tDebug *= *(?=false))(false|0)\b(?!\.)/gim;

/**
 * Matches the calls whose duration the build makes one nanosecond longer. A real timer is always late, but the
 * fake clock is exact, so a loop that sleeps until a deadline has passed would spin at the deadline forever.
 */
const TIMER_START = /\btime\.(?:Sleep|After)\((?!\))/g;

/** What the adapter has learned from a run without failures. See examples/go/lab/probe.go. */
const ProbeSummary = z.object({
  log: z.string(),
  commit: z.string(),
  persists: z.boolean(),
  abandonsCalls: z.boolean(),
  unread: z.array(z.string()),
  withoutSnapshots: z.string(),
});
export type ProbeSummary = z.infer<typeof ProbeSummary>;

export interface BuildOptions {
  /** Whether to build the solution with its constant `Debug` switched on. */
  readonly enableDebug: boolean;
  readonly allowCrashes: boolean;
  /** Whether the adapter explores fewer orders of replies and fewer snapshots, which saves many states. */
  readonly isQuick: boolean;
}

export interface BuiltServer {
  /** The temporary folder, in which the server runs. */
  readonly folder: string;
  readonly probe: ProbeSummary;
  /** @throws InputError if a process of the adapter has ended because it cannot check the solution */
  assertNoProblem(): void;
}

/** Builds the server, and calls `use`, during which `SERVER_COMMAND` works. */
export async function withBuiltServer<T>(
  solution: Solution,
  { enableDebug, allowCrashes, isQuick }: BuildOptions,
  use: (server: BuiltServer) => Promise<T>,
): Promise<T> {
  assertRecentGo(solution);
  const folder = withWriteErrors(tmpdir(), () => mkdtempSync(join(tmpdir(), 'synod-lab-')));
  const assertNoProblem = () => {
    const file = join(folder, 'problem.txt');
    if (existsSync(file)) throw new InputError(`${solution.folder}: ${readFileSync(file, 'utf8')}`);
  };
  const settings = `SYNOD_LAB_CRASHES=${allowCrashes ? 'on' : 'off'} SYNOD_LAB_QUICK=${isQuick ? 'on' : 'off'}`;
  process.env['SYNOD_LAB'] = folder;
  try {
    compile(solution, folder, enableDebug);
    writeFileSync(join(folder, 'server'), renderServerScript(settings), { mode: 0o700 });
    return await use({ folder, probe: runProbe(solution, folder, assertNoProblem), assertNoProblem });
  } finally {
    delete process.env['SYNOD_LAB'];
    rmSync(folder, { recursive: true, force: true });
  }
}

function assertRecentGo({ realFolder }: Solution): void {
  const needed = `Go 1.${MIN_GO_MINOR_VERSION} or later (https://go.dev/dl/)`;
  const { error, stdout, stderr } = spawnSync('go', ['version'], { cwd: realFolder, encoding: 'utf8' });
  if (error) throw new InputError(`cannot run go: install ${needed}, and add it to the PATH`);
  const [version, minor] = /\bgo1\.(\d+)\S*/.exec(stdout) ?? [];
  if (version === undefined) throw new InputError(`go version failed: ${stderr.trim() || stdout.trim()}`);
  if (Number(minor) < MIN_GO_MINOR_VERSION)
    throw new InputError(
      `the go on the PATH is ${version}: expected ${needed}, for the fake clock of testing/synctest. Your go.mod can stay as it is`,
    );
}

/** Returns the files that the build sees in addition to those on disk or in their place, by their paths. */
function listOverlayFiles(solution: Solution, enableDebug: boolean): Map<string, string> {
  const { realFolder, importStyle, sources } = solution;
  const files = new Map<string, string>();
  if (!isInstalled(solution))
    for (const [name, text] of renderAdapter(solution))
      files.set(join(realFolder, ADAPTER_FOLDER, name), text);
  // The lab's own go.mod has this version. From 1.22 on, a loop variable would mean something else.
  if (importStyle.kind === 'missing-module')
    files.set(join(importStyle.folder, 'go.mod'), `module ${JSON.stringify(importStyle.name)}\n\ngo 1.15\n`);
  for (const [name, text] of sources) {
    let edited = text.replace(TIMER_START, '$&1+');
    if (enableDebug)
      edited = edited.replace(DEBUG_SWITCH, (_, start, value) => start + (value === '0' ? '1' : 'true'));
    if (edited !== text) files.set(join(realFolder, name), edited);
  }
  return files;
}

function getGoEnvironment({ importStyle }: Solution, buildFolder: string): NodeJS.ProcessEnv {
  switch (importStyle.kind) {
    case 'gopath':
      return { GO111MODULE: 'off', GOPATH: importStyle.folder };
    // Go refuses relative imports inside a GOPATH.
    case 'relative':
      return { GO111MODULE: 'off', GOPATH: buildFolder };
    default:
      return { GO111MODULE: 'on' };
  }
}

function compile(solution: Solution, buildFolder: string, enableDebug: boolean): void {
  const replacements = [...listOverlayFiles(solution, enableDebug)].map(([path, text], index) => {
    const copy = join(buildFolder, `overlay-${index}.go`);
    writeFileSync(copy, text);
    return [path, copy] as const;
  });
  const overlay = join(buildFolder, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replacements) }));

  const program = join(buildFolder, 'raft.test');
  const { status, stderr } = spawnSync(
    'go',
    ['test', '-c', '-vet=off', '-ldflags=-w', '-overlay', overlay, '-o', program, `./${ADAPTER_FOLDER}`],
    {
      cwd: solution.realFolder,
      env: { ...process.env, ...getGoEnvironment(solution, buildFolder) },
      encoding: 'utf8',
    },
  );
  if (status === 0 && existsSync(program)) return;
  // Go names the copy in which it has found an error, but the student knows only the original.
  printOutput(replacements.reduce((text, [path, copy]) => text.replaceAll(copy, () => path), stderr));
  const adapterHint =
    isInstalled(solution) && (status === 0 || listChangedFiles(solution).length > 0)
      ? `, or delete ${join(solution.folder, ADAPTER_FOLDER)}, which is not this version's adapter`
      : '';
  throw new InputError(`${solution.folder} does not compile: fix the errors above${adapterHint}`);
}

function runProbe(solution: Solution, buildFolder: string, assertNoProblem: () => void): ProbeSummary {
  const logFile = join(buildFolder, 'probe.log');
  const { status, stdout } = spawnSync(join(buildFolder, 'server'), [logFile], {
    env: { ...process.env, SYNOD_LAB_DESCRIBE: 'on' },
    encoding: 'utf8',
    timeout: PROBE_TIMEOUT_MS,
  });
  assertNoProblem();
  if (status === 0 && stdout !== '') return ProbeSummary.parse(JSON.parse(stdout));

  // The message of a panic or of log.Fatal comes after the solution's logging.
  const lines = existsSync(logFile) ? readFileSync(logFile, 'utf8').trimEnd().split('\n') : [];
  const violation = VIOLATION_LINE.exec(lines.at(-1) ?? '')?.[1];
  if (violation !== undefined)
    throw new InputError(
      `${solution.folder}: ${violation}, in a run without failures: make the solution pass the lab's first tests`,
    );
  const panicIndex = lines.findIndex((line) => /^(panic|fatal error): /.test(line));
  printOutput(lines.slice(panicIndex < 0 ? -MAX_SHOWN_LINES : panicIndex).join('\n'));
  throw new InputError(
    `${solution.folder}: the solution ends in a run without failures, with the output above: make it pass the lab's first tests`,
  );
}

function printOutput(text: string): void {
  const lines = text.trimEnd().replaceAll('\t', '    ').split('\n');
  if (text.trim() !== '') printToStderr(...lines.slice(0, MAX_SHOWN_LINES));
}
