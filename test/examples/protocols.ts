/** Compares the table on safety in `examples/protocols/README.md` with what the checker finds. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { check, type Design, unreached } from '../../model-check/index.ts';
import { listWarnings } from '../../model-check/internal.ts';

const folder = new URL('../../examples/protocols/', import.meta.url);

interface Row {
  readonly file: string;
  readonly states: number;
  /** The distinct states that TLC finds in the TLA+ specification, if there is one. */
  readonly published: number;
  /** The length of the mutant's shortest counterexample. */
  readonly steps: number;
}

const amount = (cell = '') => Number(cell.replaceAll(',', '') || Number.NaN);

export const rows: readonly Row[] = readFileSync(new URL('README.md', folder), 'utf8')
  .split('\n')
  .flatMap((line) => {
    const [, protocol, , states, published, , steps] = line.split('|').map((cell) => cell.trim());
    const file = protocol?.match(/\]\(([\w-]+\.ts)\)/)?.[1];
    return file ? [{ file, states: amount(states), published: amount(published), steps: amount(steps) }] : [];
  });

export const files = readdirSync(folder)
  .filter((name) => name.endsWith('.ts'))
  .sort();

export function testProtocols(chosen: readonly Row[]): void {
  describe.each(chosen)('$file', ({ file, states, published, steps }) => {
    const load = async () =>
      ((await import(new URL(file, folder).href)) as { readonly default: Design }).default;

    test('holds, in as many states as the table says', async () => {
      const report = await check(await load());
      expect(report).toMatchObject({ verdict: 'holds', distinctStates: states });
      expect(unreached(report)).toEqual([]);
      expect(listWarnings(report)).toEqual([]);
      if (!Number.isNaN(published)) expect(states).toBe(published);
    });

    test('the mutant violates it, in as many steps as the table says', async () => {
      const design = await load();
      const { parameters = {}, violates } = design.variants['mutant'] ?? {};
      const { verdict, counterexample } = await check(design.with(parameters));
      expect(counterexample?.property).toBe(violates);
      expect({ verdict, steps: counterexample?.length }).toEqual({ verdict: 'violated', steps });
    });
  });
}
