/** Formats the reply to the Redis command INFO. */

/** One section of the reply, which is printed as a line `# title` and one line `name:value` per field. */
export interface InfoSection {
  readonly title: string;
  readonly fields: Readonly<Record<string, string | number>>;
}

/** The arguments of INFO that select every section. */
const ALL_SECTIONS: readonly string[] = ['all', 'default', 'everything'];

/**
 * Formats the sections whose titles are among `names`, ignoring case. If `names` is empty, all sections are
 * included.
 */
export function formatInfo(sections: readonly InfoSection[], names: readonly string[]): string {
  const wanted = new Set(names.map((name) => name.toLowerCase()));
  const wantsAll = wanted.size === 0 || ALL_SECTIONS.some((name) => wanted.has(name));
  const lines: string[] = [];
  for (const [index, { title, fields }] of sections.entries()) {
    if (!wantsAll && !wanted.has(title.toLowerCase())) continue;
    lines.push(`# ${title}`);
    for (const [name, value] of Object.entries(fields)) lines.push(`${name}:${value}`);
    // The empty line belongs to the section before it, even if the next section is not selected.
    if (index < sections.length - 1) lines.push('');
  }
  return lines.map((line) => `${line}\r\n`).join('');
}
