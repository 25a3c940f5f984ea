import { readFileSync, writeFileSync } from 'node:fs';

const root = new URL('../', import.meta.url);

/** The contents of a generated file; empty if it does not exist. */
export function existing(path: string): string {
  try {
    return readFileSync(new URL(path, root), 'utf8');
  } catch {
    return '';
  }
}

/** Writes a generated file, by its path in the repository; with --check, fails if it is stale instead. */
export function writeOrCheck(path: string, text: string, script: string, detail = ''): void {
  if (!process.argv.includes('--check')) writeFileSync(new URL(path, root), text);
  else if (text !== existing(path)) {
    console.error(`${path} is stale${detail}: npm run ${script} regenerates it`);
    process.exitCode = 1;
  }
}
