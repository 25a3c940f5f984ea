/** Describes what a step of a counterexample changes in the actors' states. */
import {
  type CounterexampleStep,
  canonical,
  EXCEPTION_FIELD,
  fromTaggedJson,
  isCollection,
  isMap,
  isSameJson,
  sortKeys,
  toTaggedJson,
} from '../../model-check/internal.ts';
import { toTruncatedJson } from '../support/brief.ts';

/** A system's own formatter for values, if it has one. */
type Show = ((value: unknown) => string) | undefined;

/** Longer JSON values in a counterexample are truncated. */
const MAX_VALUE_CHARS = 2000;
/** A list whose length changes is shown whole if its old and its new text together are at most this long. */
const MAX_WHOLE_LIST_CHARS = 60;

function toJson(value: unknown): string {
  if (toTaggedJson(value) === value) return toTruncatedJson(value, MAX_VALUE_CHARS) ?? 'nothing';
  const text = canonical(value);
  return text.length > MAX_VALUE_CHARS ? `${text.slice(0, MAX_VALUE_CHARS).toWellFormed()}...` : text;
}

/** @param json a value as a report has it */
export function formatValue(json: unknown, show: Show): string {
  const value = fromTaggedJson(json);
  return value === undefined ? 'nothing' : (show?.(value) ?? toJson(value));
}

/**
 * Returns a line for each change. A system with `show` formats whole fields. For any other system, a line
 * gives the path to the part that differs: `table.rows[3].status: "new" -> "paid"`.
 */
export function formatChanges(changed: CounterexampleStep['changed'], show: Show): string[] {
  return changed.flatMap(({ actor, field, from, to }) => {
    if (field === EXCEPTION_FIELD) return [];
    // `field` is empty if the actor's state is not an object.
    const path = field === '' ? actor : `${actor}.${field}`;
    // A program may report its whole state as JSON in a string.
    const [fromFields, toFields] = [from, to].map(parseRecord);
    if (fromFields && toFields && !isSameJson(fromFields, toFields))
      return formatDifferences(path, fromFields, toFields);
    if (!show) return formatDifferences(path, fromTaggedJson(from), fromTaggedJson(to));
    if (from === undefined || to === undefined) return formatPresence(path, to, show);
    const before = formatValue(from, show);
    const after = formatValue(to, show);
    // `show` may give different values the same text, such as null and {}. Use JSON in that case.
    return before === after ? `${path}: ${toJson(from)} -> ${toJson(to)}` : `${path}: ${before} -> ${after}`;
  });
}

/** Describes a field that only one of the two states has. */
const formatPresence = (path: string, to: unknown, show?: Show): string =>
  to === undefined ? `${path}: removed` : `${path}: added, with the value ${formatValue(to, show)}`;

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !isCollection(value);

function parseRecord(value: unknown): Record<string, unknown> | undefined {
  if (typeof value !== 'string' || !value.startsWith('{')) return undefined;
  try {
    return JSON.parse(value);
  } catch {
    return undefined;
  }
}

function formatDifferences(path: string, from: unknown, to: unknown): string[] {
  if (isSameJson(from, to)) return [];
  if (from === undefined || to === undefined) return [formatPresence(path, toTaggedJson(to))];
  if (isRecord(from) && isRecord(to)) {
    const before = new Map(Object.entries(from));
    const after = new Map(Object.entries(to));
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) => {
      const member = /^[\p{L}_$][\p{L}\d_$]*$/u.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
      return formatDifferences(path + member, before.get(key), after.get(key));
    });
  }
  if (isCollection(from) && isCollection(to) && isMap(from) && isMap(to))
    return sortKeys(new Map([...from, ...to])).flatMap((key) =>
      formatDifferences(`${path}.get(${canonical(key)})`, from.get(key), to.get(key)),
    );
  const whole = `${toJson(from)} -> ${toJson(to)}`;
  if (!Array.isArray(from) || !Array.isArray(to)) return [`${path}: ${whole}`];
  if (from.length !== to.length && whole.length <= MAX_WHOLE_LIST_CHARS) return [`${path}: ${whole}`];
  return formatListDifferences(path, from, to);
}

/** Skips the common end of two lists, so that an insertion or a removal does not shift every later element. */
function formatListDifferences(path: string, from: readonly unknown[], to: readonly unknown[]): string[] {
  const shorterLength = Math.min(from.length, to.length);
  let start = 0;
  while (start < shorterLength && isSameJson(from[start], to[start])) start++;
  let endLength = 0;
  while (start + endLength < shorterLength && isSameJson(from.at(-1 - endLength), to.at(-1 - endLength)))
    endLength++;

  const lines: string[] = [];
  for (let index = start; index < Math.max(from.length, to.length) - endLength; index++) {
    const element = `${path}[${index}]`;
    if (index >= from.length - endLength) lines.push(`${element}: inserted ${toJson(to[index])}`);
    else if (index >= to.length - endLength) lines.push(`${element}: removed ${toJson(from[index])}`);
    else lines.push(...formatDifferences(element, from[index], to[index]));
  }
  return lines;
}
