/** Converts steps to the form in which reports show them. */
import { canonical, isPlainObject } from '../json/canonical.ts';
import { isSameJson } from '../json/equality.ts';
import { getOwn } from '../json/get-own.ts';
import { toTaggedJson } from '../json/tags.ts';
import type { ActionEvent, Break, Envelope, LocalStep, NamedStep, System } from '../system/system.ts';
import type { CounterexampleStep } from './report.ts';

/** The description of the violation in a counterexample to an `alwaysReachable` property. */
export const OUT_OF_REACH = 'from here, no run reaches the goal any more';

/** Returns a state, a message or an event as the JSON that a report has. */
export const toReported = (value: unknown) => toTaggedJson(value) as CounterexampleStep['event'];

interface DescribedStep<S, M, E> {
  readonly steps: readonly LocalStep<S, M, E>[];
  /** The state after the step. An action also depends on the actors that it only reads. */
  readonly next?: { readonly actors: Readonly<Record<string, { readonly state: S }>> };
}

/**
 * Describes the step at position `stepNumber` of a run. `steps` has several local steps if several actors
 * take the step together.
 */
export function describeStep<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { steps, next }: DescribedStep<S, M, E>,
  stepNumber: number,
): CounterexampleStep {
  const { describe = describeStepByDefault } = system;
  const [firstStep] = steps as [LocalStep<S, M, E>];
  const { actor, role, rule, event } = firstStep;
  const resent = system.describeMessage ? findResentMessages(system, firstStep) : [];
  const added = steps.flatMap((step) => appendQueuedMessages(messagesAddedBy(step), step.queued));
  return {
    number: stepNumber,
    actor,
    role,
    rule,
    event: toReported(event),
    message: receivedMessage(event),
    sent: added.map(toReported),
    ...(resent.length > 0 && { resent: resent.map(toReported) }),
    changed: steps.flatMap((step) => changedFields(step)),
    // The actors of one action often have the same description.
    text:
      [...new Set(steps.map((step) => describe(step)))].join('; ') +
      (next ? describeWay(system, { steps, next }) : ''),
  };
}

function describeWay<S, M extends Envelope, E>(
  { actions }: System<S, M, E>,
  { steps, next }: Required<DescribedStep<S, M, E>>,
): string {
  const event = actionEventOf(steps[0]!);
  const action =
    event && actions?.find(({ name, of }) => name === event.name && isSameJson(of, event.actors));
  if (!event || !action?.describeWay) return '';
  const states = action.of.map((name) => next.actors[name]!.state);
  const before = action.of.map(
    (name) => (steps.find(({ actor }) => actor === name)?.before ?? next.actors[name]!).state,
  );
  return action.describeWay(before, { states, send: event.send ?? [] });
}

/**
 * Returns whether a step of a run delivers a message more often than it has been sent. The steps must have the field
 * `resent` where it applies, so the system must have `describeMessage`.
 */
export function isDuplicateDelivery(steps: readonly CounterexampleStep[], index: number): boolean {
  const { actor, message } = steps[index]!;
  if (message === null) return false;
  const count = (messages: readonly unknown[]) =>
    messages.filter((other) => isSameJson(other, message)).length;
  let undelivered = 0;
  for (const earlier of steps.slice(0, index)) {
    // A message to several actors may be new on a link, and already be in the default network.
    undelivered += count(earlier.sent) || count(earlier.resent ?? []);
    if (earlier.actor === actor) undelivered -= count([earlier.message]);
  }
  return undelivered <= 0;
}

/** Returns the text that marks a delivery which is a duplicate or has no effect, as in ` (duplicate)`, or else ''. */
export function describeRemarks(steps: readonly CounterexampleStep[], index: number): string {
  const { message, rule } = steps[index]!;
  const remarks = [
    ...(isDuplicateDelivery(steps, index) ? ['duplicate'] : []),
    ...(message !== null && rule === null ? ['ignored'] : []),
  ];
  return remarks.length > 0 ? ` (${remarks.join(', ')})` : '';
}

/** Returns the messages that a step sends although they are already in the unordered network. */
function findResentMessages<S, M extends Envelope, E>(
  system: System<S, M, E>,
  step: LocalStep<S, M, E>,
): M[] {
  const sentBefore = new Set(step.before.sent.map(canonical));
  return listSends(system, step).filter((message) => sentBefore.has(canonical(message)));
}

/** Returns all messages that a step sends, in order, by calling the actor's transition function again. */
export function listSends<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  step: LocalStep<S, M, E>,
): readonly M[] {
  const action = actionEventOf(step);
  if (action) return step.actor === action.actors[0] ? ((action.send ?? []) as M[]) : [];
  if (step.rule === null || isFault(step)) return [];
  const actor = actors.find(({ name }) => name === step.actor);
  return actor?.transition(step.before.state, step.event as E).send ?? [];
}

/** Returns whether a step is a crash, the break of a link, or the loss of a message on a link. */
export function isFault({
  event,
  rule,
}: Pick<LocalStep<unknown, unknown, unknown>, 'event' | 'rule'>): boolean {
  const { type, lost } = event as { type?: unknown; lost?: unknown };
  return type === 'crash' || (type === 'break' && rule === 'break' && lost !== undefined);
}

/** Returns a sentence to append to a description, which lists the first few texts. It is empty if there are none. */
export function formatList(heading: string, texts: readonly string[], maxCount: number): string {
  const overflow = texts.length > maxCount ? [`${texts.length - maxCount} more`] : [];
  return texts.length === 0 ? '' : `. ${heading}: ${[...texts.slice(0, maxCount), ...overflow].join('; ')}`;
}

const MAX_LISTED_RULES = 12;

/** Lists steps as a counterexample names them, with the actors of one rule together, as in `alice, bob: acquire`. */
export function formatNamedSteps(heading: string, steps: readonly NamedStep[] = []): string {
  const texts = [...Map.groupBy(steps, ({ rule }) => rule)].map(
    ([rule, group]) => `${[...new Set(group.map(({ actor }) => actor))].join(', ')}: ${rule}`,
  );
  return formatList(heading, texts, MAX_LISTED_RULES);
}

export const formatExplanation = (explanation: string | undefined): string =>
  explanation ? ` (${explanation})` : '';

/** Describes a deadlock, given the state of each actor, keyed by name. */
export function describeDeadlock(
  states: Readonly<Record<string, unknown>>,
  explanation: string | undefined,
  expectedSteps: readonly NamedStep[] | undefined,
): string {
  const shown = Object.entries(states).map(([name, state]) => `${name} is ${canonical(state)}`);
  return `deadlock: no step changes the state, and it is not a final state${formatExplanation(explanation)}: ${shown.join(', ')}${formatNamedSteps('Steps without effect', expectedSteps)}`;
}

/** Returns the messages that a step adds to the unordered network. */
export function messagesAddedBy<S, M, E>({ before, after }: LocalStep<S, M, E>): M[] {
  const sentBefore = new Set(before.sent.map(canonical));
  return after.sent.filter((message) => !sentBefore.has(canonical(message)));
}

/**
 * Appends the messages that were sent over ordered links (`queued`) to those that were added to the unordered
 * network. A message with several recipients may be in both lists, and is then listed only once.
 */
export function appendQueuedMessages<M>(added: readonly M[], queued: readonly M[] = []): readonly M[] {
  const addedTexts = new Set(added.map(canonical));
  return [...added, ...queued.filter((message) => !addedTexts.has(canonical(message)))];
}

function receivedMessage(event: unknown): CounterexampleStep['message'] {
  const isReceipt =
    typeof event === 'object' && event !== null && 'type' in event && event.type === 'receive';
  return isReceipt && 'message' in event ? toReported(event.message) : null;
}

/**
 * Returns the fields of the actor's state object that a local step changes. A state that is not an object
 * counts as one unnamed field.
 */
function changedFields<S, M, E>({ actor, before, after }: LocalStep<S, M, E>): CounterexampleStep['changed'] {
  const fieldsOf = (state: unknown): Record<string, unknown> =>
    typeof state === 'object' && state !== null && isPlainObject(state) ? { ...state } : { '': state };
  const oldFields = fieldsOf(before.state);
  const newFields = fieldsOf(after.state);
  const text = (value: unknown) => (value === undefined ? '' : canonical(value));
  return [...new Set([...Object.keys(oldFields), ...Object.keys(newFields)])]
    .map((field) => ({ field, from: getOwn(oldFields, field), to: getOwn(newFields, field) }))
    .filter(({ from, to }) => text(from) !== text(to))
    .map(({ field, from, to }) => ({
      actor,
      field,
      ...(from === undefined ? {} : { from: toReported(from) }),
      ...(to === undefined ? {} : { to: toReported(to) }),
    }));
}

/**
 * Returns the event of a step if the step is an action. The type of the event alone does not show this,
 * because a system without actions may use the type "action" for its own events.
 */
export function actionEventOf({
  event,
  rule,
}: Pick<LocalStep<unknown, unknown, unknown>, 'event' | 'rule'>): ActionEvent | undefined {
  const { type, name, actors } = event as Partial<ActionEvent>;
  return type === 'action' && name === rule && actors ? (event as unknown as ActionEvent) : undefined;
}

/** Describes a step of a system that has no `describe` function. */
export function describeStepByDefault<S, M, E>({ role, actor, event, rule }: LocalStep<S, M, E>): string {
  const action = actionEventOf({ event, rule });
  if (action) return `${action.name} of ${action.actors.join(', ')}`;
  const { type, to, lost, dropped } = event as Partial<Break>;
  if (type === 'break' && rule === 'break' && dropped !== undefined)
    return `the link from ${actor} to ${to} loses ${canonical(dropped)}`;
  // A break is the reset of an ordered link. It counts as a step of the sender.
  if (type === 'break' && rule === 'break')
    return `the link from ${actor} to ${to} breaks, and the last ${lost === 1 ? 'message is' : `${lost} messages are`} lost`;
  return `${role} ${actor}: ${rule ?? 'no rule'} on ${canonical(event)}`;
}
