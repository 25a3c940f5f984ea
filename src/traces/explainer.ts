/**
 * Compares the lines of a single actor with what its role in the specification does.
 *
 * Roles are deterministic, so a line is checked by applying the role's transition function to the recorded
 * event. run.ts combines the results for all actors.
 *
 * If the header of the trace says `"writes": "told"`, disk writes are logged separately from steps. The
 * messages of a step are then held back until a write makes the state that they depend on durable.
 */
import { canonical } from '../../model-check/internal.ts';
import type { ActorId } from '../../spec/index.ts';
import { changesUpTo } from '../../spec/multi-paxos/full/snapshots.ts';
import type { ReplicaState } from '../../spec/multi-paxos/full/states.ts';
import { memoize } from '../support/collections.ts';
import type { TraceLine, TraceMessage } from '../systems/trace-format.ts';
import type { Explained, Explanation, ParticipantState, RecipientFinder, Refused } from './explanation.ts';
import { findDecision, isUnchanged } from './long-logs.ts';
import { type KeyedMessage, toMessageKey } from './network.ts';
import type { AnyMessage, AnyRoleEvent, AnyRoleState, Participant, Participants } from './participants.ts';

/** The timer events of the specification, by their names in a trace. */
const TIMER_EVENTS: Readonly<Record<string, AnyRoleEvent>> = {
  heartbeat: { type: 'beat' },
  resent: { type: 'resend' },
  truncated: { type: 'truncate' },
  asked: { type: 'catch-up' },
};

/**
 * Returns the input of the role's transition function that a line records, or undefined if the line records
 * something else, such as a crash or a write. The same line always yields the same object.
 */
export const toRoleEvent = memoize((line: TraceLine): AnyRoleEvent | undefined => {
  switch (line.event) {
    case 'received':
      return { type: 'receive', message: { ...line.message, to: line.message.to ?? [line.actor] } };
    case 'timed-out':
      return line.value === undefined ? { type: 'time-out' } : { type: 'start', value: line.value };
    case 'requested':
      return { type: 'request', value: line.value };
    default:
      return TIMER_EVENTS[line.event];
  }
});

const REFUSED_WHILE_DOWN: Refused = { because: 'it has crashed', instead: 'it restarts' };

const withoutMessages = (nextState: ParticipantState): Explained => ({ nextState, releasedMessages: [] });

/**
 * Explains the lines of one actor by steps of its role. It is stateless: the caller passes the actor's state,
 * and checks that a received message has been sent.
 */
export class Explainer {
  private readonly participant: Participant;
  /** Whether the trace logs disk writes. If it does not, every step is durable at once. */
  private readonly logsWrites: boolean;
  private readonly participantsByName: Participants['byName'];
  private readonly show: (value: unknown) => string;

  constructor({ header, byName, show }: Participants, actor: ActorId) {
    this.participant = byName.get(actor)!;
    this.logsWrites = header.writes === 'told';
    this.participantsByName = byName;
    this.show = show;
  }

  /** Tries to explain the actor's next line, given its state `local` before that line. */
  explainLine(local: ParticipantState, line: TraceLine, findRecipients: RecipientFinder): Explanation {
    if (local.isDown && line.event !== 'restarted') return REFUSED_WHILE_DOWN;
    switch (line.event) {
      case 'crashed':
        return withoutMessages({ ...local, isDown: true });
      case 'restarted':
        return this.explainRestart(local, line.state);
      case 'sent':
        return this.explainSend(local, line.sent, findRecipients);
      case 'persisted':
        return this.explainWrite(local, line.persisted);
      case 'learned':
        return this.explainLearnedValue(local, line.value, line.slot);
      case 'applied':
        return this.explainAppliedSlot(local, line.slot, line.value);
      default:
        return this.explainRoleStep(local, line);
    }
  }

  /** Tries to take a step that no line records. The event is `restart`, `write`, or an event of the role. */
  explainHiddenStep(local: ParticipantState, event: AnyRoleEvent): Explanation {
    if (event.type === 'restart') return this.explainRestart(local, /* reportedFields */ undefined);
    if (local.isDown) return REFUSED_WHILE_DOWN;
    if (event.type === 'write') return this.explainWrite(local, /* persisted */ undefined);
    return this.applyEvent(local, event);
  }

  /**
   * Explains a line that records an event of the role, optionally with its messages (`sent`), a write
   * (`persisted`), and the next state (`state`).
   */
  private explainRoleStep(local: ParticipantState, line: TraceLine): Explanation {
    const event = toRoleEvent(line) as AnyRoleEvent;

    const reportedMessages = 'sent' in line ? line.sent : undefined;
    const afterEvent = this.applyEvent(local, event, reportedMessages);
    if (!('nextState' in afterEvent)) return afterEvent;

    const { persisted, state } = line as { persisted?: AnyRoleState; state?: AnyRoleState };
    const afterWrite = persisted
      ? this.explainWrite(afterEvent.nextState, persisted)
      : withoutMessages(afterEvent.nextState);
    if (!('nextState' in afterWrite)) return afterWrite;

    const releasedMessages = [...afterEvent.releasedMessages, ...afterWrite.releasedMessages];
    return (
      this.findFieldMismatch(afterWrite.nextState.state, state) ?? {
        nextState: afterWrite.nextState,
        releasedMessages,
      }
    );
  }

  /**
   * Applies the role's transition function to an event.
   *
   * @param reportedMessages the messages that the line lists as sent. Messages may be lost, so any subset of
   * the role's messages is allowed. Without a list, all of the role's messages count as sent.
   */
  private applyEvent(
    local: ParticipantState,
    event: AnyRoleEvent,
    reportedMessages?: readonly TraceMessage[],
  ): Explanation {
    const { state, send } = this.participant.transition(local.state, event);

    // Several messages may have the same key, for example identical replies to two clients.
    const allowedRecipients = new Map<string, readonly ActorId[]>();
    for (const message of send) {
      const key = toMessageKey(message);
      allowedRecipients.set(key, [...(allowedRecipients.get(key) ?? []), ...message.to]);
    }
    const forbiddenMessage = reportedMessages?.find(
      (message) => !hasOnlyAllowedRecipients(message, allowedRecipients.get(toMessageKey(message))),
    );
    if (forbiddenMessage) {
      const allowedText = send.map(this.show).join(' and ');
      return {
        because: `it sends ${this.show(toSpecMessage(forbiddenMessage))}`,
        instead: allowedText === '' ? 'it sends nothing' : `it sends at most ${allowedText}`,
      };
    }

    const outgoing: readonly AnyMessage[] = reportedMessages
      ? reportedMessages.map(
          (message) =>
            ({
              ...message,
              to: message.to ?? allowedRecipients.get(toMessageKey(message)) ?? [],
            }) as AnyMessage,
        )
      : send;
    const messages = outgoing.map((message) => ({ key: toMessageKey(message), message }));
    const durable = this.participant.durable(state);
    if (!this.logsWrites)
      return { nextState: { ...local, state, disk: durable }, releasedMessages: messages };

    // The trace logs writes, so messages may leave at once only if the disk is up to date.
    const { unwrittenSteps } = local;
    if (unwrittenSteps.length === 0 && isUnchanged(this.participant.durable(local.state), durable))
      return { nextState: { ...local, state }, releasedMessages: messages };
    const heldBack = messages.filter(({ message }) => this.mustWaitForWrite(message));
    const releasedMessages = messages.filter((sent) => !heldBack.includes(sent));
    return {
      nextState: { ...local, state, unwrittenSteps: [...unwrittenSteps, { durable, messages: heldBack }] },
      releasedMessages,
    };
  }

  /**
   * Returns whether a message may be sent only after the state behind it is on disk. Learners and replicas
   * may send before they write, because they can learn again what they lose in a crash. That stops being true
   * once others have truncated their replicated logs, so `truncated` and `snapshot` messages, which make
   * others truncate, must wait.
   */
  private mustWaitForWrite({ type }: AnyMessage): boolean {
    const canRelearn = this.participant.role === 'learner' || this.participant.role === 'replica';
    return !canRelearn || type === 'truncated' || type === 'snapshot';
  }

  /**
   * Explains a disk write. `persisted` holds the fields that the line reports as written. The write covers
   * all steps up to the last one whose durable fields match `persisted`, and releases their messages. If
   * `persisted` is undefined, the write covers all steps.
   */
  private explainWrite(local: ParticipantState, persisted: AnyRoleState | undefined): Explanation {
    const { unwrittenSteps, disk } = local;
    const lastWrittenIndex = unwrittenSteps.findLastIndex(
      ({ durable }) => !this.findFieldMismatch(durable, persisted),
    );
    if (lastWrittenIndex === -1) {
      // The line may only repeat what is already on disk.
      if (!this.findFieldMismatch(disk, persisted)) return withoutMessages(local);
      // Otherwise the write is refused, with its difference from the latest durable fields as the reason.
      return this.findFieldMismatch(unwrittenSteps.at(-1)?.durable ?? disk, persisted)!;
    }

    const releasedMessages = unwrittenSteps
      .slice(0, lastWrittenIndex + 1)
      .flatMap(({ messages }) => messages);
    const { durable } = unwrittenSteps[lastWrittenIndex]!;
    return {
      nextState: { ...local, disk: durable, unwrittenSteps: unwrittenSteps.slice(lastWrittenIndex + 1) },
      releasedMessages,
    };
  }

  /**
   * Explains a `sent` line, which logs messages separately from the step that produced them. Each message
   * must have been released by an earlier step of this actor, or be a message that a replica may forward.
   */
  private explainSend(
    local: ParticipantState,
    reportedMessages: readonly TraceMessage[],
    findRecipients: RecipientFinder,
  ): Explanation {
    const releasedMessages: KeyedMessage[] = [];
    for (const message of reportedMessages) {
      const key = toMessageKey(message);
      if (message.from === this.participant.actor && hasOnlyAllowedRecipients(message, findRecipients(key)))
        continue;

      const forwardedMessage = this.tryForward(local, message);
      if (forwardedMessage) {
        releasedMessages.push({ key, message: forwardedMessage });
        continue;
      }

      const messageText = this.show(toSpecMessage(message));
      const isHeldBack = local.unwrittenSteps.some(({ messages }) =>
        messages.some((sent) => sent.key === key),
      );
      if (!isHeldBack) return { because: `none of its steps so far sends ${messageText}` };
      return {
        because: `it sends ${messageText} before the state that the message depends on is on disk`,
        instead: `it first writes ${this.show(local.unwrittenSteps.at(-1)!.durable)}`,
      };
    }
    return { nextState: local, releasedMessages };
  }

  /**
   * Returns the message with its recipients filled in if the actor may forward it, and undefined otherwise.
   * At any time, a replica may send anybody a decision that it knows, or a snapshot of its current state if
   * that is on disk.
   */
  private tryForward({ state, disk }: ParticipantState, message: TraceMessage): AnyMessage | undefined {
    if (this.participant.role !== 'replica' || message.from !== this.participant.actor) return undefined;
    const to = message.to ?? [...this.participantsByName.keys()];
    if (message.type === 'decision' && 'slot' in message)
      return findLearnedValue(state, message.slot) === message.value ? { ...message, to } : undefined;
    if (message.type !== 'snapshot') return undefined;

    const { applied: lastAppliedSlot, machine, sessions } = state;
    // A snapshot holds the state of the state machine, the clients' sessions, and the reconfigurations
    // (`changes`) in the slots that it replaces.
    const { changes } = changesUpTo(state as unknown as ReplicaState);
    const currentSnapshot = { ...message, last: lastAppliedSlot, machine, sessions, changes: changes ?? [] };
    const isCurrent =
      canonical(currentSnapshot) === canonical({ ...message, changes: message.changes ?? [] });
    return isCurrent && disk['applied'] === lastAppliedSlot ? ({ ...message, to } as AnyMessage) : undefined;
  }

  /**
   * Restarts the actor from its disk, and compares the result with the fields that the line reports.
   * Unwritten steps and their held-back messages are lost.
   */
  private explainRestart({ disk }: ParticipantState, reportedFields: AnyRoleState | undefined): Explanation {
    const state = this.participant.restart(disk);
    return (
      this.findFieldMismatch(state, reportedFields) ??
      withoutMessages({ state, disk, unwrittenSteps: [], isDown: false })
    );
  }

  /**
   * Returns a refusal for the first reported field that differs from `state`. Other fields are not compared.
   */
  private findFieldMismatch(
    state: AnyRoleState,
    reportedFields: AnyRoleState | undefined,
  ): Refused | undefined {
    for (const [field, reportedValue] of Object.entries(reportedFields ?? {})) {
      const expectedValue = Object.hasOwn(state, field) ? state[field] : undefined;
      if (expectedValue !== undefined && canonical(expectedValue) === canonical(reportedValue)) continue;
      return {
        because: `it reports ${field}: ${this.show(reportedValue)}`,
        instead:
          expectedValue === undefined
            ? `one of the fields ${Object.keys(state).join(', ')}`
            : `${field}: ${this.show(expectedValue)}`,
      };
    }
    return undefined;
  }

  /**
   * Checks that the actor has learned a value. Any value is accepted for a slot that a replica has truncated.
   */
  private explainLearnedValue(local: ParticipantState, value: string, slot: number | undefined): Explanation {
    const learnedValue = findLearnedValue(local.state, slot);
    if (learnedValue === value || learnedValue === TRUNCATED) return withoutMessages(local);
    return {
      because: `it reports that it has learned ${value}`,
      instead: learnedValue === undefined ? 'it has learned nothing yet' : `it has learned ${learnedValue}`,
    };
  }

  /**
   * Checks that a replica has applied the replicated log at least up to a slot, and that the slot has the
   * reported value.
   */
  private explainAppliedSlot(local: ParticipantState, slot: number, value: string | undefined): Explanation {
    const { applied } = local.state as { applied: number };
    if (applied < slot)
      return {
        because: `it reports that it has applied slot ${slot}`,
        instead: `it has applied its log only up to slot ${applied}`,
      };
    return value === undefined ? withoutMessages(local) : this.explainLearnedValue(local, value, slot);
  }
}

/** Stands for the value of a slot that a replica has truncated, and therefore no longer knows. */
const TRUNCATED = Symbol('forgotten');

/**
 * Returns the value that a replica has learned for a slot or, if `slot` is undefined, the value that a
 * learner has learned. The result is undefined if no value has been learned, and `TRUNCATED` if the slot has
 * been truncated.
 */
function findLearnedValue(state: AnyRoleState, slot: number | undefined): unknown {
  if (slot === undefined) return state['learned'] ?? undefined;
  return slot <= (state['truncated'] as number) ? TRUNCATED : findDecision(state, slot)?.value;
}

/**
 * Returns whether all recipients that a line lists for a message are allowed.
 *
 * @param allowedRecipients undefined if the message must not be sent at all
 */
function hasOnlyAllowedRecipients(
  message: TraceMessage,
  allowedRecipients: readonly ActorId[] | undefined,
): boolean {
  return (
    allowedRecipients !== undefined &&
    (message.to?.every((actor) => allowedRecipients.includes(actor)) ?? true)
  );
}

/** Converts a message of a trace, in which `to` is optional, to a message of the specification. */
export function toSpecMessage(message: TraceMessage): AnyMessage {
  return { ...message, to: message.to ?? [] } as AnyMessage;
}
