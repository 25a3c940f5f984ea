/**
 * A search for hidden steps, which no line records. A plan has such steps with their places. A run with a plan gets stuck because of
 * certain actors: every larger plan that gets further has one more step of one of them. So it is enough to add their steps only, one at
 * a time.
 */
import { canonical } from '../../../model-check/index.ts';
import type { ActorId } from '../../../spec/index.ts';
import { groupBy } from '../../collections.ts';
import type { TraceMessage } from '../../systems/trace-format.ts';
import type { TraceBounds } from './bounds.ts';
import { type Explanation, explainerOf, type Local, type SentMessages } from './explainer.ts';
import { keyOf, messagesIn, Network, type Sent } from './network.ts';
import type { AnyMessage, Event, Participants } from './participants.ts';
import { gap, type Line, type Plan, Run, type RunState } from './run.ts';

/** The lines of a trace that are kept, in their order, and the state of the run before them. */
export interface Kept {
  readonly base: RunState;
  readonly lines: readonly Line[];
}

/** An actor that needs one more hidden step, and the message that it would have to send. */
interface Cause {
  readonly actor: ActorId;
  readonly needs?: string;
  readonly line?: Line;
}

/** A plan with one more step, and its effect on the actor of that step. */
interface Candidate {
  readonly plan: Plan;
  readonly isSolution: boolean;
  /** The number of lines that the actor alone could explain with it. */
  readonly reach: number;
}

/** The run with a plan, as far as it gets. */
export function runOf(
  participants: Participants,
  { base, lines }: Kept,
  plan: Plan,
  { skew, remember }: TraceBounds,
): Run {
  const run = new Run(participants, { ...base, network: new Network(remember, base.network) }, plan, true);
  run.begin();
  for (const line of lines) {
    if (run.front && run.front.number + skew < line.number) break;
    run.feed(line);
  }
  return run;
}

export class BridgeSearch {
  private readonly participants: Participants;
  private readonly kept: Kept;
  private readonly target: Line;
  private readonly bounds: TraceBounds;
  private readonly lines: ReadonlyMap<ActorId, Line[]>;
  private attempts = 0;
  /** The recorded messages, by their keys. */
  private readonly messages = new Map<string, TraceMessage>();
  private readonly values: string[];

  constructor(participants: Participants, kept: Kept, target: Line, bounds: TraceBounds) {
    this.participants = participants;
    this.kept = kept;
    this.target = target;
    this.bounds = bounds;
    this.lines = groupBy(kept.lines, ({ entry }) => entry.actor);
    const values = new Set<string>();
    for (const { entry } of kept.lines) {
      for (const message of messagesIn(entry)) {
        this.messages.set(keyOf(message), message);
        if ('value' in message) values.add(message.value);
      }
      if ('value' in entry && entry.value !== undefined) values.add(entry.value);
    }
    // The value of a hidden proposal may not be known yet.
    this.values = [...[...values].slice(-MOST_VALUES), UNKNOWN];
  }

  /** Finds a plan that explains the target line and all lines before it; undefined if there is none within the bounds. */
  find(current: Plan) {
    const { base } = this.kept;
    // The steps before the kept lines are final.
    const scratch = new Map(
      [...base.taken].map(([actor, taken]) => {
        const key = gap(actor, base.done.get(actor) as number);
        return [key, (current.get(key) ?? []).slice(0, taken)] as const;
      }),
    );
    const starts = current.size > scratch.size ? [current, scratch] : [current];
    for (let depth = 1; depth <= MOST_STEPS; depth++) {
      for (const start of starts) {
        const found = this.extend(start, depth);
        if (found) return found;
        if (this.attempts > this.bounds.attempts) return undefined;
      }
    }
    return undefined;
  }

  private extend(plan: Plan, more: number): { plan: Plan; run: Run } | undefined {
    const run = runOf(this.participants, this.kept, plan, this.bounds);
    const { front } = run;
    if (!front || front.number > this.target.number) return { plan, run };
    if (more === 0) return undefined;
    const candidates = this.candidates(run, plan, this.causesOf(run, front.entry.actor), more > 1);
    for (const candidate of more === 1 ? candidates : bestFirst(candidates)) {
      // The last step has to be a solution.
      if (more === 1 && !candidate.isSolution) continue;
      const found = this.extend(candidate.plan, more - 1);
      if (found || this.attempts > this.bounds.attempts) return found;
    }
    return undefined;
  }

  private *candidates(
    run: Run,
    plan: Plan,
    causes: readonly Cause[],
    guessing: boolean,
  ): Generator<Candidate> {
    for (const cause of causes) yield* this.candidatesFor(run, plan, cause, guessing);
  }

  /** The actors that need one more step: one whose line is refused, or those that have not sent a message that others wait for. */
  private causesOf(run: Run, actor: ActorId, seen = new Set<string>()): Cause[] {
    const node = run.nodeOf(actor);
    const stuck = run.stuckAt(actor);
    const why = stuck?.why ?? run.hiddenWaitsAt(actor);
    if (!why || seen.has(node)) return [];
    seen.add(node);
    if (!('waitsFor' in why)) return [{ actor: stuck!.line.entry.actor, line: stuck!.line }];
    const { key, message } = why.waitsFor;
    return [{ actor: message.from, needs: key }, ...this.causesOf(run, message.from, seen)];
  }

  /** All plans with one more step of an actor. */
  private *candidatesFor(run: Run, plan: Plan, cause: Cause, guessing: boolean): Generator<Candidate> {
    const { actor, needs, line } = cause;
    const explainer = explainerOf(this.participants, actor);
    const before = this.alone(actor, plan);
    const least = needs === undefined ? 0 : before.reach;
    const events = this.eventsOf(actor, run, guessing);
    const fixed = this.kept.base.taken.get(actor) ?? 0;
    for (const { ordinal, at, local } of [...before.places].reverse()) {
      const key = gap(actor, ordinal);
      const steps = plan.get(key) ?? [];
      if (steps.length >= this.bounds.bridge || (ordinal === before.first && at < fixed)) continue;
      for (const event of events) {
        const explanation = explainer.hidden(local, event, anything(run.network, []));
        if (!('local' in explanation)) continue;
        const sendsNews = explanation.release.some((sent) => !run.network.recipients(sent.key));
        if (!sendsNews && !differ(explanation.local, local)) continue;
        this.attempts += 1;
        if (this.attempts > this.bounds.attempts) return;
        const more: Plan = new Map([...plan, [key, steps.toSpliced(at, 0, event)]]);
        const after = this.alone(actor, more);
        const isSolution =
          needs === undefined
            ? after.reach > (line as Line).ordinal
            : after.sends.has(needs) && after.reach >= least;
        yield { plan: more, isSolution, reach: after.reach };
      }
    }
  }

  /** The progress of an actor with a plan if it can receive any recorded message. */
  private alone(actor: ActorId, plan: Plan) {
    const explainer = explainerOf(this.participants, actor);
    const { base } = this.kept;
    const first = base.done.get(actor) as number;
    let local = base.locals.get(actor) as Local;
    const sent: Sent[] = [];
    const sentMessages = anything(base.network, sent);
    const places: { ordinal: number; at: number; local: Local }[] = [];
    const lines = (this.lines.get(actor) ?? []).filter(({ ordinal }) => ordinal >= first);
    let reach = first;
    const take = (explanation: Explanation) => {
      if (!('local' in explanation)) return false;
      local = explanation.local;
      sent.push(...explanation.release);
      return true;
    };
    const takeHidden = (steps: readonly Event[]) => {
      for (let at = reach === first ? (base.taken.get(actor) ?? 0) : 0; at <= steps.length; at++) {
        places.push({ ordinal: reach, at, local });
        const event = steps[at];
        if (event && !take(explainer.hidden(local, event, sentMessages))) return false;
      }
      return true;
    };
    while (takeHidden(plan.get(gap(actor, reach)) ?? [])) {
      const line = lines[reach - first];
      if (!line || !take(explainer.line(local, line.entry, sentMessages))) break;
      reach += 1;
    }
    return { first, places, reach, sends: new Set(sent.map(({ key }) => key)) };
  }

  /** The possible hidden steps of an actor. */
  private eventsOf(actor: ActorId, run: Run, guessing: boolean): Event[] {
    const known = new Map<string, TraceMessage>();
    for (const message of run.network.receivable(actor)) {
      if (known.size >= MOST_MESSAGES) break;
      known.set(keyOf(message), message);
    }
    for (const [key, message] of this.messages) if (this.isFor(actor, message)) known.set(key, message);
    if (guessing)
      for (const message of this.guesses(run))
        if (this.isFor(actor, message)) known.set(keyOf(message), message);
    const receipts = [...known.values()].map((message) => ({
      type: 'receive',
      message: { ...message, to: message.to ?? [actor] } as AnyMessage,
    }));
    return [...receipts, ...this.ownSteps(actor)];
  }

  private isFor(actor: ActorId, { from, to }: TraceMessage): boolean {
    return from !== actor && this.participants.byName.has(from) && (to === undefined || to.includes(actor));
  }

  private ownSteps(actor: ActorId): Event[] {
    const { header } = this.participants;
    const values = (type: string) => this.values.map((value) => ({ type, value }));
    const own: Readonly<Record<string, readonly Event[]>> = {
      proposer: values('start'),
      leader: [{ type: 'time-out' }, { type: 'resend' }, { type: 'beat' }, ...values('request')],
      replica: [{ type: 'truncate' }, { type: 'catch-up' }],
    };
    const steps = own[this.participants.byName.get(actor)?.role ?? ''] ?? [];
    return [...steps, { type: 'restart' }, ...(header.writes === 'told' ? [{ type: 'write' }] : [])];
  }

  /** Messages that an actor could have sent in one hidden step from any of its states. */
  private guesses(run: Run): AnyMessage[] {
    const found = new Map<string, AnyMessage>();
    for (const actor of this.participants.byName.keys()) {
      const explainer = explainerOf(this.participants, actor);
      const events = this.eventsOf(actor, run, false);
      const { places } = this.alone(actor, new Map());
      for (const { local } of places) {
        for (const event of events) {
          const explanation = explainer.hidden(local, event, anything(run.network, []));
          for (const { key, message } of 'local' in explanation ? explanation.release : [])
            found.set(key, message);
        }
      }
    }
    return [...found.values()];
  }
}

function bestFirst(candidates: Iterable<Candidate>): Candidate[] {
  return [...candidates].sort((a, b) => Number(b.isSolution) - Number(a.isSolution) || b.reach - a.reach);
}

/** Whether a step changes anything. */
function differ(after: Local, before: Local): boolean {
  if (after.down !== before.down || after.unwritten.length !== before.unwritten.length) return true;
  return (
    (after.state !== before.state && canonical(after.state) !== canonical(before.state)) ||
    (after.disk !== before.disk && canonical(after.disk) !== canonical(before.disk))
  );
}

/** Values and messages tried in hidden steps: the most recent ones. */
const MOST_VALUES = 8;
const MOST_MESSAGES = 200;
/** A value that is in no line so far. */
const UNKNOWN = '(unknown)';
/** Hidden steps for one line. */
const MOST_STEPS = 8;

/** A network in which every message can be received. */
function anything(network: Network, sent: readonly Sent[]): SentMessages {
  return {
    has: () => true,
    recipients: (key) => network.recipients(key) ?? sent.find((each) => each.key === key)?.message.to,
  };
}
