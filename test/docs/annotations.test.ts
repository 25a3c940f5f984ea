import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { annotate, formatForPhones, renderComment } from '../../docs/.vitepress/build/annotations.ts';
import { findRule, listMistakes } from '../../docs/.vitepress/build/mistakes.ts';
import { root } from '../../docs/.vitepress/build/paths.ts';
import { findProofNote } from '../../docs/.vitepress/build/proof-notes.ts';
import { listAnnotatedFiles } from '../../docs/.vitepress/build/sources.ts';
import { listStateFields } from '../../docs/.vitepress/build/state-table.ts';
import { withoutHeading } from '../../docs/.vitepress/site/source.ts';
import { parseSource } from '../../scripts/pages/excerpt.ts';
import { fullLogProtocol, plainLogProtocol } from '../../scripts/proof/multi-paxos.ts';
import { paxosProtocol } from '../../scripts/proof/paxos.ts';
import { paxosRoles } from '../../spec/model/system.ts';
import { logRoles } from '../../spec/multi-paxos/model/multi-paxos.ts';
import { plainRoles } from '../../spec/multi-paxos/model/plain-multi-paxos.ts';
import { logMutants } from '../../spec/multi-paxos/mutants/index.ts';
import { mutants } from '../../spec/mutants/index.ts';

const mistakes = listMistakes();
const files = listAnnotatedFiles().map(({ path: file }) => ({ file, ...annotate(file, mistakes) }));

/** Returns the file and the first line of each section that lists the mutant. */
const findSections = (mutant: string) =>
  files.flatMap(({ file, sections }) =>
    sections
      .filter((section) => section.mistakes.some(({ name }) => name === mutant))
      .map(({ code }) => `${file}: ${code.split('\n')[0]}`),
  );

test('an annotated file has every word of its source, in order', () => {
  const toText = (html: string) => html.replace(/<\/?\w+( href=".*?")?>|&\w+;/g, ' ');
  expect(files.length).toBeGreaterThan(10);
  for (const { file, introductionHtml, imports, sections } of files) {
    const parts = [
      toText(introductionHtml),
      imports,
      ...sections.flatMap(({ proseHtml, code }) => [toText(proseHtml), code]),
    ];
    expect(parts.join(' ').match(/\w+/g), file).toEqual(readFileSync(`${root}${file}`, 'utf8').match(/\w+/g));
  }
});

test('the code for phones has the same words in short lines, and only the schemas and types are set aside', () => {
  const { sections } = annotate('spec/proposer.ts', mistakes);
  const narrow = formatForPhones('spec/proposer.ts', mistakes);
  expect(narrow.map((code) => code.match(/\w+/g))).toEqual(sections.map(({ code }) => code.match(/\w+/g)));
  expect(
    narrow.flatMap((code) => code.split('\n')).filter((line) => line.length > 48 && !/^ *\/[/*]/.test(line)),
  ).toEqual([]);
  expect(sections.filter(({ group }) => group === 'Types').map(({ code }) => code.split(' ')[2])).toEqual([
    'ProposerState',
    'Start',
    'ProposerEvent',
  ]);
});

test('every mutant of Paxos and the log is listed in some section', () => {
  const names = [...mutants, ...logMutants].map(({ name }) => name);
  expect(names.filter((name) => findSections(name).length === 0)).toEqual([]);
});

test.each([
  ['accepts-lower', 'spec/acceptor.ts: const phase2b'],
  ['own-value', 'spec/proposer.ts: const phase2a'],
  ['promise-not-durable', 'spec/acceptor.ts: export const acceptor'],
  ['half-is-a-quorum', 'spec/quorum.ts: export const QuorumSystem'],
  ['read-confirmed-by-one', 'spec/multi-paxos/full/reads.ts: export const readIndex'],
  ['older-snapshot-installed', 'spec/multi-paxos/full/snapshots.ts: export const install'],
])('%s is listed only at the code that it changes', (mutant, section) => {
  expect(findSections(mutant)).toEqual([expect.stringContaining(section)]);
});

const roles = [
  ...(['acceptor', 'proposer', 'learner'] as const).map((name) => ({
    file: `spec/${name}.ts`,
    role: paxosRoles[name],
  })),
  ...Object.entries(plainRoles).map(([name, role]) => ({ file: `spec/multi-paxos/plain/${name}.ts`, role })),
  ...(['acceptor', 'leader', 'replica', 'client'] as const).map((name) => ({
    file: `spec/multi-paxos/full/${name}.ts`,
    role: logRoles[name],
  })),
];

test.each(roles)('$file has a table of its state, and a section for each rule', ({ file, role }) => {
  const fields = listStateFields(file);
  const listNames = (some: typeof fields) => some.map(({ name }) => name).sort();
  expect(listNames(fields)).toEqual(Object.keys(role.initial).sort());
  expect(listNames(fields.filter(({ isDurable }) => isDurable))).toEqual(
    Object.keys(role.durable.shape).sort(),
  );
  for (const rule of Object.keys(role.rules)) {
    const declaration = findRule(parseSource(file), rule);
    const { sections } = files.find((annotated) => annotated.file === declaration.file)!;
    expect(sections.find(({ name }) => name === declaration.name)?.group, rule).toBe('Rules');
  }
});

test('no section repeats its phase below its heading', () => {
  const phases = files.flatMap(({ sections }) => sections.filter(({ name }) => /^phase\d/.test(name)));
  const texts = phases.map(({ name, proseHtml }) => withoutHeading(proseHtml, name));
  expect(texts).toHaveLength(12);
  expect(texts[0]).toMatch(/^<p>Section 2\.2: <q>If an acceptor/);
  expect(texts.filter((text) => !/^<p>(?!Phase)(<q>)?[A-Z]/.test(text))).toEqual([]);
});

test('no two headings of a file have the same name', () => {
  for (const { file, sections } of files) {
    const names = sections.map(({ name }) => name);
    expect(names, file).toEqual([...new Set(names)]);
  }
});

test('exactly the files with the rules of a proved role say that they are proved', () => {
  const provedRoles = [paxosProtocol, plainLogProtocol, fullLogProtocol].flatMap(
    (protocol) => protocol.roles,
  );
  const proved = roles
    .filter(({ file }) => provedRoles.some((role) => role.file === file))
    .flatMap(({ file, role }) =>
      Object.keys(role.rules).map((rule) => findRule(parseSource(file), rule).file),
    );
  const claimed = files
    .map(({ file }) => file)
    .filter((file) => findProofNote(file).status === 'Proved safe');
  expect(new Set(claimed)).toEqual(new Set(proved));
});

test('a comment becomes paragraphs with quotations and code, and its text stays text', () => {
  expect(renderComment('/**\n * A *rule*: "one\n * two".\n *\n * `a<b` & <i>\n */')).toBe(
    '<p>A <em>rule</em>: <q>one two</q>.</p><p><code>a&lt;b</code> &amp; &lt;i></p>',
  );
});
