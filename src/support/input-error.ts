import type { z } from 'zod';
import { describeZodError, findInnermostIssue } from '../../spec/issues.ts';
import { toTruncatedJson } from './brief.ts';

/**
 * An error that the user can fix, such as a bad option or an unreadable file. The command line prints the
 * message without a stack trace, and exits with status 2.
 *
 * The message is one sentence. For a bad value it has the form "place: value: expected ...", where the
 * *place* says where the value came from: a flag, a file, a line or a field.
 */
export class InputError extends Error {
  override name = 'InputError';
}

/** Valid input has reached a limit of Synod's. The command line prints the message, and exits with status 3. */
export class LimitError extends Error {
  override name = 'LimitError';
}

/**
 * Turns the path of a value within the input into the place that an error message names, such as
 * `--acceptors` or `bounds.json: acceptors`.
 */
export type PlaceFormatter = (path: readonly PropertyKey[]) => string;

/** Returns a formatter for the fields of one line of a file: `run.jsonl: line 17: message.ballot`. */
export function placeWithinLine(linePlace: string): PlaceFormatter {
  return (path) => (path.length === 0 ? linePlace : `${linePlace}: ${path.map(String).join('.')}`);
}

/**
 * Converts the first issue of a Zod error into an InputError.
 *
 * @param formatValue formats the offending value; override it to hide values that are secret
 */
export function zodToInputError(
  error: z.ZodError,
  input: unknown,
  place: PlaceFormatter,
  formatValue: (value: unknown, path: readonly PropertyKey[]) => string = previewValue,
): InputError {
  const [issue] = error.issues;
  if (!issue) return new InputError(`${place([])}: invalid value`);
  const { path, value, names, expected } = findInnermostIssue(issue, input);
  return new InputError(
    `${place(path)}: ${names === undefined ? formatValue(value, path) : previewValue(names)}: ${expected}`,
  );
}

/**
 * Validates input against a schema, and returns the parsed value.
 *
 * @throws InputError that describes the first problem
 */
export function parseInput<S extends z.ZodType>(
  schema: S,
  input: unknown,
  place: PlaceFormatter,
  formatValue?: Parameters<typeof zodToInputError>[3],
): z.infer<S> {
  const parsed = schema.safeParse(input);
  if (!parsed.success) throw zodToInputError(parsed.error, input, place, formatValue);
  return parsed.data;
}

/** Describes only the type of a value, for error messages about values that may contain secrets. */
export function describeValueType(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/** Formats a value for an error message, as JSON of at most 80 characters. Never throws. */
export function previewValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  try {
    return toTruncatedJson(value, 80) ?? Object.prototype.toString.call(value);
  } catch {
    return Object.prototype.toString.call(value);
  }
}

/** Joins the lines of a text with spaces, so that an error that quotes the text stays on one line. */
export function toSingleLine(text: string): string {
  const lines = text.split(/[\r\n]+/).map((line) => line.trim());
  return lines.filter((line) => line !== '').join(' ');
}

/** Returns the message of an exception, or describes the thrown value if it is not an Error. */
export function describeThrownValue(error: unknown): string {
  if (!(error instanceof Error)) return `it throws ${previewValue(error)}`;
  // A user's module may load its own copy of Zod, whose ZodError is another class.
  return error.name === 'ZodError' && 'issues' in error
    ? describeZodError(error as z.ZodError)
    : error.message;
}
