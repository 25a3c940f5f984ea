/**
 * Finds misspelt fields, which JavaScript reads as undefined without complaint. After the search, a sample of the
 * user's functions is run again on proxies that note which fields are read.
 */
import { isSimilarName } from '../system/declaration.ts';
import { actionEventOf, isFault } from '../system/describe-step.ts';
import type { Explored } from '../system/system.ts';
import { dispatch } from './actor.ts';
import { tryAlternatives } from './choices.ts';
import { type Reader, SOURCE } from './claims.ts';
import { copyJson } from './drafts.ts';
import { createEvent, type HandlerEvent } from './events.ts';
import type { ProtocolParts } from './parts.ts';
import { sampleStates } from './samples.ts';
import type { Any, AnyMessage } from './types.ts';

const SAMPLED_STEPS = 200;
/** The number of combinations of states on which each property and action is run. */
const SAMPLED_COMBINATIONS = 32;
/** Names that JavaScript itself looks up on any object. */
const BUILT_IN_NAMES = ['toJSON', 'then'];

/** One read of a field. `path` leads to the object, with `[]` for any element of a list. */
interface Read {
  readonly owner: string;
  readonly path: readonly string[];
  readonly field: string;
  readonly reader: string;
  /** Whether the object is a list, which has no such field or method. */
  readonly isOfList: boolean;
}

export function findMisspeltFields(parts: ProtocolParts, explored: Explored<Any, AnyMessage, Any>): string[] {
  const actorNames = parts.actors.map(({ name }) => name);
  const valuesOf = (owner: string) =>
    actorNames.includes(owner)
      ? explored.statesOf(owner)
      : explored.messages.filter(({ type }) => messageOwner(type) === owner);
  const { missing, topLevelReads } = traceReads(parts, explored);

  const unknownReads = missing.flatMap(({ owner, path, field, reader, isOfList }) => {
    // A name or a number is a key of a map, which may well be absent.
    if (!isOfList && (actorNames.includes(field) || /^-?\d/.test(field))) return [];
    const existing = listFields(valuesOf(owner), path);
    if (existing.has(field)) return [];
    const similar = [...existing].find((name) => isMisspelling(field, name));
    const isNeverData = isOfList || field === 'length' || field === 'size';
    if (!similar && !isNeverData && (path.length > 0 || !explored.isComplete)) return [];
    if (isOfList)
      return [
        `${reader} reads "${field}" of ${path.length > 0 ? `${path.join('.')} of ` : ''}${owner}, but that is a list`,
      ];
    const hint = similar ? `; did you mean "${similar}"?` : '';
    return [`${reader} reads "${[...path, field].join('.')}" of ${owner}, which never has a value${hint}`];
  });

  const unknownWrites = parts.actors.flatMap(({ name, behaviour, initials = [] }) => {
    if (!behaviour || Array.isArray(initials[0])) return [];
    const declared = listFields(initials, []);
    return [...listFields(explored.statesOf(name), [])].flatMap((field) => {
      if (declared.has(field) || topLevelReads.has(`${name} ${field}`) || actorNames.includes(field))
        return [];
      const similar = [...declared].find((candidate) => isMisspelling(field, candidate));
      return similar
        ? [`"${field}" of ${name} is written, but is not in its initial state; did you mean "${similar}"?`]
        : [];
    });
  });
  return [...unknownReads, ...unknownWrites];
}

/** Swapped letters count as a misspelling even in a short name. Shorter names still are keys of maps. */
export const isMisspelling = (name: string, meant: string) =>
  name.length > 2 && (isSimilarName(name, meant) || [...name].sort().join() === [...meant].sort().join());

const messageOwner = (type: string) => `the message "${type}"`;

/** Returns the fields that the objects at a path have, in any of the values. */
function listFields(values: readonly unknown[], path: readonly string[]): Set<string> {
  const fields = new Set<string>();
  const visit = (value: Any, depth: number) => {
    if (typeof value !== 'object' || value === null) return;
    const key = path[depth];
    if (key === undefined) for (const field in value) fields.add(field);
    else if (key !== '[]') visit(value[key], depth + 1);
    else if (Array.isArray(value)) for (const element of value) visit(element, depth + 1);
  };
  for (const value of values) visit(value, 0);
  return fields;
}

/** Runs the handlers and the claims on a sample of the explored states, and returns the reads of absent fields. */
function traceReads({ actors, actions, claims }: ProtocolParts, explored: Explored<Any, AnyMessage, Any>) {
  const missing = new Map<string, Read>();
  const topLevelReads = new Set<string>();
  let reader = '';
  // Generic code such as `assert.deepEqual` asks for an object's tag, and then probes for fields such as `size`.
  const probedObjects = new WeakSet<object>();
  const watch = (owner: string, value: Any, path: readonly string[] = []): Any => {
    if (typeof value !== 'object' || value === null) return value;
    return new Proxy(value, {
      get: (target, field) => {
        if (field === Symbol.toStringTag) probedObjects.add(target);
        if (typeof field === 'symbol') return target[field];
        const isOfList = Array.isArray(target);
        if (isOfList && /^-?\d/.test(field)) return watch(owner, target[Number(field)], [...path, '[]']);
        if (path.length === 0) topLevelReads.add(`${owner} ${field}`);
        if (!(field in target) && !BUILT_IN_NAMES.includes(field) && !probedObjects.has(target)) {
          const key = JSON.stringify([owner, path, field]);
          if (!missing.has(key)) missing.set(key, { owner, path, field, reader, isOfList });
        }
        return isOfList ? target[field as Any] : watch(owner, target[field], [...path, field]);
      },
    });
  };
  const watchMessage = (message: AnyMessage) => watch(messageOwner(message.type), copyJson(message));
  /** Watches a list that the checker passes to a function. Its elements are already watched. */
  const watchList = (owner: string, list: readonly unknown[]) =>
    new Proxy(list, {
      get: (target, field) => (field in target ? target[field as Any] : watch(owner, [])[field]),
    });
  const attempt = (description: string, run: () => unknown) => {
    reader = description;
    tryAlternatives(run, SAMPLED_COMBINATIONS);
  };

  const runHandler = (name: string, state: unknown, event: HandlerEvent) => {
    const { behaviour } = actors.find((actor) => actor.name === name) ?? {};
    const input = () =>
      event.message
        ? watchMessage(event.message)
        : event.messages && watchList('its messages', event.messages.map(watchMessage));
    if (behaviour)
      attempt(`a handler of ${name}`, () =>
        dispatch(behaviour, watch(name, copyJson(state)), event, input(), () => {}),
      );
  };
  for (const step of explored.sampleSteps(SAMPLED_STEPS))
    if (!isFault(step) && !actionEventOf(step)) runHandler(step.actor, step.before.state, step.event);

  for (let sample = 0; sample < SAMPLED_COMBINATIONS; sample++) {
    const runReader = (description: string, { views, read, takesLists }: Reader) =>
      attempt(description, () => {
        const states = sampleStates(
          explored,
          views.map(({ name }) => name),
          sample,
        );
        const values = views.map(({ name, pick = (state) => state }, position) =>
          pick(watch(name, copyJson(states[position]))),
        );
        const list = watchList('its argument, which has one state for each actor', values);
        return takesLists ? read(list, list) : read(...values);
      });
    for (const claim of claims)
      for (const claimReader of claim[SOURCE]?.readers ?? []) runReader(`"${claim.name}"`, claimReader);
    for (const { name, of, handler } of actions)
      if (handler)
        runReader(`the action "${name}"`, {
          views: of.map((actor) => ({ name: actor, initial: null })),
          read: handler,
        });
    // A step whose guard reads a misspelt field may never be enabled, and so is not among the sampled steps.
    for (const { name, behaviour } of actors)
      for (const step of Object.keys(behaviour?.steps ?? {}))
        runHandler(name, sampleStates(explored, [name], sample)[0], createEvent(step));
  }
  return { missing: [...missing.values()], topLevelReads };
}
