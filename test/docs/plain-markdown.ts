/** Finds what a reader misses when a page is rendered as on GitHub, without the site's components and generators. */
import { existsSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import MarkdownIt from 'markdown-it';
import { root } from '../../docs/.vitepress/build/paths.ts';

const markdown = new MarkdownIt({ html: true });

/** GitHub drops a tag that it does not know. Dropping `main` or `nav` loses nothing, because their content stays. */
const KNOWN_TAG =
  /^(a|b|blockquote|br|code|details|div|em|h\d|hr|i|img|li|main|nav|ol|p|pre|s|strong|sub|summary|sup|table|tbody|td|th|thead|tr|ul)$/;

const render = (page: string) => markdown.render(page.replace(/^---\n.*?\n---\n/s, ''));
const findAll = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = '']) => found);

export function findHoles(page: string): string[] {
  const html = render(page);
  const visible = html.replace(/<!--.*?-->/gs, '');
  const holesByKind = {
    'unknown tag': findAll(visible, /<([A-Za-z][\w-]*)/g).filter((tag) => !KNOWN_TAG.test(tag)),
    'empty fold': findAll(visible, /<summary>(.*)<\/summary>\s*<\/details>/g),
    'empty section': findAll(visible, /<h2>(.*)<\/h2>\s*(?=<h2>|$)/g),
    'empty part': findAll(html, /<!-- ((?:(?!-->).)*) -->\s*<!-- end -->/g),
    'syntax of VitePress': findAll(visible, /<p>(:::|&lt;&lt;&lt;|\[\[toc\]\])/g),
    // Markdown is not rendered in a line that starts with a comment.
    'raw text': findAll(html, /^<!--.*?--> *([^<\s].*)/gm),
  };
  return Object.entries(holesByKind).flatMap(([kind, holes]) => holes.map((hole) => `${kind}: ${hole}`));
}

/** Returns the sentences that tell the reader to operate a figure, which plain Markdown cannot offer. */
export function findInstructions(page: string): string[] {
  const visible = render(page).replace(/<!--.*?-->/gs, '');
  return findAll(visible, /\b((?:tap|press|drag|click|switch (?:on|off)|move the slider)\b[^.]*)/gi);
}

function listAnchors(html: string): string[] {
  const slugs = findAll(html, /<h\d>(.*)<\/h\d>/g).map((title) =>
    title
      .toLowerCase()
      .replace(/<[^>]*>|&\w+;|[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
  return slugs.map((slug, index) => {
    const earlier = slugs.slice(0, index).filter((other) => other === slug).length;
    return earlier === 0 ? slug : `${slug}-${earlier}`;
  });
}

const anchorsByPath = new Map<string, string[]>();

function readAnchors(path: string): string[] {
  const anchors = anchorsByPath.get(path) ?? listAnchors(render(readFileSync(`${root}${path}`, 'utf8')));
  anchorsByPath.set(path, anchors);
  return anchors;
}

/** Returns the links and pictures of a page that lead nowhere, in the repository or in the package. */
export function findDeadLinks(path: string, page: string): string[] {
  const html = render(page);
  return findAll(html, /<(?:a href|img src)="(?![a-z]+:)([^"]*)"/g).filter((link) => {
    const [file = '', anchor] = decodeURIComponent(link).split('#');
    if (file === '') return !listAnchors(html).includes(anchor ?? '');
    const target = posix.join(posix.dirname(path), file);
    if (target.startsWith('..') || !existsSync(`${root}${target}`)) return true;
    // The package has the manual, but no tests.
    if (path.startsWith('docs/') && target.startsWith('test/')) return true;
    return anchor !== undefined && target.endsWith('.md') && !readAnchors(target).includes(anchor);
  });
}
