/** Says what a replay has shown. The command, the lab and `assertFixed` share these outcomes. */
import type { CounterexampleStep } from '../../model-check/internal.ts';
import type { Trace } from '../conformance/index.ts';
import type { ReplayedRun } from '../runs/replay.ts';
import { toTruncatedJson } from '../support/brief.ts';
import { formatCount } from '../support/words.ts';
import { formatChanges } from './changes.ts';
import { colors as pc } from './colors.ts';
import { formatStderrLines } from './terminal.ts';

export const EXIT_STATUS_BY_OUTCOME = { passed: 0, violated: 1, unmatched: 3 } as const;

const MAX_MESSAGE_CHARS = 2000;

/** What `synod replay --json` prints. */
export interface ReplayResult {
  readonly outcome: keyof typeof EXIT_STATUS_BY_OUTCOME;
  /** The number of steps that were taken. */
  readonly replayed: number;
  /** The number of saved steps that had nothing to deliver, or whose event was not enabled. */
  readonly skipped: number;
  readonly violated: string | null;
  /** The facts of the violation, or the reason why the run cannot be matched. */
  readonly facts: string | null;
}

export function toReplayResult(
  { replayed, differences: { skipped, doubt } }: ReplayedRun,
  savedLength: number,
): ReplayResult {
  if (replayed)
    return {
      outcome: 'violated',
      replayed: replayed.length,
      skipped,
      violated: replayed.property,
      facts: replayed.facts,
    };
  const outcome = doubt === undefined ? 'passed' : 'unmatched';
  return { outcome, replayed: savedLength - skipped, skipped, violated: null, facts: doubt ?? null };
}

/** @param subject what has taken the steps, as in "the current servers" */
export function formatReplaySummary(
  { outcome, replayed, skipped, violated, facts }: ReplayResult,
  subject: string,
  property: string,
): string {
  if (outcome === 'unmatched')
    return `cannot match the saved run with ${subject}: ${facts}. Run the check again`;
  const skips = skipped > 0 ? `, and skipped ${skipped} that had nothing to deliver or to fire` : '';
  const verdict =
    outcome === 'violated' ? `${violated} is violated` : `this run no longer violates ${property}`;
  return `replayed ${formatCount(replayed, 'step')} on ${subject}${skips}: ${verdict}`;
}

/** Lists each step with what its server has printed, changed and sent. */
export function formatTrace(steps: readonly CounterexampleStep[], trace: Trace): string[] {
  const numberWidth = String(steps.length).length;
  const indent = (lines: readonly string[]) => lines.map((line) => `${' '.repeat(numberWidth + 4)}${line}`);
  return [
    ...indent(formatStderrLines(trace.start)),
    ...steps.flatMap(({ number, text }, index) => {
      const { output = [], changed = [], sent = [] } = trace.steps[index] ?? {};
      const sends = sent.map((message) => `sends ${toTruncatedJson(message, MAX_MESSAGE_CHARS)}`);
      const details = [...formatChanges(changed, /* show */ undefined), ...sends].map((line) =>
        pc.dim(`  ${line}`),
      );
      return [
        `  ${String(number).padStart(numberWidth)}  ${text}`,
        ...indent([...formatStderrLines(output), ...details]),
      ];
    }),
  ];
}
