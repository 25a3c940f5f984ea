/** Parses JSON from users, with errors that give the line and column, and with a check for duplicate keys. */
import { parse } from 'lossless-json';
import { InputError, toSingleLine } from './input-error.ts';

/** The functions that validate, compare and print a value are recursive, so a deeper value could overflow the stack. */
export const MAX_NESTING_LEVELS = 500;

export const createNestingError = (place: string): InputError =>
  new InputError(`${place}: nested too deeply: expected at most ${MAX_NESTING_LEVELS} levels`);

/** @throws InputError if the arrays and objects of a value have too many levels */
export function assertShallow(value: unknown, place: string): void {
  if (countMembers(value) === Infinity) throw createNestingError(place);
}

/**
 * Parses JSON. Also rejects an object that gives one key two different values, because parsers disagree about
 * which value wins.
 *
 * @param place names the source of the text in errors, such as a file name
 * @param isSecret if true, an error gives only the position of the problem, and quotes none of the text
 * @throws InputError with the position of the problem
 */
export function parseJson(text: string, place: string, isSecret = false): unknown {
  let value: unknown;
  let problem: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    problem = error;
  }
  if (text.length > MAX_NESTING_LEVELS) assertShallow(value, place);
  if (problem === undefined && !hasDuplicateKeys(text, value)) return value;

  try {
    // `parse` from lossless-json is slower than `JSON.parse`, but it detects conflicting keys and always
    // reports a position.
    parse(text);
  } catch (error) {
    // The value that a duplicate key has replaced may be deep too.
    if (error instanceof RangeError) throw createNestingError(place);
    if (error instanceof SyntaxError) problem = error;
  }
  // Without a problem, each duplicate key repeats the same value, which is accepted.
  if (problem === undefined) return value;

  if (isSecret)
    throw new InputError(
      `${place}: ${describeErrorPosition(text, problem as Error)}: expected ${value === undefined ? 'valid JSON, which has no comments or trailing commas' : 'JSON without duplicate keys'}`,
    );
  const message = toSingleLine(
    (problem as Error).message.replace(/position (\d+)$/, (_, offset) =>
      formatLineAndColumn(text, Number(offset)),
    ),
  );
  throw new InputError(`${place}: not JSON: ${message}`);
}

/**
 * Parses JSON like `parseJson`, but returns integers outside JavaScript's safe range as strings instead of
 * rounding them.
 *
 * @throws InputError with the position of the problem
 */
export function parseJsonWithExactIntegers(text: string, place: string): unknown {
  const value = parseJson(text, place);
  // Integers of up to 15 digits are always safe, so most texts do not need the slower reviver.
  return /\d{16}/.test(text) ? JSON.parse(text, keepUnsafeInteger) : value;
}

/** Parses JSON, or returns undefined if the text is invalid. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const keepUnsafeInteger = (
  _key: string,
  value: unknown,
  { source = '' }: { source?: string } = {},
): unknown => (/^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? source : value);

/**
 * Returns whether an object in a JSON text has a duplicate key. Parsing keeps only one member for each key,
 * so the parsed `value` then has fewer members than the text.
 */
export function hasDuplicateKeys(text: string, value: unknown): boolean {
  return countMembers(value) < countMembersInText(text);
}

/** Counts the members of all objects in a value, or returns Infinity if the value has more levels than allowed. */
export function countMembers(value: unknown, levels = MAX_NESTING_LEVELS): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (levels === 0) return Infinity;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += countMembers(item, levels - 1);
  // A `for...in` loop here would stay several times slower once V8 has seen it visit an object that is a hash table.
  else for (const item of Object.values(value)) count += 1 + countMembers(item, levels - 1);
  return count;
}

// The character codes of `"`, `:` and `\`.
const QUOTE = 34;
const COLON = 58;
const BACKSLASH = 92;

/** Counts the object members in a JSON text. Each member has exactly one colon outside of strings. */
export function countMembersInText(text: string): number {
  let colons = 0;
  let isInString = false;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code === QUOTE) isInString = !isInString;
    // In a string, a backslash escapes the next character, which is skipped.
    else if (isInString) index += code === BACKSLASH ? 1 : 0;
    else if (code === COLON) colons += 1;
  }
  return colons;
}

/** Describes the position of a syntax error. An error without a position means that the text ended early. */
function describeErrorPosition(text: string, { message }: Error): string {
  const [, offset] = / position (\d+)/.exec(message) ?? [];
  return offset === undefined ? 'end of input' : formatLineAndColumn(text, Number(offset));
}

/** Formats an offset as `line 3, column 7`, or as `column 7` if the text has only one line. */
function formatLineAndColumn(text: string, offset: number): string {
  const linesBefore = text.slice(0, offset).split('\n');
  const column = `column ${linesBefore.at(-1)!.length + 1}`;
  return text.trimEnd().includes('\n') ? `line ${linesBefore.length}, ${column}` : column;
}

/** In JSON, a control character such as the zero byte takes six characters: \u0000. */
export const MAX_JSON_CHARS_PER_BYTE = 6;
