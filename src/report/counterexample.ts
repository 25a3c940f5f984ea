/** Explains the steps of a counterexample, for the text report and for the page of `--open`. */
import {
  type Counterexample,
  type CounterexampleStep,
  canonical,
  describeRemarks,
  fromTaggedJson,
  isDuplicateDelivery,
} from '../../model-check/internal.ts';
import { splitQuotedStderr } from '../conformance/index.ts';
import type { AnySystem } from '../systems/registry.ts';
import { formatChanges, formatValue } from './changes.ts';
import { colors as pc } from './colors.ts';
import { type AnyReport, formatStepCount } from './rows.ts';
import { foldSteps, listCaptions, nameFailure } from './run-shape.ts';
import { formatStderrLines } from './terminal.ts';

/** The parts of a system that printing needs. All are optional, because `synod merge` may have no system. */
export type PrintedSystem = Partial<Pick<AnySystem, 'name' | 'show' | 'describeMessage' | 'properties'>> & {
  /** Whether to fold steps that say little, such as heartbeats and flushes. */
  readonly foldsRepeats?: boolean;
  /** Whether advice names the options of an assertion, instead of the flags of the command. */
  readonly isAssertion?: boolean;
};

/** Returns whether a system, or the system of a report, is Raft with external programs as its servers. */
export const isExternalRaft = (
  name: string | undefined,
  properties: readonly { name: string }[] = [],
): boolean => name === 'raft' && properties.some((property) => property.name === 'well-behaved');

export interface ExplainedStep extends CounterexampleStep {
  /** Marks a delivery that is a duplicate or has no effect, as in ` (duplicate)`. Otherwise empty. */
  readonly remark: string;
  /** The step's changes, followed by its sends. */
  readonly details: readonly string[];
  /** For each message that the step receives, the step that sent it. */
  readonly sources: readonly CounterexampleStep[];
  readonly isDuplicate: boolean;
}

type Message = Parameters<NonNullable<PrintedSystem['describeMessage']>>[0];

export function explainSteps(steps: readonly CounterexampleStep[], system: PrintedSystem): ExplainedStep[] {
  const sendsByMessage = new Map<string, CounterexampleStep[]>();
  const deliveryCounts = new Map<string, number>();
  const findSends = (message: unknown) => sendsByMessage.get(canonical(message)) ?? [];

  // Without `describeMessage`, the report does not say whether a message was sent again.
  const hasRemarks = system.describeMessage !== undefined;
  // The checker counts the steps of an external Raft server in the field `taken`, which is not in the user's code.
  const hiddenField = isExternalRaft(system.name, system.properties) ? 'taken' : undefined;

  return steps.map((step, index) => {
    const { actor, message, event, changed, sent } = step;
    // A `gather` handler reads several messages, and does not use them up.
    const gathered = (event as { messages?: unknown } | null)?.messages;
    const sources = Array.isArray(gathered) ? gathered.flatMap((each) => findSends(each).slice(0, 1)) : [];
    if (message !== null) {
      const key = canonical([actor, message]);
      const earlierDeliveries = deliveryCounts.get(key) ?? 0;
      deliveryCounts.set(key, earlierDeliveries + 1);
      const sends = findSends(message);
      const source = sends[earlierDeliveries] ?? sends.at(-1);
      if (source) sources.push(source);
    }

    // A message to several actors may be new on a link, and already be in the default network.
    const sentKeys = new Set(sent.map((each) => canonical(each)));
    const resent = (step.resent ?? []).filter((each) => !sentKeys.has(canonical(each)));
    for (const each of [...sent, ...resent]) sendsByMessage.set(canonical(each), [...findSends(each), step]);

    const describeSends = (verb: string, messages: readonly unknown[]) =>
      system.describeMessage
        ? messages.map((each) => `${verb} ${system.describeMessage?.(fromTaggedJson(each) as Message)}`)
        : [];
    return {
      ...step,
      remark: hasRemarks ? describeRemarks(steps, index) : '',
      details: [
        ...formatChanges(
          changed.filter(({ field }) => field !== hiddenField),
          system.show,
        ),
        ...describeSends('sends', sent),
        ...describeSends('resends', resent),
      ],
      sources,
      isDuplicate: hasRemarks && isDuplicateDelivery(steps, index),
    };
  });
}

/**
 * Formats a counterexample as numbered steps in words. The last line gives the facts that violate the property.
 *
 * @param lengthRemark follows the number of steps in the first line, such as " (the shortest run)"
 */
export function formatCounterexampleLines(
  counterexample: Counterexample,
  system: PrintedSystem,
  lengthRemark: string,
): string[] {
  const { property, statement, length, steps, facts } = counterexample;
  const captions = listCaptions(counterexample);
  const { failure, stderrLines } = splitQuotedStderr(facts);
  // In a design, the failed call of a program looks like a step that ignores its event.
  const hasFailedCall = property === 'well-behaved' && system.describeMessage && steps.at(-1)?.rule === null;
  const failedStep = hasFailedCall ? length : undefined;
  const explained = explainSteps(system.foldsRepeats ? foldSteps(counterexample) : steps, system).map(
    (step) => (step.number === failedStep ? { ...step, remark: ' (gives no valid response)' } : step),
  );

  return [
    `${pc.bold(pc.red(nameFailure(counterexample)))} in ${formatStepCount(length)}${lengthRemark}.${statement === property ? '' : ` ${pc.dim(statement)}`}`,
    '',
    ...formatInitialState(counterexample, system),
    ...explained.flatMap((step) => [
      ...captions
        .filter(({ start }) => start === step.number)
        .map((caption) => `  ${pc.yellow(`-- ${caption.text} --`)}`),
      ...formatStep(step, length),
    ]),
    '',
    `  ${pc.bold(pc.red('=>'))} ${failure}`,
    ...formatStderrLines(stderrLines),
  ];
}

const formatInitialState = (
  { initial }: Pick<Counterexample, 'initial'>,
  { show }: PrintedSystem,
): string[] => (initial ? [`starts in ${formatValue(initial, show)}`, ''] : []);

function formatStep({ number, text, remark, details }: ExplainedStep, runLength: number): string[] {
  const numberWidth = String(runLength).length;
  return [
    `  ${String(number).padStart(numberWidth)}  ${text}${remark && pc.yellow(remark)}`,
    ...details.map((detail) => pc.dim(`  ${' '.repeat(numberWidth)}    ${detail}`)),
  ];
}

export const listGoalRuns = ({ reached }: AnyReport) =>
  reached.flatMap((goal) => ('run' in goal && goal.run ? [{ name: goal.name, ...goal.run }] : []));

export function formatGoalRuns(report: AnyReport, system: PrintedSystem): string[] {
  return listGoalRuns(report).flatMap(({ name, steps, isShortest = true, ...run }) => [
    `${pc.bold(`${name} is reached`)} in ${formatStepCount(steps.length)}${isShortest ? ' (the shortest run)' : ''}.`,
    '',
    ...formatInitialState(run, system),
    ...explainSteps(steps, system).flatMap((step) => formatStep(step, steps.length)),
    '',
  ]);
}
