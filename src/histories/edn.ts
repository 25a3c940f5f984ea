/**
 * Reads the Extensible Data Notation (https://github.com/edn-format/edn), in which Clojure programs such as
 * Jepsen print data.
 */
import { InputError } from '../support/input-error.ts';
import { createNestingError, MAX_NESTING_LEVELS } from '../support/json.ts';
import type { TextLine } from '../support/read-input.ts';

/**
 * An untyped EDN value. A number, keyword, symbol or character becomes a string (a keyword without its
 * colon), nil becomes null, a set becomes a sorted list, and tags are dropped.
 */
export type EdnValue = null | string | readonly EdnValue[] | EdnMap;
export type EdnMap = { readonly [name: string]: EdnValue };

/** A value and the number of the line on which it ends or, for a collection, on which it starts. */
export interface EdnForm {
  readonly line: number;
  readonly data: EdnValue;
}

/** An unclosed collection, or the top level, which has no brackets. */
interface OpenCollection {
  readonly line: number;
  /** The opening bracket; empty for the top level. */
  readonly bracket: string;
  readonly elements: EdnValue[];
  /** Whether the elements are returned to the caller one by one, instead of being collected in `elements`. */
  readonly isOutermost: boolean;
  /** The number of following elements to discard, one for each `#_`. */
  discards: number;
}

const CLOSING_BRACKETS = new Map(Object.entries({ '(': ')', '[': ']', '{': '}', '#{': '}' }));
const ESCAPES = new Map(Object.entries({ t: '\t', r: '\r', n: '\n', b: '\b', f: '\f' }));
const NAMED_CHARACTERS = new Map(
  Object.entries({ newline: '\n', return: '\r', space: ' ', tab: '\t', backspace: '\b', formfeed: '\f' }),
);

/**
 * Skips whitespace, and captures one token: a comment, an opening quote, a bracket, a character, the discard mark
 * `#_`, an object as Clojure printed it before 1.7 (`#<Object ...>`), or a number, name or tag.
 */
const TOKEN = /[\s,]*(;.*|"|#?\{|[()[\]}]|\\(?:[a-z]\w*|.?)|#_|#<[^>]*>+|[^\s,;"()[\]{}]+|$)/isy;
/**
 * Matches the contents of a string, up to its closing quote or the end of the line. It takes a limited number of
 * escapes at a time, since each needs space on the stack.
 */
const STRING = /([^"\\]*(?:\\.[^"\\]*){0,1000})("?)/sy;

/**
 * A streaming EDN reader, since the input may be larger than memory. It returns each top-level value as soon
 * as the value is complete. For a top-level list or vector, which may enclose the whole input, it returns the
 * elements instead.
 */
export class EdnReader {
  private readonly inputName: string;
  /** The collections that are open, from the top level to the innermost. */
  private readonly stack: OpenCollection[] = [
    { line: 1, bracket: '', elements: [], isOutermost: true, discards: 0 },
  ];
  /** The parts of the string that is being read, which may span lines; null outside a string. */
  private stringParts: string[] | null = null;
  /** The values that the current line has completed. */
  private completedForms: EdnForm[] = [];

  /** @param inputName names the input in error messages */
  constructor(inputName: string) {
    this.inputName = inputName;
  }

  /**
   * Reads the next line, and returns the values that end in it.
   *
   * @throws InputError if the line is not valid EDN
   */
  read({ lineNumber, text }: TextLine): readonly EdnForm[] {
    this.completedForms = [];
    for (let offset = 0; offset < text.length;) {
      const pattern = this.stringParts ? STRING : TOKEN;
      pattern.lastIndex = offset;
      const match = pattern.exec(text)!;
      if (this.stringParts) this.continueString(match, lineNumber);
      else this.handleToken(match[1]!, lineNumber);
      // Always advance: in a string, a backslash at the end of the line gives an empty match.
      offset = Math.max(pattern.lastIndex, offset + 1);
    }
    this.stringParts?.push('\n');
    return this.completedForms;
  }

  /**
   * Checks that the input may end here.
   *
   * @throws InputError if a string or a collection is unterminated, or nothing follows a `#_`
   */
  end(): void {
    const { line, bracket, discards } = this.stack.at(-1)!;
    if (this.stringParts)
      throw new InputError(`${this.inputName}: unterminated string: expected a closing quotation mark`);
    if (bracket !== '')
      throw new InputError(
        `${this.inputName}: line ${line}: "${bracket}" is never closed: expected "${CLOSING_BRACKETS.get(bracket)}"`,
      );
    if (discards > 0) throw new InputError(`${this.inputName}: ends with "#_": expected a value to discard`);
  }

  private continueString([, text = '', closingQuote]: RegExpExecArray, line: number): void {
    this.stringParts!.push(text);
    if (closingQuote === '') return;
    const whole = this.stringParts!.join('');
    this.stringParts = null;
    this.add(decodeEscapes(whole), line);
  }

  /**
   * Handles a token outside a string. Tags, such as `#inst`, are dropped; `##Inf` and the var `#'f` are values.
   */
  private handleToken(token: string, line: number): void {
    const innermost = this.stack.at(-1)!;
    if (token === '' || token.startsWith(';')) return;
    if (token === '"') this.stringParts = [];
    else if (token === '#_') innermost.discards += 1;
    else if (CLOSING_BRACKETS.has(token)) this.openCollection(token, line);
    else if (token === '}' || token === ']' || token === ')') this.closeCollection(token, line);
    else if (!token.startsWith('#') || /^#[#'<]/.test(token)) this.add(parseScalar(token), line);
  }

  private openCollection(bracket: string, line: number): void {
    if (this.stack.length > MAX_NESTING_LEVELS) throw createNestingError(`${this.inputName}: line ${line}`);
    // A top-level list or vector is streamed element by element, unless a `#_` discards it.
    const isOutermost = this.stack.length === 1 && this.stack[0]!.discards === 0 && /[([]/.test(bracket);
    this.stack.push({ line, bracket, elements: [], isOutermost, discards: 0 });
  }

  private closeCollection(token: string, closingLine: number): void {
    const { line, bracket, elements, isOutermost } = this.stack.at(-1)!;
    if (token !== CLOSING_BRACKETS.get(bracket)) {
      const expected =
        bracket === ''
          ? 'expected an opening bracket before it'
          : `expected "${CLOSING_BRACKETS.get(bracket)}" to close the bracket on line ${line}`;
      throw new InputError(`${this.inputName}: line ${closingLine}: "${token}": ${expected}`);
    }
    this.stack.pop();
    if (bracket === '#{') elements.sort((a, b) => compareTexts(ednToString(a), ednToString(b)));
    if (!isOutermost) this.add(bracket === '{' ? this.buildMap(elements, line) : elements, line);
  }

  private add(data: EdnValue, line: number): void {
    const innermost = this.stack.at(-1)!;
    if (innermost.discards > 0) innermost.discards -= 1;
    else if (innermost.isOutermost) this.completedForms.push({ line, data });
    else innermost.elements.push(data);
  }

  private buildMap(elements: readonly EdnValue[], line: number): EdnValue {
    if (elements.length % 2 === 1)
      throw new InputError(`${this.inputName}: line ${line}: expected a value for each key of a map`);
    const map: Record<string, EdnValue> = Object.create(null);
    for (let index = 0; index < elements.length; index += 2) {
      let key = ednToString(elements[index]!);
      if (key in map && this.stack.at(-1)!.isOutermost)
        throw new InputError(`${this.inputName}: line ${line}: duplicate key ${key} in a map`);
      // An inner map may have different keys with the same text, such as `:a` and `"a"`.
      if (key in map) key = `${key} (${index / 2})`;
      map[key] = elements[index + 1]!;
    }
    return map;
  }
}

const compareTexts = (a: string, b: string) => Number(a > b) - Number(a < b);

/** Returns a string as it is, and any other value as JSON. Equal maps get the same text, whatever their order. */
export const ednToString = (data: EdnValue): string =>
  typeof data === 'string' ? data : JSON.stringify(data, sortKeys);

function sortKeys(_key: string, value: EdnValue): EdnValue {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => compareTexts(a, b)));
}

/** Converts a token that is nil, a character, a number, a keyword or a symbol. */
function parseScalar(token: string): EdnValue {
  if (token.startsWith(':')) return token.slice(1);
  if (token === 'nil') return null;
  if (token.startsWith('\\'))
    return token.length === 2
      ? token.charAt(1)
      : (NAMED_CHARACTERS.get(token.slice(1)) ?? decodeEscapes(token));
  // A number loses its plus sign and its suffix for arbitrary precision (N or M).
  return /^[+-]?\d/.test(token) ? token.replace(/^\+|[NM]$/g, '') : token.replace(/^##/, '');
}

function decodeEscapes(text: string): string {
  return text.replace(/\\(u[\da-f]{4}|.)/gis, (_, sequence: string) =>
    sequence.length > 1
      ? String.fromCharCode(Number.parseInt(sequence.slice(1), 16))
      : (ESCAPES.get(sequence) ?? sequence),
  );
}
