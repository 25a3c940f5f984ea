/**
 * A *part* is the temporary file of a backup. Other backups may be writing to the same folder, or may have been killed.
 * `write-file-atomic` would neither stream the content, nor sync the folder, nor remove the part of a killed backup.
 */
import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { syncFolder } from '../../../../src/support/sync-folder.ts';

/** The name has the ID of the writing process. It omits the name of the backup, which may be as long as a name can be. */
const PART_NAME = /^synod-(\d+)-[0-9a-f]{8}\.part$/;

/**
 * Replaces a file atomically and durably. `write` fills an empty part, which it must open with the flag `r+`. A backup in
 * another thread or container cannot tell that this one is running, and may remove the part; `write` then runs again.
 */
export async function replaceThroughPart<Result>(
  file: string,
  write: (part: string) => Result | Promise<Result>,
): Promise<Result> {
  const folder = dirname(file);
  removeAbandonedParts(folder);
  for (;;) {
    const part = join(folder, `synod-${process.pid}-${randomBytes(4).toString('hex')}.part`);
    const descriptor = openSync(part, 'wx', 0o600);
    let result: Result;
    try {
      try {
        result = await write(part);
        fsyncSync(descriptor);
      } finally {
        closeSync(descriptor);
      }
      renameSync(part, file);
    } catch (error) {
      if (!existsSync(part)) continue;
      rmSync(part, { force: true });
      throw error;
    }
    syncFolder(folder);
    return result;
  }
}

function removeAbandonedParts(folder: string): void {
  // A drop box may be unreadable, and a part may belong to another user. Neither must stop the backup.
  ignoreErrors(() => {
    for (const name of readdirSync(folder)) {
      const writer = PART_NAME.exec(name)?.[1];
      if (writer && !isAnotherRunningProcess(Number(writer))) ignoreErrors(() => rmSync(join(folder, name)));
    }
  });
}

/** In a container, each process may have the same ID as its killed predecessor. */
function isAnotherRunningProcess(pid: number): boolean {
  try {
    return pid !== process.pid && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function ignoreErrors(action: () => void): void {
  try {
    action();
  } catch {
    // The caller says why the error is harmless.
  }
}
