/** Implements the option `reduce`: chooses the exact reductions that apply to a check, and reports the choice. */
import type { InternalCheckOptions, LevelListener } from './check-options.ts';
import { TooManyComparisons } from './covering/covering-search.ts';
import { EndlessSaturation } from './covering/deliveries.ts';
import { explainNoCovering, wouldCoveringPay } from './covering/payoff.ts';
import { isHandlerException } from './gateway/exceptions.ts';
import type { DraftReport } from './report/draft-report.ts';
import { linksOf } from './system/links.ts';
import type { Envelope, System } from './system/system.ts';
import { ImpureFunction, NotSymmetric, SystemError } from './system/system-error.ts';
import { DEFAULT_TUNING } from './tables/tuning.ts';

const SWITCHED_OFF = 'it is switched off';
const CHECKPOINTS = 'checkpoints do not support it';

const BREADTH_FIRST_REDUCTIONS = ['dead-messages', 'symmetry', 'receive-only'] as const;

/** In a turn, the covering search gets this many comparisons for each state that the breadth-first search gets. */
const COMPARISONS_PER_STATE = 16;
const TURN_GROWTH = 8;

class SearchAbandoned extends Error {}

/** Checks the system breadth-first, with the given options. */
type CheckWith = (options: InternalCheckOptions) => Promise<DraftReport>;

/**
 * Starts a breadth-first search with the reductions that apply, and replaces it with the covering search as soon as
 * most of its states differ only in their messages.
 */
export async function checkWithReductions<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  checkWith: CheckWith,
  checkCovering: (maxComparisons: number) => Promise<DraftReport>,
): Promise<DraftReport> {
  const tuning = { ...DEFAULT_TUNING, ...options.tuning };
  const runBreadthFirst = (whyNoCovering: string, shouldAbandon?: LevelListener<boolean>) => {
    const onLevel: LevelListener<void> = (search) => {
      if (!shouldAbandon?.(search)) return;
      search.gateway.callLog.repeatBeforeAbandoning();
      throw new SearchAbandoned();
    };
    return checkBreadthFirst(system, { ...options, onLevel }, checkWith, whyNoCovering);
  };
  /** Returns undefined if `shouldAbandon` has ended the search after some level. */
  const tryBreadthFirst = (whyNoCovering: string, shouldAbandon: LevelListener<boolean>) =>
    runBreadthFirst(whyNoCovering, shouldAbandon).catch((error: unknown) => {
      if (error instanceof SearchAbandoned) return undefined;
      throw error;
    });

  const whyNoCovering = usesCheckpoints(options) ? CHECKPOINTS : explainNoCovering(system);
  if (whyNoCovering) return runBreadthFirst(whyNoCovering);
  const first = await tryBreadthFirst('it would not be faster', (search) => wouldCoveringPay(search, tuning));
  if (first) return first;

  // A slow covering search may still be the only search that can finish, so the two take ever longer turns.
  let covered: DraftReport | undefined;
  for (let turnStates = tuning.firstTurnStates; !covered; turnStates *= TURN_GROWTH) {
    try {
      covered = await checkCovering(COMPARISONS_PER_STATE * turnStates);
    } catch (error) {
      if (error instanceof EndlessSaturation) return runBreadthFirst('one state leads to too many messages');
      if (!(error instanceof TooManyComparisons)) throw error;
      const report = await tryBreadthFirst('too few states cover others', ({ size }) => size > turnStates);
      // A longer turn would stop at the same limit, so the covering search gets all the remaining time.
      if (report?.stopped?.kind === 'state-limit') turnStates = Infinity;
      else if (report) return report;
    }
  }
  if (endsInViolation(covered)) {
    const shortest = await tryBreadthFirst(
      'it finds no shortest run',
      ({ size }) => size > tuning.maxShortestRunStates,
    );
    if (shortest && endsInViolation(shortest)) return shortest;
  }
  const others = BREADTH_FIRST_REDUCTIONS.map((name) => ({ name, skipped: 'covering replaces it' }));
  return { ...covered, reductions: [...others, { name: 'covering' }] };
}

const usesCheckpoints = ({ checkpoints, resume }: InternalCheckOptions): boolean =>
  checkpoints !== undefined || resume !== undefined;

/** Returns whether a report has a counterexample, and no limit has stopped its search. */
const endsInViolation = ({ counterexample, stopped }: DraftReport): boolean =>
  counterexample !== undefined && (stopped === null || stopped.kind === 'violation');

/** Checks the system breadth-first with every reduction that applies, and reports why any other was skipped. */
async function checkBreadthFirst<S, M extends Envelope, E>(
  system: System<S, M, E>,
  options: InternalCheckOptions,
  checkWith: CheckWith,
  whyNoCovering: string,
): Promise<DraftReport> {
  const whyNoDeadMessages = usesCheckpoints(options) ? CHECKPOINTS : explainNoDeadMessages(system);
  const whyNoReceiveOnly = explainNoReceiveOnly(system, options);
  let whyNoSymmetry = explainNoSymmetry(system, options);
  const isSymmetryRequired = options.symmetry === true;
  const run = () =>
    checkWith({
      ...options,
      forgetsDeadMessages: !whyNoDeadMessages,
      passive: !whyNoReceiveOnly,
      symmetry: isSymmetryRequired || !whyNoSymmetry,
    });

  const { passive, ...report } = await run().catch((error: unknown) => {
    // The declared symmetry may be false. If the mistake lies elsewhere, the second search throws again.
    const canDropSymmetry = !whyNoSymmetry && !isSymmetryRequired && !(error instanceof ImpureFunction);
    if (!canDropSymmetry || !(error instanceof SystemError) || isHandlerException(error)) throw error;
    whyNoSymmetry = error instanceof NotSymmetric ? error.reason : error.message;
    return run();
  });

  const whyNoDerivedActor = passive?.actors.length
    ? undefined
    : (passive?.undone ?? explainNoDerivedActor(passive?.others ?? {}));
  const reasons = [
    ['dead-messages', whyNoDeadMessages],
    ['symmetry', report.symmetry ? undefined : whyNoSymmetry],
    ['receive-only', whyNoReceiveOnly ?? whyNoDerivedActor],
    ['covering', whyNoCovering],
  ] as const;
  return {
    ...report,
    ...(passive && !whyNoDerivedActor && { passive }),
    reductions: reasons.map(([name, skipped]) => ({ name, ...(skipped !== undefined && { skipped }) })),
  };
}

/**
 * Returns whether the declaration of a system lets `reduce` forget dead messages or add symmetry. Only a search shows
 * whether an actor is receive-only.
 */
export function canReduce<S, M extends Envelope, E>(
  system: System<S, M, E>,
  properties: readonly string[] | undefined,
  mayAddSymmetry: boolean,
  hasMessages: boolean,
): boolean {
  const selected = system.properties.filter(({ name }) => properties?.includes(name) ?? true);
  if (hasMessages && !explainNoDeadMessages({ ...system, properties: selected })) return true;
  return mayAddSymmetry && !explainNoSymmetry(system, {});
}

function explainNoDeadMessages<S, M extends Envelope, E>(system: System<S, M, E>): string | undefined {
  if (linksOf(system).length === system.actors.length ** 2) return 'all messages travel over links';
  // Sending a dead message is a step of the full system, which can postpone a deadlock.
  if (system.properties.some(({ finalStates }) => finalStates)) return 'a property is about deadlocks';
  return undefined;
}

function explainNoSymmetry<S, M extends Envelope, E>(
  { symmetry, observers = [] }: System<S, M, E>,
  options: InternalCheckOptions,
): string | undefined {
  if (options.symmetry === false) return SWITCHED_OFF;
  if (options.resume) return 'the checkpoint was made without it';
  const renames = symmetry?.permutations.some((permutation) =>
    Object.entries(permutation).some(([from, to]) => from !== to),
  );
  if (!renames) return 'the system declares no interchangeable actors';
  return observers.length > 0 ? 'the system has observers, which cannot be renamed' : undefined;
}

function explainNoReceiveOnly<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  options: InternalCheckOptions,
): string | undefined {
  if (options.passive === false) return SWITCHED_OFF;
  if (usesCheckpoints(options)) return CHECKPOINTS;
  // Deriving the only actor would visit all states, and more slowly than the search does.
  return actors.length === 1 && !options.passive ? 'the system has only one actor' : undefined;
}

/** @param reasonByActor why each actor has been explored instead of derived */
function explainNoDerivedActor(reasonByActor: Readonly<Record<string, string>>): string {
  const actors = Object.keys(reasonByActor);
  const reasons = [...new Set(Object.values(reasonByActor))].map(
    (reason) => ` (${actors.filter((actor) => reasonByActor[actor] === reason).join(', ')}: ${reason})`,
  );
  return `no actor can be derived${reasons.join('')}`;
}
