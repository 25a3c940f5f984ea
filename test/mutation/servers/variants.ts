/** The variants of the example Raft server, and how the default check judges one. See test/README.md. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Report } from '../../../model-check/index.ts';
import { WRITTEN_EDITS } from './written.ts';

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
const EXAMPLES = pathOf('../../../examples/python');
const EXAMPLE = join(EXAMPLES, 'raft.py');

export interface Variant {
  readonly name: string;
  readonly source: string;
}

/** Returns the example with each mechanical edit, and with each mistake of written.ts. */
export function listVariants(): Variant[] {
  const original = readFileSync(EXAMPLE, 'utf8');
  const written = Object.entries(WRITTEN_EDITS).map(([name, replacements]) => ({
    name,
    source: replacements.reduce((source, [from, to]) => {
      const parts = source.split(from);
      if (parts.length !== 2)
        throw new Error(`${name}: ${from} occurs ${parts.length - 1} times: expected once`);
      return parts.join(to);
    }, original),
  }));
  const mechanical = execFileSync('python3', [pathOf('list_edits.py'), EXAMPLE], { maxBuffer: 2 ** 26 });
  return [...(JSON.parse(mechanical.toString()) as Variant[]), ...written];
}

/**
 * What the default check makes of a variant. `refused` is exit status 2, and `incomplete` is a missed coverage
 * goal.
 */
export type Outcome = 'violated' | 'incomplete' | 'warned' | 'refused' | 'holds' | 'undecided';

export const isCaught = (outcome: Outcome) =>
  ['violated', 'incomplete', 'warned', 'refused'].includes(outcome);

/** Runs the command `synod` with some arguments. */
export type RunSynod = (
  ...args: string[]
) => Promise<{ readonly status: number | null; readonly stdout: string }>;

export interface Judgement {
  readonly outcome: Outcome;
  /** The violated property and its configuration, or the reason why the check is incomplete. */
  readonly detail: string;
}

function toJudgement(report: Report): Judgement {
  const { verdict, counterexample, configuration, frontier, stopped, namedWarnings = [] } = report;
  if (verdict === 'violated') {
    const { servers, campaigns, entries, crashes } = configuration;
    const bounds = `--servers ${servers} --campaigns ${campaigns} --entries ${entries} --crashes ${crashes}`;
    const where = campaigns === undefined ? `--servers ${servers} in a walk` : bounds;
    return { outcome: 'violated', detail: `${counterexample?.property} with ${where}` };
  }
  if (verdict === 'incomplete')
    return { outcome: frontier > 0 ? 'undecided' : 'incomplete', detail: `${stopped}` };
  // A variant that is listed as harmless is safe, but need not recover.
  const ignoresTerms = report.scope?.assumed.some((line) => line.includes('stays leader'));
  if (ignoresTerms || namedWarnings.some(({ name }) => name !== 'no-recovery'))
    return { outcome: 'warned', detail: '' };
  return { outcome: 'holds', detail: '' };
}

interface JudgeOptions {
  /** Whether to leave a variant `undecided` if `--quick` does not settle it. */
  readonly isQuickOnly?: boolean | undefined;
}

/**
 * Judges a variant, first with `--quick`, whose scenarios are the first of the default check.
 *
 * @param folder holds the variant
 */
export async function judgeVariant(
  { source }: Variant,
  synod: RunSynod,
  folder: string,
  { isQuickOnly = false }: JudgeOptions = {},
): Promise<Judgement> {
  const variantFile = join(folder, 'variant.py');
  writeFileSync(variantFile, source);
  const check = (...options: string[]) =>
    synod(
      'check',
      'raft',
      '--server',
      `PYTHONPATH='${EXAMPLES}' python3 '${variantFile}'`,
      '--json',
      // The judgement tells a warning from an incomplete search.
      '--no-strict',
      '--workers',
      '1',
      '--time-limit',
      '10m',
      ...options,
    );

  const quick = await check('--quick');
  if (quick.status === 2) return { outcome: 'refused', detail: '' };
  const report = JSON.parse(quick.stdout) as Report;
  // A larger configuration may reach any other coverage goal.
  const isIdle = report.reached.some(
    ({ name, reached }) => !reached && ['elected', 'committed'].includes(name),
  );
  if (report.verdict === 'violated' || isIdle) return toJudgement(report);
  if (isQuickOnly) return { outcome: 'undecided', detail: `--quick: ${report.verdict}` };

  return toJudgement(JSON.parse((await check()).stdout));
}
