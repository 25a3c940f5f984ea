/** Builds a lab solution with the adapter in a temporary folder, and runs the adapter's probe. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { InputError, parseInput } from '../../support/input-error.ts';
import { withWriteErrors } from '../files.ts';
import { VIOLATION_LINE } from './cause.ts';
import { assertRecentGo, compile, MAX_SHOWN_LINES, PROGRAM, printOutput } from './compile.ts';
import type { Solution } from './solution.ts';

/** The adapter reports a stuck solution much sooner. This limit is for code that hangs while it is loaded. */
const PROBE_TIMEOUT_MS = 120_000;

/**
 * The shell command that starts the server. The environment variable SYNOD_LAB names the temporary folder,
 * so that reports are the same in each run.
 */
export const SERVER_COMMAND = '"$SYNOD_LAB/server"';
/** Starts the server in the adapter's mode for walks. See src/lab-adapter/walks.go. */
export const WALK_COMMAND = `SYNOD_LAB_WALK=on ${SERVER_COMMAND}`;
/** The mode for walks in which no two runs share a state. It is slower, but works with any hidden state. */
export const EXACT_WALK_COMMAND = `SYNOD_LAB_HISTORY=exact ${WALK_COMMAND}`;

/**
 * Returns the script behind `SERVER_COMMAND`. The adapter responds on file descriptor 3. The solution's own output is
 * dropped unless an argument names a file for it, and any log files that it creates stay out of the way.
 */
const renderServerScript = (settings: string) => `#!/bin/sh
export ${settings}
cd "$SYNOD_LAB" || exit
if [ -n "$1" ]; then exec ./${PROGRAM} 3>&1 >>"$1" 2>&1; fi
exec ./${PROGRAM} 3>&1 >/dev/null
`;

/** The exit statuses with which a shell says that it cannot execute a program, or cannot find it. */
const SHELL_FAILURES: readonly (number | null)[] = [126, 127];

/** What the adapter has learned from a run without failures. See src/lab-adapter/probe.go. */
const ProbeSummary = z.object({
  log: z.string(),
  commit: z.string(),
  persists: z.boolean(),
  abandonsCalls: z.boolean(),
  needsHeartbeatReplies: z.boolean(),
  forbidsRepeats: z.boolean(),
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
  const switches = { CRASHES: allowCrashes, QUICK: isQuick, COND_INSTALL: mayCallCondInstall(solution) };
  const settings = Object.entries(switches)
    .map(([name, isOn]) => `SYNOD_LAB_${name}=${isOn ? 'on' : 'off'}`)
    .join(' ');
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

/** Some solutions keep CondInstallSnapshot from an earlier year, although their tester no longer calls it. */
function mayCallCondInstall({ sources }: Solution): boolean {
  const tester = [...sources.values()].find((text) => /^func \(.*\) applierSnap\(/m.test(text));
  return tester?.includes('.CondInstallSnapshot(') ?? true;
}

function runProbe(solution: Solution, buildFolder: string, assertNoProblem: () => void): ProbeSummary {
  const logFile = join(buildFolder, 'probe.log');
  const { error, status, stdout } = spawnSync(join(buildFolder, 'server'), [logFile], {
    env: { ...process.env, SYNOD_LAB_DESCRIBE: 'on' },
    encoding: 'utf8',
    timeout: PROBE_TIMEOUT_MS,
  });
  assertNoProblem();
  if (status === 0 && stdout)
    return parseInput(
      ProbeSummary,
      JSON.parse(stdout),
      (path) =>
        `the adapter in ${solution.folder} does not fit this Synod, so move its folder away: ${path.join('.')}`,
    );

  const errorCode = (error as NodeJS.ErrnoException | undefined)?.code;
  if (errorCode === 'ETIMEDOUT')
    throw new InputError(
      `${solution.folder}: no verdict, because the adapter's first run takes more than ${PROBE_TIMEOUT_MS / 1000} seconds`,
    );
  if (error || SHELL_FAILURES.includes(status))
    throw new InputError(
      `the adapter could not be started (${errorCode ?? `exit status ${status}`}), which is no fault of the solution. It needs /bin/sh, and the permission to execute new files in ${tmpdir()}: check your umask, or name another folder in TMPDIR`,
    );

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
    `${solution.folder}: the solution ends in a run without failures, with the output above: make it pass the lab's first tests. If they pass, the limit is the adapter's, which for example runs the solution in an empty temporary folder`,
  );
}
