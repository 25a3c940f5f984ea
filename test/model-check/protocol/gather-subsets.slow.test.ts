/** `gather` against a search that tries every sequence of distinct messages itself. */
import { expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import type { GatherHandler } from '../untyped.ts';
import { actor, always, checkAll, createPicker, hashOf, lengthsOf, range, system } from './helpers.ts';

const NAMES = ['a', 'b', 'c'];
const VALUE_COUNT = 8;

type Vote = { from: string; vote: number };
type Case = ReturnType<typeof createCase>;

function createCase(seed: number) {
  const pick = createPicker(seed);
  const isOrderSensitive = pick([true, false]);
  const rarity = pick([2, 4, 8]);
  return {
    // The votes of each sender, in the order in which it sends them.
    scripts: [2, 1, 1].map((length) => range(length).map(() => pick([0, 1, 2]))),
    groups: pick([
      [NAMES],
      [
        ['a', 'b'],
        ['b', 'c'],
      ],
      [['a'], ['b', 'c']],
      [['a', 'c']],
    ]),
    nextValue(value: number, votes: readonly Vote[]) {
      const texts = votes.map(({ from, vote }) => `${from}${vote}`);
      const hash = hashOf(seed, value, isOrderSensitive ? texts : texts.sort());
      return hash % rarity === 0 ? (hash >>> 8) % VALUE_COUNT : value;
    },
  };
}

async function exploreByGather({ scripts, groups, nextValue }: Case) {
  const senders = NAMES.map((name, index) =>
    actor(name, {
      state: { sent: 0 },
      steps: {
        vote(self, send) {
          if (self.sent < scripts[index]!.length)
            send('box', { type: 'vote', vote: scripts[index]![self.sent++] });
        },
      },
    }),
  );
  const handle: GatherHandler = (self, votes) => (self.value = nextValue(self.value, votes));
  const box = actor('box', { state: { value: 0 }, gather: { vote: { from: groups, handle } } });
  const properties = range(VALUE_COUNT).map((value) =>
    always(`${value}`, [box], (self) => self.value !== value),
  );
  const report = await checkAll(system('votes', { actors: [...senders, box], properties }));
  return { states: report.distinctStates, depths: lengthsOf(report) };
}

/** Returns every non-empty sequence of distinct items. */
const listSequences = (items: Vote[]): Vote[][] =>
  items.flatMap((item, index) =>
    [[], ...listSequences(items.toSpliced(index, 1))].map((rest) => [item, ...rest]),
  );

function exploreByBruteForce({ scripts, groups, nextValue }: Case, listInputs = listSequences) {
  const queue = new Map();
  const depths: Record<number, number> = {};
  const visit = (counts: number[], value: number, depth: number) => {
    if (!queue.has(`${counts} ${value}`)) queue.set(`${counts} ${value}`, { counts, value, depth });
    depths[value] ??= depth;
  };
  visit([0, 0, 0], 0, 0);
  for (const { counts, value, depth } of queue.values()) {
    for (const [index, count] of counts.entries())
      if (count < scripts[index]!.length) visit(counts.with(index, count + 1), value, depth + 1);
    const sent = NAMES.flatMap((from, index) =>
      [...new Set(scripts[index]!.slice(0, counts[index]))].map((vote) => ({ from, vote })),
    );
    for (const group of groups)
      for (const votes of listInputs(sent.filter(({ from }) => group.includes(from))))
        visit(counts, nextValue(value, votes), depth + 1);
  }
  return { states: queue.size, depths };
}

test('gather reaches the states of every subset in every order', async () => {
  // The planted fault: no message is ever late or lost.
  const allAtOnce = (items: Vote[]) => (items.length === 0 ? [] : [items]);
  let detections = 0;
  for (const seed of range(budget({ ci: 25, night: 400 }))) {
    const sample = createCase(seed);
    const actual = await exploreByGather(sample);
    expect(actual, `seed ${seed}`).toEqual(exploreByBruteForce(sample));
    if (exploreByBruteForce(sample, allAtOnce).states !== actual.states) detections++;
  }
  expect(detections).toBeGreaterThan(0);
});
