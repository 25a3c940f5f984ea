import {
  bySpin,
  bySynod,
  byTlc,
  type Configuration,
  type Counts,
  configurations,
  described,
  missingForSpin,
  tlcPath,
} from './cross-check-runs.ts';
import { existing, writeOrCheck } from './generated.ts';
import { table, withTables } from './markdown.ts';

const COUNTS = 'spec/cross-checks/counts.json';
const README = 'spec/cross-checks/README.md';

type Checker = 'synod' | 'spin' | 'tlc';
/** The counts of each checker in one configuration. */
type Row = { readonly configuration: string } & { readonly [checker in Checker]?: Partial<Counts> };

const NAMES: Readonly<Record<Checker, string>> = { synod: 'Synod', spin: 'Spin', tlc: 'TLC' };
const CHECKERS = Object.keys(NAMES) as Checker[];
const measures = ['distinctStates', 'transitions', 'diameter', 'shortest'] as const;

await main(process.argv.slice(2));

async function main(options: readonly string[]) {
  const unknown = options.find((option) => option !== '--check' && option !== '--all');
  if (unknown !== undefined) {
    process.stderr.write(`scripts/cross-checks.ts: no option ${unknown}; expected --check or --all\n`);
    process.exitCode = 2;
    return;
  }
  const missing = missingForSpin();
  if (missing) console.log(`SKIPPED: Spin is not run, because ${missing}; its counts are reused.`);
  if (!tlcPath)
    console.log('SKIPPED: TLC is not run, because the variable TLC is not set; its counts are reused.');
  const known = (JSON.parse(existing(COUNTS) || '{"rows":[]}') as { rows: Row[] }).rows;
  const rows: Row[] = [];
  for (const configuration of configurations) {
    const name = described(configuration);
    const before = known.find((row) => row.configuration === name);
    const now =
      configuration.large && !options.includes('--all') ? {} : await counted(configuration, !missing);
    if (Object.keys(now).length === 0) console.log(`SKIPPED without --all: ${name}`);
    rows.push({ configuration: name, ...before, ...now });
  }
  const different = rows.filter((row) => !agree(row));
  for (const row of different) console.error(`the checkers differ: ${JSON.stringify(row)}`);
  if (different.length > 0) process.exitCode = 1;
  const json = JSON.stringify({ format: 'synod-cross-checks/1', rows }, null, 2);
  writeOrCheck(COUNTS, `${json}\n`, 'cross-checks');
  writeOrCheck(README, fill(existing(README), rows), 'cross-checks');
}

async function counted(configuration: Configuration, spin: boolean): Promise<Partial<Row>> {
  const { tlc } = configuration;
  return {
    synod: await bySynod(configuration),
    ...(spin ? { spin: await bySpin(configuration) } : {}),
    ...(tlc && tlcPath ? { tlc: await byTlc(tlc, tlcPath) } : {}),
  };
}

/** The counts of the checkers for one measure; those that do not measure it are left out. */
function countsOf(row: Row, measure: (typeof measures)[number]) {
  return CHECKERS.flatMap((checker) => {
    const value = row[checker]?.[measure];
    return value === undefined ? [] : [{ checker, value }];
  });
}

function agree(row: Row): boolean {
  return measures.every((measure) => new Set(countsOf(row, measure).map(({ value }) => value)).size <= 1);
}

/** The README with its table regenerated. */
function fill(readme: string, rows: readonly Row[]): string {
  const show = (value: number | null) => (value === null ? 'none' : value.toLocaleString('en-US'));
  const cell = (row: Row, measure: (typeof measures)[number]) => {
    const all = countsOf(row, measure);
    if (new Set(all.map(({ value }) => value)).size === 1) return show(all[0]?.value ?? null);
    return all.map(({ checker, value }) => `${NAMES[checker]} ${show(value)}`).join(', ');
  };
  const head = ['configuration', 'distinct states', 'transitions', 'diameter', 'shortest violation', 'TLC'];
  const cells = rows.map((row) => [
    row.configuration,
    ...measures.map((measure) => cell(row, measure)),
    row.tlc ? '✓' : '',
  ]);
  return withTables(readme, { counts: () => table(head, cells, ['---', '--:', '--:', '--:', '--:', '---']) });
}
