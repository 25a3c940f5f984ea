import { countOf } from '../../words.ts';
import { DEFAULT_BOUNDS, type TraceBounds } from './bounds.ts';
import { BridgeSearch, type Kept, runOf } from './bridge.ts';
import { ContradictionChecker } from './contradictions.ts';
import { allowedSteps, describeHidden, describeLine, reasonOf } from './describe.ts';
import { eventOf } from './explainer.ts';
import { keyOf, Network } from './network.ts';
import type { Participants } from './participants.ts';
import type { TraceReport } from './report.ts';
import { initialRun, type Line, type Plan, Run, type RunStep, type Stuck } from './run.ts';
import { rootCause, withVerdict } from './verdict.ts';

/** Lines that are kept, so that hidden steps can be added before them. */
const HISTORY = 400;
/** Hidden steps listed in a report. */
const MOST_SHOWN = 20;

type Refusal = NonNullable<TraceReport['refusal']>;

/**
 * Decides whether a run of the specification explains the lines of a trace, one after the other. It remembers only the state of each
 * actor, the lines that wait for others, and the messages sent.
 */
export class TraceChecker {
  private readonly participants: Participants;
  private readonly bounds: TraceBounds;
  private readonly contradictions: ContradictionChecker;
  /** The run before the kept lines, which is final. */
  private readonly base: Run;
  /** The last lines, before which hidden steps may be added. */
  private kept: Line[] = [];
  private run: Run;
  private plan: Plan = new Map();
  private lines = 1;
  private refusal: Refusal | undefined;
  /** The message that the refused line waits for, which may be recorded later on. */
  private wanted: { readonly from: string; readonly key: string } | undefined;
  private readonly bridged: TraceReport['bridged'] = { steps: 0, first: [] };

  constructor(participants: Participants, bounds: Partial<TraceBounds> = {}) {
    this.participants = participants;
    this.bounds = { ...DEFAULT_BOUNDS, ...bounds };
    const { remember, bridge } = this.bounds;
    this.contradictions = new ContradictionChecker(participants.quorums, remember);
    const newRun = () => new Run(participants, initialRun(participants, new Network(remember)));
    this.base = newRun();
    this.run = bridge === 0 ? newRun() : runOf(participants, this.history(), this.plan, this.bounds);
  }

  /** Takes the next line. After a refused line, the others are only searched for contradictions. */
  feed(line: Line): void {
    this.lines = line.number;
    this.contradictions.feed(line);
    const isBridging = this.bounds.bridge > 0;
    if (!this.refusal && !isBridging && this.overdue(line)) this.settle();
    if (this.refusal) this.checkSkew(line);
    else if (isBridging) {
      this.kept.push(line);
      this.explain();
      if (this.kept.length > 2 * HISTORY) this.forget();
    } else {
      this.run.feed(line);
      if (this.isRefused()) this.settle();
    }
  }

  /** Whether there was no line. */
  get isEmpty(): boolean {
    return this.lines === 1;
  }

  /** Whether a line has been refused or contradicts others so far. */
  get foundWrong(): boolean {
    return this.refusal !== undefined || this.contradictions.found.length > 0;
  }

  /**
   * The report after the last line.
   *
   * @param stopped why the trace was not read to its end, if it was not
   */
  finish(stopped?: string): TraceReport {
    while (!this.refusal && this.run.front && stopped === undefined) {
      this.settle();
      if (this.bounds.bridge > 0) this.explain();
    }
    for (const taken of this.run.trail ?? []) this.finalize(taken);
    const { refusal, bridged, bounds, lines } = this;
    const { system } = this.participants.header;
    const { found: contradictions, forgotten } = this.contradictions;
    const explained = [...this.run.done.values()].reduce((sum, each) => sum + each, 0);
    return withVerdict(
      { system, lines, explained, bounds, bridged, refusal, stopped, contradictions },
      forgotten,
    );
  }

  /** Feeds the kept lines that the run has not had. */
  private explain(): void {
    while (!this.refusal) {
      const next = this.kept.find(({ number }) => number > this.run.fed);
      if (this.isRefused() || (next && this.overdue(next))) this.settle();
      else if (next) this.run.feed(next);
      else return;
    }
  }

  private history(): Kept {
    return { base: this.base, lines: this.kept };
  }

  private overdue({ number }: Line): boolean {
    const { front } = this.run;
    return front !== undefined && front.number + this.bounds.skew < number;
  }

  private stuck(): Stuck | undefined {
    const { front } = this.run;
    return front && this.run.stuckAt(front.entry.actor);
  }

  /** Whether the first unexplained line is refused, whatever other actors do. */
  private isRefused(): boolean {
    const stuck = this.stuck();
    return stuck !== undefined && !('waitsFor' in stuck.why);
  }

  /** Explains the first unexplained line by hidden steps, or refuses it. */
  private settle(): void {
    const stuck = this.stuck() as Stuck;
    const { participants, bounds } = this;
    if (bounds.bridge > 0) {
      const found = new BridgeSearch(participants, this.history(), stuck.line, bounds).find(this.plan);
      if (found) {
        this.plan = found.plan;
        this.run = found.run;
        return;
      }
    }
    const root = rootCause(stuck, ({ why }) =>
      'waitsFor' in why ? this.run.stuckAt(why.waitsFor.message.from) : undefined,
    );
    this.refusal = {
      place: stuck.line.place,
      line: stuck.line.number,
      actor: stuck.line.entry.actor,
      told: describeLine(participants, stuck.line.entry),
      because: reasonOf(participants, stuck, root),
      allowed: allowedSteps(participants, this.run, stuck),
      ...this.boundOf(root),
    };
    if ('waitsFor' in root.why && this.refusal.bound === undefined) {
      const { key, message } = root.why.waitsFor;
      this.wanted = { from: message.from, key };
    }
  }

  /** The bound that may be too small to explain a line, if there is one. */
  private boundOf({ why }: Stuck): { bound?: string } {
    const { bridge: most, remember } = this.bounds;
    if (most > 0) return { bound: `at most ${countOf(most, 'step')} hidden between two lines (--bridge)` };
    if (this.run.network.forgotten && ('waitsFor' in why || why.instead === undefined))
      return { bound: `the last ${remember} messages remembered (--remember)` };
    return {};
  }

  /** Reports the skew as the bound if the missing message is recorded later, by its sender. */
  private checkSkew({ entry }: Line): void {
    if (!this.wanted || !this.refusal || entry.actor !== this.wanted.from) return;
    const { key } = this.wanted;
    const isSilent = !('sent' in entry) && eventOf(entry) !== undefined;
    if (!isSilent && !('sent' in entry && entry.sent?.some((message) => keyOf(message) === key))) return;
    this.refusal.bound = `lines at most ${this.bounds.skew} lines too late (--skew)`;
    this.wanted = undefined;
  }

  /** Finalizes the oldest steps. */
  private forget(): void {
    const trail = this.run.trail ?? [];
    const gone = new Set<Line>();
    while (gone.size < HISTORY && trail.length > 0) {
      const taken = trail.shift() as RunStep;
      this.finalize(taken);
      if ('line' in taken) gone.add(taken.line);
    }
    this.kept = this.kept.filter((line) => !gone.has(line));
  }

  /** Moves a step to the run before the kept lines. */
  private finalize(taken: RunStep): void {
    const { actor } = taken;
    const { participants, base, bridged } = this;
    if ('hidden' in taken) {
      bridged.steps += 1;
      const ordinal = base.done.get(actor) as number;
      const next = this.kept.find((line) => line.entry.actor === actor && line.ordinal === ordinal);
      const step = describeHidden(participants, base, actor, taken.hidden);
      if (bridged.first.length < MOST_SHOWN)
        bridged.first.push({ actor, beforeLine: next?.place ?? 'the end', step });
    }
    base.repeat(taken);
  }
}
