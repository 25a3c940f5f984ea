/** Replaces a file in a user's folder, in which other processes may write at the same time, or may have been killed. */
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { replaceFile } from './replace-file.ts';

/** The name of a temporary file includes the ID of the process that writes it. */
const PART_NAME = /\.synod-(\d+)-[0-9a-f]{8}\.part$/;
/** The ending that 0.5.0 has added to the name of the target. */
const FORMER_PART_ENDING = /^\.[0-9a-f]{12}\.part$/;

export function replaceSharedFile(file: string, text: string): void {
  removeAbandonedParts(file);
  for (;;) {
    try {
      replaceFile(file, text, `${file}.synod-${process.pid}-${randomBytes(4).toString('hex')}.part`);
      return;
    } catch (error) {
      // A writer in another thread or container cannot tell that this one is running, and may have removed its part.
      const { code, syscall } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT' || syscall !== 'rename') throw error;
    }
  }
}

function removeAbandonedParts(file: string): void {
  const folder = dirname(file);
  // A drop box may be unreadable, and a part may belong to another user. Neither must stop the write.
  ignoreErrors(() => {
    for (const name of readdirSync(folder))
      if (isAbandonedPart(name, basename(file))) ignoreErrors(() => rmSync(join(folder, name)));
  });
}

/** The parts of other targets count too, because the name of a backup often has a date. */
function isAbandonedPart(name: string, target: string): boolean {
  const writer = PART_NAME.exec(name)?.[1];
  if (writer) return !isAnotherRunningProcess(Number(writer));
  return name.startsWith(target) && FORMER_PART_ENDING.test(name.slice(target.length));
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
