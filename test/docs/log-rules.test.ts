/** The annotated log, as plain Markdown. */
import { expect, test } from 'vitest';
import { findRule, listPlainLogMistakes } from '../../docs/.vitepress/build/mistakes.ts';
import { readGeneratedFile } from '../../scripts/generated.ts';
import { parseSource } from '../../scripts/pages/excerpt.ts';
import { listParts } from '../../scripts/pages/parts.ts';
import { renderRule } from '../../scripts/pages/rules.ts';
import { client } from '../../spec/multi-paxos/full/client.ts';
import * as invariants from '../../spec/multi-paxos/model/invariants.ts';
import { plainMultiPaxos, plainRoles } from '../../spec/multi-paxos/model/plain-multi-paxos.ts';

const PAGE = 'docs/reading/log-specification.md';
const page = readGeneratedFile(PAGE);

const findPart = (file: string, name: string) =>
  listParts(page).find(({ argument }) => `${argument} `.startsWith(`${file} ${name} `))?.content;

const rules = Object.entries({ ...plainRoles, client }).flatMap(([name, role]) => {
  const source = parseSource(`spec/multi-paxos/${role === client ? 'full' : 'plain'}/${name}.ts`);
  return Object.keys(role.rules).map((rule) => findRule(source, rule));
});

test.each(rules)(
  '$name of $file stands under the paper, or says what the paper leaves open',
  ({ file, name }) => {
    const [prose, code] = findPart(file, name)?.split('```') ?? [];
    expect(prose).toMatch(/section \d|The paper leaves open/i);
    expect(code).toMatch(new RegExp(`^(export )?const ${name}: `, 'm'));
  },
);

test('each mistake of the plain log is listed once', () => {
  const names = new Set(listPlainLogMistakes().map(({ mutant }) => mutant.name));
  expect(page.match(/(?<=^- \*\*`)[\w-]+/gm)?.sort()).toEqual([...names].sort());
});

test.each(['truncated-as-new', 'gap-applied'])(
  '%s is refused as a mistake of the plain acceptor',
  (mutant) => {
    expect(() => renderRule(PAGE, 'spec/multi-paxos/plain/acceptor.ts', 'phase1b', [mutant])).toThrow(
      'expected a mutant that applies to spec/multi-paxos/plain/acceptor.ts',
    );
  },
);

test.each(Object.keys(invariants))('%s has the sentence that a check reports', (name) => {
  const { statement, notApplicable } = plainMultiPaxos({
    acceptors: 1,
    replicas: 2,
    slots: 2,
  }).properties.find((each) => `check${each.name.replaceAll('-', '')}` === name.toLowerCase())!;
  expect(notApplicable).toBeUndefined();
  expect(findPart('spec/multi-paxos/model/invariants.ts', name)).toContain(statement);
});

test('a quoted comment keeps its paragraphs and its list', () => {
  const text = renderRule(PAGE, 'spec/multi-paxos/full/client.ts', 'invoke', []);
  expect(text).toMatch(/\.\n\n.+:\n\n- .+\.\n- .+\.\n\n/);
});

test('the page of the full log quotes each rule that reads and snapshots add', () => {
  const quoted = listParts(readGeneratedFile('docs/reading/full-log.md')).map(
    ({ argument }) => argument.split(' ')[1],
  );
  const ofReads = ['read', 'mayRead', 'confirm', 'readIndex', 'answer'];
  const ofSnapshots = ['truncate', 'forget', 'install', 'firstUntruncatedSlot', 'isPhase1Complete'];
  expect(quoted).toEqual(expect.arrayContaining([...ofReads, ...ofSnapshots]));
});
