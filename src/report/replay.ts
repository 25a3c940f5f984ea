/** Says what a replay has shown. The command, the lab and `assertFixed` share these outcomes. */
import type { CounterexampleStep } from '../../model-check/internal.ts';
import type { Trace } from '../conformance/index.ts';
import type { ReplayedRun } from '../runs/replay.ts';
import { toTruncatedJson } from '../support/brief.ts';
import { formatCount } from '../support/words.ts';
import { formatChanges } from './changes.ts';
import { colors as pc } from './colors.ts';
import { formatStderrLines } from './terminal.ts';

export const EXIT_STATUS_BY_OUTCOME = { passed: 0, violated: 1, unmatched: 3, incomplete: 3 } as const;

const MAX_MESSAGE_CHARS = 2000;

/** What `synod replay --json` prints. */
export interface ReplayResult {
  readonly outcome: keyof typeof EXIT_STATUS_BY_OUTCOME;
  /** The number of steps that were taken. */
  readonly replayed: number;
  /** The number of saved steps that had nothing to deliver, or whose event was not enabled. */
  readonly skipped: number;
  readonly violated: string | null;
  /** The facts of the violation, the reason why the run cannot be matched, or the warning. */
  readonly facts: string | null;
  /** What has been checked besides the saved run. If this field is present, a violation is that of another run. */
  readonly alsoChecked?: string;
}

export function toReplayResult(run: ReplayedRun, savedLength: number): ReplayResult {
  const { replayed, differences, alsoChecked, warning } = run;
  const { skipped, doubt } = differences;
  const common = { replayed: replayed && !alsoChecked ? replayed.length : savedLength - skipped, skipped };
  const scope = alsoChecked && { alsoChecked };
  if (replayed)
    return { outcome: 'violated', ...common, violated: replayed.property, facts: replayed.facts, ...scope };
  if (doubt !== undefined) return { outcome: 'unmatched', ...common, violated: null, facts: doubt };
  return {
    outcome: warning ? 'incomplete' : 'passed',
    ...common,
    violated: null,
    facts: warning ?? null,
    ...scope,
  };
}

/** @param subject what has taken the steps, as in "the current servers" */
export function formatReplaySummary(
  { outcome, replayed, skipped, violated, facts, alsoChecked }: ReplayResult,
  subject: string,
  property: string,
): string {
  if (outcome === 'unmatched')
    return `cannot match the saved run with ${subject}: ${facts}. Run the check again`;
  const skips = skipped > 0 ? `, and skipped ${skipped} that had nothing to deliver or to fire` : '';
  const start = `replayed ${formatCount(replayed, 'step')} on ${subject}${skips}`;
  if (outcome === 'violated')
    return `${start}: ${alsoChecked ? `another run violates ${violated}` : `${violated} is violated`}`;
  const passed = `${start}: this run no longer violates ${property}`;
  if (outcome === 'incomplete')
    return `${passed}, but a check warns that ${facts}. For a false alarm, add the name in brackets to the system's acceptedWarnings`;
  return alsoChecked ? `${passed}; also checked: ${alsoChecked}` : passed;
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
