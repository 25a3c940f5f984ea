import type { Progress, SimulationProgress } from '../../../model-check/index.ts';
import { digits } from '../../words.ts';
import { shown } from './terminal.ts';

/** The options of most commands that take long. */
export interface OutputOptions {
  readonly json?: boolean;
  readonly quiet?: boolean;
}

type ProgressLine = ReturnType<typeof progressLine>;

/** Shows progress on standard error, on one line, if that is a terminal. */
export function progressLine(quiet: boolean) {
  const out = process.stderr;
  const silent = quiet || !out.isTTY;
  const write = (text: string) => {
    if (!silent) out.write(`\r\x1b[2K${shown(text).slice(0, (out.columns || 80) - 1)}`);
  };
  return {
    show: (progress: Progress) => write(describeProgress(progress)),
    note: write,
    end: () => write(''),
  };
}

/** Runs a task with a line of progress, which is cleared at its end. */
export function withProgress<T>(
  { quiet, json }: OutputOptions,
  run: (line: ProgressLine) => Promise<T>,
): Promise<T> {
  const line = progressLine(Boolean(quiet || json));
  return run(line).finally(line.end);
}

/** The same for a task that SIGINT and SIGTERM abort. */
export async function interruptibly<T>(
  options: OutputOptions,
  run: (signal: AbortSignal, line: ProgressLine) => Promise<T>,
): Promise<T> {
  const interrupted = new AbortController();
  const stop = () => interrupted.abort();
  process.once('SIGINT', stop).once('SIGTERM', stop);
  try {
    return await withProgress(options, async (line) => run(interrupted.signal, line));
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop);
  }
}

/** The progress of a search, with an estimate of the remaining time. The least important part is last, since the line may be cut. */
export function describeProgress(progress: Progress): string {
  const { states, depth, frontier, seconds, statesPerSecond } = progress;
  return (
    `${digits(states)} states, depth ${depth}, frontier ${digits(frontier)}, ${Math.round(seconds)} s` +
    `${left(progress)}, ${digits(statesPerSecond)} a second`
  );
}

export function describeWalks({ walked, of, stepsTaken, seconds, violated }: SimulationProgress): string {
  const found = violated.length === 0 ? '' : `, violated: ${violated.join(', ')}`;
  return `${digits(walked)} of ${digits(of)} walks, ${digits(stepsTaken)} steps, ${Math.round(seconds)} s${found}`;
}

function left({ expected, states, frontier, seconds }: Progress): string {
  if (!expected) return '';
  const done = states - frontier;
  const remaining = (all: number) => ((all - done) * seconds) / done;
  const most = remaining(expected.most);
  const [scale, unit] = most < 120 ? [1, 's'] : most < 7200 ? [60, 'min'] : [3600, 'h'];
  return `, perhaps ${Math.floor(remaining(expected.least) / scale)} to ${Math.ceil(most / scale)} ${unit} left`;
}
