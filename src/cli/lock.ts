/**
 * Reads and writes lock files (`--lock`). A lock file records the responses of external programs and the
 * verdict, so that a later check can skip the search while the responses are unchanged.
 *
 * The file has two lines of JSON. The first is a header, with the format and the SHA-256 of the second line.
 * The second is the content.
 */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { z } from 'zod';
import type { Report } from '../../model-check/index.ts';
import {
  createLock,
  describeChangedResponses,
  type Lock,
  type LockableCheck,
  restoreResult,
  staleReason,
} from '../conformance/programs/lock/lock.ts';
import type { ConformanceResult } from '../conformance/programs/plan/stage.ts';
import { InputError } from '../support/input-error.ts';
import { tryParseJson } from '../support/json.ts';
import { readText } from '../support/read-input.ts';
import { computeCodeDigest, readSynodVersion } from '../version.ts';
import { writeOutputOrExplain } from './files.ts';

const FORMAT = 'synod-lock/1';
const LockHeader = z.strictObject({ format: z.literal(FORMAT), sha256: z.string() });

type CheckResult = Omit<ConformanceResult, 'roles'>;

/**
 * Checks external programs, reusing the verdict in the lock file if their responses are unchanged. Otherwise
 * runs the full check, and writes a new lock file if the verdict is `holds`.
 *
 * @param path the lock file, or undefined to check without a lock file
 */
export const checkWithLock = (path: string | undefined, check: LockableCheck): Promise<CheckResult> =>
  checkPartsWithLock(path, (runPart) => runPart(check));

/** Works like `checkWithLock` for a check that has several parts. The file has one lock for each part. */
export async function checkPartsWithLock<Result extends CheckResult>(
  path: string | undefined,
  runParts: (runPart: (check: LockableCheck) => Promise<CheckResult>) => Promise<Result>,
): Promise<Result> {
  if (path === undefined) return await runParts(({ check }) => check());

  const content = readLock(path);
  const stored = [content].flat();
  const locks: (Lock | undefined)[] = [];
  const result = await runParts(async (check) => {
    const part = await checkPart(check, typeof content === 'string' ? content : stored[locks.length]);
    locks.push(part.lock);
    return part.result;
  });
  if (locks.every((lock, index) => lock !== undefined && lock === stored[index])) return result;
  // A limit may end a check between two parts that hold.
  const isFinished = result.report.stopped === null || result.report.failedByWarnings;
  const text = isFinished && locks.every((lock) => lock !== undefined) ? serializeLocks(locks) : undefined;
  writeOutputOrExplain(path, text, 'verdict that holds');
  return result;
}

/** Returns the result with its lock, which is undefined unless the check has finished with the verdict `holds`. */
async function checkPart(
  { checkInputs, formatter, check, confirm }: LockableCheck,
  lock: Lock | string | undefined,
): Promise<{ result: CheckResult; lock: Lock | undefined }> {
  // A lock file is ignored if it is damaged, or was written by other code or for other `checkInputs`, which
  // are the bounds and the selected properties.
  const checkerVersion = `${readSynodVersion()} ${computeCodeDigest()}`;
  const ignoreReason =
    typeof lock === 'string' ? lock : lock && staleReason(lock, checkerVersion, checkInputs);
  const usableLock = typeof lock === 'string' || ignoreReason !== undefined ? undefined : lock;
  const confirmation = usableLock && (await confirm(usableLock));
  if (confirmation) return { result: restoreResult(usableLock, confirmation), lock: usableLock };

  const result = await check();
  // If there was a lock file, the report says why its verdict could not be reused.
  const changed = usableLock ? describeChangedResponses(usableLock, result.roles, formatter) : [];
  const lockStatus: Report['lock'] = {
    unchanged: false,
    ...(ignoreReason === undefined ? {} : { reason: ignoreReason }),
    changed,
  };
  return {
    result: { ...result, report: lock ? { ...result.report, lock: lockStatus } : result.report },
    lock: createLock(checkerVersion, checkInputs, result),
  };
}

/**
 * Reads a lock file.
 *
 * @returns the file's content; undefined if the file is missing or empty; or, if the content is damaged, a
 *   string that says so
 * @throws InputError if the file is not a lock file, so that it will not be overwritten
 */
function readLock(path: string): Lock | Lock[] | string | undefined {
  if (!existsSync(path)) return undefined;
  const [headerLine = '', contentLine = ''] = readText(path, 'a lock file').split('\n');
  if (headerLine === '') return undefined;
  const header = LockHeader.safeParse(tryParseJson(headerLine));
  if (!header.success)
    throw new InputError(`${path} is not a lock file: name a file written by --lock, or a new file`);
  const text = contentLine.trimEnd();
  return header.data.sha256 === sha256Hex(text)
    ? (JSON.parse(text) as Lock | Lock[])
    : 'it was edited or truncated';
}

function serializeLocks(locks: readonly Lock[]): string {
  const text = JSON.stringify(locks.length === 1 ? locks[0] : locks);
  return `${JSON.stringify({ format: FORMAT, sha256: sha256Hex(text) })}\n${text}\n`;
}

const sha256Hex = (text: string) => createHash('sha256').update(text).digest('hex');
