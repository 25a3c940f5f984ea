/** Fills the generated parts of a page, so that the page is complete as plain Markdown. */
import { readdirSync } from 'node:fs';
import { renderGalleryIndex } from '../../docs/.vitepress/build/gallery.ts';
import { fillGalleryTables } from '../../docs/.vitepress/build/generated-pages.ts';
import { root } from '../../docs/.vitepress/build/paths.ts';
import { renderCliPage } from '../cli-page.ts';
import { GALLERY_FOLDERS } from '../gallery-entry.ts';
import { readGeneratedFile } from '../generated.ts';
import { fence, linkFrom } from '../markdown.ts';
import { countSteps, renderExperiment, renderOnBoard } from './checks.ts';
import { renderContents } from './contents.ts';
import { excerpt } from './excerpt.ts';
import { formatPart, listParts, type Part, replaceParts } from './parts.ts';
import { embedPicture } from './pictures.ts';
import { renderRule } from './rules.ts';
import { renderStill } from './stills.ts';
import { renderTheoremPart } from './theorem.ts';

export function listGeneratedPages(): string[] {
  const manual = ['docs', 'docs/reading', 'examples/protocols/since-2001']
    .flatMap((folder) => readdirSync(`${root}${folder}`).map((name) => `${folder}/${name}`))
    .filter((path) => path.endsWith('.md') && listParts(readGeneratedFile(path)).length > 0);
  return ['README.md', ...manual, ...Object.values(GALLERY_FOLDERS).map((folder) => `${folder}/README.md`)];
}

/** Returns the text of a page with current generated parts, given the page's path in the repository. */
export async function fillPage(path: string, page: string): Promise<string> {
  const contents: string[] = [];
  for (const part of listParts(page)) contents.push((await renderPart(path, part)).trim());
  const filled = replaceParts(page, (part) => formatPart({ ...part, content: contents.shift()! }));
  return fillGalleryTables(path, filled, { hasAllRuns: false });
}

async function renderPart(path: string, { kind, argument }: Part): Promise<string> {
  const [first = '', ...others] = argument.split(' ');
  switch (kind) {
    case 'still': {
      const [, name, option] = /^<TryIt name="(.+)"(?: (whole|board))? \/>$/.exec(argument) ?? [];
      if (name && option === 'board') return renderOnBoard(name);
      return name ? renderExperiment(name, { showsBoth: option === 'whole' }) : renderStill(path, argument);
    }
    case 'picture':
      return embedPicture(path, argument);
    case 'source':
      return `[${first}](${linkFrom(path, first)})\n\n${fence('ts', excerpt(first, others))}`;
    case 'rule': {
      const [declaration = '', ...mutantNames] = others;
      return renderRule(path, first, declaration, mutantNames);
    }
    case 'steps':
      return String(await countSteps(first, others.join(' ')));
    case 'list':
      if (first === 'theorem') return renderTheoremPart(others.join(' '));
      if (argument === 'commands') return renderCliPage();
      if (argument === 'mutants') return renderGalleryIndex();
      if (argument === 'pages') return renderContents(path);
      throw new Error(`${path}: list ${argument}: expected commands, mutants, pages or theorem`);
  }
}
