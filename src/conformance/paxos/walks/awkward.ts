/** An *awkward* value has the characters that a home-made parser or format on disk damages. */

/** A counterexample shows only the first of these parts that is enough to cause the violation. */
export const AWKWARD_PARTS: readonly string[] = [
  `, "Zoë's" 李\\\r\n`,
  // The usual separators occur twice, because a program may escape only the first.
  '::;;||==,,\t\t%%\r\r\n\n. ',
  // The rest of ASCII's punctuation, text that looks as if it were escaped, and a character above U+FFFF.
  '!#$&()*+-/<>?@[]^_`{}~\\n%2C\u{1d11e}',
  // The rest of Unicode's white space, and the byte order mark, which JavaScript counts as white space.
  '\v\f\u0085\u00a0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029\u202f\u205f\u3000\ufeff',
];

/** Both texts have all parts. One ends with a line break, and one with a space, for a disk that escapes line breaks and trims. */
export const AWKWARD_TEXTS: readonly string[] = AWKWARD_PARTS.slice(0, 2).map(
  (last) => AWKWARD_PARTS.filter((part) => part !== last).join('') + last,
);

/** Appends `text` to a value, and puts a space before the value, or before the operation if the value is a command. */
export function toAwkward(value: string, text: string): string {
  const start = value.lastIndexOf(':') + 1;
  return `${value.slice(0, start)} ${value.slice(start)}${text}`;
}
