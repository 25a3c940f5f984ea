/** An *awkward* value has the characters that a home-made parser or format on disk damages. */

/** A counterexample shows only the first of these parts that is enough to cause the violation. */
export const AWKWARD_PARTS: readonly string[] = [
  `, "Zoë's" 李\\\r\n`,
  ':;|=\t.',
  // The rest of ASCII's punctuation, text that looks as if it were escaped, and a character above U+FFFF.
  '!#$&()*+-/<>?@[]^_`{}~\\n%2C\u{1d11e}',
  // The rest of Unicode's white space, and the byte order mark, which JavaScript counts as white space.
  '\v\f\u0085\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029\u202f\u205f\u3000\ufeff',
];

/** The text ends with a line break, which every kind of trimming removes. */
export const AWKWARD_TEXT: string = AWKWARD_PARTS.toReversed().join('');

/** Appends `text` to a value, and puts a space before the value, or before the operation if the value is a command. */
export function toAwkward(value: string, text: string): string {
  const start = value.lastIndexOf(':') + 1;
  return `${value.slice(0, start)} ${value.slice(start)}${text}`;
}
