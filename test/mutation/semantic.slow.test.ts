/** Edits that a good engineer might make: each harmful edit breaks the lemma that is recorded with it. */
import { describe, expect, test } from 'vitest';
import { randomStatements } from '../../src/suite/random-statements.ts';
import { budget, everyNth } from '../budget.ts';
import { findBrokenLemma, findBrokenLemmaInRaftScripts, findBrokenLemmaInRandomRuns } from './lemmas.ts';
import { applySemanticEdit, semanticEdits } from './semantic.ts';
import { applyChanges, type LogRole, type RuleEdit, type SemanticEdit } from './semantic-edit.ts';
import { largeEdits } from './semantic-large.ts';
import { lockEdits } from './semantic-locks.ts';
import { onceEscapedEdits, raftEdits } from './semantic-raft.ts';
import { largeRaftEdits } from './semantic-raft-large.ts';

const isHarmful = ({ outcome }: RuleEdit) => 'breaks' in outcome;
const isHarmless = (edit: RuleEdit) => !isHarmful(edit);
const recordedLemmas = ({ outcome }: RuleEdit) => ('breaks' in outcome ? [outcome.breaks] : []);

/** The first lemma that each of these roles breaks after an edit of the log. */
async function findBrokenLogLemmas(edit: SemanticEdit, roles: readonly LogRole[]): Promise<string[]> {
  const checks = roles.map((role) => (role === 'acceptor' ? 'logAcceptor' : role));
  const results = await Array.fromAsync(checks, (check) =>
    findBrokenLemmaInRandomRuns(applySemanticEdit(edit), [check]),
  );
  return results.flatMap((broken) => broken?.lemma ?? []);
}

async function findBrokenLemmas({ name, file, changes }: RuleEdit): Promise<string[]> {
  const broken = await findBrokenLemma(applyChanges(name, file, changes));
  return broken ? [broken.lemma] : [];
}

test('every edit still applies to the sources, and changes them', () => {
  const ruleEdits = [...onceEscapedEdits, ...raftEdits, ...largeRaftEdits, ...lockEdits];
  const edits = [
    ...semanticEdits.map(applySemanticEdit),
    ...[...ruleEdits, ...largeEdits].map(({ name, file, changes }) => applyChanges(name, file, changes)),
  ];
  const unchanged = edits.filter(({ file, text }) => text === applyChanges('nothing', file, []).text);
  expect(unchanged).toEqual([]);
  expect(ruleEdits.filter(isHarmful).length).toBeGreaterThanOrEqual(25);
});

describe('an edit of the log', () => {
  test.each(everyNth(semanticEdits.filter(isHarmful), 14))('$name breaks $outcome.breaks', async (edit) => {
    expect(await findBrokenLogLemmas(edit, [edit.role])).toEqual(recordedLemmas(edit));
  });

  test.each(everyNth(semanticEdits.filter(isHarmless), 14))('$name breaks nothing', async (edit) => {
    expect(await findBrokenLogLemmas(edit, ['acceptor', 'leader', 'replica'])).toEqual([]);
  });
});

describe('an edit whose harm needs large inputs', () => {
  test.each(everyNth(largeEdits, 3))(
    '$name breaks a lemma of $check',
    async ({ name, file, changes, check }) => {
      const broken = await findBrokenLemmaInRandomRuns(applyChanges(name, file, changes), [check]);
      expect(Object.keys(randomStatements[check].check.lemmas)).toContain(broken?.lemma);
    },
  );
});

describe('an edit of Raft or of the locks', () => {
  const harmful = [
    ...onceEscapedEdits,
    ...everyNth(raftEdits.filter(isHarmful), 5),
    ...everyNth(lockEdits.filter(isHarmful), 2),
  ];
  test.each(harmful)('$name breaks $outcome.breaks', async (edit) => {
    expect(await findBrokenLemmas(edit)).toEqual(recordedLemmas(edit));
  });

  test.each(everyNth(largeRaftEdits, 3))('$name breaks $outcome.breaks in a scripted run', (edit) => {
    const broken = findBrokenLemmaInRaftScripts(applyChanges(edit.name, edit.file, edit.changes));
    expect([broken?.lemma]).toEqual(recordedLemmas(edit));
  });

  const harmless = [
    ...lockEdits.filter(isHarmless),
    ...budget({ ci: [], night: raftEdits.filter(isHarmless) }),
  ];
  test.each(harmless)('$name breaks nothing', async (edit) => {
    expect(await findBrokenLemmas(edit)).toEqual([]);
  });
});
