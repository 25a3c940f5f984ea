/**
 * Parses inline requests, the form of the Redis protocol that people type by hand. An inline request is a
 * line of words, and a word with spaces or special bytes is put in quotes.
 */

/**
 * Matches one word and the whitespace before it. As in Redis, a word is an unquoted part (group 1),
 * optionally followed by a part in double quotes (group 2) or in single quotes (group 3). Whitespace or the
 * end of the line must come next.
 *
 * `[\t-\r ]` is ASCII whitespace. `\s` would also match the byte 0xA0, which is part of many UTF-8
 * characters.
 */
const WORD =
  /[\t-\r ]*(?=[^\t-\r ])([^\t\n\r "']*)(?:"((?:[^"\\]|\\.)*)"|'((?:\\'|\\(?!')|[^'\\])*)')?(?=[\t-\r ]|$)/sy;
const WHITESPACE = /[\t-\r ]/;
/** The letters that stand for a control character after a backslash. */
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

/**
 * Splits a line into words. Returns undefined if a quote is not closed, or if text follows a closing quote
 * directly.
 */
export function splitInlineRequest(line: string): string[] | undefined {
  const words: string[] = [];
  let { length } = line;
  // Ignore trailing whitespace.
  while (WHITESPACE.test(line.charAt(length - 1))) length--;
  for (let offset = 0; offset < length; offset = WORD.lastIndex) {
    WORD.lastIndex = offset;
    const [match, unquoted, doubleQuoted, singleQuoted] = WORD.exec(line) ?? [];
    if (match === undefined) return undefined;
    words.push(unquoted + resolveEscapes(doubleQuoted ?? '') + (singleQuoted ?? '').replaceAll("\\'", "'"));
  }
  return words;
}

/**
 * Resolves the escapes in double-quoted text: `\xHH`, the letters in `ESCAPES`, and any other character as
 * itself.
 */
function resolveEscapes(text: string): string {
  return text.replace(/\\(?:x([\da-fA-F]{2})|(.))/gs, (_, hexCode?: string, letter = '') =>
    hexCode === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(hexCode, 16)),
  );
}
