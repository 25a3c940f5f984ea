/** Copies the sources that the documents link to into the site, where the source viewer loads them. */
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { withForwardSlashes } from '../../../src/support/paths.ts';
import { type AnnotatedFile, type Source, sourceDataPath } from '../site/source.ts';
import { annotate, formatForPhones } from './annotations.ts';
import { listMistakes } from './mistakes.ts';
import { root } from './paths.ts';
import { findProofNote } from './proof-notes.ts';
import { listStateFields } from './state-table.ts';

/** The files that the source viewer shows: whatever a document links to, except for tests. */
export function sourceFiles(): string[] {
  const files = documents().flatMap(linkedFrom);
  return [...new Set(files)].filter((file) => !file.startsWith('test/')).sort();
}

/** Returns the files of the annotated specification in reading order, which its table of contents defines. */
export function listAnnotatedFiles(): AnnotatedFile[] {
  const rows = readFileSync(`${root}docs/reading/specification.md`, 'utf8').matchAll(
    /^\| \[(.+?)]\(\.\.\/\.\.\/(.+?)\)/gm,
  );
  return [...rows].map(([, title = '', path = '']) => ({ path, title }));
}

/** The documents that are pages of the site. */
function documents(): string[] {
  const below = ['docs', 'spec', 'model-check', 'src', 'store/src', 'store/docs', 'examples']
    .flatMap(filesIn)
    .filter((path) => path.endsWith('.md') && !path.includes('/.'));
  return ['README.md', 'CONTRIBUTING.md', ...below];
}

/** The files that a document links to, but for other documents; of a folder without a README, those directly in it. */
function linkedFrom(document: string): string[] {
  const links = readFileSync(`${root}${document}`, 'utf8').matchAll(/\]\(([^)#\s:]+)(?:#[^)\s]*)?\)/g);
  return [...links].flatMap(([, link = '']) => {
    const path = posix.join(posix.dirname(document), decodeURIComponent(link)).replace(/\/$/, '');
    if (!existsSync(`${root}${path}`) || path.endsWith('.md')) return [];
    if (!statSync(`${root}${path}`).isDirectory()) return IMAGE.test(path) ? [] : [path];
    return existsSync(`${root}${path}/README.md`)
      ? []
      : filesIn(path).filter((file) => dirname(file) === path && !file.endsWith('.md'));
  });
}

const IMAGE = /\.(svg|png|jpe?g|gif)$/;

/** The files in a folder and in those below it, by their paths from the root of the checkout. */
function filesIn(folder: string): string[] {
  // Vite's temporary files come and go while the site is built.
  return readdirSync(`${root}${folder}`, { recursive: true })
    .map((name) => `${folder}/${withForwardSlashes(String(name))}`)
    .filter((path) => statSync(`${root}${path}`, { throwIfNoEntry: false })?.isFile());
}

/** Writes each source file, and the list of files of each folder, into the built site. */
export function writeSources(siteFolder: string): void {
  const write = (path: string, source: Source) => {
    const file = join(siteFolder, sourceDataPath(path));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify(source));
  };
  const files = sourceFiles();
  const annotated = listAnnotatedFiles();
  const mistakes = listMistakes();
  for (const file of files)
    if (!annotated.some(({ path }) => path === file))
      write(file, { text: readFileSync(`${root}${file}`, 'utf8') });
  for (const [index, { path: file, title }] of annotated.entries()) {
    const annotations = annotate(file, mistakes);
    const importedFiles = (annotations.imports.match(/(?<=from ')[^']+/g) ?? [])
      .map((specifier) => posix.join(file, '..', specifier))
      .filter((path) => files.includes(path));
    const narrow = formatForPhones(file, mistakes);
    const sections = annotations.sections.map((section, at) => ({ ...section, narrowCode: narrow[at] }));
    write(file, {
      ...annotations,
      title,
      proof: findProofNote(file),
      state: listStateFields(file),
      sections,
      importedFiles,
      next: annotated[index + 1],
    });
  }
  for (const [folder, itsFiles] of Map.groupBy(files, dirname)) write(folder, { files: itsFiles });
}
