/** Turns a page of the repository, which is complete as plain Markdown, into its interactive form for the site. */
import { readFileSync } from 'node:fs';
import { GALLERY_FOLDERS } from '../../../scripts/gallery-entry.ts';
import { fillGalleryPage } from '../../../scripts/gallery-page.ts';
import { type Part, replaceParts } from '../../../scripts/pages/parts.ts';
import { findSystem } from '../../../src/systems/registry.ts';
import { galleryText } from './gallery.ts';
import { linkToSource, root } from './paths.ts';

/** Matches text that only the site shows, such as how to operate a figure. */
const SITE_ONLY_TEXT = /<!-- site: (.+?) -->/g;

/** Returns the Markdown that the site renders for a page, given the page's path in the repository. */
export function toSitePage(file: string, page: string): string {
  if (!/^(docs\/|examples\/|README\.md$)/.test(file))
    return fillGalleryTables(file, page, { hasAllRuns: true });
  return replaceParts(page, toSitePart).replace(SITE_ONLY_TEXT, '$1');
}

function toSitePart({ kind, argument, content }: Part): string {
  if (kind === 'still') return argument;
  if (kind === 'list' && argument === 'mutants') return galleryText();
  // The first line of an excerpt is the link to its file.
  if (kind === 'source')
    return unwrapComments(linkToDeclaration(content, argument)).replace('\n', ' {.source-of}\n');
  if (kind === 'rule')
    return linkMutants(linkToDeclaration(content, argument)).replace('\n\n```ts', ' {.source-of}$&');
  return content;
}

/** Points the link to an excerpt's file at the first declaration that the marker names. */
function linkToDeclaration(content: string, argument: string): string {
  const [file = '', declaration] = argument.split(' ');
  return content.replace(/^\[(.+)\]\(.+\)$/gm, (link, label) =>
    label === file ? `[${file}](${linkToSource(file, declaration)})` : link,
  );
}

/** Only the site's gallery has a heading for each mutant. */
const linkMutants = (content: string): string =>
  content.replace(/^- \*\*`([\w-]+)`\*\*/gm, '- [**`$1`**](/gallery.md#$1)');

/** Joins the lines of each paragraph of a comment, which the page wraps at its own width. */
const unwrapComments = (code: string): string => code.replace(/(?<=^ *\* .+)\n *\* (?![@ -])/gm, ' ');

/** Regenerates the tables in the README of a gallery. Other pages stay as they are. */
export function fillGalleryTables(file: string, page: string, options: { hasAllRuns: boolean }): string {
  const [system, folder] =
    Object.entries(GALLERY_FOLDERS).find(([, path]) => file === `${path}/README.md`) ?? [];
  if (system === undefined) return page;
  const { mutants } = JSON.parse(readFileSync(`${root}${folder}/gallery.json`, 'utf8'));
  return fillGalleryPage(page, findSystem(system, String), mutants, options);
}
