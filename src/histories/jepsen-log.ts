/** Finds the operations in Jepsen's log file or history.txt, which `jepsen.print/op->str` has written. */
import { InputError, previewValue } from '../support/input-error.ts';
import type { TextLine } from '../support/read-input.ts';
import { type EdnMap, EdnReader } from './edn.ts';
import { isNemesis } from './jepsen.ts';

/**
 * Captures the process, the type, the function and the value of an operation. An error may follow after a tab.
 * The maps that a log also prints are no operations, although they contain `:type :ok :f`.
 */
const LOGGED_OPERATION = /(?:^|\s)(?!\S*:type\s):?(\S+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+([^\t]+)/;

/** Matches the start of an operation, even of one that is damaged or cut off. */
const START_OF_OPERATION = /(?:^|\s)\d+(?:\t:|\s+:(?:invoke|ok|fail|info)(?:\s|$))/;

/**
 * Returns the operation that a line records, or null if the line is other output or comes from the nemesis.
 *
 * @throws InputError if the line records an operation only in part
 */
export function parseLogLine({ lineNumber, text }: TextLine, name: string): EdnMap | null {
  const createError = () =>
    new InputError(
      `${name}: line ${lineNumber}: ${previewValue(text)}: expected a process, a type, a function and one value`,
    );
  const [, process, type = '', f = '', valueText] = LOGGED_OPERATION.exec(text) ?? [];
  if (process === undefined) {
    if (START_OF_OPERATION.test(text)) throw createError();
    return null;
  }
  if (isNemesis(process, type, f)) return null;
  // Only an error, which need not be EDN, is new in these lines.
  if (type === 'fail' || type === 'info') return { process, type, f };

  const reader = new EdnReader(name);
  const [form] = reader.read({ lineNumber, text: `{:values [${valueText}]}` });
  reader.end();
  const values = (form?.data as EdnMap | undefined)?.['values'];
  if (!Array.isArray(values) || values.length !== 1) throw createError();
  return { process, type, f, value: values[0] };
}
