/** Keeps the probes of a reduced check (see probes.ts) from causing a finding. */
import type { Report } from '../../../model-check/index.ts';
import type { ExternalCheckOptions } from './limits.ts';

const DOUBTFUL_FINDING =
  'a program misbehaved, perhaps only because it was probed, so the check was repeated';

/**
 * Runs a check of programs. If a reduced check has a finding, runs the check again without the reduction: a probe may
 * have changed what a program does later, or its own repetition may have failed.
 *
 * @param check starts new programs, checks them, and stops them
 */
export async function checkWithoutBlamingProbes<Result extends { readonly report: Report }>(
  options: ExternalCheckOptions,
  check: (options: ExternalCheckOptions) => Promise<Result>,
): Promise<Result> {
  const result = await check(options);
  const { foreign = [], reductions, deadMessages, covering } = result.report;
  const findings = foreign.flatMap((program) => program.findings);
  const isReduced = reductions && (deadMessages || covering);
  if (!isReduced || findings.every(({ kind }) => kind === 'grows')) return result;

  const full = await check({ ...options, reduce: false });
  const skipped = reductions.map(({ name, skipped = DOUBTFUL_FINDING }) => ({ name, skipped }));
  return { ...full, report: { ...full.report, reductions: skipped } };
}
