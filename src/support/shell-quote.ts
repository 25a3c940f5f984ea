/**
 * Matches words that need no quotes in any POSIX shell. A leading `=` or `~` is excluded, because shells expand
 * such a word to a path.
 */
const SAFE_WORD = /^[\w@%+:,./-][\w@%+=:,./-]*$/;

/** Matches invisible and layout characters. They are written as octal bytes, which survive copy and paste. */
const INVISIBLE_CHARACTER = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

/** Matches words that need no quotes in cmd.exe, PowerShell and Git Bash. In PowerShell, a comma makes a list. */
const SAFE_WORD_ON_WINDOWS = /^[\w+=:./-]+$/;

/** Quotes a text as one word for the shells of this system, so that the user can paste a printed command. */
export function shellQuote(text: string): string {
  return globalThis.process?.platform === 'win32' ? quoteForWindows(text) : quoteForPosix(text);
}

/**
 * cmd.exe knows only double quotes. No form keeps both cmd.exe from expanding `%NAME%` and PowerShell from expanding
 * `$name`, so the text must be the user's own.
 */
function quoteForWindows(text: string): string {
  if (SAFE_WORD_ON_WINDOWS.test(text)) return text;
  // A program takes backslashes for escapes only if a quote follows them.
  return `"${text.replaceAll(/\\+(?="|$)/g, '$&$&').replaceAll('"', '""')}"`;
}

/** Quotes any text as one word for a POSIX shell, so that a printed command can be pasted and run safely. */
export function quoteForPosix(text: string): string {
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
