/**
 * Exports runs in the Informal Trace Format (ITF, Apalache's ADR-015), which Apalache, Quint, and the viewers
 * and test drivers made for them can read. An ITF trace, unlike Synod's own traces, lists the states of a run
 * in order, each with the value of every variable.
 *
 * ITF has no null, and its readers expect a field to have one type throughout. A field that is null anywhere
 * in the run is therefore written as an option, None or Some, everywhere. To tell which fields correspond to
 * each other, every value gets a *path* of field names, such as `acceptor.accepted.ballot`. Values with the
 * same path count as the same field.
 */

import {
  type Envelope,
  initialStateUnvalidated,
  isCollection,
  isMap,
  type ReferenceState,
  type System,
  sortKeys,
} from '../../model-check/internal.ts';
import { followRecordedSteps, type RecordedStep } from './follow.ts';

/**
 * A value in ITF. Integers are written as `#bigint`, sets as `#set`, and maps and objects with reserved keys as `#map`.
 */
type ItfValue = string | boolean | readonly ItfValue[] | { readonly [key: string]: ItfValue };

export interface ItfTrace {
  readonly '#meta': Readonly<Record<string, string>>;
  /** The names of the variables. */
  readonly vars: readonly string[];
  readonly states: readonly ({ readonly '#meta': { readonly index: number } } & Readonly<
    Record<string, unknown>
  >)[];
  /** The index of the state at which a cycle starts. The last state is that state again. */
  readonly loop?: number;
}

/** A step of a run, with its description. */
export interface ItfStep extends RecordedStep {
  readonly text: string;
}

/**
 * Converts a run to an ITF trace. The trace has one variable for each actor, ordered link and observer, and
 * three more: `action` describes the step that led to the state, `messages` is the set of all messages sent,
 * and `crashes` is the number of crashes.
 *
 * @param initial the state in which the run starts
 * @throws Error if the system cannot take one of the steps
 */
export function toItfTrace<S, M extends Envelope, E>(
  system: System<S, M, E>,
  steps: readonly ItfStep[],
  description: string,
  initial = initialStateUnvalidated(system),
): ItfTrace {
  const actorVariables = system.actors.map(({ name }) => toVariableName(name));
  const observerVariables = (system.observers ?? []).map(({ name }) => toVariableName(name));
  const linkVariables = Object.keys(initial.links ?? {}).map(toVariableName);

  const states = [initial, ...[...followRecordedSteps(system, steps, initial)].map(({ next }) => next)];
  // The replay stops at the first impossible step. It has then taken `states.length - 1` steps, which is also
  // the index of that step. After a complete replay, that index is past the end of `steps`.
  const impossibleStep = steps[states.length - 1];
  if (impossibleStep) throw new Error(`${system.name} cannot take the step "${impossibleStep.text}"`);
  const run = states.map((state, index) => ({
    action: steps[index - 1]?.text ?? 'init',
    variables: listVariables(system, state),
  }));

  const optionalPaths = new Set(
    run.flatMap(({ variables }) => variables.flatMap(([, value, path]) => findNullPaths(value, path))),
  );
  return {
    '#meta': {
      format: 'ITF',
      'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html',
      source: system.name,
      description,
    },
    vars: ['action', ...actorVariables, ...linkVariables, 'messages', 'crashes', ...observerVariables],
    states: run.map(({ action, variables }, index) => {
      const entries = variables.map(([name, value, path]) => {
        const encoded = toItfValue(value, path, optionalPaths);
        return [name, name === 'messages' ? { '#set': encoded } : encoded];
      });
      return { '#meta': { index }, action, ...Object.fromEntries(entries) };
    }),
  };
}

/** The variables that every trace has, whatever the system. */
const BUILT_IN_VARIABLES: readonly string[] = ['action', 'messages', 'crashes'];

/**
 * Returns the variable for an actor, link or observer. A built-in name, or one that starts with #, which ITF
 * reserves, gets a prefix.
 */
const toVariableName = (name: string) =>
  BUILT_IN_VARIABLES.includes(name) || name.startsWith('#') ? `_${name}` : name;

/**
 * Returns all variables of a state except `action`. Actors of one role share a path, and so do all ordered
 * links. `state.records` holds what each observer has recorded. An actor's `sent` holds all messages that it
 * has sent, and a link's `sent` holds those in transit.
 */
function listVariables<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  state: ReferenceState<S, M>,
): (readonly [name: string, value: unknown, path: string])[] {
  const sent = Object.values(state.actors).flatMap((local) => local.sent);
  return [
    ...actors.map(({ name, role }) => [toVariableName(name), state.actors[name]?.state, role] as const),
    ...Object.entries(state.links ?? {}).map(
      ([name, link]) => [toVariableName(name), link.sent, 'link'] as const,
    ),
    ['messages', sent, 'messages'],
    ['crashes', state.crashes, 'crashes'],
    ...Object.entries(state.records).map(([name, record]) => [toVariableName(name), record, name] as const),
  ];
}

/**
 * Returns the children of a value, each with its path. Those of a map are its keys and values in turn.
 * All elements of an array share one path,
 * and so do all keys that look like actor names, such as `a1`. Objects that differ in their `type` field, as
 * the kinds of messages do, give their children different paths.
 */
function listChildren(value: object, path: string): (readonly [key: string, child: unknown, path: string])[] {
  if (isCollection(value))
    return sortKeys(value).flatMap((key) => [
      ['key', key, `${path}{}`] as const,
      ...(isMap(value) ? [['value', value.get(key), `${path}[]`] as const] : []),
    ]);
  if (Array.isArray(value)) return value.map((child, index) => [String(index), child, `${path}[]`]);
  const typeTag = 'type' in value ? `(${value.type})` : '';
  const toSegment = (key: string) => (/^[a-z]+\d+$/.test(key) ? '*' : key);
  return Object.entries(value).map(([key, child]) => [key, child, `${path}${typeTag}.${toSegment(key)}`]);
}

/** Returns the paths of all nulls in a value. `path` is the path of the value itself. */
function findNullPaths(value: unknown, path: string): string[] {
  if (value === null) return [path];
  if (typeof value !== 'object') return [];
  return listChildren(value as object, path).flatMap(([, child, childPath]) =>
    findNullPaths(child, childPath),
  );
}

/**
 * Converts a JSON value to ITF. A value at one of the `optionalPaths` becomes the variant None or Some, in
 * the form that Quint writes and the Rust library itf-rs reads.
 */
export function toItfValue(
  value: unknown,
  path = '',
  optionalPaths = new Set(findNullPaths(value, path)),
): ItfValue {
  // `#tup` is ITF's tuple. None carries the empty tuple.
  if (value === null) return { tag: 'None', value: { '#tup': [] } };
  const encoded = encodeNonNull(value, path, optionalPaths);
  return optionalPaths.has(path) ? { tag: 'Some', value: encoded } : encoded;
}

function encodeNonNull(value: unknown, path: string, optionalPaths: Set<string>): ItfValue {
  if (typeof value === 'number')
    return Number.isInteger(value)
      ? { '#bigint': BigInt(value).toString() }
      : { '#unserializable': `${value}` };
  if (typeof value === 'bigint') return { '#bigint': `${value}` };
  if (typeof value === 'string' || typeof value === 'boolean') return value;

  const entries = listChildren(value as object, path).map(
    ([key, child, childPath]) => [key, toItfValue(child, childPath, optionalPaths)] as const,
  );
  const children = entries.map(([, child]) => child);
  if (Array.isArray(value)) return children;
  if (isCollection(value) && !isMap(value)) return { '#set': children };
  if (isCollection(value))
    return { '#map': sortKeys(value).map((_, index) => children.slice(2 * index, 2 * index + 2)) };
  // ITF reserves the keys that start with #.
  if (entries.some(([key]) => key.startsWith('#'))) return { '#map': entries };
  return Object.fromEntries(entries);
}
