/**
 * Matches words that need no quotes in any shell. A leading `=` or `~` is excluded, because shells expand
 * such a word to a path.
 */
const SAFE_WORD = /^[\w@%+:,./-][\w@%+=:,./-]*$/;

/** Matches invisible and layout characters. They are written as octal bytes, which survive copy and paste. */
const INVISIBLE_CHARACTER = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

/** Quotes a text as one word for a POSIX shell, so that a printed command can be pasted and run safely. */
export function shellQuote(text: string): string {
  if (SAFE_WORD.test(text)) return text;
  if (!INVISIBLE_CHARACTER.test(text)) return `'${text.replaceAll("'", `'\\''`)}'`;

  // Only the `$'...'` form of quoting supports escape sequences.
  const escapeForShell = (character: string) => {
    if (character === "'" || character === '\\') return `\\${character}`;
    if (!INVISIBLE_CHARACTER.test(character)) return character;
    return [...new TextEncoder().encode(character)]
      .map((byte) => `\\${byte.toString(8).padStart(3, '0')}`)
      .join('');
  };
  return `$'${[...text].map(escapeForShell).join('')}'`;
}
