/**
 * The one way from a user's programs to a verdict. The command, the assertions and the lab each choose a *kind* of
 * program from kinds/, and call `checkPrograms`. The kind supplies its properties, its plan and its replay. A rule that
 * must hold for every check of programs belongs here, or in the code below programs/plan/ that this file calls.
 */
import type { SimulationOptions } from '../../model-check/internal.ts';
import type { PlaceFormatter } from '../support/input-error.ts';
import type {
  CombinedResult,
  PlanContext,
  ProgramKind,
  ProgramRequest,
  SampledKind,
  SearchedKind,
  WalkedKind,
} from './programs/kind.ts';
import { type CallOptions, createCheckLimits, type ExternalCheckOptions } from './programs/limits.ts';
import { type SampleResult, toSampleReport } from './programs/plan/report.ts';
import { runSampleStages, searchPart } from './programs/plan/run.ts';
import type { CheckResult } from './programs/plan/stage.ts';
import { concludeProgramCheck } from './programs/plan/unchecked.ts';
import type { Replay, SavedViolation } from './programs/replay.ts';
import { resolveSkipped } from './programs/skipped.ts';

type SearchRequest = ProgramRequest<ExternalCheckOptions>;
type WalkRequest = ProgramRequest<SimulationOptions>;

export function checkPrograms(kind: SearchedKind, request: SearchRequest): Promise<CombinedResult>;
export function checkPrograms(kind: SampledKind | WalkedKind, request: WalkRequest): Promise<SampleResult>;
export async function checkPrograms(
  kind: ProgramKind,
  request: SearchRequest | WalkRequest,
): Promise<CombinedResult | SampleResult> {
  if (kind.method === 'search') return await search(kind, request as SearchRequest);
  if (kind.method === 'sample') return await sample(kind, request as WalkRequest);
  return await kind.plan(createContext(kind, request as WalkRequest)).walk();
}

/** Gives the programs the steps of a saved report. A command in that report is never run. */
export function replayPrograms(
  kind: Pick<ProgramKind, 'replay'>,
  saved: SavedViolation,
  callOptions: CallOptions,
  locate: PlaceFormatter,
): Promise<Replay> {
  // A program that does not report its state must get every delivery of the run.
  const maxDeliveries = saved.counterexample.steps.length + 1;
  return kind.replay(saved, { ...callOptions, maxDeliveries }, locate);
}

function createContext<Options extends ExternalCheckOptions | SimulationOptions>(
  { properties, skipsRequirements }: ProgramKind,
  { options, callOptions, skipLemmas, strict, acceptedWarnings }: ProgramRequest<Options>,
): PlanContext<Options> {
  return {
    options,
    callOptions,
    skipped:
      skipLemmas &&
      resolveSkipped(skipLemmas.names, properties, options.properties, skipLemmas.place, skipsRequirements),
    policy: { strict, acceptedWarnings },
  };
}

async function search(kind: SearchedKind, request: SearchRequest): Promise<CombinedResult> {
  // With `since`, all parts and stages share one time limit.
  const context = createContext(kind, {
    ...request,
    options: { since: performance.now(), ...request.options },
  });
  const limits = createCheckLimits(context.options);
  const plan = kind.plan(context);
  const results: CheckResult[] = [];
  for (const part of plan.parts) {
    const result = await searchPart(part);
    results.push(result);
    if (result.report.verdict === 'violated' || limits.getStopReason() !== null) break;
  }
  const combined = (await plan.combine?.(results)) ?? results[0]!;
  return {
    ...combined,
    report: concludeProgramCheck(combined.report, context.policy, context.options.properties),
  };
}

async function sample(kind: SampledKind, request: WalkRequest): Promise<SampleResult> {
  const startedAt = performance.now();
  const context = createContext(kind, { ...request, options: { since: startedAt, ...request.options } });
  const { options, callOptions, policy } = context;
  const plan = kind.plan(context);
  const evidence = await runSampleStages(plan.stages, options, callOptions);
  const acceptance = { ...policy, acceptSampled: request.acceptSampled, goal: plan.goal };
  const seconds = (performance.now() - startedAt) / 1000;
  const result = toSampleReport(evidence, seconds, acceptance, options.properties);
  return plan.summarize?.(result) ?? result;
}
