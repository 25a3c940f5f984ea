import { createHash } from 'node:crypto';
import { jsonText } from '../../escape.ts';
import { InputError, preview } from '../../input-error.ts';
import { checkHistory } from '../../store/histories/check.ts';
import type { HistoryLine } from '../../store/histories/format.ts';
import { operationsOf } from '../../store/histories/operations.ts';
import { EFFECTS, type Effect, effectsBy } from '../../store/simulation/effects.ts';
import { type RuntimeMutant, runtimeMutants } from '../../store/simulation/mutants.ts';
import { type Plan, planOf } from '../../store/simulation/plan.ts';
import type { NodeSimulationReport } from '../../store/simulation/report.ts';
import { shrink } from '../../store/simulation/shrink.ts';
import { type Outcome, simulatePlan, UNDECIDED } from '../../store/simulation/simulate.ts';
import { digits } from '../../words.ts';
import { refuseUnwritable, writeWhole } from '../files.ts';
import { parseInteger } from '../quantities.ts';
import { bad, good, open } from '../report/print.ts';
import { interruptibly, type OutputOptions } from '../report/progress.ts';
import { print, printJson } from '../report/terminal.ts';
import { refuseUnwritablePage, writePage } from './history.ts';

const STATUS = { clean: 0, violated: 1, incomplete: 3 } as const;

interface SimulateOptions extends OutputOptions {
  readonly seed: string;
  readonly seeds: string;
  readonly nodes?: string;
  readonly operations: string;
  readonly mutant?: string;
  readonly shrink: boolean;
  readonly history?: string;
  readonly html?: string;
}

/** `synod simulate`. Returns the exit status. */
export async function runSimulate(options: SimulateOptions): Promise<number> {
  const { json, history, html } = options;
  if (history !== undefined) refuseUnwritable(history);
  if (html !== undefined) refuseUnwritablePage(html, history === undefined ? [] : [history]);
  const request = requestOf(options);
  const { report, failed } = await interruptibly(options, (signal, progress) =>
    simulateSeeds(request, signal, progress.note),
  );
  if (json) printJson(report);
  else print(printed(report));
  if (failed && history !== undefined) writeWhole(history, textOf(failed));
  if (html !== undefined) {
    const operations = operationsOf(failed ?? []);
    writePage(html, operations, checkHistory(operations).violation);
  }
  return STATUS[report.verdict];
}

function requestOf(options: SimulateOptions) {
  return {
    seed: parseInteger('--seed', options.seed, 0, Number.MAX_SAFE_INTEGER - 1e6),
    seeds: parseInteger('--seeds', options.seeds, 1, 1e6),
    nodes: options.nodes === undefined ? undefined : parseInteger('--nodes', options.nodes, 1, 9),
    operations: parseInteger('--operations', options.operations, 1, 10_000),
    mutant: mutantOf(options.mutant),
    shrinks: options.shrink,
  };
}
type Request = ReturnType<typeof requestOf>;

function mutantOf(name: string | undefined): RuntimeMutant | undefined {
  const mutant = runtimeMutants.find((each) => each.name === name);
  if (mutant || name === undefined) return mutant;
  const names = runtimeMutants.map((each) => each.name).join(', ');
  throw new InputError(`--mutant: ${preview(name)}: expected ${names}`);
}

/** Simulates seeds until one fails. `failed` is the history of its shrunk plan. */
async function simulateSeeds(request: Request, signal: AbortSignal, note: (text: string) => void) {
  const totals = { seeds: 0, operations: 0, milliseconds: 0, messages: 0, writes: 0, starts: 0, slots: 0 };
  const effects = effectsBy(() => 0);
  const digests = createHash('sha256');
  const undecided: number[] = [];
  let found: Awaited<ReturnType<typeof failureOf>> | undefined;
  for (let seed = request.seed; totals.seeds < request.seeds && !found && !signal.aborted; seed++) {
    const plan = planOf(seed, request);
    const outcome = await simulatePlan(plan, request.mutant);
    const { milliseconds, count, digest, wrong } = outcome;
    addTo(totals, { seeds: 1, operations: plan.requests.length, milliseconds, ...count });
    addTo(effects, outcome.effects);
    digests.update(`${digest}\n`);
    note(`${digits(totals.seeds)} of ${digits(request.seeds)} seeds`);
    if (wrong?.what === UNDECIDED) undecided.push(seed);
    else if (wrong) found = await failureOf(plan, outcome, request, signal);
  }
  const isComplete = totals.seeds === request.seeds && undecided.length === 0;
  const report: NodeSimulationReport = {
    verdict: found ? 'violated' : isComplete ? 'clean' : 'incomplete',
    mutant: request.mutant?.name ?? null,
    seed: request.seed,
    ...totals,
    effects,
    digest: digests.digest('hex'),
    undecided,
    failure: found?.failure ?? null,
  };
  return { report, failed: found?.history };
}

function addTo<K extends string>(sums: Record<K, number>, more: Record<NoInfer<K>, number>): void {
  for (const name in sums) sums[name] += more[name];
}

/** Shrinks a failing plan, and runs the result. */
async function failureOf(
  failing: Plan,
  { wrong, digest }: Outcome,
  { mutant, shrinks }: Request,
  signal: AbortSignal,
) {
  const failsAlike = async (smaller: Plan) =>
    !signal.aborted && (await simulatePlan(smaller, mutant)).wrong?.what === wrong?.what;
  const { plan, tried } = shrinks ? await shrink(failing, failsAlike) : { plan: failing, tried: 0 };
  const last = await simulatePlan(plan, mutant);
  const { seed, nodes, requests } = plan;
  const faults = JSON.parse(JSON.stringify(plan.faults));
  const failure = { seed, ...last.wrong!, digest, nodes, faults, operations: requests.length, tried };
  return { failure, history: last.history };
}

function printed(report: NodeSimulationReport): string[] {
  const { verdict, seed, seeds, operations, milliseconds, messages, writes, effects, failure } = report;
  const last = seed + seeds - 1;
  const where = seeds === 1 ? `seed ${seed}` : `seeds ${seed} to ${last}`;
  const done = `${digits(operations)} operations in ${digits(milliseconds)} simulated ms; ${digits(messages)} messages, ${digits(writes)} writes`;
  const names = Object.keys(EFFECTS) as Effect[];
  return [
    `${where}${report.mutant ? ` with the mutant ${report.mutant}` : ''}: ${done}`,
    'effects of faults:',
    ...names.map((name) => `  ${EFFECTS[name].padEnd(46)} ${digits(effects[name]).padStart(9)}`),
    `digest ${report.digest}`,
    ...(verdict === 'clean'
      ? [`${good()} no failures: linearizable, nothing acknowledged lost, replicas agree`]
      : []),
    ...(verdict === 'incomplete' ? [`${open()} incomplete: ${why(report)}; no other failures`] : []),
    ...(failure ? describeFailure(failure) : []),
  ];
}

function why({ undecided }: NodeSimulationReport): string {
  if (undecided.length === 0) return 'interrupted';
  return `the history of seed ${undecided.join(', ')} could not be decided`;
}

function describeFailure(failure: NonNullable<NodeSimulationReport['failure']>): string[] {
  const { seed, what, faults, operations, nodes, tried } = failure;
  const which = faults.length === 0 ? 'no faults' : 'these faults';
  return [
    `${bad()} seed ${seed}: violated: ${what}`,
    ...failure.told.map((sentence) => `  ${sentence}`),
    `  It still fails with ${nodes.length} nodes, ${operations} operations and ${which} (${digits(tried)} smaller plans tried):`,
    ...faults.map(({ type, ...fault }) => {
      const details = Object.entries(fault).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
      return `    ${type}: ${details.join(', ')}`;
    }),
  ];
}

const textOf = (history: readonly HistoryLine[]) => history.map((line) => `${jsonText(line)}\n`).join('');
