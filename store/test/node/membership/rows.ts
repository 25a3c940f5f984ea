/** Runs a table of membership changes and kinds of trouble, with today's nodes and with those of the previous release. */
import { dirname } from 'node:path';
import { test } from 'vitest';
import { budget } from '../../../../test/budget.ts';
import { skipUnless } from '../../../../test/needs.ts';
import { buildRelease, hasHistory, RELEASES } from '../../key-value/node/releases.ts';

type Version = 'today' | 'previous';

export interface Row {
  readonly action: 'add' | 'remove' | 'replace';
  readonly trouble:
    | 'another node is down'
    | 'another node is far behind'
    | 'the new node dies'
    | 'the action is repeated'
    | 'the wrong node is named';
  readonly outcome: string;
  /** The versions with which CI runs the row. The long suite runs every row with both. */
  readonly ci: readonly Version[];
  readonly run: (release?: string) => Promise<void>;
}

/** Returns the `dist` folder of the previous release. */
export const getRelease = (): string => dirname(dirname(buildRelease(RELEASES.previous)));

export function testRows(rows: readonly Row[]): void {
  for (const { action, trouble, outcome, ci, run } of rows) {
    const name = `${action}, if ${trouble}: ${outcome}`;
    const versions = budget<readonly Version[]>({ ci, night: ['today', 'previous'] });
    if (versions.includes('today')) test(name, () => run());
    if (versions.includes('previous')) {
      test(`with the previous release, ${name}`, skipUnless(hasHistory, 'the git history is missing'), () =>
        run(getRelease()),
      );
    }
  }
}
