/**
 * Runs in the Informal Trace Format (Apalache's ADR-015), which Apalache, Quint, and viewers and test drivers made for them read: the
 * states of a run one after the other, each with the value of every variable.
 */
import { type Envelope, initialState, type ReferenceState, type System } from '../../model-check/internal.ts';
import { follow, type RecordedStep } from './follow.ts';

/** A value as ITF writes it: whole numbers as `#bigint`, sets as `#set`, objects with keys that it keeps for itself as `#map`. */
type ItfValue = string | boolean | readonly ItfValue[] | { readonly [key: string]: ItfValue };

export interface ItfTrace {
  readonly '#meta': Readonly<Record<string, string>>;
  readonly vars: readonly string[];
  readonly states: readonly ({ readonly '#meta': { readonly index: number } } & Readonly<
    Record<string, unknown>
  >)[];
}

/** A step of a run, with its description. */
export interface ItfStep extends RecordedStep {
  readonly text: string;
}

/**
 * A run of a system: the variables are the state of each actor, by its name, the set of `messages` sent, the number of `crashes`, and the
 * `action` that led to the state. What is in transit on an ordered link is a variable, too.
 *
 * @param initial the state that the run begins in
 * @throws Error if the run is none of this system
 */
export function itfOf<S, M extends Envelope, E>(
  system: System<S, M, E>,
  steps: readonly ItfStep[],
  description: string,
  initial = initialState(system),
): ItfTrace {
  const names = system.actors.map(({ name }) => variable(name));
  const observed = (system.observers ?? []).map(({ name }) => variable(name));
  const links = Object.keys(initial.links ?? {}).map(variable);
  const states = [initial, ...[...follow(system, steps, initial)].map(({ next }) => next)];
  const impossible = steps[states.length - 1];
  if (impossible) throw new Error(`"${impossible.text}" is no step of ${system.name}`);
  const run = states.map((state, at) => ({
    action: steps[at - 1]?.text ?? 'init',
    variables: variablesOf(system, state),
  }));
  // A field that is null anywhere in the run is optional in all states.
  const optional = new Set(
    run.flatMap(({ variables }) => variables.flatMap(([, value, place]) => optionalPlaces(value, place))),
  );
  return {
    '#meta': {
      format: 'ITF',
      'format-description': 'https://apalache-mc.org/docs/adr/015adr-trace.html',
      source: system.name,
      description,
    },
    vars: ['action', ...names, ...links, 'messages', 'crashes', ...observed],
    states: run.map(({ action, variables }, index) => {
      const values = variables.map(([name, value, place]) => {
        const written = itfValue(value, place, optional);
        return [name, name === 'messages' ? { '#set': written } : written];
      });
      return { '#meta': { index }, action, ...Object.fromEntries(values) };
    }),
  };
}

/** Variables that every run has, besides one for each actor and each observer. */
const OWN: readonly string[] = ['action', 'messages', 'crashes'];

/** The variable of an actor or an observer: its name, unless that is one of ours or of ITF's. */
const variable = (name: string) => (OWN.includes(name) || name.startsWith('#') ? `_${name}` : name);

/** The variables of a state except `action`, each with its path. */
function variablesOf<S, M extends Envelope, E>(
  { actors }: System<S, M, E>,
  state: ReferenceState<S, M>,
): (readonly [name: string, value: unknown, place: string])[] {
  const sent = Object.values(state.actors).flatMap((local) => local.sent);
  return [
    ...actors.map(({ name, role }) => [variable(name), state.actors[name]?.state, role] as const),
    ...Object.entries(state.links ?? {}).map(([name, link]) => [variable(name), link.sent, 'link'] as const),
    ['messages', sent, 'messages'],
    ['crashes', state.crashes, 'crashes'],
    ...Object.entries(state.records).map(([name, record]) => [variable(name), record, name] as const),
  ];
}

/** The children of a value, each with its path of field names. The items of a list share one path, and so do actors. */
function partsOf(value: object, place: string): (readonly [key: string, item: unknown, place: string])[] {
  if (Array.isArray(value)) return value.map((item, at) => [String(at), item, `${place}[]`]);
  const kind = 'type' in value ? `(${value.type})` : '';
  const field = (key: string) => (/^[a-z]+\d+$/.test(key) ? '*' : key);
  return Object.entries(value).map(([key, item]) => [key, item, `${place}${kind}.${field(key)}`]);
}

/** The paths at which a value is null. */
export function optionalPlaces(value: unknown, place: string): string[] {
  if (value === null) return [place];
  if (typeof value !== 'object') return [];
  return partsOf(value as object, place).flatMap(([, item, at]) => optionalPlaces(item, at));
}

/**
 * A JSON value in ITF. At a place that is optional, it is a variant, None or Some, as Quint writes it, and as itf-rs reads it.
 */
export function itfValue(
  value: unknown,
  place = '',
  optional = new Set(optionalPlaces(value, place)),
): ItfValue {
  if (value === null) return { tag: 'None', value: { '#tup': [] } };
  const there = presentValue(value, place, optional);
  return optional.has(place) ? { tag: 'Some', value: there } : there;
}

function presentValue(value: unknown, place: string, optional: Set<string>): ItfValue {
  if (typeof value === 'number')
    return Number.isInteger(value)
      ? { '#bigint': BigInt(value).toString() }
      : { '#unserializable': `${value}` };
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  const entries = partsOf(value as object, place).map(
    ([key, item, at]) => [key, itfValue(item, at, optional)] as const,
  );
  if (Array.isArray(value)) return entries.map(([, item]) => item);
  // Names that begin with # are reserved by ITF.
  if (entries.some(([key]) => key.startsWith('#'))) return { '#map': entries };
  return Object.fromEntries(entries);
}
