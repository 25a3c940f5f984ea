export type Cells = readonly string[];

/** A table in Markdown. */
export function table(head: Cells, rows: readonly Cells[], alignment: Cells = head.map(() => '---')): string {
  const line = (cells: Cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [head, alignment, ...rows].map(line).join('\n');
}

/** Regenerates the tables of a page: the text between `<!-- table NAME -->` and `<!-- end -->`. */
export function withTables(page: string, tables: Readonly<Record<string, () => string>>): string {
  return page.replace(/(<!-- table ([\w-]+) -->\n)[\s\S]*?(<!-- end -->)/g, (_all, begin, name, end) => {
    const text = tables[name];
    if (!text)
      throw new Error(`README.md has a table "${name}": expected one of ${Object.keys(tables).join(', ')}`);
    return `${begin}\n${text()}\n\n${end}`;
  });
}
