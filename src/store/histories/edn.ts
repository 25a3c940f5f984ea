/** Reads the Extensible Data Notation (https://github.com/edn-format/edn), in which Clojure programs such as Jepsen print data. */
import { InputError } from '../../input-error.ts';
import type { TextLine } from '../../read-input.ts';

/** Untyped data: a number, keyword, symbol or character is a string (a keyword without its colon); nil is null; tags are dropped. */
export type Data = null | string | readonly Data[] | { readonly [name: string]: Data };

/** A value, and the line in which it begins. */
export interface Form {
  readonly line: number;
  readonly data: Data;
}

/** An unclosed collection, or the top level, which has no brackets. */
interface Open {
  readonly line: number;
  readonly bracket: string;
  readonly elements: Data[];
  /** Whether its elements are returned one by one. */
  readonly isOutermost: boolean;
  /** The number of following elements to discard. */
  discards: number;
}

const CLOSING: Readonly<Record<string, string>> = { '(': ')', '[': ']', '{': '}', '#{': '}' };
const ESCAPES: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n', b: '\b', f: '\f' };
const NAMED: Readonly<Record<string, string>> = { newline: '\n', return: '\r', space: ' ', tab: '\t' };

/** Whitespace or a comment; an opening quote; a bracket; a character; the discard mark `#_`; a number, a name or a tag. */
const TOKEN = /[\s,]+|;.*|"|#?\{|[()[\]}]|\\(?:[a-z]\w*|.?)|#_|[^\s,;"()[\]{}]+/iy;
/** The contents of a string, up to its closing quote or the end of the line. */
const STRING = /([^"\\]*(?:\\.[^"\\]*)*)("?)/y;

/**
 * A streaming reader, since the input may be larger than memory. It returns each value when it is complete; if one list or
 * vector encloses the whole input, it returns the elements instead.
 */
export class EdnReader {
  private readonly place: string;
  private readonly open: Open[] = [{ line: 1, bracket: '', elements: [], isOutermost: true, discards: 0 }];
  /** The parts of an unterminated string. */
  private string: string[] | null = null;
  private found: Form[] = [];

  /** `place` names the input in error messages. */
  constructor(place: string) {
    this.place = place;
  }

  /** The values that end in this line. @throws InputError */
  read({ number, text }: TextLine): readonly Form[] {
    this.found = [];
    for (let at = 0; at < text.length; ) {
      const pattern = this.string ? STRING : TOKEN;
      pattern.lastIndex = at;
      const match = pattern.exec(text)!;
      if (this.string) this.continueString(match, number);
      else this.take(match[0], number);
      at = Math.max(pattern.lastIndex, at + 1);
    }
    this.string?.push('\n');
    return this.found;
  }

  /** @throws InputError if a string or a collection is unterminated */
  end(): void {
    const { line, bracket, discards } = this.open.at(-1)!;
    if (this.string) throw new InputError(`${this.place}: a string has no end: expected a quotation mark`);
    if (bracket !== '')
      throw new InputError(
        `${this.place}: line ${line}: "${bracket}" has no end: expected "${CLOSING[bracket]}"`,
      );
    if (discards > 0) throw new InputError(`${this.place}: ends with "#_": expected what it discards`);
  }

  private continueString([, text = '', end]: RegExpExecArray, line: number): void {
    this.string!.push(text);
    if (end === '') return;
    const whole = this.string!.join('');
    this.string = null;
    this.add(unescaped(whole), line);
  }

  private take(token: string, line: number): void {
    const last = this.open.at(-1)!;
    if (/^[\s,;]/.test(token)) return;
    if (token === '"') this.string = [];
    else if (token === '#_') last.discards += 1;
    else if (token in CLOSING) this.begin(token, line);
    else if (/^[)\]}]$/.test(token)) this.close(token, line);
    else if (!token.startsWith('#') || token.startsWith('##')) this.add(scalar(token), line);
  }

  private begin(bracket: string, line: number): void {
    const isOutermost = this.open.length === 1 && this.open[0]!.discards === 0 && /[([]/.test(bracket);
    this.open.push({ line, bracket, elements: [], isOutermost, discards: 0 });
  }

  private close(token: string, at: number): void {
    const { line, bracket, elements, isOutermost } = this.open.at(-1)!;
    if (token !== CLOSING[bracket]) {
      const expected =
        bracket === ''
          ? 'expected an opening bracket before it'
          : `expected "${CLOSING[bracket]}" for that of line ${line}`;
      throw new InputError(`${this.place}: line ${at}: "${token}": ${expected}`);
    }
    this.open.pop();
    if (!isOutermost) this.add(bracket === '{' ? this.map(elements, line) : elements, line);
  }

  private add(data: Data, line: number): void {
    const last = this.open.at(-1)!;
    if (last.discards > 0) last.discards -= 1;
    else if (last.isOutermost) this.found.push({ line, data });
    else last.elements.push(data);
  }

  private map(elements: readonly Data[], line: number): Data {
    if (elements.length % 2 === 1)
      throw new InputError(`${this.place}: line ${line}: expected a value for each key of a map`);
    const map: Record<string, Data> = Object.create(null);
    for (let at = 0; at < elements.length; at += 2) {
      const key = textOf(elements[at]!);
      if (key in map)
        throw new InputError(`${this.place}: line ${line}: ${key}: expected each key of a map once`);
      map[key] = elements[at + 1]!;
    }
    return map;
  }
}

/** A value as a string. Only values that are written alike get the same one. */
export const textOf = (data: Data): string => (typeof data === 'string' ? data : JSON.stringify(data));

function scalar(token: string): Data {
  if (token === 'nil') return null;
  if (token.startsWith('\\')) return NAMED[token.slice(1)] ?? unescaped(token);
  return /^[+-]?\d/.test(token) ? token.replace(/^\+|[NM]$/g, '') : token.replace(/^:|^##/, '');
}

function unescaped(text: string): string {
  return text.replace(/\\(u[\da-f]{4}|.)/gis, (_, sign: string) =>
    sign.length > 1 ? String.fromCharCode(Number.parseInt(sign.slice(1), 16)) : (ESCAPES[sign] ?? sign),
  );
}
