/** The annotated specification, as plain Markdown. */
import { expect, test } from 'vitest';
import { readGeneratedFile } from '../../scripts/generated.ts';
import { listParts } from '../../scripts/pages/parts.ts';
import { renderRule } from '../../scripts/pages/rules.ts';
import { paxos } from '../../spec/index.ts';

const PAGE = 'docs/reading/specification.md';
const parts = listParts(readGeneratedFile(PAGE));

test.each(['phase1a', 'phase1b', 'phase2a', 'phase2b', 'learn'])(
  '%s has its sentence of the paper, then its code, and then a mistake',
  (rule) => {
    const { content } = parts.find(({ argument }) => argument.split(' ')[1] === rule)!;
    expect(content).toMatch(
      new RegExp(
        `^> .+ \\(Section 2\\.\\d\\)\n.*\nconst ${rule}: .*\nWith (this|each of these) mistakes?, (two|a value).* \\(\\d acceptors, \\d+ steps\\)`,
        's',
      ),
    );
  },
);

test.each(['validity', 'agreement', 'learnedIsChosen'])(
  'the invariant %s has the sentence that a check reports, and then its predicate',
  (name) => {
    const { content } = parts.find(({ argument }) => argument.split(' ')[1] === name)!;
    const { statement } = paxos({}).properties.find(
      (each) => each.name.replaceAll('-', '') === name.toLowerCase(),
    )!;
    expect(content).toContain(`> ${statement} (Section 2.1)`);
    expect(content).toContain(`const ${name} = `);
  },
);

test.each([
  ['own-value', 'expected a mutant that changes spec/acceptor.ts'],
  ['promises-again', 'expected a mutant that violates a requirement'],
])('%s is refused as a mistake of the acceptor', (mutant, message) => {
  expect(() => renderRule(PAGE, 'spec/acceptor.ts', 'phase1b', [mutant])).toThrow(message);
});

test("the README's first screen links to the specification, the three roles and the one-file checker", () => {
  const [opening] = readGeneratedFile('README.md').split('\n## ');
  const files = [PAGE, 'spec/acceptor.ts', 'spec/proposer.ts', 'spec/learner.ts'];
  for (const target of [...files, `${PAGE}#the-three-invariants`, 'examples/check.ts'])
    expect(opening).toContain(`](${target})`);
});
