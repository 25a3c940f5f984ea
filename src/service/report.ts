/** The report of `assertService`, as data and as text. */
import { z } from 'zod';
import { truncateText } from '../support/brief.ts';
import { escapeInvisible } from '../support/escape.ts';
import { formatCount, formatInteger, formatList } from '../support/words.ts';
import { LATER_PROPERTIES } from './calm.ts';
import type { Cluster, Operation } from './cluster.ts';
import { explain, MAX_UNKNOWN_WRITES } from './judge.ts';
import type { Subject } from './options.ts';
import type { Failure, Outcome } from './run.ts';
import { findEventKind } from './signs.ts';
import { Setup, Step } from './steps.ts';
import type { ServiceProperty } from './types.ts';

const MAX_LINE_LENGTH = 240;
const MAX_SHOWN_STEPS = 1000;
const SHOWN_STEPS_OF_STALL = 15;
const SHOWN_KINDS_OF_STALL = 30;

/** The part of a report that `assertFixed` reads. */
export const SavedRun = z.object({
  setup: Setup,
  script: z.array(Step).readonly(),
  calm: z.enum(['recovers', ...LATER_PROPERTIES]).optional(),
});

/** The result of `assertService`. It is JSON, and `assertFixed` takes the report of a violation. */
export interface ServiceReport {
  readonly system: 'service';
  /** `sampled` means that these runs have no violation, which says nothing about other runs. */
  verdict: 'sampled' | 'violated' | 'incomplete';
  readonly seed: number;
  readonly failoverMs: number;
  runs: number;
  /** The numbers of members with which the runs have begun. */
  readonly sizes: number[];
  steps: number;
  /** The replies that were compared with the model. */
  replies: number;
  /** The replies that came after too many writes with an unknown outcome. */
  uncheckedReplies: number;
  restarts: number;
  memberChanges: number;
  /** For each label of `host.reached`, the number of runs that have reached it. */
  readonly reached: Record<string, number>;
  /** Why the verdict is `incomplete`. */
  readonly gaps: string[];
  violation?: {
    readonly property: ServiceProperty;
    readonly message: string;
    /** The seed of the run before it was shortened. */
    readonly seed: number;
    /** The steps of the shortened run up to the wrong reply, the exception, or the start of the stall. */
    readonly steps: number;
    readonly run: z.infer<typeof SavedRun>;
  };
}

const toText = (lines: readonly string[]): string =>
  lines.map((line) => escapeInvisible(truncateText(line, MAX_LINE_LENGTH))).join('\n');

/** Describes a sample without a violation. */
export function formatSample(subject: Subject, report: ServiceReport, canChangeMembers: boolean): string {
  const sizes = report.sizes.toSorted().map(String);
  const labels = Object.entries(report.reached).map(
    ([label, runs]) => `"${label}" in ${formatCount(runs, 'run')}`,
  );
  const changes = canChangeMembers
    ? [formatCount(report.memberChanges, 'change of members', 'changes of members')]
    : [];
  const counts = [
    formatCount(report.replies, 'reply', 'replies'),
    formatCount(report.restarts, 'restart'),
    ...changes,
  ];
  const omitted = [...subject.skip, ...(canChangeMembers ? [] : ['changes of members'])];
  const lateReplies = `${formatCount(report.uncheckedReplies, 'reply', 'replies')} after more than ${MAX_UNKNOWN_WRITES} writes with an unknown outcome`;
  if (report.uncheckedReplies > 0) omitted.push(lateReplies);
  const formatRows = (heading: string, rows: readonly string[]) =>
    rows.map((row, index) => `  ${(index === 0 ? `${heading}:` : '').padEnd(14)}${row}`);
  return toText([
    report.verdict === 'sampled'
      ? `✓ sample accepted: no violation in ${formatCount(report.runs, 'run')}, which cover only some interleavings.`
      : `? incomplete: no violation in ${formatCount(report.runs, 'run')}.`,
    ...formatRows('because', report.gaps),
    ...formatRows('sampled', [
      `${formatCount(report.steps, 'step')} from seed ${report.seed}, in clusters of ${formatList(sizes, 'or') || 'no size'}`,
      formatList(counts),
    ]),
    ...formatRows('reached', labels),
    ...formatRows('not checked', omitted.length > 0 ? [formatList(omitted)] : []),
    ...formatRows('assumed', [
      `a failover takes about ${formatInteger(report.failoverMs)} ms, and no clock runs more than ${+(100 * subject.maxDrift).toFixed(3)}% faster than another`,
      'a disk keeps what it has synced',
    ]),
  ]);
}

/** Describes the contradiction, and then the run. The outcome must come from a run with `isExplained`. */
export function formatFailure({ cluster, judgement }: Outcome, failure: Failure, advice: string): string {
  const { steps, setup, subject } = cluster;
  const numbers = new Map(steps.map(({ id }, index) => [id, index + 1]));
  const describeOperation = ({ client, seq, input, firstStep, reply }: Operation) => [
    `  ${client}#${seq} asks for ${input} in step ${numbers.get(firstStep.id)},`,
    `    and ${reply!.step.server} replies ${reply!.output} in step ${numbers.get(reply!.step.id)}`,
  ];
  const lines = [`✗ violated: ${failure.property}: ${failure.message}`];
  if (judgement.verdict === 'violated') {
    const { conflict, validOutputs } = explain(subject, judgement);
    lines.push('', 'No order of the operations gives these replies:', ...conflict.flatMap(describeOperation));
    if (validOutputs.length > 0)
      lines.push(`For the last reply, the model allows ${validOutputs.join(' or ')}.`);
  }

  const { calm, script } = failure.scenario;
  const end = Math.min(steps.length, failure.length + (calm ? SHOWN_STEPS_OF_STALL : 0));
  const start = Math.max(0, end - MAX_SHOWN_STEPS);
  const members = formatList([...cluster.machines.keys()].slice(0, setup.members));
  lines.push(
    '',
    `The run, which begins with the members ${members}. Other messages are lost, and other timers are late.`,
  );
  if (start > 0) lines.push(`  (${formatCount(start, 'earlier step')})`);
  for (let index = start; index < end; index++) {
    const step = steps[index]!;
    if (calm && index === script.length)
      lines.push(
        '  From here on, there are no faults, but the check stops the servers that the service must do without.',
      );
    if (calm && index === failure.length) lines.push('  The failure begins:');
    const time = `${step.time.toFixed(0)} ms`.padStart(9);
    lines.push(
      `${String(index + 1).padStart(5)}${time}  ${step.server} ${describeEvent(cluster, step, numbers)}`,
    );
    lines.push(...describeEffects(cluster, step));
  }
  if (calm && end < steps.length) lines.push(...summarizeStall(cluster, steps.slice(end)));
  return toText([...lines, '', advice]);
}

/** A stall repeats a few kinds of step, and the last step of each kind shows the state in which the servers are stuck. */
function summarizeStall(cluster: Cluster, steps: readonly Step[]): string[] {
  const kinds = Map.groupBy(steps, ({ server, event }) => `${server} ${findEventKind(event)}`);
  // A rare timer often starts what the frequent messages only continue.
  const isTimer = ([step]: readonly Step[]) => step!.event.type === 'timer';
  const commonest = [...kinds.values()]
    .sort((a, b) => +isTimer(b) - +isTimer(a) || b.length - a.length)
    .slice(0, SHOWN_KINDS_OF_STALL);
  const examples = commonest.map((kind) => ({ step: kind.at(-1)!, count: kind.length }));
  return [
    `  The service does not recover in ${formatCount(steps.length, 'further step')}. Its timers and most frequent steps, each with the last example, are:`,
    ...examples
      .sort((a, b) => a.step.id - b.step.id)
      .flatMap(({ step, count }) => [
        `${formatCount(count, 'time').padStart(14)}  ${step.server} ${describeEvent(cluster, step)}`,
        ...describeEffects(cluster, step),
      ]),
  ];
}

const describeEffects = ({ effects }: Cluster, step: Step): string[] =>
  (effects?.get(step) ?? []).map((effect) => `${' '.repeat(19)}${effect}`);

function describeEvent(cluster: Cluster, { event }: Step, numbers?: ReadonlyMap<number, number>): string {
  const cause = numbers && 'cause' in event ? ` (step ${numbers.get(event.cause)})` : '';
  switch (event.type) {
    case 'start':
      return 'starts';
    case 'crash':
      return 'crashes';
    case 'receive':
      return `receives from ${event.from}${cause} ${event.message}`;
    case 'timer':
      return `fires its timer ${event.name ?? `of ${event.ms.toFixed(0)} ms`}${cause}`;
    case 'sync':
      return 'has synced its disk';
    case 'request':
      return `is asked by ${event.client}#${cluster.operations.get(event.operation)!.seq} for ${event.input}`;
    case 'members':
      return `is asked to make ${formatList(event.members)} the members (seq ${event.change})`;
  }
}
