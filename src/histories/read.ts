/** Reads histories as JSON Lines, as a JSON array, or in the formats of Jepsen. The format is detected from the first lines. */
import { mapValues } from '../support/collections.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import { parseJsonWithExactIntegers } from '../support/json.ts';
import { JsonElementReader } from '../support/json-elements.ts';
import { describeInputPath, readLineBatches, type TextLine } from '../support/read-input.ts';
import { EdnReader, type EdnValue } from './edn.ts';
import { UnknownFields } from './fields.ts';
import { JepsenConverter } from './jepsen.ts';
import { parseLogLine } from './jepsen-log.ts';
import { JsonLineParser } from './json-lines.ts';
import { type CompletedLine, keysOf, OperationPairer, type Operations } from './operations.ts';
import { guessInitialValues } from './values.ts';

const EXPECTED_FORMATS = 'a history as JSON lines, or a history.edn or a log of Jepsen';

type Format = 'json-lines' | 'json-elements' | 'edn' | 'log';

export interface ReadOptions {
  /** The value with which all keys start. Without it, keys start absent. */
  readonly initial?: string | undefined;
  /** The names of fields that cannot change the verdict, in addition to those of fields.ts. */
  readonly ignoredFields?: readonly string[] | undefined;
}

/**
 * Reads a history from a file.
 *
 * @throws InputError if the file is not a valid history
 */
export async function readHistory(path: string, options: ReadOptions = {}): Promise<Operations> {
  const reader = new HistoryReader(describeInputPath(path), options);
  for await (const lines of readLineBatches(path, EXPECTED_FORMATS))
    for (const line of lines) reader.read(line);
  return reader.end();
}

class HistoryReader {
  private readonly name: string;
  private readonly initial: string | undefined;
  private readonly unknownFields: UnknownFields;
  private readonly edn: EdnReader;
  private readonly jsonElements: JsonElementReader;
  private readonly jsonLines: JsonLineParser;
  private readonly jepsen: JepsenConverter;
  private readonly pairer: OperationPairer;
  /** The first lines of the file, which are held back until they reveal the format. */
  private readonly head: TextLine[] = [];
  private format: Format | undefined;
  private lastLineNumber = 0;
  private isJepsen = false;

  constructor(name: string, { initial, ignoredFields = [] }: ReadOptions) {
    const fields = new UnknownFields(ignoredFields);
    this.unknownFields = fields;
    this.name = name;
    this.initial = initial;
    this.edn = new EdnReader(name);
    this.jsonElements = new JsonElementReader(name);
    this.jsonLines = new JsonLineParser(fields);
    this.jepsen = new JepsenConverter(fields);
    this.pairer = new OperationPairer((line) => this.placeOf(line));
  }

  read(line: TextLine): void {
    switch (this.format) {
      case 'json-lines':
        this.readJson(line);
        break;
      case 'json-elements':
        for (const element of this.jsonElements.read(line)) this.readJson(element);
        break;
      case 'edn':
        for (const form of this.edn.read(line)) this.addJepsen(form.data, form.line);
        break;
      case 'log': {
        const operation = parseLogLine(line, this.name);
        if (operation) this.addJepsen(operation, line.lineNumber);
        break;
      }
      default:
        this.head.push(line);
        this.format = detectFormat(this.head.map(({ text }) => text).join('\n'));
        if (this.format) for (const heldBack of this.head) this.read(heldBack);
    }
  }

  end(): Operations {
    this.edn.end();
    this.jsonElements.end();
    this.unknownFields.end();
    this.jepsen.end();
    if (this.lastLineNumber === 0) throw this.createEmptyError();

    const history = this.pairer.end();
    const { initial } = this;
    // Many stores return an empty string for an absent key, and many Jepsen tests start their registers at 0.
    if (initial === undefined)
      return { ...history, guessed: guessInitialValues(history, this.isJepsen ? ['', '0'] : ['']) };
    const keys = new Set(history.operations.flatMap(keysOf));
    for (const key of this.jepsen.versionKeys) keys.delete(key);
    return { ...history, initial: [...keys].map((key) => [key, initial]) };
  }

  private createEmptyError(): InputError {
    const [first] = this.head;
    if (this.isJepsen)
      return new InputError(`${this.name}: has only the nemesis: expected operations of clients`);
    if (!first || this.format !== 'log')
      return new InputError(`${this.name}: is empty: expected ${EXPECTED_FORMATS}`);
    // Jepsen's log may start with any text, so only now is it clear that the file is no history at all.
    const place = this.placeOf(first.lineNumber);
    return new InputError(`${place}: ${previewValue(first.text)}: expected ${EXPECTED_FORMATS}`);
  }

  private readJson({ lineNumber, text }: TextLine): void {
    const place = this.placeOf(lineNumber);
    const value = parseJsonWithExactIntegers(text, place);
    // `process` and `f` are Jepsen's names for the client and the operation.
    const isJepsen = typeof value === 'object' && value !== null && 'process' in value && 'f' in value;
    if (isJepsen) this.addJepsen(jsonToEdn(value), lineNumber);
    else this.add(this.jsonLines.parse(value, place), lineNumber);
  }

  private addJepsen(operation: EdnValue, lineNumber: number): void {
    this.isJepsen = true;
    const line = this.jepsen.convert(operation, this.placeOf(lineNumber));
    if (line) this.add(line, lineNumber);
  }

  private add(line: CompletedLine, lineNumber: number): void {
    // Each history line needs a number of its own. If one line of the file holds several, they get
    // consecutive numbers.
    this.lastLineNumber = Math.max(lineNumber, this.lastLineNumber + 1);
    this.pairer.add(line, this.lastLineNumber);
  }

  private placeOf(lineNumber: number): string {
    return `${this.name}: line ${lineNumber}`;
  }
}

/** Returns the format of a file that starts with `head`, or undefined if more lines are needed. */
function detectFormat(head: string): Format | undefined {
  // Skip EDN comments, whitespace and the brackets of an enclosing list. A brace that is followed by a quote
  // or a closing brace then starts JSON, and any other brace or a tag starts EDN.
  const [first] = /[^\s,[(].*/s.exec(head.replaceAll(/^\s*;.*/gm, '')) ?? [];
  if (first === undefined || first.trim() === '{') return undefined;
  if (/^\{\s*["}]/.test(first)) return /^\s*\{.*\}\s*$/.test(head) ? 'json-lines' : 'json-elements';
  return /^[{#]/.test(first) ? 'edn' : 'log';
}

/** Converts a JSON value to the form in which EDN is read. */
function jsonToEdn(value: unknown): EdnValue {
  if (value === null || typeof value === 'string') return value;
  if (Array.isArray(value)) return value.map(jsonToEdn);
  if (typeof value !== 'object') return String(value);
  return mapValues(value as Record<string, unknown>, jsonToEdn);
}
