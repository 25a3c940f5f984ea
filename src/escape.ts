/**
 * Users' text in the formats that we write: names, values, statements and the words of other programs are shown, and do nothing.
 * Whatever a format gives a meaning to is escaped here, and nowhere else.
 */

/**
 * Invisible and layout characters: control characters, half surrogate pairs, separators of lines, marks of direction.
 * And what makes a line of a log a command to a CI system: `##[error]`, `##vso[...]`, `##teamcity[...]`.
 */
const UNSEEN = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}\ufeff\ufffe\uffff]|#(?=#\w*\[)/gu;

/** A character as JSON escapes it: `\n`, `\u001b`. */
export function escapeSign(sign: string): string {
  const json = JSON.stringify(sign).slice(1, -1);
  return json === sign ? `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}` : json;
}

/** A text on one line, with invisible characters escaped: `a\u001b[31mb`. */
export function visible(text: string): string {
  return text.replace(UNSEEN, escapeSign);
}

/** A value as JSON on one line, for any reader and any terminal. */
export function jsonText(value: unknown): string {
  return visible(withoutHalfPairs(JSON.stringify(value)));
}

/** A JSON text in which the replacement character stands for each half of a surrogate pair: many readers refuse those. */
export function withoutHalfPairs(json: string): string {
  if (!json.includes('\\ud')) return json;
  return json.replace(/\\(?:ud[89a-f]..|.)/g, (sign) => (sign.length > 2 ? '\ufffd' : sign));
}

const ENTITIES: ReadonlyMap<string, string> = new Map([
  ['&', '&amp;'],
  ['<', '&lt;'],
  ['>', '&gt;'],
  ['"', '&quot;'],
  ["'", '&#39;'],
]);

/** In HTML and XML, as text or in the quotes of an attribute. */
export function escapeXml(text: string): string {
  return visible(text).replace(/[&<>"']/g, (sign) => ENTITIES.get(sign) ?? sign);
}

/**
 * In Markdown, on a line that begins with words of ours. Where GitHub finds people, issues, emoji and formulas even in what is
 * escaped, an element or a comment parts the signs from the words.
 */
export function escapeMarkdown(text: string): string {
  return visible(text)
    .replace(/[\\`*_[\]<>&|~#]|(?<=\bwww)\.|:(?=[\w/])/gi, '\\$&')
    .replace(/(?<=[@#:]|\bgh-)(?=\w)/gi, '<!-- -->')
    .replaceAll('$', '<span>$$</span>');
}

/**
 * In a Mermaid diagram, which ends a text at a semicolon, and finds entities, tags, comments, formulas, line breaks (`\n`) and a
 * `wrap:` in it. Its own marks for entities, and the words before which it drops a semicolon, must not stand there either.
 */
export function escapeMermaid(text: string): string {
  return visible(text).replace(
    /[#;<>&$\\\ufb02\u00b6]|%(?=%)|:(?<=^\s*:?(?:no)?wrap:)|[sc](?=tyle|lassDef)/g,
    (sign) => `#${sign.charCodeAt(0)};`,
  );
}
