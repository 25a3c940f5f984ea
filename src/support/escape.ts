/**
 * Escapes untrusted text for each format that Synod writes. Names, values and statements come from users,
 * and other text comes from external programs. Such text must be displayed literally, and never interpreted
 * as markup or as a command. All escaping for these formats belongs in this file.
 */

/**
 * Matches the characters that are unsafe to print: control characters, lone surrogates, line and paragraph
 * separators, bidirectional marks, the byte-order mark and two noncharacters. Also matches the first `#` of
 * the commands that CI systems look for in a job's output: `##[error]`, `##vso[...]` and `##teamcity[...]`.
 */
const UNSAFE_CHARACTERS = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\ufeff\ufffe\uffff]|#(?=#\w*\[)/gu;

/** Returns the JSON escape sequence of a character, even if JSON would not escape it: `\n`, `\u001b`. */
export function toEscapeSequence(character: string): string {
  const json = JSON.stringify(character).slice(1, -1);
  return json === character ? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}` : json;
}

/** Escapes invisible characters and line breaks, so that the text stays on one line: `a\u001b[31mb`. */
export function escapeInvisible(text: string): string {
  return text.replace(UNSAFE_CHARACTERS, toEscapeSequence);
}

/** JSON allows these characters in a string, but Java's Scanner and Node's readline may end a line at them. */
export function escapeLineSeparators(json: string): string {
  return json.replace(/[\u0085\u2028\u2029]/g, toEscapeSequence);
}

/** Serializes a value as one line of JSON that every parser accepts and that is safe to print. */
export function toJsonLine(value: unknown): string {
  return escapeInvisible(replaceLoneSurrogates(JSON.stringify(value)));
}

/**
 * Replaces each lone surrogate in the output of `JSON.stringify` by U+FFFD, because many parsers reject lone
 * surrogates.
 */
export function replaceLoneSurrogates(json: string): string {
  if (!json.includes('\\ud')) return json;
  // Match the two-character escapes as well, so that an escaped backslash followed by `ud800` is left alone.
  return json.replace(/\\(?:ud[89a-f]..|.)/g, (sequence) => (sequence.length > 2 ? '\ufffd' : sequence));
}

const XML_ENTITIES: ReadonlyMap<string, string> = new Map([
  ['&', '&amp;'],
  ['<', '&lt;'],
  ['>', '&gt;'],
  ['"', '&quot;'],
  ["'", '&#39;'],
]);

/** Escapes text for HTML or XML, either as element content or as a quoted attribute value. */
export function escapeXml(text: string): string {
  return escapeInvisible(text).replace(/[&<>"']/g, (character) => XML_ENTITIES.get(character) ?? character);
}

/**
 * Escapes text for Markdown. The caller must not put the result at the start of a line, because markup that
 * only works there is not escaped.
 *
 * GitHub recognizes mentions, issue references, emoji and formulas even after backslash escapes. An empty
 * comment or a `<span>` therefore separates their leading symbol from the word that follows. (`$$` in a
 * replacement string stands for one `$`.)
 */
export function escapeMarkdown(text: string): string {
  return escapeInvisible(text)
    .replace(/[\\`*_[\]<>&|~#]|(?<=\bwww)\.|:(?=[\w/])/gi, '\\$&')
    .replace(/(?<=[@#:]|\bgh-)(?=\w)/gi, '<!-- -->')
    .replaceAll('$', '<span>$$</span>');
}

/**
 * Escapes text for a Mermaid diagram, using Mermaid's numeric entities such as `#59;`. The pattern covers:
 *
 * - the semicolon, which ends a text;
 * - entities, tags, comments, formulas, line breaks (`\n`) and a leading `wrap:` or `nowrap:`;
 * - U+FB02 and U+00B6, which Mermaid uses internally as placeholders for entities;
 * - the words `style` and `classDef`, which can make Mermaid drop the semicolon of an entity.
 */
export function escapeMermaid(text: string): string {
  return escapeInvisible(text).replace(
    /[#;<>&$\\\ufb02\u00b6]|%(?=%)|:(?<=^\s*:?(?:no)?wrap:)|[sc](?=tyle|lassDef)/g,
    (character) => `#${character.charCodeAt(0)};`,
  );
}
