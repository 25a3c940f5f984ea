/** Compares the lines of one actor with the steps of its role. */
import { canonical } from '../../../model-check/index.ts';
import type { ActorId } from '../../../spec/index.ts';
import { changesUpTo } from '../../../spec/log/snapshots.ts';
import type { ReplicaState } from '../../../spec/log/states.ts';
import { memoize } from '../../collections.ts';
import type { TraceLine, TraceMessage } from '../../systems/trace-format.ts';
import { keyOf, type Sent } from './network.ts';
import type { AnyMessage, Event, Participant, Participants, State } from './participants.ts';

/** The state of an actor at some point of a run. Immutable. */
export interface Local {
  readonly state: State;
  /** The durable part of its state that is on disk. */
  readonly disk: State;
  /** If writes are recorded: the steps since the last one, each with its durable part and the messages that wait for it. */
  readonly unwritten: readonly { readonly durable: State; readonly messages: readonly Sent[] }[];
  /** Whether it has crashed and not restarted yet. */
  readonly down: boolean;
}

/** A line or hidden step is explained: the state after it, and the messages that it releases. */
export interface Explained {
  readonly local: Local;
  readonly release: readonly Sent[];
}

/** It is not explained yet: a message would have to be sent first. */
export interface Waiting {
  readonly waitsFor: { readonly key: string; readonly message: TraceMessage };
}

/** It is not explained, whatever other actors do. */
export interface Refused {
  readonly because: string;
  /** An allowed step in its place. */
  readonly instead?: string;
}

export type Explanation = Explained | Waiting | Refused;

/** The messages sent so far. */
export interface SentMessages {
  has(key: string, actor: ActorId): boolean;
  /** The recipients of a message, if it was sent. */
  recipients(key: string): readonly ActorId[] | undefined;
}

/** The initial state, as a new object: outcomes are memoized by state, so a shared one would keep all later states in memory. */
export function initialLocal(participant: Participant): Local {
  return {
    state: { ...participant.initial },
    disk: participant.durable(participant.initial),
    unwritten: [],
    down: false,
  };
}

/** The events of the specification's timers, by their names in a trace. */
const TIMERS: Readonly<Record<string, Event>> = {
  heartbeat: { type: 'beat' },
  resent: { type: 'resend' },
  truncated: { type: 'truncate' },
  asked: { type: 'catch-up' },
};

/** The event that a line records, the same object for the same line; undefined if there is none. */
export const eventOf = memoize((line: TraceLine): Event | undefined => {
  switch (line.event) {
    case 'received':
      return { type: 'receive', message: { ...line.message, to: line.message.to ?? [line.actor] } };
    case 'timed-out':
      return line.value === undefined ? { type: 'time-out' } : { type: 'start', value: line.value };
    case 'requested':
      return { type: 'request', value: line.value };
    default:
      return TIMERS[line.event];
  }
});

const CRASHED: Refused = { because: 'it has crashed', instead: 'that it restarts' };

/** The messages of clients, which are no actors of a trace. */
const FROM_CLIENTS: readonly string[] = ['request', 'read'];

/** Explains the lines of one actor by steps of its role. */
class Explainer {
  private readonly participant: Participant;
  private readonly reportsWrites: boolean;
  private readonly participants: Participants['byName'];
  private readonly show: (value: unknown) => string;

  constructor(participant: Participant, { header, byName, show }: Participants) {
    this.participant = participant;
    this.reportsWrites = header.writes === 'told';
    this.participants = byName;
    this.show = show;
  }

  /** Explains a line, if possible. */
  line(local: Local, line: TraceLine, sentMessages: SentMessages): Explanation {
    if (local.down && line.event !== 'restarted') return CRASHED;
    switch (line.event) {
      case 'crashed':
        return { local: { ...local, down: true }, release: [] };
      case 'restarted':
        return this.restarted(local, line.state);
      case 'sent':
        return this.sent(local, line.sent, sentMessages);
      case 'persisted':
        return this.written(local, line.persisted);
      case 'learned':
        return this.learned(local, line.value, line.slot);
      case 'applied':
        return this.applied(local, line.slot, line.value);
      default:
        return this.stepped(local, line, sentMessages);
    }
  }

  /** Takes a hidden step, if possible: `restart`, `write`, or an event of the role. */
  hidden(local: Local, event: Event, sentMessages: SentMessages): Explanation {
    if (event.type === 'restart') return this.restarted(local, undefined);
    if (local.down) return CRASHED;
    if (event.type === 'write') return this.written(local, undefined);
    return this.missing(event, sentMessages) ?? this.afterStep(local, event);
  }

  private stepped(local: Local, line: TraceLine, sentMessages: SentMessages): Explanation {
    const event = eventOf(line) as Event;
    const missing = this.missing(event, sentMessages);
    if (missing) return missing;
    const reported = 'sent' in line ? line.sent : undefined;
    const after = this.afterStep(local, event, reported);
    if (!('local' in after)) return after;
    const { persisted, state } = line as { persisted?: State; state?: State };
    const written = persisted ? this.written(after.local, persisted) : { ...after, release: [] };
    if (!('local' in written)) return written;
    const release = [...after.release, ...written.release];
    return this.differs(written.local.state, state) ?? { local: written.local, release };
  }

  /** The reason why a message cannot be received, or not yet. */
  private missing(event: Event, sentMessages: SentMessages): Waiting | Refused | undefined {
    if (event.type !== 'receive') return undefined;
    const message = event['message'] as AnyMessage;
    const key = keyOf(message);
    if (sentMessages.has(key, this.participant.actor)) return undefined;
    if (this.participants.has(message.from)) return { waitsFor: { key, message } };
    if (FROM_CLIENTS.includes(message.type)) return undefined;
    return { because: `${message.from} is no actor of this trace`, instead: 'a message of one of them' };
  }

  private afterStep(local: Local, event: Event, reported?: readonly TraceMessage[]): Explained | Refused {
    const { state, send } = this.participant.transition(local.state, event);
    // Two clients may receive the same reply.
    const allowed = new Map<string, readonly ActorId[]>();
    for (const message of send) {
      const key = keyOf(message);
      allowed.set(key, [...(allowed.get(key) ?? []), ...message.to]);
    }
    const excess = reported?.find((message) => !fits(message, allowed.get(keyOf(message))));
    if (excess) {
      const others = send.map(this.show).join(' and ');
      return {
        because: `it sends ${this.show(complete(excess))}`,
        instead: others === '' ? 'that it sends nothing' : `that it sends ${others}, or less`,
      };
    }
    const leaving: readonly AnyMessage[] = reported
      ? reported.map(
          (message) => ({ ...message, to: message.to ?? allowed.get(keyOf(message)) ?? [] }) as AnyMessage,
        )
      : send;
    const messages = leaving.map((message) => ({ key: keyOf(message), message }));
    const durable = this.participant.durable(state);
    if (!this.reportsWrites) return { local: { ...local, state, disk: durable }, release: messages };
    const { unwritten, disk } = local;
    if (unwritten.length === 0 && canonical(durable) === canonical(disk))
      return { local: { ...local, state }, release: messages };
    const waiting = messages.filter(({ message }) => this.waitsForWrite(message));
    const release = messages.filter((each) => !waiting.includes(each));
    return { local: { ...local, state, unwritten: [...unwritten, { durable, messages: waiting }] }, release };
  }

  /** A learner may lose its values in a crash, unless others have truncated theirs. */
  private waitsForWrite({ type }: AnyMessage): boolean {
    const learns = this.participant.role === 'learner' || this.participant.role === 'replica';
    return !learns || type === 'truncated' || type === 'snapshot';
  }

  /** A write of the durable part of the state, after the last step with these fields. */
  private written(local: Local, persisted: State | undefined): Explained | Refused {
    const { unwritten, disk, state } = local;
    if (!this.reportsWrites)
      return this.differs(this.participant.durable(state), persisted) ?? { local, release: [] };
    const last = unwritten.findLastIndex(({ durable }) => !this.differs(durable, persisted));
    if (last === -1 && !this.differs(disk, persisted)) return { local, release: [] };
    if (last === -1)
      return this.differs(unwritten.at(-1)?.durable ?? disk, persisted) ?? { local, release: [] };
    const release = unwritten.slice(0, last + 1).flatMap(({ messages }) => messages);
    const { durable } = unwritten[last] as Local['unwritten'][number];
    return { local: { ...local, disk: durable, unwritten: unwritten.slice(last + 1) }, release };
  }

  private sent(local: Local, reported: readonly TraceMessage[], sentMessages: SentMessages): Explanation {
    const release: Sent[] = [];
    for (const message of reported) {
      const key = keyOf(message);
      if (message.from === this.participant.actor && fits(message, sentMessages.recipients(key))) continue;
      const again = this.forwarded(local, message);
      if (again) {
        release.push({ key, message: again });
        continue;
      }
      const shown = this.show(complete(message));
      const isHeld = local.unwritten.some(({ messages }) => messages.some((each) => each.key === key));
      if (!isHeld) return { because: `nothing that it has done sends ${shown}` };
      return {
        because: `it sends ${shown} before the state that it depends on is on disk`,
        instead: `that it first writes ${this.show(local.unwritten.at(-1)!.durable)}`,
      };
    }
    return { local, release };
  }

  /** A replica may forward decisions and snapshots at any time, and to anybody. */
  private forwarded({ state, disk }: Local, message: TraceMessage): AnyMessage | undefined {
    if (this.participant.role !== 'replica' || message.from !== this.participant.actor) return undefined;
    const to = message.to ?? [...this.participants.keys()];
    if (message.type === 'decision' && 'slot' in message)
      return knownValue(state, message.slot) === message.value ? { ...message, to } : undefined;
    if (message.type !== 'snapshot') return undefined;
    const { applied: last, machine, sessions } = state;
    const { changes } = changesUpTo(state as unknown as ReplicaState);
    const current = { ...message, last, machine, sessions, changes: changes ?? [] };
    const isCurrent = canonical(current) === canonical({ ...message, changes: message.changes ?? [] });
    return isCurrent && disk['applied'] === last ? ({ ...message, to } as AnyMessage) : undefined;
  }

  private restarted({ disk }: Local, reported: State | undefined): Explained | Refused {
    const state = this.participant.restart(disk);
    return (
      this.differs(state, reported) ?? { local: { state, disk, unwritten: [], down: false }, release: [] }
    );
  }

  private differs(state: State, reported: State | undefined): Refused | undefined {
    for (const [field, value] of Object.entries(reported ?? {})) {
      const real = Object.hasOwn(state, field) ? state[field] : undefined;
      if (real !== undefined && canonical(real) === canonical(value)) continue;
      return {
        because: `it reports ${field}: ${this.show(value)}`,
        instead:
          real === undefined
            ? `a name among ${Object.keys(state).join(', ')}`
            : `${field}: ${this.show(real)}`,
      };
    }
    return undefined;
  }

  private learned(local: Local, value: string, slot: number | undefined): Explanation {
    const known = knownValue(local.state, slot);
    if (known === value || known === FORGOTTEN) return { local, release: [] };
    return {
      because: `it reports that it has learned ${value}`,
      instead: known === undefined ? 'that it has learned nothing yet' : `that it has learned ${known}`,
    };
  }

  private applied(local: Local, slot: number, value: string | undefined): Explanation {
    const { applied } = local.state as { applied: number };
    if (applied < slot)
      return {
        because: `it reports that it has applied slot ${slot}`,
        instead: `that it has applied up to slot ${applied}`,
      };
    return value === undefined ? { local, release: [] } : this.learned(local, value, slot);
  }
}

const explainersOf = memoize(
  (participants: Participants) =>
    new Map([...participants.byName].map(([actor, each]) => [actor, new Explainer(each, participants)])),
);

export const explainerOf = (participants: Participants, actor: ActorId) =>
  explainersOf(participants).get(actor) as Explainer;

const FORGOTTEN = Symbol('forgotten');

/** The chosen value that a learner knows, or a replica in a slot. */
function knownValue(state: State, slot: number | undefined): unknown {
  if (slot === undefined) return state['learned'] ?? undefined;
  const { decided, truncated } = state as { decided: { slot: number; value: string }[]; truncated: number };
  return slot <= truncated ? FORGOTTEN : decided.find((each) => each.slot === slot)?.value;
}

/** Whether the recipients of a recorded message are among the allowed ones. */
function fits(reported: TraceMessage, to: readonly ActorId[] | undefined): boolean {
  return to !== undefined && (reported.to?.every((actor) => to.includes(actor)) ?? true);
}

/** A message with its optional `to` filled in. */
export function complete(message: TraceMessage): AnyMessage {
  return { ...message, to: message.to ?? [] } as AnyMessage;
}
