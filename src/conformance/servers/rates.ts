import type { RandomStream } from '../../../model-check/internal.ts';

export type Drawn<Table extends Readonly<Record<string, readonly unknown[]>>> = {
  readonly [Name in keyof Table]: Table[Name][number];
};

/** Draws one value from each list. A fault that one bug needs hides another bug, so no two walks have the same rates. */
export function drawRates<Table extends Readonly<Record<string, readonly unknown[]>>>(
  random: RandomStream,
  table: Table,
): Drawn<Table> {
  const drawn: Record<string, unknown> = {};
  for (const name in table) drawn[name] = random.pick(table[name]!);
  return drawn as Drawn<Table>;
}
