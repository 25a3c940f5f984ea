import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { budget } from '../budget.ts';
import { synod } from '../cli/run.ts';

const page = readFileSync(new URL('../../docs/long-runs.md', import.meta.url), 'utf8');
/** The rows of its table: what is checked, how many states there are, and how many of them were explored. */
const rows = [...page.matchAll(/^\| `([^`]+)`[^|]*\| ([\d,]+) \| ([\d,]+) \|/gm)].map(
  ([, bounds = '', states = '', explored = '']) => ({ bounds, states, explored }),
);
const [, reduced = '', reducedBounds = ''] =
  /from ([\d,]+) states:\n\n```sh\nsynod check (.* --reduce .*)\n/.exec(page) ?? [];
const reducedRow = { bounds: reducedBounds, states: reduced, explored: reduced };
const amount = (text: string) => Number(text.replaceAll(',', ''));
/** Rows that are not quick take up to a minute and a gigabyte. */
const isQuick = ({ states, explored }: (typeof rows)[number]) =>
  amount(explored) < 1e6 && amount(states) < 1e9;

describe('the state counts in docs/long-runs.md', () => {
  test('are listed in more than 5 table rows, and for a reduced search', () => {
    expect(rows.length).toBeGreaterThan(5);
    expect(reducedBounds).toContain('--proposers 3');
  });

  test.each(budget({ ci: rows.filter(isQuick), night: [...rows, reducedRow] }))(
    '$bounds',
    async ({ bounds, states, explored }) => {
      const { status, stdout } = await synod('check', ...bounds.split(' '));
      expect(status).toBe(0);
      expect(stdout).toContain(`\n${explored} distinct states`);
      expect(stdout).not.toMatch(/\bnot reached: |\bnever fires\b/);
      if (states !== explored) expect(stdout).toContain(`; ${states} states in total\n`);
    },
  );
});
