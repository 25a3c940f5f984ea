/** Calls a user's handler, and guards against the mistakes that show only when it runs. */

import { markAsHandlerException } from '../../gateway/exceptions.ts';
import { assertValue, canonical, isPlainObject, sortTexts } from '../../json/canonical.ts';
import { isCollection } from '../../json/collections.ts';
import { copyJson, type Draft } from '../../json/draft.ts';
import type { Envelope } from '../../system/system.ts';
import { NO_OPTION } from './choices.ts';
import { isNameList, isRecord, ProtocolMisuse, preview } from './misuse.ts';
import type { Any, AnyMessage, Behaviour, Send, Typed } from './types.ts';

/** Stands for the running call of a handler. The ids count from 1, and 0 says that no handler is running. */
let runningCallId = 0;
let callCount = 0;

/**
 * Calls a handler, and returns its result.
 *
 * @throws the handler's exception, marked as such, or a `ProtocolMisuse`
 */
export function callHandler(handler: () => unknown): unknown {
  const outerCallId = runningCallId;
  runningCallId = ++callCount;
  try {
    return handler();
  } catch (error) {
    throw error === NO_OPTION || error instanceof ProtocolMisuse ? error : markAsHandlerException(error);
  } finally {
    runningCallId = outerCallId;
  }
}

/**
 * Refuses a result that the user must expect to have an effect, such as a new state or a list of messages. A short
 * arrow function returns the value of its last expression by accident, as in `(self) => self.queue.shift()`. That
 * value is a number, a string or a part of the arguments, and is ignored.
 *
 * @param input the copy of the received message or messages, if there is one
 */
export function refuseLostResult(result: unknown, drafts: readonly Draft<unknown>[], input?: unknown): void {
  if (result === undefined) return;
  refusePromise(result);
  const isOwn = (value: unknown): boolean => {
    if (typeof value === 'function') return false;
    if (typeof value !== 'object' || value === null) return true;
    if (
      drafts.some((draft) => draft.hadPart(value) || contains(draft.value, value)) ||
      contains(input, value)
    )
      return true;
    // Methods such as `splice` and `map` return a new list.
    return (
      Array.isArray(value) &&
      !drafts.some((draft) => Array.isArray(draft.value) && draft.isUntouched()) &&
      value.every(isOwn)
    );
  };
  if (!isOwn(result))
    throw new ProtocolMisuse(
      `the handler returns ${preview(result)}, but results are ignored; change the state in place, and send messages with send()`,
    );
}

export function refusePromise(result: unknown): void {
  if (typeof (result as Partial<Promise<unknown>> | null)?.then !== 'function') return;
  // The handler may still fail, and an unhandled rejection would end the process before the error is shown.
  Promise.resolve(result).catch(() => {});
  throw new ProtocolMisuse('the handler returns a promise; handlers must not be async');
}

function contains(whole: unknown, part: object): boolean {
  if (whole === part) return true;
  if (isCollection(whole)) return contains([...whole.values()], part);
  if (typeof whole !== 'object' || whole === null || (!Array.isArray(whole) && !isPlainObject(whole)))
    return false;
  return Object.values(whole).some((inner) => contains(inner, part));
}

/**
 * Binds the handlers to a `this` that refuses to be taken for the state. A handler can still call another handler
 * through `this`.
 */
export function withGuardedThis<S, M extends Typed>(behaviour: Behaviour<S, M>): Behaviour<S, M> {
  const { state, initials = [state], receive = {}, steps = {}, gather = {}, crash } = behaviour;
  const refuse = (use: string, field: string | symbol): never => {
    throw new ProtocolMisuse(
      `the handler ${use} this.${String(field)}, but "this" is not the actor's state; use the handler's first parameter`,
    );
  };
  const guard = (owner: object) =>
    // The private fields of a class cannot be read through a proxy.
    isRecord(owner)
      ? new Proxy(owner, {
          get: (target, field) =>
            !(field in target) && Object.hasOwn(initials[0] as object, field)
              ? refuse('reads', field)
              : Reflect.get(target, field),
          set: (_, field) => refuse('assigns to', field),
        })
      : owner;
  const mapValues = (values: object, map: (value: Any) => unknown): Any =>
    Object.fromEntries(Object.entries(values).map(([key, value]) => [key, value && map(value)]));
  return {
    state,
    initials,
    receive: mapValues(receive, (handler) => handler.bind(guard(receive))),
    steps: mapValues(steps, (handler) => handler.bind(guard(steps))),
    gather: mapValues(gather, (gatherer) => ({
      from: gatherer.from,
      handle: gatherer.handle.bind(guard(gatherer)),
    })),
    ...(behaviour.accepts && { accepts: behaviour.accepts }),
    ...(crash && { crash: crash.bind(guard({})) }),
  };
}

/** Returns the function `send` for the running handler of the actor `from`, which appends to `sent`. */
export function createSend(from: string, sent: AnyMessage[]): Send<unknown> {
  const callId = runningCallId;
  return (to, message, ...surplus: unknown[]) => {
    // An exception in a timer would end the process without naming the handler, so trials.ts refuses that call.
    if (runningCallId === 0) return;
    if (runningCallId !== callId)
      throw new ProtocolMisuse(
        `the handler calls the send of an earlier handler of ${from}, which has returned; use the handler's own parameter`,
      );
    const recipients = typeof to === 'string' ? [to] : to;
    if (!isNameList(recipients))
      throw new ProtocolMisuse(
        `send: ${preview(to)}: expected the recipient's name or a list of names, and then the message`,
      );
    if (!isRecord(message) || typeof message['type'] !== 'string')
      throw new ProtocolMisuse(
        `send: ${preview(message)}: expected one message with a type, as in { type: 'ping' }`,
      );
    if (surplus.length > 0) throw new ProtocolMisuse('send takes one message; call it again for the next');
    try {
      assertValue(message);
    } catch (error) {
      throw new ProtocolMisuse(`send: ${(error as Error).message}`);
    }
    sent.push(addEnvelope(message as unknown as AnyMessage, from, recipients));
  };
}

/**
 * Returns a copy of a message with `from` and `to` set. If the existing `to` includes the sender, the actor is
 * forwarding a message that it has received, and both fields are replaced. Otherwise, an existing `to`, or a
 * `from` that names another actor, is the user's own data, and is refused instead of being overwritten.
 */
function addEnvelope(message: AnyMessage, from: string, to: readonly string[]): AnyMessage {
  const existing = message as Partial<Envelope>;
  const isForwarded = Array.isArray(existing.to) && existing.to.includes(from);
  if (!isForwarded && (existing.to !== undefined || (existing.from ?? from) !== from))
    throw new ProtocolMisuse(
      `the handler sends ${canonical(message)}, but the fields "from" and "to" are reserved for the network`,
    );
  const copy: { from: string; to: readonly string[] } = copyJson(message);
  copy.from = from;
  copy.to = sortTexts([...to]);
  return copy as AnyMessage;
}
