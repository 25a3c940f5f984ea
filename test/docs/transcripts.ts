/** Compares the output that a page shows with the real output. With vitest's `--update`, it rewrites the page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import leven from 'leven';
import { expect } from 'vitest';
import { root } from '../cli/run.ts';
import { matches, normalised } from './documents.ts';

export interface Transcript {
  readonly page: string;
  /** The text that stands directly before the output on the page. */
  readonly after: string;
  readonly output: readonly string[];
}

export function expectTranscript(
  { page, after, output }: Transcript,
  printed: readonly string[],
  isUpdating = expect.getState().snapshotState.snapshotUpdateState === 'all',
): void {
  if (matches(normalised(output), normalised(printed))) return;
  const revised = reviseOutput(output, printed);
  if (!isUpdating) expect(revised.join('\n'), `${page}; --update rewrites it`).toBe(output.join('\n'));
  const path = resolve(root, page);
  const text = readFileSync(path, 'utf8');
  const outdated = [after, ...output, ''].join('\n');
  expect(text).toContain(outdated);
  writeFileSync(
    path,
    text.replace(outdated, () => [after, ...revised, ''].join('\n')),
  );
}

/** Returns the closest text to `shown` that matches `printed`. Each `...` stays, and so do the times. */
export function reviseOutput(shown: readonly string[], printed: readonly string[]): string[] {
  type Revision = { cost: number; lines: string[] };
  const extend = ({ cost, lines }: Revision, extraCost: number, ...more: string[]): Revision => ({
    cost: cost + extraCost,
    lines: [...lines, ...more],
  });
  const cheapest = (options: Revision[]) => options.reduce((a, b) => (b.cost < a.cost ? b : a));
  const actual = normalised(printed);
  // As in an edit distance, row[n] turns the shown lines so far into the first n printed lines.
  let row = Array.from({ length: actual.length + 1 }, (_, n) => ({ cost: n, lines: printed.slice(0, n) }));
  for (const [index, line] of normalised(shown).entries()) {
    const above = row;
    if (line === '...') {
      row = above.map((_, n) => extend(cheapest(above.slice(0, n + 1)), 0, line));
      continue;
    }
    row = [extend(above[0]!, 1)];
    for (const [n, other] of actual.entries()) {
      const paired =
        line === other
          ? extend(above[n]!, 0, shown[index]!)
          : extend(above[n]!, leven(line, other) / Math.max(line.length, other.length), printed[n]!);
      row.push(cheapest([paired, extend(above[n + 1]!, 1), extend(row[n]!, 0.5, printed[n]!)]));
    }
  }
  return row.at(-1)!.lines;
}
