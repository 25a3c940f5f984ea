/** The captions of the experiments show their mistakes. */
import { expect, test } from 'vitest';
import { answer } from '../../docs/.vitepress/site/answer.ts';
import { type Experiment, experiments } from '../../docs/.vitepress/site/experiments.ts';
import type { Broken } from '../../docs/.vitepress/site/story.ts';
import { isOnBoard } from './site/reading.ts';

const all: Record<string, Experiment> = experiments;
const runs = new Map<string, Broken | undefined>();

async function runOf(name: string): Promise<Broken | undefined> {
  if (!runs.has(name)) runs.set(name, (await answer(all[name]!.broken!)).broken);
  return runs.get(name);
}

/** Returns whether a text has a correction that only repeats the step, or a part of the step. */
function repeatsStep(text: string): boolean {
  const [step = '', correction] = text.toLowerCase().split(' with every rule in place, ');
  if (correction === undefined) return false;
  // A step "proposes (1.p1, v1)" where a correction "would send accept (1.p1, v1)".
  const action = correction.replace(/^(it would send accept(ed)?|server \d|ann|bo) /, '').replace(/\.$/, '');
  return step.includes(action);
}

test.each([
  'Ann starts a try, and asks for promises. With every rule in place, Ann starts a try, and asks for promises.',
  'Server 1 promises try 1, and reports no vote. With every rule in place, server 1 reports no vote.',
  'p1 proposes (1.p1, v1). With every rule in place, it would send accept (1.p1, v1).',
])('this correction is refused: %s', (text) => {
  expect(repeatsStep(text)).toBe(true);
});

// Only a mutant has correct rules to be compared with.
test.each(Object.keys(all).filter((name) => all[name]?.broken?.mutant))(
  'no correction of %s repeats its step',
  async (name) => {
    const { notes = [], board = [] } = (await runOf(name)) ?? {};
    const corrected = board.flatMap(({ caption, remark }) => (remark ? `${caption} ${remark}` : []));
    expect([...notes.map(({ text }) => text), ...corrected].filter(repeatsStep)).toEqual([]);
    if (isOnBoard(name)) expect(corrected).toHaveLength(1);
  },
);

test.each(Object.keys(all).filter(isOnBoard))('the tries of %s are its ballots, in order', async (name) => {
  const { steps, board = [] } = (await runOf(name))!;
  const listBallots = (text: string): string[] => text.match(/\d\.p\d/g) ?? [];
  const ballots = [...new Set(steps.flatMap(({ text }) => listBallots(text)))].sort();
  const expected = steps.map(({ text, event, rule, received }) => {
    if (rule === 'crash') return [];
    // The checker's text leaves out the ballot of a promise that a proposer receives.
    const promised = received?.type === 'promise' && JSON.parse(event).message.ballot;
    const named = promised ? [`${promised.round}.${promised.proposer}`] : listBallots(text);
    return named.map((ballot) => `try ${ballots.indexOf(ballot) + 1}`);
  });
  expect(board.map(({ caption }) => caption.match(/try \d/g) ?? [])).toEqual(expected);
  const labels = board.at(-1)!.rows.map(({ label }) => label);
  expect(labels).toEqual([...new Set(labels)]);
});

test.each([
  ['shared-ballots', 'the same number as Bo’s', 'a number that nobody else can use'],
  ['ballot-reused', 'starts try 2 again', 'picks a higher one'],
  ['counted-twice', 'a duplicate of server 1’s promise', 'counts server 1 only once'],
  ['old-promises', 'promise for try 3', 'no longer counts the promise for try 1'],
  ['keeps-promise', 'votes for Ann in try 1', 'it has promised try 2'],
  ['accepted-durable', 'reports no vote', 'reports its vote for Ann in try 1'],
  ['write-first', 'before its last write', 'writes to disk before it replies'],
  ['halves', 'asks for votes', 'more than half'],
])('the board of %s names the mistake', async (name, step, correction) => {
  const mistake = (await runOf(name))?.board?.find(({ remark }) => remark);
  expect(mistake?.caption).toContain(step);
  expect(mistake?.remark).toContain(correction);
});

test('the notes name an early announcement', async () => {
  const remarks = (await runOf('announced'))?.notes.map(({ remark }) => remark);
  expect(remarks?.join(' ')).toContain('It also announces that v1 is chosen.');
});

test('a promise closes the older tries on its own server', async () => {
  const frame = (await runOf('keeps-promise'))?.board?.find(({ caption }) =>
    caption.includes('promises try 2'),
  );
  expect(frame?.cards.map(({ closedRows = [] }) => closedRows)).toEqual([['Ann’s try 1'], [], []]);
});
