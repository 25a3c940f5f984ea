/** What a kind of program supplies to the frame (../frame.ts), and what the frame gives back. */
import type { SimulationOptions, WarningPolicy } from '../../../model-check/internal.ts';
import type { PlaceFormatter } from '../../support/input-error.ts';
import type { CallOptions, ExternalCheckOptions } from './limits.ts';
import type { SampleResult } from './plan/report.ts';
import type { Extent } from './plan/scope.ts';
import type { CheckResult, SearchPart, Stage } from './plan/stage.ts';
import type { Replay, SavedViolation } from './replay.ts';
import type { Skipped } from './skipped.ts';

export interface ProgramProperty {
  readonly name: string;
  readonly kind: string;
  /** The reason why this check cannot decide the property. */
  readonly notApplicable?: string | undefined;
}

interface Kind<Method, Options, Plan> {
  readonly method: Method;
  /** Every property that a user may select or skip. */
  readonly properties: readonly ProgramProperty[];
  /** Whether a user may skip a requirement, and not only a lemma. */
  readonly skipsRequirements?: true;
  plan(context: PlanContext<Options>): Plan;
  /** @param locate says where a field of the report is, for errors */
  replay(saved: SavedViolation, callOptions: CallOptions, locate: PlaceFormatter): Promise<Replay>;
}

export interface PlanContext<Options> {
  readonly options: Options;
  readonly callOptions: CallOptions;
  readonly skipped: Skipped;
  readonly policy: WarningPolicy;
}

export interface SearchPlan {
  /** The parts run in this order, up to the first violation or limit. */
  readonly parts: Iterable<SearchPart>;
  /** Makes one result of those of the parts that have run. By default, the result is that of the only part. */
  combine?(results: readonly CheckResult[]): CombinedResult | Promise<CombinedResult>;
}

/** The short form of a port's searches and samples, which the terminal shows unless it is verbose. */
export interface PortOverview {
  /** The extent of each role that was checked, in the order of the report's `roles`. */
  readonly extents: readonly Extent[];
  /** The lines of the report's `scope.sampled` that the extents cannot stand for. */
  readonly sampled: readonly string[];
}

export interface CombinedResult extends CheckResult {
  /** Present for a port, unless the verdict is `violated`. */
  readonly overview?: PortOverview;
}

export interface SamplePlan {
  readonly stages: readonly Stage[];
  /** The coverage goal that each stage must reach, since servers that do nothing violate nothing. */
  readonly goal: string;
  /** Adds what only this kind says about its sample. */
  summarize?(result: SampleResult): SampleResult;
}

/** Searches, with or without walks beside them. Only this method can say that a property holds. */
export type SearchedKind = Kind<'search', ExternalCheckOptions, SearchPlan>;
/** A planned number of walks through several clusters, which passes if the user accepts samples. */
export type SampledKind = Kind<'sample', SimulationOptions, SamplePlan>;
/** The walks of `--random-walks` through one configuration, which never pass. */
export type WalkedKind = Kind<'walks', SimulationOptions, { walk(): Promise<SampleResult> }>;
export type ProgramKind = SearchedKind | SampledKind | WalkedKind;

/** How to check a kind of program. The command and the assertions differ only in this request. */
export interface ProgramRequest<Options> extends WarningPolicy {
  readonly options: Options;
  readonly callOptions: CallOptions;
  /** The properties to skip as the user has typed them, and the name of that option for errors. */
  readonly skipLemmas?: { readonly names: readonly string[] | undefined; readonly place: string };
  readonly acceptSampled?: boolean | undefined;
}
