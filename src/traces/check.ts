import type { ActorId } from '../../spec/ballot.ts';
import { formatCount } from '../support/words.ts';
import { DEFAULT_BOUNDS, type TraceBounds } from './bounds.ts';
import { BridgeSearch } from './bridge.ts';
import { ContradictionChecker } from './contradictions.ts';
import { describeAllowedSteps, describeHiddenStep, describeLine, describeRefusalReason } from './describe.ts';
import { toRoleEvent } from './explainer.ts';
import { toMessageKey } from './network.ts';
import type { AnyMessage, Participants } from './participants.ts';
import type { TraceReport } from './report.ts';
import {
  type HiddenStepPlan,
  type NumberedLine,
  type StuckLine,
  TraceRun,
  type TraceRunStep,
} from './run.ts';
import { findRootCause, withVerdict } from './verdict.ts';

/**
 * The window of recent lines grows to twice this size, and then this many of its oldest lines become final.
 */
const WINDOW_LINES = 400;
/** The limit on the hidden steps that a report describes. */
const MAX_REPORTED_HIDDEN_STEPS = 20;
const TRUNCATED_VALUES =
  'a value that a replica reports for a slot that it has truncated is right, unless another line contradicts it';

type Refusal = NonNullable<TraceReport['refusal']>;

/**
 * The checker behind `synod trace check` for Paxos and Multi-Paxos (see docs/traces.md). It takes the lines
 * of a trace one at a time, and decides whether some run of the specification explains them. The first line
 * that no run explains is refused. A trace may be larger than memory, since the checker keeps only the state
 * of each actor, the lines that wait for a message, and the recent messages.
 *
 * With `--bridge`, the checker may also assume hidden steps. It then keeps a window of recent lines, among
 * which bridge.ts may insert such steps.
 *
 * The clocks of different processes may disagree, so the receipt of a message may be logged before its
 * sending. The receiving line is then stuck until the message is sent, for at most `bounds.skew` lines.
 */
export class TraceChecker {
  private readonly participants: Participants;
  private readonly bounds: TraceBounds;
  /** Checks safety directly on the recorded votes and learned values, even after a refusal. */
  private readonly contradictionChecker: ContradictionChecker;
  /** The run up to the start of the window, which is final. Without `--bridge`, that is the whole run. */
  private readonly finalizedRun: TraceRun;
  /** The recent lines, before which hidden steps may still be inserted. Without `--bridge`, no line stays here. */
  private windowLines: NumberedLine[] = [];
  /** The current explanation of the trace. It is replaced whenever a new plan is found. */
  private run: TraceRun;
  private plan: HiddenStepPlan = new Map();
  /** The number of lines read so far, including the header. */
  private lineCount = 1;
  private refusal: Refusal | undefined;
  /** The message whose absence caused the refusal. A later line may still record that it was sent. */
  private missingMessage: { readonly from: string; readonly key: string } | undefined;
  private readonly actorsWithLines = new Set<ActorId>();
  private hasDelivery = false;
  /** The number of finalized hidden steps (`steps`), and descriptions of the first few (`first`). */
  private readonly bridged: TraceReport['bridged'] = { steps: 0, first: [] };

  constructor(participants: Participants, bounds: Partial<TraceBounds> = {}) {
    this.participants = participants;
    this.bounds = { ...DEFAULT_BOUNDS, ...bounds };
    const { remember, bridge } = this.bounds;
    this.contradictionChecker = new ContradictionChecker(participants.quorums, remember);
    this.finalizedRun = new TraceRun(participants, remember);
    this.run = bridge === 0 ? this.finalizedRun : new TraceRun(participants, remember, this.finalizedRun);
  }

  /** Processes the next line. Once a line has been refused, no attempt is made to explain later lines. */
  feed(line: NumberedLine): void {
    this.lineCount = line.number;
    this.actorsWithLines.add(line.content.actor);
    this.contradictionChecker.feed(line);
    if (line.content.event === 'received') this.noteDelivery(line.content.message, line.content.actor);

    if (!this.refusal) {
      this.windowLines.push(line);
      this.explainPendingLines();
      if (this.bounds.bridge === 0) this.windowLines = [];
      else if (this.windowLines.length > 2 * WINDOW_LINES) this.shrinkWindow();
    }
    // The run has not had this line if an earlier line was refused.
    if (line.number > this.run.lastFedLineNumber) this.checkForLateSend(line);
  }

  /** Whether the trace has had no line after its header. */
  get isEmpty(): boolean {
    return this.lineCount === 1;
  }

  /** Whether no line and no hidden step delivers a message. The hidden steps are known only after `finish`. */
  get isVacuous(): boolean {
    return !this.hasDelivery;
  }

  /** Whether a line has been refused, or the recorded votes and learned values contradict safety, so far. */
  get foundWrong(): boolean {
    return this.refusal !== undefined || this.contradictionChecker.found.length > 0;
  }

  /**
   * Returns the report. Call this once, after the last line.
   *
   * @param stopped the reason why the trace was not read to its end, if it was not
   */
  finish(stopped?: string): TraceReport {
    // At the real end of the trace, no further line can send the messages that other lines still wait for.
    while (!this.refusal && this.run.firstUnexplainedLine && stopped === undefined) {
      this.bridgeOrRefuse();
      this.explainPendingLines();
    }
    // The run records its steps only with `--bridge`.
    for (const step of this.run.recordedSteps ?? []) this.finalizeStep(step);

    const { refusal, bridged, bounds, lineCount } = this;
    const sender = this.missingMessage?.from;
    if (refusal && sender !== undefined && !this.actorsWithLines.has(sender))
      refusal.bound = `the log of ${sender} missing`;
    const { system } = this.participants.header;
    const { found: contradictions, hasForgottenVotes } = this.contradictionChecker;
    const explained = [...this.run.explainedLineCounts.values()].reduce((sum, count) => sum + count, 0);
    const report = withVerdict(
      { system, lines: lineCount, explained, bounds, bridged, refusal, stopped, contradictions },
      hasForgottenVotes,
    );
    return report.verdict === 'holds' && this.hasTruncatingReplica()
      ? { ...report, assumptions: [TRUNCATED_VALUES] }
      : report;
  }

  private hasTruncatingReplica(): boolean {
    // An acceptor truncates too, but only a replica has applied slots.
    return [...this.run.locals.values()].some(
      ({ state }) => 'applied' in state && Boolean(state['truncated']),
    );
  }

  /**
   * Feeds the run the lines of the window that it has not had yet, and adds hidden steps when it gets stuck.
   */
  private explainPendingLines(): void {
    while (!this.refusal) {
      const nextLine = this.windowLines.find(({ number }) => number > this.run.lastFedLineNumber);
      if (this.isStuckForGood() || (nextLine && this.exceedsSkew(nextLine))) this.bridgeOrRefuse();
      else if (nextLine) this.run.feed(nextLine);
      else return;
    }
  }

  /**
   * Returns whether a line comes too late, by the allowed skew, to help explain the first unexplained line.
   */
  private exceedsSkew({ number }: NumberedLine): boolean {
    const { firstUnexplainedLine } = this.run;
    return firstUnexplainedLine !== undefined && firstUnexplainedLine.number + this.bounds.skew < number;
  }

  /**
   * Returns the first unexplained line with the reason why it is stuck, or undefined if all lines are
   * explained.
   */
  private findFirstStuckLine(): StuckLine | undefined {
    const { firstUnexplainedLine } = this.run;
    return firstUnexplainedLine && this.run.findStuckLine(firstUnexplainedLine.content.actor);
  }

  /**
   * Returns whether the first unexplained line stays unexplained no matter which messages other actors send.
   */
  private isStuckForGood(): boolean {
    const stuck = this.findFirstStuckLine();
    return stuck !== undefined && !('waitsFor' in stuck.reason);
  }

  /**
   * Explains the first unexplained line by adding hidden steps, if that is allowed and possible, or refuses
   * it.
   */
  private bridgeOrRefuse(): void {
    const stuck = this.findFirstStuckLine() as StuckLine;
    const { participants, bounds } = this;
    if (bounds.bridge > 0) {
      const window = { base: this.finalizedRun, lines: this.windowLines };
      const found = new BridgeSearch(participants, window, stuck.line, bounds).find(this.plan);
      if (found) {
        this.plan = found.plan;
        this.run = found.run;
        return;
      }
    }

    // If the sender of the awaited message is stuck too, follow that chain to the line that causes it.
    const root = findRootCause(stuck, ({ reason }) =>
      'waitsFor' in reason ? this.run.findStuckLine(reason.waitsFor.message.from) : undefined,
    );
    // `told` says what the line records, `because` why it is refused, and `allowed` what the actor could have
    // done instead.
    this.refusal = {
      place: stuck.line.place,
      line: stuck.line.number,
      actor: stuck.line.content.actor,
      told: describeLine(participants, stuck.line.content),
      because: describeRefusalReason(participants, stuck, root),
      allowed: describeAllowedSteps(participants, this.run, stuck),
      ...this.findLimitingBound(root),
    };

    if ('waitsFor' in root.reason && this.refusal.bound === undefined) {
      const { key, message } = root.reason.waitsFor;
      this.missingMessage = { from: message.from, key };
    }
  }

  /**
   * Describes the bound that may be too small to explain a line, if there is one. Such a bound makes the
   * verdict `incomplete` instead of `violated`. The text is printed after "no explanation with".
   */
  private findLimitingBound({ reason }: StuckLine): { bound?: string } {
    const { bridge: maxHiddenSteps, remember } = this.bounds;
    if (maxHiddenSteps > 0)
      return { bound: `at most ${formatCount(maxHiddenSteps, 'step')} hidden between two lines (--bridge)` };
    // The network keeps only the last `remember` messages. A forgotten message can get two kinds of line
    // refused: a line that receives the message, and a line that reports it as sent. The second kind is
    // recognized by its lack of `instead`, the text that says what the actor could have done. All other
    // refusals have that text.
    if (this.run.network.hasForgottenMessages && ('waitsFor' in reason || reason.instead === undefined))
      return { bound: `the last ${remember} messages remembered (--remember)` };
    return {};
  }

  /**
   * Checks whether a line after the refusal may have sent the missing message. If so, a larger skew might
   * explain the trace, and the skew is reported as the limiting bound.
   */
  private checkForLateSend({ content }: NumberedLine): void {
    if (!this.missingMessage || !this.refusal || content.actor !== this.missingMessage.from) return;
    const { key } = this.missingMessage;
    // A step that does not list its messages may have sent any message. `toRoleEvent` returns undefined for a
    // line that is no step of the role, such as a crash or a write.
    const isStepWithUnlistedMessages = !('sent' in content) && toRoleEvent(content) !== undefined;
    if (
      !isStepWithUnlistedMessages &&
      !('sent' in content && content.sent?.some((message) => toMessageKey(message) === key))
    )
      return;
    this.refusal.bound = `a skew of at most ${this.bounds.skew} lines (--skew)`;
    this.missingMessage = undefined;
  }

  /** Finalizes the oldest steps of the run, and removes their lines from the window. */
  private shrinkWindow(): void {
    const steps = this.run.recordedSteps ?? [];
    const finalizedLines = new Set<NumberedLine>();
    while (finalizedLines.size < WINDOW_LINES && steps.length > 0) {
      const step = steps.shift() as TraceRunStep;
      this.finalizeStep(step);
      if ('line' in step) finalizedLines.add(step.line);
    }
    this.windowLines = this.windowLines.filter((line) => !finalizedLines.has(line));
  }

  /**
   * In a cluster of several nodes, a message between the roles of one node does not show that the cluster came up.
   * The exception is a proposal, which needs the promises of a quorum.
   */
  private noteDelivery({ type, from }: Pick<AnyMessage, 'type' | 'from'>, to: ActorId): void {
    if (this.hasDelivery) return;
    const { byName, header } = this.participants;
    const hasSeveralNodes = Object.keys(header.nodes ?? {}).length > 1;
    const [sender, recipient] = [byName.get(from), byName.get(to)];
    const crossesNodes = sender !== undefined && sender.node !== recipient?.node;
    this.hasDelivery = !hasSeveralNodes || crossesNodes || type === 'accept';
  }

  /** Appends a step to the finalized run. A hidden step is also counted and described for the report. */
  private finalizeStep(step: TraceRunStep): void {
    const { actor } = step;
    const { participants, finalizedRun, bridged } = this;
    if ('hidden' in step) {
      bridged.steps += 1;
      if (step.hidden.type === 'receive') this.noteDelivery(step.hidden['message'] as AnyMessage, actor);
      const ordinal = finalizedRun.explainedLineCounts.get(actor) as number;
      const nextLine = this.windowLines.find(
        (line) => line.content.actor === actor && line.ordinal === ordinal,
      );
      const description = describeHiddenStep(participants, finalizedRun, actor, step.hidden);
      if (bridged.first.length < MAX_REPORTED_HIDDEN_STEPS)
        bridged.first.push({ actor, beforeLine: nextLine?.place ?? 'the end', step: description });
    }
    finalizedRun.replayStep(step);
  }
}
