/** Runs the commands that the pages show. */
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { folderForAll, root, start, synodOnPath } from '../cli/run.ts';

/** A folder that looks like the checkout, so that what a command writes does not end up there. */
export function lookAlike(folder = folderForAll()): string {
  for (const name of readdirSync(root)) {
    if (name !== '.git') symlinkSync(join(root, name), join(folder, name));
  }
  return folder;
}

/** Runs a command in a shell, and returns the lines of both its outputs. */
export async function runInShell(command: string, folder: string) {
  const { status, stdout } = await start(['sh', '-c', `exec 2>&1; ${command}`], {
    cwd: folder,
    env: { PATH: synodOnPath(folder), NO_COLOR: '1' },
  }).ended;
  // npm warns of its own configuration.
  return {
    status,
    lines: stdout
      .trimEnd()
      .split('\n')
      .filter((line) => !line.startsWith('npm warn ')),
  };
}
