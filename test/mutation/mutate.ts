/**
 * npm run mutate: makes every small edit of the rules in `spec/`, one at a time, and asks the suite about each. An edit is caught (the
 * suite names what is wrong), refused by TypeScript, or harmless, with the reason in harmless.ts, if larger configurations find nothing
 * either. Any other has escaped, and the status is 1.
 *
 *   FILE...       only the edits of these files, such as spec/acceptor.ts
 *   --sample N    only N edits, drawn by --seed TEXT
 *   --json FILE   write what became of each edit, as soon as it is known
 */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { correctEntries } from '../../src/suite/entries.ts';
import type { SuiteEntry } from '../../src/suite/entry.ts';
import { describeThrownValue, InputError, toSingleLine } from '../../src/support/input-error.ts';
import { type Edit, editsOf, nameOfEdit } from './edits.ts';
import { findStaleHarmlessEdits, harmlessReasonFor, largerConfigurations } from './harmless.ts';
import type { Judgement } from './judge.ts';
import { judgeAll, soundConfigurations } from './pool.ts';
import { ruleFiles, runsRulesOf } from './rules.ts';
import { compiling } from './types.ts';

type Outcome = 'caught' | 'refused' | 'harmless' | 'escaped';

interface Row {
  readonly edit: Edit;
  readonly outcome: Outcome;
  /** What the suite says, or why the edit is harmless. */
  readonly reason: string;
}

const options = {
  sample: { type: 'string' },
  seed: { type: 'string', default: '' },
  json: { type: 'string' },
} as const;

async function main(args: readonly string[]): Promise<void> {
  const { values, positionals } = parse(args);
  const edits = drawn(editsOf(filesOf(positionals)), values);
  const started = performance.now();
  const rows = await outcomes(edits, (decided) => {
    if (values.json !== undefined) writeFileSync(values.json, asJson(decided));
    if (process.stderr.isTTY) process.stderr.write(`\r${decided.length} of ${edits.length} edits judged`);
  });
  if (process.stderr.isTTY) process.stderr.write('\r\x1b[K');
  process.stdout.write(`${table(rows).join('\n')}\n`);
  process.stdout.write(
    `${edits.length} edits in ${((performance.now() - started) / 60_000).toFixed(1)} min\n`,
  );
  const stale =
    edits.length === editsOf(ruleFiles).length ? findStaleHarmlessEdits(edits.map(nameOfEdit)) : [];
  for (const name of stale) process.stdout.write(`harmless.ts: there is no such edit any more: ${name}\n`);
  if (stale.length > 0 || rows.some(({ outcome }) => outcome === 'escaped')) process.exitCode = 1;
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options, allowPositionals: true });
  } catch (error) {
    throw new InputError(toSingleLine(describeThrownValue(error)));
  }
}

function filesOf(named: readonly string[]): readonly string[] {
  const stranger = named.find((file) => !ruleFiles.includes(file));
  if (stranger !== undefined) throw new InputError(`${stranger}: expected one of ${ruleFiles.join(', ')}`);
  return named.length > 0 ? named : ruleFiles;
}

/** As many as are asked for, in an order that the seed gives them. */
function drawn(edits: Edit[], { sample, seed }: { sample?: string | undefined; seed: string }): Edit[] {
  if (sample === undefined) return edits;
  if (!/^[1-9]\d*$/.test(sample)) throw new InputError(`--sample: ${sample}: expected a whole number from 1`);
  const place = (edit: Edit) =>
    createHash('sha256')
      .update(`${seed} ${nameOfEdit(edit)}`)
      .digest('hex');
  return edits.toSorted((a, b) => (place(a) < place(b) ? -1 : 1)).slice(0, Number(sample));
}

/** Asks TypeScript about all edits at once, and then the suite about each that compiles. */
async function outcomes(edits: readonly Edit[], decided: (rows: readonly Row[]) => void): Promise<Row[]> {
  const compiled = compiling(edits);
  const rows = new Map<Edit, Row>();
  const inOrder = () => edits.flatMap((edit) => rows.get(edit) ?? []);
  for (const edit of edits)
    if (!compiled.includes(edit))
      rows.set(edit, { edit, outcome: 'refused', reason: 'TypeScript refuses it' });
  decided(inOrder());
  const isAffected = ({ system }: SuiteEntry) => compiled.some(({ file }) => runsRulesOf(system, file));
  const sounds = [
    ...(await soundConfigurations(correctEntries.filter(isAffected))),
    ...(await soundConfigurations(largerConfigurations.filter(isAffected))),
  ];
  await judgeAll(compiled, sounds, (edit, judgement) => {
    rows.set(edit, rowOf(edit, judgement));
    decided(inOrder());
  });
  return inOrder();
}

/** What is said of a larger configuration in which nothing is violated, as far as it was explored. */
const UNDECIDED = /^not finished|use --symmetry off$/;

function rowOf(edit: Edit, { wrong, entry }: Judgement): Row {
  const harmless = harmlessReasonFor(nameOfEdit(edit));
  const isLarger = largerConfigurations.some((each) => isDeepStrictEqual(each, entry));
  const isSound = wrong === undefined || (isLarger && UNDECIDED.test(wrong));
  if (isSound && harmless !== undefined) return { edit, outcome: 'harmless', reason: harmless };
  if (wrong === undefined || isLarger)
    return { edit, outcome: 'escaped', reason: wrong ?? 'nothing is found wrong' };
  return { edit, outcome: 'caught', reason: wrong };
}

const OUTCOMES = ['caught', 'refused', 'harmless', 'escaped'] as const;

function table(rows: readonly Row[]): string[] {
  const line = (name: string, some: readonly Row[]) =>
    [
      name.padEnd(36),
      `${some.length}`.padStart(7),
      ...OUTCOMES.map((outcome) => `${some.filter((row) => row.outcome === outcome).length}`.padStart(9)),
    ].join('');
  const files = [...new Set(rows.map(({ edit }) => edit.file))];
  return [
    `${'file'.padEnd(36)}${'mutants'.padStart(7)}${OUTCOMES.map((outcome) => outcome.padStart(9)).join('')}`,
    ...files.map((file) =>
      line(
        file,
        rows.filter(({ edit }) => edit.file === file),
      ),
    ),
    line('all', rows),
    ...rows
      .filter(({ outcome }) => outcome === 'escaped')
      .map(({ edit, reason }) => `escaped: ${nameOfEdit(edit)}\n  ${reason}`),
  ];
}

function asJson(rows: readonly Row[]): string {
  const named = rows.map(({ edit, outcome, reason }) => ({ edit: nameOfEdit(edit), outcome, reason }));
  return `${JSON.stringify(named, null, 2)}\n`;
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof InputError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}
