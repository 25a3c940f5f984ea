/** Reads the rows of test/claims.md: a claim, and the tests that back it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../cli/run.ts';

export interface ClaimRow {
  readonly claim: string;
  /** Paths from the root of the checkout. */
  readonly testFiles: readonly string[];
}

export function parseClaimRows(page: string): ClaimRow[] {
  return page
    .split('\n')
    .filter((line) => line.startsWith('|') && !/^\| (claim|---) \|/.test(line))
    .map((line) => {
      const [claim = '', tests = ''] = line
        .split('|')
        .slice(1)
        .map((cell) => cell.trim());
      const testFiles = [...tests.matchAll(/`([^`]+)`/g)].map(([, path = '']) =>
        path.startsWith('store/') ? path : `test/${path}`,
      );
      return { claim, testFiles };
    });
}

const page = readFileSync(join(root, 'test/claims.md'), 'utf8');

export const claimRows: readonly ClaimRow[] = parseClaimRows(page);

/** The `synod` commands that a claim quotes. */
export function quotedCommands({ claim }: ClaimRow): string[] {
  return [...claim.matchAll(/`(synod [^`]+)`/g)].map(([, command]) => command as string);
}
