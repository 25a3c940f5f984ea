/** Runs the commands that the pages show. */
import { copyFileSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { folderForAll, linkPackage, root, start, synodOnPath } from '../cli/run.ts';

/** A folder that looks like the checkout, so that what a command writes does not end up there. */
export function lookAlike(folder = folderForAll()): string {
  for (const name of readdirSync(root)) {
    if (name !== '.git') symlinkSync(join(root, name), join(folder, name));
  }
  return folder;
}

/** A reader's project, which has Synod installed and one saved file of docs/examples. */
export function createProjectWith(example: string): string {
  const folder = folderForAll();
  linkPackage(folder);
  copyFileSync(join(root, 'docs/examples', example), join(folder, example));
  return folder;
}

/** Runs a command in a shell, and returns the lines of both its outputs. `npx synod` starts the build under test. */
export async function runInShell(command: string, folder: string) {
  const script = `exec 2>&1; ${command.replaceAll('npx synod ', 'synod ')}`;
  const { status, stdout } = await start(['sh', '-c', script], {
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
