/**
 * Implements `gather` as one joint step for each actor, which reads the messages that the senders have sent.
 *
 * Any of these messages may be late or lost, so the handler is tried with every subset. Many subsets have the same
 * result. The step offers only the minimal subsets for each result, which keeps the transitions few, and is a
 * selection that symmetry reduction can rename.
 */
import { canonical, canonicalSet } from '../system/canonical.ts';
import { selectSent } from '../system/select-sent.ts';
import type { JointStep, Symmetries } from '../system/system.ts';
import { type Alternative, createEvent, type HandlerEvent } from './events.ts';
import { ProtocolMisuse } from './misuse.ts';
import type { Any, AnyMessage, Behaviour, Typed } from './types.ts';

/** The handler is called for every subset of a group's messages, so their number is limited. */
const MAX_MESSAGES = 18;

/** Up to this many messages are tried in every order. More are tried with each message first, and last. */
export const MAX_PERMUTED_MESSAGES = 4;

/** A step, and a text that is equal for steps with the same result. */
interface Result {
  readonly event: HandlerEvent;
  readonly key: string;
}

/** The results of gathering one set of messages. */
interface SubsetResults {
  /** The keys of the results that the whole set has, or null if the handler may ignore the whole set. */
  readonly ownKeys: ReadonlySet<string> | null;
  /** The results of the set and its subsets, each from the minimal subsets that have it. */
  readonly minimal: readonly Result[];
}

export function createGatherStep<S>(
  actor: string,
  gather: NonNullable<Behaviour<Any, Any>['gather']>,
  listAlternatives: (state: S, event: HandlerEvent) => Alternative<S>[],
): JointStep<S, AnyMessage, Typed> | undefined {
  const groupsByType = Object.entries(gather).flatMap(([type, gatherer]) =>
    gatherer ? [[type, gatherer.from] as const] : [],
  );
  if (groupsByType.length === 0) return undefined;
  const types = groupsByType.map(([type]) => type);
  const of = [...new Set(groupsByType.flatMap(([, groups]) => groups.flat()))];

  const selectGathered = (message: AnyMessage) =>
    types.includes(message.type) && message.to.includes(actor) ? message : undefined;

  // The checker asks for the same subsets again and again as the senders go on. A frozen state cannot change.
  const caches = new WeakMap<object, Map<string, SubsetResults>>();
  const cacheFor = (state: S) => {
    const cache = caches.get(state as object) ?? new Map<string, SubsetResults>();
    if (Object.isFrozen(state)) caches.set(state as object, cache);
    return cache;
  };

  const listEvents = (state: S, sent: readonly AnyMessage[]): HandlerEvent[] => {
    const cache = cacheFor(state);
    const resultsOf = (messages: readonly AnyMessage[], texts: readonly string[]): SubsetResults => {
      const key = texts.join();
      const cached = cache.get(key);
      if (cached) return cached;
      const inherited = new Set(
        messages.length === 1
          ? []
          : messages.flatMap(
              (_, index) => resultsOf(messages.toSpliced(index, 1), texts.toSpliced(index, 1)).minimal,
            ),
      );
      const inheritedKeys = new Set([...inherited].map((result) => result.key));
      const { own, mayBeIgnored } = tryOrders(state, messages, listAlternatives);
      const results = {
        ownKeys: mayBeIgnored ? null : new Set(own.map((result) => result.key)),
        minimal: [...inherited, ...own.filter((result) => !inheritedKeys.has(result.key))],
      };
      cache.set(key, results);
      return results;
    };

    return groupsByType.flatMap(([type, groups]) => {
      const resultsByGroup = groups.flatMap((group) => {
        const messages = sortMessages(
          sent.filter((message) => message.type === type && group.includes(message.from)),
        );
        if (messages.length > MAX_MESSAGES)
          throw new ProtocolMisuse(
            `${actor} would have to gather every subset of ${messages.length} messages of type ${type}, but the limit is ${MAX_MESSAGES}; use receive instead`,
          );
        return messages.length === 0 ? [] : [resultsOf(messages, messages.map(canonical))];
      });
      return [...new Set(resultsByGroup.flatMap(({ minimal }) => minimal))].map(({ event, key }) =>
        resultsByGroup.some(({ ownKeys }) => ownKeys?.has(key))
          ? { ...event, isComplete: true as const }
          : event,
      );
    });
  };

  return {
    name: `${actor}: ${types.join(', ')} from ${of.join(', ')}`,
    actor,
    of,
    view: (local) => selectSent(local, selectGathered),
    events: ({ state }, views) => listEvents(state, views.flat() as AnyMessage[]),
  };
}

/** Returns the distinct results of gathering exactly these messages, in the orders in which they may arrive. */
function tryOrders<S>(
  state: S,
  messages: readonly AnyMessage[],
  listAlternatives: (state: S, event: HandlerEvent) => Alternative<S>[],
): { readonly own: readonly Result[]; readonly mayBeIgnored: boolean } {
  const own: Result[] = [];
  let mayBeIgnored = false;
  for (const order of listOrders(messages)) {
    const event = { ...createEvent((order[0] as AnyMessage).type), messages: order };
    const alternatives = listAlternatives(state, event);
    const earlierKeys = new Set(own.map(({ key }) => key));
    mayBeIgnored ||= alternatives.length === 0;
    for (const { choice, outcome } of alternatives) {
      if (!(outcome instanceof Error) && outcome.rule === null) {
        mayBeIgnored = true;
        continue;
      }
      const key =
        outcome instanceof Error ? 'exception' : `${canonical(outcome.state)} ${canonicalSet(outcome.send)}`;
      if (!earlierKeys.has(key)) own.push({ key, event: choice.length === 0 ? event : { ...event, choice } });
    }
  }
  return { own, mayBeIgnored };
}

/** Returns the orders in which to try some messages, starting with the given order. */
function listOrders<T>(items: readonly T[]): (readonly T[])[] {
  if (items.length <= 1) return [items];
  if (items.length <= MAX_PERMUTED_MESSAGES)
    return items.flatMap((first, index) =>
      listOrders(items.toSpliced(index, 1)).map((rest) => [first, ...rest]),
    );
  return items.map((_, index) => [...items.slice(index), ...items.slice(0, index)]);
}

/** Sorts messages by sender, and the messages of one sender by their canonical JSON. */
function sortMessages(messages: readonly AnyMessage[]): AnyMessage[] {
  const keyOf = (message: AnyMessage) => `${message.from} ${canonical(message)}`;
  return messages.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** Extends symmetries so that they sort the messages of a gather event again after renaming them. */
export function withSortedGatherEvents({ permutations, rename }: Symmetries): Symmetries {
  const isGatherEvent = (
    value: Partial<HandlerEvent>,
  ): value is HandlerEvent & { messages: readonly AnyMessage[] } =>
    typeof value?.type === 'string' &&
    Array.isArray(value.messages) &&
    value.messages.length > 0 &&
    value.messages.every(
      (message) => message?.type === (value.name ?? value.type) && Array.isArray(message.to),
    );
  return {
    permutations,
    rename: (value, permutation) => {
      const renamed = rename(value, permutation) as Partial<HandlerEvent>;
      return isGatherEvent(renamed) ? { ...renamed, messages: sortMessages(renamed.messages) } : renamed;
    },
  };
}
