import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The commits of the releases up to 0.10.0, oldest first. Each has its files in `fixtures/released`. */
export const RELEASED_COMMITS = [
  '50f0789',
  '0c6d19c',
  '53038f0',
  '1d98376',
  '0bf596a',
  '03144a9',
  '1b0eff8',
  'e6a2ce4',
  '1a1ad63',
  '7f97aaa',
  '9122589',
  'b889eaf',
  '6117678',
] as const;

/** Returns the commit of a release, and those of all later releases. */
export function releasesSince(commit: (typeof RELEASED_COMMITS)[number]): string[] {
  return RELEASED_COMMITS.slice(RELEASED_COMMITS.indexOf(commit));
}

export function fixturePath(...segments: string[]): string {
  return join(fileURLToPath(new URL('fixtures', import.meta.url)), ...segments);
}
