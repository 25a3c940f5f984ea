/** A whole number as people read it. */
export const digits = (count: number): string => count.toLocaleString('en-US');

export const steps = (length: number | undefined): string =>
  length === 1 ? '1 step' : `${length ?? '?'} steps`;

/** `a`, `a and b`, `a, b and c`. */
export const listed = (items: readonly unknown[]): string =>
  items.length < 2 ? items.join('') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

/** `Server 1`, `Servers 1 and 2`, from names such as a1 and a2. */
export const servers = (ids: readonly string[]): string =>
  `Server${ids.length === 1 ? '' : 's'} ${listed(ids.map((id) => id.slice(1)))}`;

/** With a full stop, and a capital unless it starts with a name such as p1. */
export const sentence = (text: string): string =>
  text.replace(/^[a-z](?=[a-z]*[ ,])/, (letter) => letter.toUpperCase()).replace(/(?<![.?!])$/, '.');

/** Prevents a line break inside "try 2". */
export const keepNumberWithWord = (text: string): string => text.replace(/(?<=\btry) (?=\d)/g, '\u00a0');
