import {
  type CoverageGap,
  type DraftReport,
  describeCoverageGap,
  describeStopReason,
  type Report,
  type StopReason,
} from '../../../model-check/internal.ts';
import { formatInteger } from '../../support/words.ts';
import { HEAP_LIMIT_TEXT } from './heap.ts';

/**
 * Why a check of external programs is incomplete: a reason of the search, or a reason due to the programs.
 */
export type ConformanceStopReason =
  | StopReason
  /** A program keeps reaching new states, so the search cannot finish. */
  | { readonly kind: 'state-growth'; readonly finding: string }
  /** A program crashed, hung or gave a bad response, so some transitions are unknown. */
  | { readonly kind: 'misbehaving-program'; readonly finding: string; readonly isBeyondSearch?: true }
  /** A program that does not report its state is explored only up to a number of deliveries. */
  | { readonly kind: 'delivery-limit'; readonly maxDeliveries: number; readonly actors: readonly string[] }
  /**
   * The search finished, but the check ended before it had repeated every call. `cause` is the time limit or
   * interrupt, or null if the program itself ended the repetition.
   */
  | { readonly kind: 'calls-not-repeated'; readonly cause: StopReason | null }
  /** The first search holds, but later stages are incomplete. `stages` names them in the plural. */
  | { readonly kind: 'unfinished-stages'; readonly stages: string; readonly cause: ConformanceStopReason }
  /** One event of a random walk has caused more messages than Synod can follow. */
  | { readonly kind: 'exchange-limit'; readonly steps: number }
  /** The messages and states of one random walk have filled the memory. */
  | { readonly kind: 'heap-limit' }
  /** A search takes the recipients of an accept request for the acceptors of its slot. */
  | { readonly kind: 'extra-recipients' }
  /** The programs have done nothing that a selected property judges. */
  | { readonly kind: 'not-exercised' }
  /** No property is violated, but only because the Raft servers miss a coverage goal. */
  | { readonly kind: 'vacuous'; readonly gap: CoverageGap; readonly hint: string | undefined };

/** A report whose stop reason has not been converted to text yet. */
export type ConformanceDraft = DraftReport<ConformanceStopReason>;

/**
 * Returns the text that completes "stopped by ...". Reports publish this text, so avoid rewording it.
 */
export function describeConformanceStop(reason: ConformanceStopReason): string {
  switch (reason.kind) {
    case 'state-growth':
      return `unbounded state growth: ${reason.finding}`;
    case 'misbehaving-program':
      return `a program that is not well-behaved: ${reason.finding}`;
    case 'delivery-limit':
      return `the bound of ${reason.maxDeliveries} deliveries to each of ${reason.actors.join(', ')}, whose program does not report its state`;
    case 'calls-not-repeated':
      return `${reason.cause ? describeStopReason(reason.cause) : 'a program that ended'}, before all calls were repeated`;
    case 'unfinished-stages':
      return `${describeConformanceStop(reason.cause)}, before the ${reason.stages} were finished`;
    case 'exchange-limit':
      return `Synod's limit of ${formatInteger(reason.steps)} deliveries after one event in a long log`;
    case 'heap-limit':
      return HEAP_LIMIT_TEXT;
    case 'extra-recipients':
      return "a limit of Synod's search, which cannot judge a leader that also sends an accept request to acceptors outside its slot; send it only to the slot's acceptors";
    case 'not-exercised':
      return 'the end of the runs, none of which has exercised a selected property';
    case 'vacuous':
      return `servers that make no progress: ${describeCoverageGap(reason.gap)}${reason.hint ? ` (${reason.hint})` : ''}`;
    default:
      return describeStopReason(reason);
  }
}

/** Converts a draft to the published format, in which the stop reason is text. */
export function finishConformanceReport(draft: ConformanceDraft): Report {
  return { ...draft, stopped: draft.stopped && describeConformanceStop(draft.stopped) };
}
