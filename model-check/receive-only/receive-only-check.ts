import { ValidatingGateway } from '../gateway/gateway.ts';
import { getOwn } from '../json/get-own.ts';
import type { Tally } from '../properties/tally.ts';
import type { DraftReport } from '../report/draft-report.ts';
import type { Report } from '../report/report.ts';
import type { Envelope, Permutation, System } from '../system/system.ts';
import { ImpureFunction, SystemError } from '../system/system-error.ts';
import { NotReceiveOnly, type ReceiveOnlyActor, TooLargeToDerive } from './receive-only-actor.ts';
import { findExclusionReasons, type Reduction, reduceSystem, type Weight } from './reduction.ts';

/** The result of searching the reduced system. */
interface ReducedResult {
  readonly report: DraftReport;
  /**
   * `tally` counts the explored states by their `Weight`, which says how many states of the full system each
   * represents and how much deeper those lie. `depth` is the depth that the search reached.
   */
  readonly search: { readonly tally: Tally | null; readonly depth: number };
}

/** The two searches that the caller provides. */
interface Searches<S, M extends Envelope, E> {
  /** Explores a reduced system, and stops at the first violation. */
  searchReduced(system: System<S, M, E>): Promise<ReducedResult>;
  /** Checks the original system, with all actors explored. */
  checkFull(): Promise<DraftReport>;
}

/**
 * Checks a system with its receive-only actors derived instead of explored (see reduction.ts).
 *
 * Every actor is assumed to be receive-only unless the system's declaration rules that out. When an actor
 * contradicts the assumption, for example by sending a message, the search starts again with that actor
 * explored.
 *
 * The checker could also derive which nacks may have been sent, since a nack leaves the acceptor's variables
 * unchanged. It does not do so, because counterexamples would no longer be the shortest, and because a property
 * may read which nacks were sent.
 *
 * If the reduced system has a violation or an error, the full system is checked too, so that the
 * counterexample or error is the same as without the reduction.
 */
export async function checkReduced<S, M extends Envelope, E>(
  system: System<S, M, E>,
  searches: Searches<S, M, E>,
): Promise<DraftReport> {
  // The actors that have to be explored, each with the reason why it is not receive-only.
  const exploredActors = findExclusionReasons(system);
  let tooLarge: string | undefined;
  for (;;) {
    const candidates = system.actors.map(({ name }) => name).filter((name) => !exploredActors.has(name));
    if (candidates.length === 0) return markAsUnreduced(await searches.checkFull(), exploredActors, tooLarge);

    const reduction = reduceSystem(system, candidates);
    const result = await searches.searchReduced(reduction.system).catch(catchSystemError);
    if (result instanceof NotReceiveOnly) {
      ValidatingGateway.of(reduction.system)?.callLog.repeatBeforeAbandoning();
      for (const name of findSymmetricActors(system, result.actor)) exploredActors.set(name, result.reason);
      if (result instanceof TooLargeToDerive)
        tooLarge = `${result.actor} is explored, because ${result.reason}`;
      continue;
    }
    // Let the full search report the error, at the point where it first occurs in the full system.
    if (result instanceof SystemError)
      return markAsUnreduced(await searches.checkFull(), exploredActors, result.message);
    if (result.report.verdict !== 'violated') return toFullSystemReport(result, reduction, exploredActors);

    const fullReport = await searches.checkFull();
    // The full search may have stopped at a limit before it reached the violation.
    if (fullReport.verdict !== 'violated')
      return reportViolationWithoutLength(fullReport, toFullSystemReport(result, reduction, exploredActors));
    return markAsUnreduced(
      fullReport,
      exploredActors,
      'a property is violated, and its counterexample needs all actors',
    );
  }
}

/** Returns a `SystemError` as a value, and rethrows any other error. */
function catchSystemError(error: unknown): SystemError {
  if (error instanceof SystemError && !(error instanceof ImpureFunction)) return error;
  throw error;
}

/** Returns an actor together with all actors to which the system's symmetries can rename it. */
function findSymmetricActors<S, M extends Envelope, E>(
  { symmetry }: System<S, M, E>,
  actor: string,
): Set<string> {
  const orbit = new Set([actor]);
  const rename = (permutation: Permutation, name: string) => getOwn(permutation, name) ?? name;
  // The loop also visits the names that it adds.
  for (const name of orbit) {
    for (const permutation of symmetry?.permutations ?? []) orbit.add(rename(permutation, name));
  }
  return orbit;
}

/**
 * Adds the section on receive-only actors (`passive`) to the report of a search that explored all actors.
 *
 * @param fallbackReason why the reduction was given up, if some actors did appear to be receive-only. The
 *   report calls it `undone`.
 */
function markAsUnreduced(
  report: DraftReport,
  exploredActors: ReadonlyMap<string, string>,
  fallbackReason?: string,
): DraftReport {
  const section = {
    actors: [],
    // The number of states of the full system. With symmetry reduction, the search explores fewer.
    represented: report.symmetry?.represented ?? report.distinctStates,
    // Why each explored actor is not receive-only.
    others: Object.fromEntries(exploredActors),
  };
  return {
    ...report,
    passive: fallbackReason === undefined ? section : { ...section, undone: fallbackReason },
  };
}

/**
 * Reports a violation that the reduced search found, but that the full search stopped short of. The lengths
 * are dropped, because a violation in the reduced system may take fewer steps than in the full system.
 */
function reportViolationWithoutLength(fullReport: DraftReport, reducedReport: DraftReport): DraftReport {
  if (fullReport.stopped === null)
    throw new Error(
      `${fullReport.system}: a property is violated when the receive-only actors are derived, but not when they are explored`,
    );
  return {
    ...reducedReport,
    properties: reducedReport.properties.map(({ length: _, ...property }) => property),
  };
}

/** Converts the report of the reduced system to a report about the full system. */
function toFullSystemReport<S, M extends Envelope, E>(
  // The receive-only actors may still take steps in a state that has no successor in the reduced system.
  { report: { deadEnds: _, ...report }, search: { tally, depth } }: ReducedResult,
  { receiveOnly }: Reduction<S, M, E>,
  exploredActors: ReadonlyMap<string, string>,
): DraftReport {
  // Each explored state represents several states of the full system, which may lie deeper. The diameter is
  // the greatest depth of a state. `maxDepth` is the greatest depth of an explored state with this weight.
  let represented = 0;
  let fullDiameter = 0;
  tally?.forEach((value, stateCount, maxDepth) => {
    const weight = value as Weight;
    represented += stateCount * weight.states;
    fullDiameter = Math.max(fullDiameter, maxDepth + weight.farthest);
  });

  const isFinished = report.frontier === 0;
  return {
    ...report,
    passive: {
      actors: receiveOnly.map(({ name }) => name),
      represented,
      others: Object.fromEntries(exploredActors),
    },
    diameter: isFinished ? fullDiameter : report.diameter,
    // `reached` lists the coverage goals, each with the `length` of the shortest run found that reaches it.
    reached: report.reached.map(({ length, ...goal }) => {
      // An unfinished search may have missed a shorter path through states that it has not explored.
      const isShortest = length !== undefined && (isFinished || length <= depth + 1);
      return { ...goal, ...(isShortest ? { length } : {}) };
    }),
    rules: addFiredRules(report.rules, receiveOnly),
  };
}

/**
 * Adds the rules that fired in receive-only actors to the rule counts of the search. In the report,
 * `tabulated` is the count, and `idle` is the declared reason why a rule cannot fire.
 */
function addFiredRules<S, M extends Envelope, E>(
  rules: Report['rules'],
  receiveOnly: readonly ReceiveOnlyActor<S, M, E>[],
): Report['rules'] {
  const rows = new Map(rules.map((rule) => [rule.name, rule]));
  for (const { ruleCounts } of receiveOnly)
    for (const [name, count] of ruleCounts)
      rows.set(name, { name, ...rows.get(name), tabulated: (rows.get(name)?.tabulated ?? 0) + count });
  return [...rows.values()];
}
