/** The search by slots runs a function in few states, and must still notice a mistake that shows in only one. */
import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import type { Any } from '../untyped.ts';
import { actor, always, choose, eventually, everyStep, system, view } from './helpers.ts';

/** Returns a design with (limit + 1) ** 2 states. */
function grid(limit: number, claim: (node: Any) => Any, steps = {}) {
  const node = actor('node', {
    state: {
      x: 0,
      y: 0,
      bad: false,
      row: { q: 1, p: 1 },
      set: new Set(['q', 'p']),
      rows: [{ q: 1, p: 1 }],
      names: ['p'],
    },
    steps: {
      right(self) {
        if (self.x < limit) self.x++;
      },
      up(self) {
        if (self.y < limit) self.y++;
      },
      ...steps,
    },
  });
  return system('grid', { actors: [node], properties: [claim(node)], fairness: { weak: ['right', 'up'] } });
}

const isRare = ({ x, y }: Any) => x === 30 && y === 23;
const isNotBad = (node: Any) => always('good', [node], ({ bad }: Any) => !bad);
const startsWithP = ({ row }: Any) => Object.keys(row)[0] === 'p';

describe('a dependence on the order in one state is refused', () => {
  const ORDER = "the result depends on the order of an object's keys";

  test.each<[string, (node: Any) => Any]>([
    ['an invariant', (node) => always('p', [node], (self: Any) => !isRare(self) || startsWithP(self))],
    [
      'everyStep',
      (node) => everyStep('p', [node], ([old]: Any, [next]: Any) => !isRare(old) || startsWithP(next)),
    ],
    [
      'everyStep with a set',
      (node) => everyStep('p', [node], ([old]: Any, [next]: Any) => !isRare(old) || [...next.set][0] === 'p'),
    ],
    [
      'liveness',
      (node) => eventually('p', [node], (self: Any) => self.x + self.y === 80 && startsWithP(self)),
    ],
    [
      'an invariant that reads more only in reverse order',
      (node) => always('p', [node], (self: Any) => startsWithP(self) || !isRare(self)),
    ],
  ])('%s', async (_, claim) => {
    await expect(check(grid(40, claim))).rejects.toThrow(ORDER);
  });

  test('a handler', async () => {
    const pick = (self: Any) => {
      if (!startsWithP(self) && isRare(self)) self.bad = true;
    };
    await expect(check(grid(40, isNotBad, { pick }))).rejects.toThrow(ORDER);
  });

  test('a handler that only lists its alternatives in another order is correct', async () => {
    const flip = ({ row }: Any) => {
      row[choose(Object.keys(row))] = 0;
    };
    expect(await check(grid(4, isNotBad, { flip }))).toMatchObject({ verdict: 'holds', distinctStates: 100 });
  });
});

describe.each([
  ['a small search', 8],
  ['a large search', 64],
])('the review of %s finds a mistake in one combination of values', (_, limit) => {
  const isAt = ({ x, y }: Any) => x === 6 && y === 5;
  const listWarnings = async (design: Any) => ((await check(design)).warnings ?? []).join('\n');

  test('a misspelt field in an invariant', async () => {
    const claim = (node: Any) =>
      always('good', [node], (self: Any) => !self.bad && !(isAt(self) && self.badd));
    expect(await listWarnings(grid(limit, claim))).toContain('reads "badd"');
  });

  test('a misspelt field of the list that a method returns', async () => {
    const count = (self: Any) => {
      if (isAt(self) && self.names.sort().size > 2) self.bad = true;
    };
    expect(await listWarnings(grid(limit, isNotBad, { count }))).toContain('reads "size"');
  });

  test('a comparison by identity in a handler', async () => {
    const find = (self: Any) => {
      if (isAt(self) && self.rows.includes(self.row)) self.bad = true;
    };
    expect(await listWarnings(grid(limit, isNotBad, { find }))).toContain('by identity');
  });

  test('a field that a handler leaves undefined', async () => {
    const copy = (self: Any) => {
      if (isAt(self)) self.row.key = undefined;
    };
    const look = (self: Any) => {
      if ('key' in self.row) self.bad = true;
    };
    expect(await listWarnings(grid(limit, isNotBad, { copy, look }))).toContain('present but undefined');
  });
});

test.each<[string, (value: number, self: Any) => unknown]>([
  ['a number', (value) => value],
  ['a record with a part of the state', (value, { row }) => ({ row, values: [value] })],
])('a view that is not JSON in one state is refused: %s', async (_, wrap) => {
  const pick = (self: Any) => wrap(self.x === 33 && self.y === 14 ? NaN : self.x, self);
  const design = grid(40, (node) => always('any', [view(node, pick)], (value) => value !== -1));
  await expect(check(design)).rejects.toThrow('not a JSON value: NaN');
});
