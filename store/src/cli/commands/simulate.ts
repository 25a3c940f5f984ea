/**
 * `synod simulate`: runs deterministic simulations of whole store nodes, one for each seed. A seed determines
 * a plan. The command stops at the first plan that fails, and by default shrinks that plan to a small one
 * that fails in the same way. The simulator itself is in store/src/simulation/.
 */
import { createHash } from 'node:crypto';
import { assertWritable, writeOutputFile } from '../../../../src/cli/files.ts';
import { requireWritableHistoryPage, writeHistoryPage } from '../../../../src/cli/history-page.ts';
import { parseInteger } from '../../../../src/cli/quantities.ts';
import { checkHistory } from '../../../../src/histories/check.ts';
import type { HistoryLine } from '../../../../src/histories/format.ts';
import { pairOperations } from '../../../../src/histories/operations.ts';
import { renderHistoryPage } from '../../../../src/histories/page.ts';
import { type OutputOptions, withInterruptibleProgress } from '../../../../src/report/progress.ts';
import { holdsSymbol, incompleteSymbol, violatedSymbol } from '../../../../src/report/tables.ts';
import { print, printJson } from '../../../../src/report/terminal.ts';
import { toJsonLine } from '../../../../src/support/escape.ts';
import { InputError, previewValue } from '../../../../src/support/input-error.ts';
import { formatInteger } from '../../../../src/support/words.ts';
import { createEffectCounts, EFFECT_LABELS, type FaultEffect } from '../../simulation/effects.ts';
import { type RuntimeMutant, runtimeMutants } from '../../simulation/mutants.ts';
import { generatePlan, type SimulationPlan } from '../../simulation/plan.ts';
import type { NodeSimulationReport } from '../../simulation/report.ts';
import { shrinkPlan } from '../../simulation/shrink.ts';
import { type SimulationResult, simulatePlan, UNDECIDED } from '../../simulation/simulate.ts';

const EXIT_STATUS_BY_SIMULATION_VERDICT = { clean: 0, violated: 1, incomplete: 3 } as const;

const MAX_SEEDS = 1e6;

interface SimulateOptions extends OutputOptions {
  /** The first seed. */
  readonly seed: string;
  /** The number of consecutive seeds to simulate. */
  readonly seeds: string;
  readonly nodes?: string;
  readonly operations: string;
  readonly mutant?: string;
  readonly shrink: boolean;
  /** The path to which the history of a failure is written. */
  readonly history?: string;
  /** The path of an HTML page on which to draw that history if it is not linearizable. */
  readonly html?: string;
}

/** Runs `synod simulate`, and returns the exit status. */
export async function runSimulate(options: SimulateOptions): Promise<number> {
  const { json, history, html } = options;
  if (history !== undefined) assertWritable(history);
  if (html !== undefined) requireWritableHistoryPage(html, history === undefined ? [] : [history]);
  const request = parseSimulationRequest(options);

  const { report, failingHistory } = await withInterruptibleProgress(options, (signal, progress) =>
    simulateSeeds(request, signal, progress.note),
  );

  if (json) printJson(report);
  else print(formatSimulationReport(report));
  if (failingHistory && history !== undefined) writeOutputFile(history, serializeHistory(failingHistory));
  if (html !== undefined) {
    // The empty history has no violation, so without a failure no page is written.
    const operations = pairOperations(failingHistory ?? []);
    const { violation } = checkHistory(operations);
    writeHistoryPage(html, violation && renderHistoryPage(operations, violation));
  }
  return EXIT_STATUS_BY_SIMULATION_VERDICT[report.verdict];
}

function parseSimulationRequest(options: SimulateOptions) {
  return {
    // The two numbers are the minimum and the maximum. The last seed must be a safe integer too.
    seed: parseInteger('--seed', options.seed, 0, Number.MAX_SAFE_INTEGER - MAX_SEEDS),
    seeds: parseInteger('--seeds', options.seeds, 1, MAX_SEEDS),
    nodes: options.nodes === undefined ? undefined : parseInteger('--nodes', options.nodes, 1, 9),
    operations: parseInteger('--operations', options.operations, 1, 10_000),
    mutant: parseMutant(options.mutant),
    shouldShrink: options.shrink,
  };
}
type SimulationRequest = ReturnType<typeof parseSimulationRequest>;

/** Returns the mutant that `--mutant` names, or undefined if the option is absent. */
function parseMutant(name: string | undefined): RuntimeMutant | undefined {
  const mutant = runtimeMutants.find((candidate) => candidate.name === name);
  if (mutant || name === undefined) return mutant;
  const names = runtimeMutants.map((candidate) => candidate.name).join(', ');
  throw new InputError(`--mutant: ${previewValue(name)}: expected one of ${names}`);
}

/**
 * Simulates consecutive seeds until one fails, all are done, or the signal aborts. Returns the report and,
 * after a failure, the history of the shrunk plan.
 */
async function simulateSeeds(
  request: SimulationRequest,
  signal: AbortSignal,
  showProgress: (text: string) => void,
) {
  const totals = { seeds: 0, operations: 0, milliseconds: 0, messages: 0, writes: 0, starts: 0, slots: 0 };
  // How often the injected faults had each kind of effect. The counts show that the faults were not idle.
  const effects = createEffectCounts(() => 0);
  // One digest over all seeds lets the user confirm that two invocations behaved identically.
  const combinedDigest = createHash('sha256');
  // The seeds for which the check of the history could not decide whether it is linearizable.
  const undecidedSeeds: number[] = [];
  let failed: Awaited<ReturnType<typeof minimizeFailure>> | undefined;

  for (let seed = request.seed; totals.seeds < request.seeds && !failed && !signal.aborted; seed++) {
    const plan = generatePlan(seed, request);
    const result = await simulatePlan(plan, request.mutant);
    const { milliseconds, counts, digest, failure: problem } = result;
    addCounts(totals, { seeds: 1, operations: plan.requests.length, milliseconds, ...counts });
    addCounts(effects, result.effects);
    combinedDigest.update(`${digest}\n`);
    showProgress(`${formatInteger(totals.seeds)} of ${formatInteger(request.seeds)} seeds`);
    // UNDECIDED only means that the check of the history gave up, so the remaining seeds are still simulated.
    if (problem?.what === UNDECIDED) undecidedSeeds.push(seed);
    else if (problem) failed = await minimizeFailure(plan, result, request, signal);
  }

  const isComplete = totals.seeds === request.seeds && undecidedSeeds.length === 0;
  const verdictWithoutFailure = isComplete ? 'clean' : 'incomplete';
  const report: NodeSimulationReport = {
    verdict: failed ? 'violated' : verdictWithoutFailure,
    mutant: request.mutant?.name ?? null,
    seed: request.seed,
    ...totals,
    effects,
    digest: combinedDigest.digest('hex'),
    undecided: undecidedSeeds,
    failure: failed?.failure ?? null,
  };
  return { report, failingHistory: failed?.history };
}

function addCounts<K extends string>(totals: Record<K, number>, counts: Record<NoInfer<K>, number>): void {
  for (const name in totals) totals[name] += counts[name];
}

/**
 * Shrinks a failing plan to a smaller plan that fails in the same way, unless shrinking is turned off, and
 * simulates the resulting plan once more. Returns the failure for the report, and the history of that last
 * simulation. The failure keeps the digest (the hash that identifies a simulation) of the original plan.
 */
async function minimizeFailure(
  failingPlan: SimulationPlan,
  { failure: problem, digest }: SimulationResult,
  { mutant, shouldShrink }: SimulationRequest,
  signal: AbortSignal,
) {
  // After an interrupt no candidate counts as failing, which ends the shrinking quickly.
  const failsInSameWay = async (candidate: SimulationPlan) =>
    !signal.aborted && (await simulatePlan(candidate, mutant)).failure?.what === problem?.what;
  const { plan, tried } = shouldShrink
    ? await shrinkPlan(failingPlan, failsInSameWay)
    : { plan: failingPlan, tried: 0 };

  const result = await simulatePlan(plan, mutant);
  const { seed, nodes, requests } = plan;
  // The round trip turns the faults into plain JSON values, without undefined fields.
  const faults = JSON.parse(JSON.stringify(plan.faults));
  const failure = { seed, ...result.failure!, digest, nodes, faults, operations: requests.length, tried };
  return { failure, history: result.history };
}

function formatSimulationReport(report: NodeSimulationReport): string[] {
  const { verdict, seed, seeds, operations, milliseconds, messages, writes, effects, failure } = report;
  const lastSeed = seed + seeds - 1;
  const seedRange = seeds === 1 ? `seed ${seed}` : `seeds ${seed} to ${lastSeed}`;
  const totals = `${formatInteger(operations)} operations in ${formatInteger(milliseconds)} simulated ms; ${formatInteger(messages)} messages, ${formatInteger(writes)} writes`;
  const effectNames = Object.keys(EFFECT_LABELS) as FaultEffect[];
  return [
    `${seedRange}${report.mutant ? ` with the mutant ${report.mutant}` : ''}: ${totals}`,
    'effects of faults:',
    ...effectNames.map(
      (name) => `  ${EFFECT_LABELS[name].padEnd(46)} ${formatInteger(effects[name]).padStart(9)}`,
    ),
    `digest ${report.digest}`,
    ...(verdict === 'clean'
      ? [`${holdsSymbol()} no failures: linearizable, nothing acknowledged lost, replicas agree`]
      : []),
    ...(verdict === 'incomplete'
      ? [`${incompleteSymbol()} incomplete: ${explainIncomplete(report)}; no other failures`]
      : []),
    ...(failure ? formatFailure(failure) : []),
  ];
}

function explainIncomplete({ undecided }: NodeSimulationReport): string {
  if (undecided.length === 0) return 'interrupted';
  return `could not decide whether the history of seed ${undecided.join(', ')} is linearizable`;
}

/** Returns the lines that say what was violated, explain the violation, and list the shrunk plan's faults. */
function formatFailure(failure: NonNullable<NodeSimulationReport['failure']>): string[] {
  const { seed, what: violation, faults, operations, nodes, tried } = failure;
  const faultsPhrase = faults.length === 0 ? 'no faults' : 'these faults';
  return [
    `${violatedSymbol()} seed ${seed}: violated: ${violation}`,
    ...failure.told.map((sentence) => `  ${sentence}`),
    `  It still fails with ${nodes.length} nodes, ${operations} operations and ${faultsPhrase} (${formatInteger(tried)} smaller plans tried):`,
    ...faults.map(({ type, ...fault }) => {
      const details = Object.entries(fault).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
      return `    ${type}: ${details.join(', ')}`;
    }),
  ];
}

/** Returns a history as JSON Lines, the format that `synod history check` reads. */
const serializeHistory = (history: readonly HistoryLine[]) =>
  history.map((line) => `${toJsonLine(line)}\n`).join('');
