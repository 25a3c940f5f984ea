/** Concludes a search that has ended, with a report that has no counterexample yet. */
import { spreadIndexes } from '../containers/int-array.ts';
import { type Recordings, sampleExplored, verifyPurity } from '../gateway/fresh-realm.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { DraftReport } from '../report/draft-report.ts';
import type { Report, Verdict } from '../report/report.ts';
import type { StopReason } from '../report/stop-reason.ts';
import { addWarnings, type WarningPolicy } from '../report/warnings.ts';
import type { Envelope, Explored, Review } from '../system/system.ts';
import { isAccepted, type Warning } from '../system/warning.ts';
import { OrderedLink } from '../tables/ordered-link.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';
import type { LimitOptions, Limits } from './limits.ts';
import { createThrottledYield } from './pacing.ts';
import type { Reachability } from './reachability.ts';
import { summarizeCoverageGoals, summarizeRules } from './report-parts.ts';
import type { SystemTables } from './system-tables.ts';

/** The finished search for each `alwaysReachable` property that has been decided. */
export type DecidedReachability<S, M extends Envelope, E> = Map<TrackedProperty, Reachability<S, M, E>>;

export interface SearchResult<S, M extends Envelope, E> {
  readonly decided: DecidedReachability<S, M, E>;
  readonly stopped: StopReason | null;
}

/** A search, as far as a report describes it. */
type CountedSearch<S, M extends Envelope, E> = SystemTables<S, M, E> &
  Pick<BreadthFirstSearch<S, M, E>, 'done' | 'size' | 'cursor' | 'transitions'> &
  Partial<
    Pick<
      BreadthFirstSearch<S, M, E>,
      'deadEnds' | 'beyondConstraints' | 'represented' | 'representedBeyondConstraints' | 'paths'
    >
  >;

/** The options of a check that affect only its report. */
export interface ReportOptions {
  /** The configuration of the system, which is copied to the report. */
  readonly configuration?: Report['configuration'];
  /** The name of the mutant that is being checked, which is copied to the report. */
  readonly mutant?: string | null;
  /** Whether to report how many states each code path (the kernel or TypeScript) has expanded. */
  readonly paths?: boolean;
}

/** A review in which every warning has a name. */
type NamedReview = Omit<Review, 'warnings'> & { readonly warnings: readonly Warning[] };

export interface VariantOptions {
  /** Is set if the system is one of several variants, and receives what its search has met. */
  readonly onVariantExplored?: ((explored: Explored<unknown, Envelope, unknown>) => void) | undefined;
}

type ConclusionOptions = LimitOptions & ReportOptions & VariantOptions & WarningPolicy;

/** What the end of a search needs from its check. */
export interface ConclusionContext {
  readonly limits: Limits;
  /** Returns the duration of the check so far, including the time before the checkpoint that it resumes. */
  readonly seconds: () => number;
  /** The names of all selected properties, including those that a later search decides. */
  readonly properties: readonly string[];
  /** Collects calls for the fresh realm. Undefined if the system has none. */
  readonly recordings: Recordings | undefined;
}

/** The number of calls that the test for purity repeats if a violation has stopped the search. */
const MAX_CALLS_AFTER_VIOLATION = 2048;

/**
 * Lets the system review a search that has ended, tests the purity of its functions, and builds the report.
 *
 * @param excerpts each replaces what the tables say in one review, until a review has no warning
 */
export async function concludeSearch<S, M extends Envelope, E>(
  search: CountedSearch<S, M, E>,
  { decided, stopped }: SearchResult<S, M, E>,
  options: ConclusionOptions,
  { limits, seconds, properties, recordings: allRecordings }: ConclusionContext,
  excerpts: Iterable<Partial<Pick<Explored<S, M, E>, 'statesOf'>>> = [{}],
): Promise<DraftReport> {
  const { system, gateway } = search;
  // After an interrupt, a user is waiting, and the fresh realm may take seconds to load a large module.
  // A counterexample needs no fresh realm, because it can be judged on its own.
  const recordings = search.violated.length > 0 || stopped?.kind === 'interrupt' ? undefined : allRecordings;
  const acceptedWarnings = [...(system.acceptedWarnings ?? []), ...(options.acceptedWarnings ?? [])];
  const hasVariants = options.onVariantExplored !== undefined;
  // The review comes first, because it can name the cause of what the test for purity sees only as a difference.
  let review!: NamedReview;
  for (const excerpt of excerpts) {
    const explored = {
      ...summarizeExploration(search),
      ...excerpt,
      properties,
      acceptedWarnings,
      hasVariants,
    };
    options.onVariantExplored?.(explored);
    review = nameWarnings(
      (await system.reviewExploration?.(explored)) ?? { covers: system.covers, warnings: [] },
    );
    if (recordings) recordings.explored = sampleExplored(system, explored);
    if (review.warnings.every((warning) => isAccepted(warning, acceptedWarnings))) break;
  }
  const { bytes } = search;
  // A search that a violation has stopped claims of no property that it holds, and a user is waiting for the run.
  if (stopped?.kind === 'violation') gateway.callLog.thinOut(MAX_CALLS_AFTER_VIOLATION);
  const getStopReason = () => limits.reasonToStopReplay(bytes);
  const cutShort = await verifyPurity(gateway, createThrottledYield(), getStopReason, recordings);
  return buildReport(search, decided, review, options, stopped ?? cutShort, seconds());
}

const nameWarnings = ({ warnings = [], ...review }: Review): NamedReview => ({
  ...review,
  warnings: warnings.map((each) => (typeof each === 'string' ? { name: 'custom', text: each } : each)),
});

function buildReport<S, M extends Envelope, E>(
  search: CountedSearch<S, M, E>,
  decided: DecidedReachability<S, M, E>,
  { covers, warnings, idleRules }: NamedReview,
  options: ConclusionOptions,
  stopped: StopReason | null,
  seconds: number,
): DraftReport {
  const {
    system,
    checker,
    gateway,
    size,
    beyondConstraints = 0,
    represented = size,
    representedBeyondConstraints = 0,
  } = search;
  const hasUndecided = [...checker.reachabilityGoals.keys()].some((property) => !decided.has(property));
  const stopReason: StopReason | null =
    stopped ??
    (system.restricted === undefined ? null : { kind: 'restricted' }) ??
    (hasUndecided ? { kind: 'reachability-skipped' } : null) ??
    ([...decided.values()].some(({ isCutShort }) => isCutShort)
      ? { kind: 'reachability-beyond-constraint' }
      : null);

  const verdictIfNotViolated: Verdict = stopReason === null ? 'holds' : 'incomplete';
  // A depth of -1 means that no violation of the property was found.
  const verdictOf = ({ depth }: TrackedProperty): Verdict =>
    depth === -1 ? verdictIfNotViolated : 'violated';
  const properties = checker.properties.map((property) => {
    const { name, kind, statement, notApplicable } = checker.definitionOf(property);
    // `notApplicable` is the declared reason why the system is too small for the property to apply.
    const details =
      property.depth === -1 ? notApplicable !== undefined && { notApplicable } : { length: property.depth };
    const reachability = decided.get(property);
    // The number of states that cannot reach the goal, and how many of them the property's `unless` condition
    // exempts.
    const outOfReach = reachability && {
      states: reachability.outOfReachStates,
      exempt: reachability.exemptStates,
    };
    return {
      name,
      kind,
      statement,
      verdict: verdictOf(property),
      ...details,
      ...(outOfReach ? { outOfReach } : {}),
    };
  });

  const growing = search.done || search.violated.length > 0 ? [] : findGrowingLinks(search);

  const report: DraftReport = {
    format: 'synod-report/1',
    system: system.name,
    configuration: options.configuration ?? {},
    mutant: options.mutant ?? null,
    verdict: search.violated.length > 0 ? 'violated' : verdictIfNotViolated,
    stopped: stopReason,
    // Descriptions of the bounds and faults that a verdict of `holds` applies to.
    covers: [...covers],
    ...(system.restricted === undefined ? {} : { restricted: system.restricted }),
    distinctStates: size - beyondConstraints,
    // `order` is the number of symmetries, and `represented` the number of states without the reduction.
    ...(search.symmetry
      ? {
          symmetry: {
            order: search.symmetry.order,
            represented: represented - representedBeyondConstraints,
          },
        }
      : {}),
    transitions: search.transitions,
    diameter: search.depth,
    ...(search.deadEnds && { deadEnds: search.deadEnds }),
    ...(system.stateConstraints && { beyondConstraints }),
    ...(system.acceptedWarnings?.length && { acceptedWarnings: [...system.acceptedWarnings] }),
    ...(growing.length > 0 && { growing }),
    frontier: size - search.cursor,
    seconds,
    statesPerSecond: Math.round(size / Math.max(seconds, 0.001)),
    peakMemoryBytes: options.peakMemory?.() ?? search.bytes,
    ...(options.paths && search.paths ? { paths: search.paths.counts } : {}),
    // `questions` is the published name for the number of calls of transition functions.
    questions: gateway.transitionCalls,
    properties,
    reached: summarizeCoverageGoals(search),
    rules: summarizeRules(search, idleRules),
  };
  return addWarnings(report, warnings);
}

/** A link that never holds this many messages is not suspected of growing without bound. */
const MIN_GROWING_LINK_MESSAGES = 8;

/** Returns the links without a capacity whose longest contents are among the latest that the search has found. */
function findGrowingLinks<S, M extends Envelope, E>({
  observers,
}: SystemTables<S, M, E>): NonNullable<Report['growing']> {
  return observers.flatMap((table) => {
    if (!(table instanceof OrderedLink) || table.link.capacity !== undefined) return [];
    const lengths = table.records.values.map((_, record) => table.messagesIn(record).length);
    const size = lengths.reduce((longest, length) => Math.max(longest, length));
    const isGrowing = size >= MIN_GROWING_LINK_MESSAGES && lengths.lastIndexOf(size) >= 0.75 * lengths.length;
    return isGrowing ? [{ actor: table.observer.name, field: 'sent', size }] : [];
  });
}

/** Presents the tables of a search in the form that `System.reviewExploration` receives. */
function summarizeExploration<S, M extends Envelope, E>({
  tabulation,
  steps,
  done,
}: CountedSearch<S, M, E>): Omit<Explored<S, M, E>, 'properties' | 'acceptedWarnings'> {
  return {
    isComplete: done,
    statesOf: (actor) =>
      tabulation.actors[tabulation.actorIndex(actor, 'reviewExploration')]?.states.values ?? [],
    restartOffersOf: (actor) => steps.listRestartOffers(tabulation.actorIndex(actor, 'reviewExploration')),
    messages: tabulation.messages.values,
    sampleSteps: (maxCount) =>
      spreadIndexes(tabulation.actorIndexes.length, maxCount).map((id) => tabulation.transitionOf(id).step),
  };
}
