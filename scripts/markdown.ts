import { posix } from 'node:path';

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '{': '&#123;',
  '}': '&#125;',
};

/** Escapes the characters that Markdown, HTML or Vue would interpret. VitePress also reads `{...}` as attributes. */
export const escapeText = (text: string): string =>
  text.replace(/[\\`*_[\]~]/g, '\\$&').replace(/[&<>{}]/g, (character) => ENTITIES[character] ?? character);

export const fence = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\``;

/** Returns the link from a page to a file, given their paths in the repository. */
export const linkFrom = (page: string, file: string): string => posix.relative(posix.dirname(page), file);

/** The cells of one row of a table. */
export type Cells = readonly string[];

/** Renders a Markdown table. */
export function renderTable(
  head: Cells,
  rows: readonly Cells[],
  alignment: Cells = head.map(() => '---'),
): string {
  const renderRow = (cells: Cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [head, alignment, ...rows].map(renderRow).join('\n');
}

/**
 * Regenerates the tables of a page. The text between `<!-- table NAME -->` and `<!-- end -->` is replaced by
 * the result of `tables[NAME]()`.
 */
export function regenerateTables(page: string, tables: Readonly<Record<string, () => string>>): string {
  return page.replace(
    /(<!-- table ([\w-]+) -->\n)[\s\S]*?(<!-- end -->)/g,
    (_match, startMarker, name, endMarker) => {
      const render = tables[name];
      if (!render)
        throw new Error(`README.md has a table "${name}": expected one of ${Object.keys(tables).join(', ')}`);
      return `${startMarker}\n${render()}\n\n${endMarker}`;
    },
  );
}
