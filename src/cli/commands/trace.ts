/**
 * `synod trace check` and `synod trace record`. The first decides whether some run of the specification
 * explains a trace. The second prints the trace of a random walk, as an example of the format. See
 * docs/traces.md.
 */
import { z } from 'zod';
import { createWalkRecorder, type Envelope } from '../../../model-check/internal.ts';
import { extensionsOf } from '../../../spec/raft/model/configuration.ts';
import { colors as pc } from '../../report/colors.ts';
import { withInterruptibleProgress } from '../../report/progress.ts';
import { print, printJson } from '../../report/terminal.ts';
import { toItfTrace } from '../../runs/itf.ts';
import { withoutUndefined } from '../../support/collections.ts';
import { toJsonLine } from '../../support/escape.ts';
import { InputError, parseInput } from '../../support/input-error.ts';
import { readJson } from '../../support/read-input.ts';
import { formatCount, formatInteger } from '../../support/words.ts';
import { TraceChecker } from '../../traces/check.ts';
import { TraceMapping } from '../../traces/mapping.ts';
import { openAnyTrace } from '../../traces/raft/open.ts';
import { createRaftWalkRecorder } from '../../traces/raft/walks.ts';
import { openTrace } from '../../traces/read.ts';
import type { TraceReport } from '../../traces/report.ts';
import { createTraceRecorder } from '../../traces/walks.ts';
import { EXIT_STATUS_BY_VERDICT } from '../exit-status.ts';
import { placeInFile, writeOutputFile } from '../files.ts';
import { loadRequestedSystem } from '../load-system.ts';
import { parseCountText } from '../quantities.ts';
import { buildCheckRequest } from '../request.ts';

const PROGRESS_INTERVAL_MS = 1000;

/** Runs `synod trace record`: prints the trace of one random walk as JSON Lines. Returns the exit status. */
export async function runTraceRecord(
  system: string | undefined,
  options: Record<string, unknown>,
): Promise<number> {
  const request = buildCheckRequest(system, { ...options, randomWalks: true });
  const TraceableSystem = z.enum(['paxos', 'multi-paxos', 'raft'], {
    error: 'expected paxos, multi-paxos or raft',
  });
  const systemName = parseInput(TraceableSystem, request.recipe.system, () => 'system');
  const built = await loadRequestedSystem(request);
  const { seed, steps = 100, itf: itfFile } = request.run;
  const { configuration } = request.recipe;

  // An extension is a feature beyond basic Raft, such as snapshots.
  const [extension] = systemName === 'raft' ? extensionsOf(configuration) : [];
  if (extension)
    throw new InputError(
      `${request.place([extension])} cannot be used with trace record: recorded traces of Raft have only the messages in Figure 2 of the Raft paper`,
    );

  // `header` is the first line of the trace. `trace(0, steps)` returns the other lines, for the seed's first
  // walk (walk 0) with at most `steps` steps.
  const { header, trace } =
    systemName === 'raft'
      ? createRaftWalkRecorder(configuration, built.system, seed)
      : createTraceRecorder(systemName, configuration, built.system, seed);

  // With `--itf`, also write the same walk in the Informal Trace Format of Apalache and Quint.
  if (itfFile !== undefined) {
    const walk = createWalkRecorder<object, Envelope, { readonly type: string }>(built.system, seed)(
      /* walkIndex */ 0,
      steps,
    );
    // A step of several actors is identified by its first local step.
    const describedSteps = walk.map(([firstLocalStep]) => {
      const { step } = firstLocalStep!;
      return { actor: step.actor, event: step.event, text: built.system.describe?.(step) ?? step.event.type };
    });
    writeOutputFile(
      itfFile,
      `${toJsonLine(toItfTrace(built.system, describedSteps, `random walk, seed ${seed ?? 1}`))}\n`,
    );
  }

  for (const line of [header, ...trace(0, steps)]) printJson(line);
  return 0;
}

/** Parses the text of an optional flag as a non-negative integer. */
const OptionalCount = z
  .string()
  .transform(parseCountText)
  .pipe(z.int({ error: 'expected a whole number' }).min(0).max(999_999_999))
  .optional();

/** The command-line options of `synod trace check`. Their help texts are in src/cli/trace-commands.ts. */
const TraceOptions = z.object({
  /** The path of a file that maps the format of a user's log files to Synod's trace format. */
  map: z.string().optional(),
  /** The maximum number of hidden steps, which no line records, between two lines of one actor. */
  bridge: OptionalCount,
  /** The maximum number of lines by which a line may be late, relative to the lines of other nodes. */
  skew: OptionalCount,
  /** The number of recent messages, and of recent slots, that are kept in memory. */
  remember: OptionalCount,
  /** The maximum number of steps that are tried to explain one line. */
  attempts: OptionalCount,
  json: z.boolean().default(false),
  quiet: z.boolean().default(false),
});
type TraceOptions = z.infer<typeof TraceOptions>;

/** Runs `synod trace check`, and returns the exit status. */
export async function runTraceCheck(files: readonly string[], rawOptions: unknown): Promise<number> {
  const options = parseInput(TraceOptions, rawOptions, (path) => `--${path.join('.')}`);
  const report = await checkFiles(files, options);
  if (options.json) printJson(report);
  else print(formatTraceReport(report));
  return EXIT_STATUS_BY_VERDICT[report.verdict];
}

/** Opens the files of one trace, and checks the trace with the checker for Raft or for Paxos. */
async function checkFiles(files: readonly string[], options: TraceOptions): Promise<TraceReport> {
  const { bridge, skew, remember, attempts, map } = options;
  const bounds = withoutUndefined({ bridge, skew, remember, attempts });
  const mapping = map === undefined ? undefined : parseInput(TraceMapping, readJson(map), placeInFile(map));
  const { raft: raftTrace, sources = [] } = await openAnyTrace(files, bounds, mapping);
  const inapplicableOption =
    raftTrace && (['bridge', 'attempts'] as const).find((name) => options[name] !== undefined);
  if (inapplicableOption)
    throw new InputError(
      `--${inapplicableOption} does not apply to a trace of Raft, which has no hidden steps`,
    );
  if (raftTrace) return await checkLines(files, options, raftTrace.checker, raftTrace.lines);

  // `participants` are the actors that the trace's header declares.
  const { participants, lines } = openTrace(sources);
  return await checkLines(files, options, new TraceChecker(participants, bounds), lines);
}

/** The interface that the trace checkers for Paxos and for Raft share. Both consume a trace line by line. */
interface LineChecker<Line> {
  feed(line: Line): void;
  /** Whether no line has been fed yet. */
  readonly isEmpty: boolean;
  /** Whether the actors of the finished trace have not interacted, so that no rule about a message was tested. */
  readonly isVacuous: boolean;
  /** Whether the checker has already found a problem in the lines so far. */
  readonly foundWrong: boolean;
  /** Returns the report. `stopped` is the reason why the trace was not read to its end, if it was not. */
  finish(stopped?: string): TraceReport;
}

/** Feeds lines to a checker until the trace ends or the user interrupts, and returns the report. */
async function checkLines<Line extends { readonly number: number }>(
  files: readonly string[],
  options: TraceOptions,
  checker: LineChecker<Line>,
  lines: AsyncIterable<Line>,
): Promise<TraceReport> {
  return await withInterruptibleProgress(options, async (signal, progress) => {
    let progressShownAt = performance.now();
    try {
      for await (const line of lines) {
        checker.feed(line);
        if (signal.aborted) return checker.finish('an interrupt');
        if (performance.now() - progressShownAt < PROGRESS_INTERVAL_MS) continue;
        progressShownAt = performance.now();
        progress.note(`${formatInteger(line.number)} lines`);
      }
      if (checker.isEmpty)
        throw new InputError(`${files.join(', ')}: the trace has no lines after the header`);
    } catch (error) {
      // A malformed line does not invalidate a problem that was found in earlier lines.
      if (error instanceof InputError && checker.foundWrong) return checker.finish(error.message);
      throw error;
    }
    const report = checker.finish();
    if (report.verdict !== 'holds' || !checker.isVacuous) return report;
    const { assumptions: _, ...fields } = report;
    return { ...fields, verdict: 'incomplete', vacuous: true };
  });
}

/** Returns the lines of the human-readable report. */
function formatTraceReport(report: TraceReport): string[] {
  const { system, lines, explained, bridged, refusal, contradictions, stopped } = report;
  const { ignored = 0, assumptions = [] } = report;
  const ignoredNote = ignored > 0 ? `; ${formatCount(ignored, 'other line')} ignored` : '';
  // Hidden steps are steps that the checker had to assume, because no line records them. The report counts
  // all of them in `bridged.steps`, and lists only the first few.
  const hiddenStepLines = bridged.first.map(({ beforeLine, step }) => `  before ${beforeLine}: ${step}`);
  const unlistedSteps = bridged.steps - bridged.first.length;
  return [
    `${pc.bold(system)}${pc.dim(`  ${formatCount(lines, 'line')} read, ${formatCount(explained, 'recorded step')} explained${ignoredNote}`)}`,
    ...(bridged.steps > 0
      ? ['', `${formatCount(bridged.steps, 'hidden step')}, which no line records:`, ...hiddenStepLines]
      : []),
    ...(unlistedSteps > 0 ? [`  and ${formatInteger(unlistedSteps)} more`] : []),
    ...(refusal ? ['', ...formatUnexplainedLine(refusal)] : []),
    ...contradictions.flatMap(({ property, place, facts }) => [
      '',
      `${property} is contradicted by the lines up to ${place}: ${facts}`,
    ]),
    ...(stopped === undefined ? [] : ['', `not read to the end: ${stopped}`]),
    ...(assumptions.length > 0 ? ['', 'assumed:', ...assumptions.map((text) => `  - ${text}`)] : []),
    '',
    formatVerdict(report),
  ];
}

/**
 * Describes the report's `refusal`: the first line of the trace that no run explains. Its field `told`
 * describes what the line records.
 */
function formatUnexplainedLine({
  place: location,
  told: description,
  because: problem,
  allowed: alternatives,
}: NonNullable<TraceReport['refusal']>): string[] {
  return [
    `${location}: no correct run matches the trace up to this line`,
    `  line: ${description}`,
    `  problem: ${problem}`,
    ...(alternatives.length > 0
      ? ['  allowed instead:', ...alternatives.map((alternative) => `    - ${alternative}`)]
      : []),
  ];
}

function formatVerdict({ verdict, vacuous, refusal, stopped, contradictions }: TraceReport): string {
  if (verdict === 'holds') return pc.green('✓ a run of the specification explains every line');
  if (verdict === 'violated')
    return pc.red(
      contradictions.length > 0
        ? `✗ violated: ${contradictions.map(({ property }) => property).join(', ')}`
        : '✗ violated: no run of the specification explains these lines',
    );
  if (vacuous)
    return pc.yellow(
      '? incomplete: no actor receives a message from another node, so there is nothing to check',
    );

  // `bound` names the limit that ended the search for an explanation of the refused line. Without `stopped`
  // or `refusal`, the only remaining cause is that the checker had to forget slots.
  const reason =
    stopped ??
    (refusal ? `no explanation with ${refusal.bound}` : 'more slots than are remembered (--remember)');
  return pc.yellow(`? incomplete: ${reason}`);
}
