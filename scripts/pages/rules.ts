/** Renders a rule as plain Markdown: the paper's sentence, the code, and the mistakes. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listMistakes, listPlainLogMistakes } from '../../docs/.vitepress/build/mistakes.ts';
import { withoutHeading } from '../../docs/.vitepress/site/source.ts';
import { formatCount } from '../../src/support/words.ts';
import { GALLERY_FOLDERS, type GalleryEntry, type GalleryResult } from '../gallery-entry.ts';
import { readGeneratedFile } from '../generated.ts';
import { escapeText, fence, linkFrom } from '../markdown.ts';
import { excerpt } from './excerpt.ts';

const STALL = 'the log can stall';

/** The harm of a mistake is that of the first violated requirement that has an entry here. */
const HARM_BY_REQUIREMENT: Readonly<Record<string, string>> = {
  validity: 'a value can be chosen that nobody proposed',
  agreement: 'two different values can be chosen',
  'learned-is-chosen': 'a value can be learned that is not chosen',
  'in-order': 'a replica can reach a wrong state',
  'at-most-once': 'a command can take effect twice',
  'one-reply': 'a client can get a wrong reply',
  'within-window': 'two different values can be chosen if the acceptors change',
  'above-refusal': 'an election can take many more ballots',
  'refusal-justified': 'a leader can be deposed without a rival',
  'quorum-elects': STALL,
  'reports-proposed': 'a new leader needs more round trips before it takes commands',
  'decisions-known': STALL,
  'decisions-announced': STALL,
  recovers: STALL,
};

/** @throws Error if a mutant does not apply to the file, or is harmless */
export function renderRule(
  page: string,
  file: string,
  declaration: string,
  mutantNames: readonly string[],
): string {
  const [, comment, code] = /^\/\*\*(.*?)\*\/\n(.*)$/s.exec(excerpt(file, [declaration])) ?? [];
  if (!comment || !code) throw new Error(`${file}: ${declaration}: expected a doc comment`);
  const prose = withoutHeading(unwrap(comment), declaration);
  const linked = prose.replace(
    /[\w./-]+\.md\b/g,
    (path) => `[${path}](${linkFrom(page, posix.join(file, '..', path))})`,
  );
  return [
    ...(setOffQuotation(linked) ?? [`**\`${declaration}\`.** ${linked}`]),
    `[${file}](${linkFrom(page, file)})`,
    fence('ts', code),
    ...renderMistakes(file, mutantNames),
  ].join('\n\n');
}

/** Joins the lines of each paragraph and of each list item in the body of a doc comment. */
function unwrap(comment: string): string {
  const text = comment.replace(/\n *\* */g, '\n').trim();
  return text.replace(/(?<!\n)\n(?!\n|- )/g, ' ');
}

/** If a comment starts with a whole sentence of the paper, turns that sentence into a block quote. */
function setOffQuotation(prose: string): string[] | undefined {
  const [, section, sentence, rest] = /^[\w (]*?ection ([\d.]+)\)?: "([A-Z].+?\.)" ?(.*)$/s.exec(prose) ?? [];
  if (!sentence) return undefined;
  return [`> ${sentence} (Section ${section})`, ...(rest ? [rest] : [])];
}

/** Gives no length of a run, because the gallery has recorded its runs with the full log. */
function describeLogMistake(file: string, name: string): { harm: string; item: string } {
  // A mistake in applying commands is listed at the replica, which calls the state machine.
  const roleFile = file.replace('state-machine.ts', 'plain/replica.ts');
  const mistake = listPlainLogMistakes().find((each) => each.file === roleFile && each.mutant.name === name);
  if (!mistake) throw new Error(`${name}: expected a mutant that applies to ${file}`);
  return {
    harm: findHarm(name, readGalleryEntry('multi-paxos', name).smallest.requirements),
    item: `**\`${name}\`**. ${escapeText(mistake.mutant.breaks)}`,
  };
}

function readGalleryEntry(system: string, name: string): GalleryEntry {
  const entries: GalleryEntry[] = JSON.parse(
    readGeneratedFile(`${GALLERY_FOLDERS[system]}/gallery.json`),
  ).mutants;
  return entries.find((entry) => entry.name === name)!;
}

function findHarm(mutant: string, requirements: GalleryResult['requirements']): string {
  const harm = requirements.map(({ name }) => HARM_BY_REQUIREMENT[name]).find(Boolean);
  if (!harm) throw new Error(`${mutant}: expected a violation that HARM_BY_REQUIREMENT lists`);
  return harm;
}

/** Lists the mistakes under the harm that they do. */
function renderMistakes(file: string, names: readonly string[]): string[] {
  const describe = file.startsWith('spec/multi-paxos/') ? describeLogMistake : describeMistake;
  const mistakes = names.map((name) => describe(file, name));
  return [...Map.groupBy(mistakes, ({ harm }) => harm)].flatMap(([harm, group]) => [
    `With ${group.length === 1 ? 'this mistake' : 'each of these mistakes'}, ${harm}:`,
    group.map(({ item }) => `- ${item}`).join('\n'),
  ]);
}

function describeMistake(file: string, name: string): { harm: string; item: string } {
  const mistake = listMistakes().find((each) => each.file === file && each.mutant.name === name);
  if (!mistake) throw new Error(`${name}: expected a mutant that changes ${file}`);
  const { configuration, requirements } = selectResult(readGalleryEntry('paxos', name));
  const [violation] = requirements;
  if (!violation) throw new Error(`${name}: expected a mutant that violates a requirement`);
  const size = `${formatCount(Number(configuration['acceptors']), 'acceptor')}, ${violation.length} steps`;
  return {
    harm: findHarm(name, requirements),
    item: `**\`${name}\`** (${size}). ${escapeText(mistake.mutant.breaks)}`,
  };
}

/**
 * Prefers a cluster of three or more acceptors. Its other bounds must be those of the smallest configuration, so that
 * `--mutant` and `--acceptors` are enough to repeat the result.
 */
function selectResult({ smallest, also }: GalleryEntry): GalleryResult {
  const isSuitable = ({ configuration, requirements }: GalleryResult) => {
    const acceptors = Number(configuration['acceptors']);
    const hasSameBounds = isDeepStrictEqual(configuration, { ...smallest.configuration, acceptors });
    return acceptors >= 3 && hasSameBounds && requirements.length > 0;
  };
  return [smallest, ...also].find(isSuitable) ?? smallest;
}
