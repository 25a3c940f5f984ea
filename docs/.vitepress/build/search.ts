/** The ranking of the site's search. */
import type { DefaultTheme } from 'vitepress';
import { annotate } from './annotations.ts';
import { anchorOf, listApiEntries } from './api.ts';
import { listAnnotatedFiles } from './sources.ts';

/** The index has these words in front of a page's title, because readers search for them and the titles lack them. */
const TITLE_PREFIXES: Readonly<Record<string, string>> = {
  'docs/install.md': 'Getting started',
  'store/docs/upgrades.md': 'Backup',
  'docs/first-bug.md': 'Tutorial',
  'docs/first-acceptor.md': 'Tutorial',
  'docs/first-raft-server.md': 'Tutorial',
};

/**
 * Ranks a page whose title has the word above sections that only mention the word. A concept leads to the
 * lessons first. This function goes to the browser as text, so it can use nothing outside itself.
 */
function boostDocument(id: string, term: string, section?: Record<string, unknown>): number {
  const isInTitle = String(section?.['title']).toLowerCase().split(/\W+/).includes(term);
  if (/^invariants?$/.test(term) && id.endsWith('#the-three-invariants')) return 4;
  const isExport = id.includes('/api/synod');
  // Many mutants have this word in their names, but a reader wants the explanation first.
  if (/^snapshots?$/.test(term)) {
    if (id.includes('/reading/')) return 4;
    if (id.includes('/gallery.html')) return 0.3;
  }
  // This page is a reference for porters, and its many sections would crowd out the lessons.
  if (id.includes('/reading/full-log')) return 1;
  if (/^(split|brain|partition|quorum|leader|epoch|term|flp|multi)s?$/.test(term)) {
    if (id.includes('/reading/')) return isInTitle ? 400 : 40;
    if (id.includes('/gallery.html')) return 20;
    if (isExport && isInTitle) return 15;
  }
  // A reader who types one of these words more likely wants the guide than the export.
  if (isExport && /^(backup|ballot|crash|counterexample)$/.test(term)) return 1.3;
  // Only an export's whole name counts, or the many similar names would crowd out the guides.
  if (isExport) return isInTitle ? 3 : 0.5;
  // The tables of mutants repeat the gallery.
  if (id.includes('/mutants/')) return 0.3;
  const isPage = (section?.['titles'] as string[] | undefined)?.length === 0;
  if (isPage && isInTitle) return 4;
  return id.includes('/reading/') ? 2 : 1;
}

/** Drops the words of a question that say nothing about its topic. This function also goes to the browser as text. */
function processTerm(term: string): string | null {
  const word = term.toLowerCase();
  if (/^(an?|the|is|are|do|does|can|of|to|in|and|its?|i|there|what|how|why)$/.test(word)) return null;
  return /^(vs|versus|differences?|differs)$/.test(word) ? 'differ' : word;
}

/** The source viewer loads its files later, so the index gets a section for each annotated file, with the file's address. */
function renderAnnotatedFiles(): string {
  const sections = listAnnotatedFiles().map(({ path, title }) => {
    const { introductionHtml, sections } = annotate(path, []);
    const text = sections.map(
      ({ proseHtml, code }) =>
        `${proseHtml} ${code.match(/(?<=^(export )?(const|function) )\w+/gm)?.join(' ') ?? ''}`,
    );
    return `<h1>${title}, annotated <a href="#path=${path}">#</a></h1>${introductionHtml} ${text.join(' ')}`;
  });
  return sections.join('\n');
}

/** VitePress indexes nothing of a page that has no source file, so the API's pages name their sections here. */
function listApiSections(file: string): { anchor: string; titles: string[]; text: string }[] | undefined {
  const module = /\/docs\/api\/(synod.*)\.md$/.exec(file.replaceAll('\\', '/'))?.[1];
  if (!module) return undefined;
  return listApiEntries()
    .filter((entry) => entry.module === module && entry.group !== 'Not exported')
    .map((entry) => ({ anchor: anchorOf(entry), titles: ['API', entry.name], text: entry.name }));
}

export const searchOptions: DefaultTheme.LocalSearchOptions = {
  detailedView: false,
  // A whole word counts far more than a longer word that starts with it, as "client" does with "CLI".
  miniSearch: {
    options: { processTerm },
    // Given undefined, VitePress splits the page itself, although its types do not say so.
    _splitIntoSections: (file) => listApiSections(file)!,
    searchOptions: { boostDocument, weights: { prefix: 0.1, fuzzy: 0.1 } },
  },
  _render(source, env, md) {
    if (env.relativePath === 'docs/source.md') return renderAnnotatedFiles();
    // The table of contents only repeats the titles of other pages.
    if (env.relativePath === 'docs/README.md') return '';
    const html = md.render(source, env);
    const prefix = TITLE_PREFIXES[env.relativePath];
    return prefix ? html.replace(/<h1[^>]*>/, `$&${prefix}: `) : html;
  },
};
