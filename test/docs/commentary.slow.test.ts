/** The bar and the notes of runs that the checker finds, and what the reading says about such runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { answer } from '../../docs/.vitepress/site/answer.ts';
import { experiments } from '../../docs/.vitepress/site/experiments.ts';
import { presets } from '../../docs/.vitepress/site/presets.ts';
import { systemOf } from '../../docs/.vitepress/site/question.ts';
import { root } from '../cli/run.ts';

const run = async (name: 'own-value' | 'believes-one' | 'ballot-reused' | 'gaps' | 'truncated') =>
  (await answer(experiments[name].broken!)).broken!;
const page = (name: string) => readFileSync(join(root, `docs/reading/${name}.md`), 'utf8');

test('the notes mark the faulty step, the first chosen value and the violation', async () => {
  const { notes, steps, bars } = await run('own-value');
  expect(notes.map(({ text }) => text)).toEqual([
    'p2 proposes (1.p2, v2). With every rule in place, it would send accept (1.p2, v1).',
    'a2 accepts (1.p2, v2). v2 is chosen.',
    'a3 accepts (1.p1, v1). (1.p1, v1) and (1.p2, v2) are both chosen.',
  ]);
  expect(notes.map(({ number }) => bars[number - 1]?.tone)).toEqual(['open', 'chosen', 'broken']);
  expect([steps[0]?.label, steps.at(-1)?.label]).toEqual(['1.p1', 'v1']);
});

test("the board tells the checker's run with Ann and Bo, and marks the faulty step", async () => {
  const { board = [], steps } = await run('own-value');
  expect(board).toHaveLength(steps.length);
  expect(board.filter(({ remark }) => remark).map(({ caption, remark }) => `${caption} ${remark}`)).toEqual([
    'Bo gets server 2’s promise for try 2, and asks for votes for Bo. With every rule in place, Bo backs the latest vote reported, which is for Ann.',
  ]);
  expect(board.at(-1)?.rows.map(({ votes }) => votes.join())).toEqual([',Ann,Ann', 'Bo,Bo,']);
});

test.each([...page('index').matchAll(/<TryIt name="(.+)" board/g)].map(([, name]) => name as 'own-value'))(
  'the board of %s agrees with the checker on what is chosen after each step',
  async (name) => {
    const { board = [], bars } = await run(name);
    expect(board.map(({ bar }) => bar.tone)).toEqual(bars.map(({ tone }) => tone));
    expect(JSON.stringify(board.map(({ caption, remark }) => [caption, remark]))).not.toMatch(/\b[pva]\d/);
  },
);

test('the notes blame the faulty acceptor, and not a correct replica that sends two messages', async () => {
  const { notes } = await run('truncated');
  expect(notes.find(({ remark }) => remark.includes('With every rule'))?.text).toMatch(/^a1 promises/);
});

test('a stale read of Multi-Paxos is told in sentences, and its notation is explained', async () => {
  const { steps, notes, legend } = (await answer({ system: 'multi-paxos', mutant: 'read-at-any-replica' }))
    .broken!;
  expect(steps.map(({ text }) => text)).toContain(
    "leader p1 receives c1's command x (logged as c1:1:x) and proposes (1.p1, c1:1:x) in slot 1 (Phase 2a)",
  );
  expect(notes.at(-1)?.text).toContain(
    `c2's read returns "" (empty), but to agree with the earlier replies it must return "x".`,
  );
  expect(legend).toContain('The value c1:1:x is request 1 of client c1: the command x.');
});

test('the bar says "believes" when a learner learns a value that is not chosen', async () => {
  expect((await run('believes-one')).bars.at(-1)?.knowledge).toBe('l1 believes v1');
});

test.each(['consensus', 'voting', 'replicated-log', 'docs/reading/first-come.ts'])(
  'the bar of %s names the chosen value',
  async (system) => {
    const { broken } = await answer({ system, goal: systemOf({ system }).system.coverageGoals![0]!.name });
    expect(broken?.bars.at(-1)?.fact).toMatch(/^(v1 is|c1:1:x in slot 1 and c2:1:y in slot 2 are) chosen$/);
  },
);

test('each explorer preset reaches its coverage goal, and the bar says who knows the result', async () => {
  const ends: Record<string, string> = {};
  for (const [name, { check: question, goal }] of Object.entries(presets)) {
    const { steps, bars } = (await answer({ ...question, goal: goal! })).broken!;
    expect(bars.length).toBe(steps.length);
    ends[name] = `${bars.at(-1)?.fact} | ${bars.at(-1)?.knowledge}`;
  }
  expect(ends).toMatchObject({
    'Chosen, not learned': 'v1 is chosen | l1 does not know yet',
    'Normal case': 'v1 is chosen | l1 knows',
    'Raft commits': 'x@1 at index 1 is applied | s1 knows, s2 does not know yet, s3 does not know yet',
  });
});

test('the tutorial names the same ballot and slots as its counterexamples', async () => {
  expect((await run('ballot-reused')).facts).toMatch(/^\((\S+), v1\) and \(\1, v2\)/);
  expect(page('index')).toContain('One ballot then has two values');
  const { steps } = (await answer(experiments.twice.broken!)).broken!;
  const duplicate = steps.find(({ event }, index) => event === steps[index - 1]?.event);
  expect(page('log')).toContain(`In step ${duplicate?.number}, the leader receives a duplicate`);
  const [applied, missing] = (await run('gaps')).facts.match(/slot \d/g) ?? [];
  expect(page('log')).toContain(`applies ${applied} before ${missing}`);
});
