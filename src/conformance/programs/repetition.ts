/** Tests that programs give the same response whenever a call is repeated. */
import {
  type Counterexample,
  canonical,
  createAdaptiveBatchSize,
  yieldToEventLoop,
} from '../../../model-check/internal.ts';
import { chainTransitions, groupByPath } from './calls.ts';
import type { CheckLimits } from './limits.ts';
import type { Transition, TransitionWithPath } from './local-state.ts';
import { repeatRun } from './repeat-run.ts';
import type { ExternalRole } from './role.ts';
import type { RepetitionResult } from './verdict.ts';
import { WELL_BEHAVED_PROPERTY } from './well-behaved.ts';

const DEFAULT_MAX_ALTERNATIVE_PATHS = 20_000;
/** The limit on alternative paths for a program that needs a new process for each path. */
const MAX_FRESH_PROCESS_PATHS = 200;
/** The maximum number of transitions that are repeated between two yields to the event loop. */
const MAX_REPETITIONS_PER_BATCH = 1000;

/** The repetitions of one check. A response that differs becomes a finding of its program. */
export class Repetitions {
  /** The totals of each program. */
  readonly results = new Map<ExternalRole, RepetitionResult>();
  private readonly repeated = new Set<Transition>();
  private readonly limits: CheckLimits;
  private readonly maxAlternativePaths: number | undefined;

  constructor(limits: CheckLimits, maxAlternativePaths: number | undefined) {
    this.limits = limits;
    this.maxAlternativePaths = maxAlternativePaths;
  }

  /** Repeats the calls that have not been repeated yet, in a new process and in reverse order. */
  async repeatNewCalls(roles: readonly ExternalRole[]): Promise<void> {
    const { getStopReason } = this.limits;
    for (const role of roles) {
      const transitions = role.successfulTransitions();
      const earlier = this.results.get(role) ?? { calls: 0, isComplete: true };
      if (transitions.every(({ transition }) => this.repeated.has(transition)) && this.results.has(role))
        continue;
      const isGrowing = role.findings.some(({ kind }) => kind === 'grows');
      if (isGrowing || role.isAbandoned || getStopReason() !== null) {
        this.results.set(role, { ...earlier, isComplete: false });
        continue;
      }

      role.startNewProcess();
      const { calls, isComplete, alternativePaths } = await repeatBackwards(
        role,
        transitions,
        getStopReason,
        this.maxAlternativePaths,
        this.repeated,
      );
      for (const { transition } of transitions) this.repeated.add(transition);
      const { asked = 0, of = 0 } = earlier.alternativePaths ?? {};
      this.results.set(role, {
        calls: earlier.calls + calls,
        isComplete: earlier.isComplete && isComplete,
        ...(alternativePaths && {
          alternativePaths: { asked: asked + alternativePaths.asked, of: of + alternativePaths.of },
        }),
      });
    }
  }

  /** Shows that the run of a counterexample is real. No other call matters then. */
  replay(counterexample: Counterexample, roles: readonly ExternalRole[]): void {
    if (counterexample.property === WELL_BEHAVED_PROPERTY) return;
    for (const role of roles) {
      role.startNewProcess();
      const { calls, isComplete } = repeatRun(role, counterexample.steps);
      const earlier = this.results.get(role);
      this.results.set(role, { ...earlier, calls: Math.max(earlier?.calls ?? 0, calls), isComplete });
    }
  }
}

/**
 * Repeats recorded transitions in reverse order. For a stateful program that reports its state, transitions
 * are also repeated after alternative paths to their local states, which exposes memory that the reported
 * state leaves out.
 *
 * @param alreadyRepeated the transitions to skip, because an earlier repetition has covered them
 */
export async function repeatBackwards(
  role: ExternalRole,
  transitions: readonly TransitionWithPath[],
  getStopReason: CheckLimits['getStopReason'],
  maxAlternativePaths = DEFAULT_MAX_ALTERNATIVE_PATHS,
  alreadyRepeated: ReadonlySet<Transition> = new Set(),
): Promise<RepetitionResult> {
  const isNew = ({ transition }: TransitionWithPath) => !alreadyRepeated.has(transition);
  // The paths of Raft servers are long, so their transitions share the replay of a path.
  const sharesPaths = role.name === 'server' && role.kind === 'stateful';
  const backwards = transitions.filter(isNew).reverse();
  const calls = await repeatInBatches(
    role,
    sharesPaths ? groupByPath(backwards).flatMap(chainTransitions) : backwards,
    getStopReason,
  );
  const isComplete = calls === backwards.length;
  if (role.kind !== 'stateful') return { calls, isComplete };

  const alternatives = listAlternativePaths(transitions).filter(isNew);
  // `hello` has the program's declared capabilities. With `freshProcess`, each path costs a new process.
  const maxSampleSize = role.hello.freshProcess
    ? Math.min(maxAlternativePaths, MAX_FRESH_PROCESS_PATHS)
    : maxAlternativePaths;
  // Take an evenly spaced sample of at most `maxSampleSize` paths.
  const stride = Math.ceil(alternatives.length / maxSampleSize);
  const isSampled = (_: unknown, index: number) => index % stride === 0;
  const sample = sharesPaths
    ? groupByPath(alternatives).filter(isSampled).flatMap(chainTransitions)
    : alternatives.filter(isSampled);
  const repeatedCount = await repeatInBatches(role, sample, getStopReason);
  return {
    calls,
    // `asked` of the `of` candidates were repeated.
    alternativePaths: { asked: repeatedCount, of: alternatives.length },
    isComplete: isComplete && repeatedCount === sample.length,
  };
}

/**
 * Repeats transitions until a response differs or the check must stop, and yields to the event loop between
 * batches. Returns the number of transitions in the batches whose responses were all unchanged.
 */
async function repeatInBatches(
  role: ExternalRole,
  transitions: readonly TransitionWithPath[],
  getStopReason: CheckLimits['getStopReason'],
): Promise<number> {
  const nextBatchSize = createAdaptiveBatchSize(MAX_REPETITIONS_PER_BATCH);
  let repeatedCount = 0;
  while (repeatedCount < transitions.length) {
    role.options.status?.update(`repeating call ${repeatedCount + 1} of ${transitions.length}`);
    const batch = transitions.slice(repeatedCount, repeatedCount + nextBatchSize());
    // A program is abandoned once a finding has ended its use. `repeat` returns false if a response is
    // missing or differs.
    if (getStopReason() !== null || role.isAbandoned || !role.repeat(batch)) break;
    repeatedCount += batch.length;
    await yieldToEventLoop();
  }
  return repeatedCount;
}

/**
 * Pairs every transition that has a valid response with alternative paths to the local state in which it
 * starts. Each such path is the first path to a predecessor of that state, plus the step from the
 * predecessor. The step that discovered the state is left out, since it completes the state's own first path.
 */
function listAlternativePaths(transitions: readonly TransitionWithPath[]): TransitionWithPath[] {
  return transitions.flatMap(({ localState, transition: { input, result }, path }) => {
    if (result.kind !== 'valid') return [];
    const { nextState: to } = result;
    const isFirstPath =
      to.discoveredBy?.localState === localState && canonical(to.discoveredBy.input) === canonical(input);
    if (isFirstPath) return [];
    const alternativePath = [...path, input];
    return [...to.transitions.values()]
      .filter((transition) => transition.result.kind === 'valid')
      .map((transition) => ({ localState: to, transition, path: alternativePath }));
  });
}
