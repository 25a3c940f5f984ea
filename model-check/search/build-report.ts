/** Summarizes a breadth-first search as a report, without a counterexample. */
import { spreadIndexes } from '../containers/int-array.ts';
import { type Recordings, sampleExplored } from '../gateway/fresh-realm.ts';
import type { TrackedProperty } from '../properties/property-checker.ts';
import type { DraftReport } from '../report/draft-report.ts';
import type { Report, Verdict } from '../report/report.ts';
import type { StopReason } from '../report/stop-reason.ts';
import { addWarnings, type WarningPolicy } from '../report/warnings.ts';
import type { Envelope, Explored, Review } from '../system/system.ts';
import type { Warning } from '../system/warning.ts';
import { OrderedLink } from '../tables/ordered-link.ts';
import type { BreadthFirstSearch } from './breadth-first-search.ts';
import type { Reachability } from './reachability.ts';
import { summarizeCoverageGoals, summarizeRules } from './report-parts.ts';
import type { SystemTables } from './system-tables.ts';

/** The finished search for each `alwaysReachable` property that has been decided. */
export type DecidedReachability<S, M extends Envelope, E> = Map<TrackedProperty, Reachability<S, M, E>>;

/** A search, as far as a report describes it. */
export type CountedSearch<S, M extends Envelope, E> = SystemTables<S, M, E> &
  Pick<BreadthFirstSearch<S, M, E>, 'done' | 'size' | 'cursor' | 'transitions'> &
  Partial<
    Pick<
      BreadthFirstSearch<S, M, E>,
      'deadEnds' | 'beyondConstraints' | 'represented' | 'representedBeyondConstraints' | 'paths'
    >
  >;

/** The options of a check that affect only its report. */
interface ReportOptions {
  readonly configuration?: Report['configuration'];
  readonly mutant?: string | null;
  readonly paths?: boolean;
  readonly peakMemory?: () => number;
}

/** A review in which every warning has a name. */
export type NamedReview = Omit<Review, 'warnings'> & { readonly warnings: readonly Warning[] };

/** The tables of a search that a review reads. A search on a cluster has them too. */
type ReviewedSearch<S, M extends Envelope, E> = Pick<
  CountedSearch<S, M, E>,
  'system' | 'tabulation' | 'steps' | 'done'
>;

export interface VariantOptions {
  /** Is set if the system is one of several variants, and receives what its search has met. */
  readonly onVariantExplored?: ((explored: Explored<unknown, Envelope, unknown>) => void) | undefined;
}

interface ReviewedCheck extends Pick<WarningPolicy, 'acceptedWarnings'>, VariantOptions {
  /** The names of the properties that the check decides. */
  readonly properties: readonly string[];
}

/**
 * Lets the system look back at its search.
 *
 * @param recordings receives a sample of the search, which the fresh realm reviews again
 * @param shown replaces what the tables say, if they lack most states
 */
export async function reviewSearch<S, M extends Envelope, E>(
  search: ReviewedSearch<S, M, E>,
  { properties, acceptedWarnings = [], onVariantExplored }: ReviewedCheck,
  recordings: Recordings | undefined,
  shown: Partial<Explored<S, M, E>> = {},
): Promise<NamedReview> {
  const { system } = search;
  const explored = {
    ...summarizeExploration(search),
    ...shown,
    properties,
    acceptedWarnings: [...(system.acceptedWarnings ?? []), ...acceptedWarnings],
    hasVariants: onVariantExplored !== undefined,
  };
  onVariantExplored?.(explored);
  const { warnings = [], ...review } = (await system.reviewExploration?.(explored)) ?? {
    covers: system.covers,
  };
  if (recordings) recordings.explored = sampleExplored(system, explored);
  const toNamed = (warning: Warning | string): Warning =>
    typeof warning === 'string' ? { name: 'custom', text: warning } : warning;
  return { ...review, warnings: warnings.map(toNamed) };
}

export function buildReport<S, M extends Envelope, E>(
  search: CountedSearch<S, M, E>,
  decided: DecidedReachability<S, M, E>,
  { covers, warnings, idleRules }: NamedReview,
  options: ReportOptions,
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
}: ReviewedSearch<S, M, E>): Omit<Explored<S, M, E>, keyof ReviewedCheck> {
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
