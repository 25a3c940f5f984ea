/** Quotes the end of a program's standard error in the text of a failure, and finds the quote again for printing. */

/** Follows the description of output that is no response, which is usually a log message. */
export const LOGGING_HINT = 'to log, write to standard error and add --show-stderr';

/** Separates the description of a failure from the quote. Reports publish this text. */
const QUOTE_MARK = '; stderr: ';
const MAX_QUOTE_CHARS = 2000;
/**
 * Matches a stack trace of Node or Java, and the goroutine dump of Go, and captures its first frames. The other frames
 * would push the error message out of the quote.
 */
const STACK_TRACE = /((?:\n[ \t]+at .*){5})(?:\n[ \t]+at .*)+|(\ngoroutine \d+ \[.*(?:\n.+){0,8})[\s\S]*/g;

/** Returns the description of a failure, followed by the end of standard error if the program has written any. */
export function withQuotedStderr(failure: string, stderr = ''): string {
  const text = stderr.replaceAll('\r\n', '\n').replace(STACK_TRACE, '$1$2').trim();
  const end = text.slice(-MAX_QUOTE_CHARS);
  // A quote that is cut starts with a whole line, if it has one.
  const quote = end === text ? text : end.slice(end.indexOf('\n') + 1);
  return quote === '' ? failure : `${failure}${QUOTE_MARK}${quote}`;
}

/**
 * Reverses `withQuotedStderr`. The JSON formats have no field for standard error, so a saved report holds the quote
 * only in this form. A text without a quote has no `stderrLines`.
 */
export function splitQuotedStderr(text: string): { failure: string; stderrLines: string[] } {
  const index = text.indexOf(QUOTE_MARK);
  return index === -1
    ? { failure: text, stderrLines: [] }
    : { failure: text.slice(0, index), stderrLines: text.slice(index + QUOTE_MARK.length).split(/\r?\n/) };
}
