/** Words that need no quotes in any shell. A word that begins with `=` or `~` is none of these: shells read a path there. */
const PLAIN = /^[\w@%+:,./-][\w@%+=:,./-]*$/;

/** Invisible and layout characters: as bytes, they can be copied from a page. */
const UNSEEN = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

/** A text as one word of a command line, for a POSIX shell: what is copied from a page or a message means what it says. */
export function shellQuote(text: string): string {
  if (PLAIN.test(text)) return text;
  if (!UNSEEN.test(text)) return `'${text.replaceAll("'", `'\\''`)}'`;
  const sign = (each: string) => {
    if (each === "'" || each === '\\') return `\\${each}`;
    if (!UNSEEN.test(each)) return each;
    return [...new TextEncoder().encode(each)]
      .map((byte) => `\\${byte.toString(8).padStart(3, '0')}`)
      .join('');
  };
  return `$'${[...text].map(sign).join('')}'`;
}
