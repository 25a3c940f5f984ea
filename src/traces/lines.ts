/** Splits a trace file into its lines. Each object of a JSON array, and each indented object, counts as one line. */
import { getHeapStatistics } from 'node:v8';
import { InputError } from '../support/input-error.ts';
import { JsonElementReader } from '../support/json-elements.ts';
import { describeInputPath, readNonBlankLines, type TextLine } from '../support/read-input.ts';

/** A parsed line can take dozens of times the memory of its text, and V8 aborts the process if the heap is full. */
const HEAP_BYTES_PER_PARSED_CHARACTER = 128;
/** An array that is saved on one line is only held as text, and is parsed object by object. */
const HEAP_BYTES_PER_READ_CHARACTER = 16;

/** Does not match the prefix of a log line, such as `[INFO]`. */
const START_OF_ELEMENTS = /^\s*(\[\s*(\{\s*("|$)|$)|\{\s*$)/;

const TOO_LONG_HINT = 'shorter lines, or a larger heap (NODE_OPTIONS=--max-old-space-size=MIB)';

/** @throws InputError if a line is too long for the heap, or if an array is malformed */
export async function* readTraceLines(
  path: string,
  heapBytes = getHeapStatistics().heap_size_limit,
): AsyncGenerator<TextLine> {
  const name = describeInputPath(path);
  const maxLength = Math.floor(heapBytes / HEAP_BYTES_PER_PARSED_CHARACTER);
  const refuseIfTooLong = ({ lineNumber, text }: TextLine) => {
    if (text.length > maxLength)
      throw new InputError(
        `${name}: line ${lineNumber}: longer than ${maxLength} characters: expected ${TOO_LONG_HINT}`,
      );
  };
  const limit = {
    characters: Math.floor(heapBytes / HEAP_BYTES_PER_READ_CHARACTER),
    expected: TOO_LONG_HINT,
  };
  const elements = new JsonElementReader(name);
  // The lines of a log may follow an indented object, such as the configuration that a server prints first.
  let hasPlainLines = false;
  for await (const line of readNonBlankLines(path, 'a trace file', limit)) {
    hasPlainLines ||= !elements.isInsideValue && !START_OF_ELEMENTS.test(line.text);
    for (const element of hasPlainLines ? [line] : elements.read(line)) {
      refuseIfTooLong(element);
      yield element;
    }
    if (elements.unfinished) refuseIfTooLong(elements.unfinished);
  }
  elements.end();
}
