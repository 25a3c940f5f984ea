/**
 * Starts the external programs of a check, turns a program's misbehaviour at startup (`ProgramError`) into an
 * input error, and stops the programs. An `ExternalRole` (`role` below) stands for one program.
 */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { InputError, previewValue } from '../../support/input-error.ts';
import { ProgramError } from './protocol-client.ts';
import type { ExternalRole } from './role.ts';
import { splitQuotedStderr, withQuotedStderr } from './stderr.ts';

/**
 * Starts programs one after the other, and calls `use`. The programs are stopped even if `start` or `use`
 * throws.
 */
export async function startUseAndStop<Role extends Pick<ExternalRole, 'stop'>, T>(
  roles: Iterable<Role>,
  start: (role: Role) => void | Promise<void>,
  use: (roles: readonly Role[]) => Promise<T>,
): Promise<T> {
  const started: Role[] = [];
  try {
    for (const role of roles) {
      started.push(role);
      await start(role);
    }
    return await use(started);
  } finally {
    await Promise.all(started.map((role) => role.stop()));
  }
}

/**
 * Starts a program.
 *
 * @param origin the option or the actors for which the user gave the command, as a prefix for errors
 * @throws InputError if the program fails on its first call, `hello`, or on a call for an initial state
 */
export function startProgram(role: Pick<ExternalRole, 'name' | 'options' | 'start'>, origin: string): void {
  try {
    role.start();
  } catch (error) {
    throw explainFailedStart(role, origin, error);
  }
}

/** Returns the input error for a `ProgramError` at startup, and any other error as it is. */
export function explainFailedStart(
  { name, options, guide }: Pick<ExternalRole, 'name' | 'options'> & { readonly guide?: string },
  origin: string,
  error: unknown,
): unknown {
  if (!(error instanceof ProgramError)) return error;
  const { command, createTransport, createServer } = options;
  if (createTransport || createServer)
    return new InputError(`${command}, when initialized, ${error.message}`, { cause: error.cause });
  const page = guide ?? (name === 'server' ? 'your-own-raft.md' : 'your-own-implementation.md');
  const { failure, stderrLines } = splitQuotedStderr(error.message);
  const missing = findMissingFile(command, stderrLines);
  const advice = missing
    ? `${missing} was not found; the command runs in ${process.cwd()}`
    : (explainUnstartedFile(command, stderrLines) ??
      `expected a program that speaks the protocol of docs/${page}`);
  return new InputError(
    withQuotedStderr(`${origin}: ${previewValue(command)}: ${failure}: ${advice}`, stderrLines.join('\n')),
  );
}

/** Matches the ways in which shells, Node, Python, Go and Java say that a file or a command does not exist. */
const NOT_FOUND = /not found|not recognized|no such file|cannot find|unable to access/i;

/** Returns the last word of a command that is no file, and that the program's standard error reports as missing. */
function findMissingFile(command: string, stderrLines: readonly string[]): string | undefined {
  const complaints = stderrLines.filter((line) => NOT_FOUND.test(line));
  const complaintWords = new Set(complaints.flatMap(splitWords).map((word) => basename(word)));
  return splitWords(command).findLast((word) => complaintWords.has(basename(word)) && !existsSync(word));
}

/** Returns advice if the command starts with an existing file that the shell says it cannot find or run. */
function explainUnstartedFile(command: string, stderrLines: readonly string[]): string | undefined {
  const [file = ''] = splitWords(command);
  if (!existsSync(file)) return undefined;
  const hasComplaint = (text: string) => stderrLines.some((line) => line.endsWith(` ${file}: ${text}`));
  const advice = 'put its interpreter, such as node or python3, in front of it';
  if (hasComplaint('Permission denied')) return `${file} is not executable; ${advice}, or use chmod +x`;
  if (!hasComplaint('not found') && !hasComplaint('command not found')) return undefined;
  return file.includes('/')
    ? `the interpreter that ${file} names was not found`
    : `the shell does not look for ${file} in the current folder; ${advice}, or write ./${file}`;
}

/** A colon ends a word, unless the colon follows the letter of a drive. */
const splitWords = (text: string): string[] => text.match(/(?:[A-Za-z]:(?=[\\/]))?[^\s'":]+/g) ?? [];
