/** Renders the site's sidebars as one table of contents, for a reader of plain Markdown. */
import { listContents } from '../../docs/.vitepress/build/sidebars.ts';
import { linkFrom } from '../markdown.ts';

export function renderContents(page: string): string {
  return listContents()
    .map(({ heading, pages }) => {
      const links = pages.map(({ file, title }) => `- [${title}](${linkFrom(page, file)})`);
      return `## ${heading}\n\n${links.join('\n')}`;
    })
    .join('\n\n');
}
