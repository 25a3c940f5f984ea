import type { Progress, SimulationProgress } from '../../model-check/index.ts';
import { formatInteger } from '../support/words.ts';
import { renderForTerminal } from './terminal.ts';

/** The output flags that most long-running commands share. Either flag hides the progress line. */
export interface OutputOptions {
  readonly json?: boolean;
  readonly quiet?: boolean;
}

/** Frequent updates are written at most this often. */
const UPDATE_INTERVAL_MS = 200;

type ProgressLine = ReturnType<typeof createProgressLine>;

/**
 * Creates a status line on standard error, which each update overwrites. Nothing is written if `quiet` is
 * true or if standard error is not a terminal.
 */
export function createProgressLine(quiet: boolean) {
  const stream = process.stderr;
  const isSilent = quiet || !stream.isTTY;
  const write = (text: string) => {
    // Return to the first column and erase the line. Truncate the text, because a wrapped line cannot be
    // erased.
    if (!isSilent) stream.write(`\r\x1b[2K${renderForTerminal(text).slice(0, (stream.columns || 80) - 1)}`);
  };
  let stagePrefix = '';
  let updatedAt = -Infinity;
  const note = (text: string) => write(stagePrefix + text);
  return {
    /** Shows the progress of a search. */
    show: (progress: Progress) => note(describeProgress(progress, stagePrefix !== '')),
    /** Shows any text. */
    note,
    /** Puts the name of a stage before all later texts. */
    beginStage(name: string) {
      stagePrefix = `${name}: `;
      updatedAt = -Infinity;
      write(name);
    },
    /** Like `note`, for a text that changes many times in a second. */
    update(text: string) {
      if (isSilent || performance.now() - updatedAt < UPDATE_INTERVAL_MS) return;
      updatedAt = performance.now();
      note(text);
    },
    /** Erases the line. A later update shows the line again. */
    end: () => write(''),
  };
}

/** Runs a task with a progress line, and erases the line when the task ends. */
export function withProgress<T>(
  { quiet, json }: OutputOptions,
  task: (line: ProgressLine) => Promise<T>,
): Promise<T> {
  const line = createProgressLine(Boolean(quiet || json));
  return task(line).finally(line.end);
}

interface SignalOptions {
  /**
   * Whether the task computes for seconds before it first yields. A listener could not run in that time, so until then
   * a signal keeps its default effect and ends the process at once.
   */
  readonly hasLongSetUp?: boolean;
}

/** Runs a task with a progress line, and with a signal that is aborted on SIGINT or SIGTERM. */
export async function withInterruptibleProgress<T>(
  options: OutputOptions,
  task: (signal: AbortSignal, line: ProgressLine) => Promise<T>,
  { hasLongSetUp = false }: SignalOptions = {},
): Promise<T> {
  const controller = new AbortController();
  const abort = () => controller.abort();
  const listen = () => process.once('SIGINT', abort).once('SIGTERM', abort);
  const afterSetUp = hasLongSetUp ? setImmediate(listen) : undefined;
  if (!hasLongSetUp) listen();
  try {
    return await withProgress(options, async (line) => task(controller.signal, line));
  } finally {
    clearImmediate(afterSetUp);
    process.off('SIGINT', abort).off('SIGTERM', abort);
  }
}

/**
 * Describes the progress of a search, with an estimate of the remaining time. The least important part comes
 * last, because the line may be truncated.
 */
export function describeProgress(progress: Progress, isStage = false): string {
  const { states, depth, frontier, seconds, statesPerSecond } = progress;
  const timeLeft = describeTimeLeft(progress);
  if (isStage)
    return `${formatInteger(states)} states${timeLeft && `${timeLeft} in this search`}, depth ${depth}`;
  return (
    `${formatInteger(states)} states, depth ${depth}, frontier ${formatInteger(frontier)}, ${Math.round(seconds)} s` +
    `${timeLeft}, ${formatInteger(statesPerSecond)} states/s`
  );
}

/** Describes the progress of random walks. */
export function describeWalkProgress({
  walked,
  of: totalWalks,
  stepsTaken,
  seconds,
  violated,
}: SimulationProgress): string {
  const violations = violated.length === 0 ? '' : `, violated: ${violated.join(', ')}`;
  return `${formatInteger(walked)} of ${formatInteger(totalWalks)} walks, ${formatInteger(stepsTaken)} steps, ${Math.round(seconds)} s${violations}`;
}

/**
 * Estimates the remaining time from the expected range of the total number of states, at the speed so far.
 * That range is from `expected.least` to `expected.most`. Returns '' if the search has no such estimate yet.
 */
function describeTimeLeft({ expected, states, frontier, seconds }: Progress): string {
  if (!expected) return '';
  const expandedStates = states - frontier;
  const estimateSeconds = (totalStates: number) =>
    ((totalStates - expandedStates) * seconds) / expandedStates;
  const maxSeconds = estimateSeconds(expected.most);
  // Use seconds below two minutes, minutes below two hours, and hours otherwise.
  const [secondsPerUnit, unit] = maxSeconds < 120 ? [1, 's'] : maxSeconds < 7200 ? [60, 'min'] : [3600, 'h'];
  return `, perhaps ${Math.floor(estimateSeconds(expected.least) / secondsPerUnit)} to ${Math.ceil(maxSeconds / secondsPerUnit)} ${unit} left`;
}
