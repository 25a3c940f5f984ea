/** Renders a rule of single-decree Paxos as plain Markdown: the paper's sentence, the code, and the mistakes. */
import { posix } from 'node:path';
import { listMistakes } from '../../docs/.vitepress/build/mistakes.ts';
import { withoutHeading } from '../../docs/.vitepress/site/source.ts';
import { GALLERY_FOLDERS, type GalleryEntry } from '../gallery-entry.ts';
import { readGeneratedFile } from '../generated.ts';
import { escapeText, fence, linkFrom } from '../markdown.ts';
import { excerpt } from './excerpt.ts';

const HARM_BY_REQUIREMENT: Readonly<Record<string, string>> = {
  validity: 'a value is chosen that nobody proposed',
  agreement: 'two different values are chosen',
  'learned-is-chosen': 'a value is learned that is not chosen',
};

/** @throws Error if a mutant changes nothing in the file, or violates no requirement */
export function renderRule(
  page: string,
  file: string,
  declaration: string,
  mutantNames: readonly string[],
): string {
  const [, comment, code] = /^\/\*\*(.*?)\*\/\n(.*)$/s.exec(excerpt(file, [declaration])) ?? [];
  if (!comment || !code) throw new Error(`${file}: ${declaration}: expected a doc comment`);
  const prose = withoutHeading(comment.replace(/\n *\* ?/g, ' ').trim(), declaration);
  const linked = prose.replace(
    /[\w./-]+\.md\b/g,
    (path) => `[${path}](${linkFrom(page, posix.join(file, '..', path))})`,
  );
  const mistakes = mutantNames.map((name) => renderMistake(file, name));
  return [
    ...(setOffQuotation(linked) ?? [`**\`${declaration}\`.** ${linked}`]),
    `[${file}](${linkFrom(page, file)})`,
    fence('ts', code),
    ...mistakes,
  ].join('\n\n');
}

/** If a comment starts with a whole sentence of the paper, turns that sentence into a block quote. */
function setOffQuotation(prose: string): string[] | undefined {
  const [, section, sentence, rest] = /^[\w (]*?ection ([\d.]+)\)?: "([A-Z].+?\.)" ?(.*)$/.exec(prose) ?? [];
  if (!sentence) return undefined;
  return [`> ${sentence} (Section ${section})`, ...(rest ? [rest] : [])];
}

function renderMistake(file: string, name: string): string {
  const mistake = listMistakes().find((each) => each.file === file && each.mutant.name === name);
  if (!mistake) throw new Error(`${name}: expected a mutant that changes ${file}`);
  const entries: GalleryEntry[] = JSON.parse(
    readGeneratedFile(`${GALLERY_FOLDERS['paxos']}/gallery.json`),
  ).mutants;
  const [violation] = entries.find((entry) => entry.name === name)!.smallest.requirements;
  if (!violation) throw new Error(`${name}: expected a mutant that violates a requirement`);
  const outcome = `The checker then finds a run of ${violation.length} steps in which ${HARM_BY_REQUIREMENT[violation.name]}.`;
  return `**The mistake \`${name}\`.** ${escapeText(mistake.mutant.breaks)} ${outcome}`;
}
