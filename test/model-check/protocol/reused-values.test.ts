/** The checker reuses copies and results to save time. Nothing that a system does may expose that. */

import { describe, expect, test } from 'vitest';
import { searchSystem } from '../../../model-check/internal.ts';
import type { Any, AnyActor, AnyFact, GatherHandler, Holds } from '../untyped.ts';
import { actor, always, checkAll, range, system } from './helpers.ts';

describe('gather with more messages than are tried in every order', () => {
  /** One step sends six votes, so the handler sees each smaller set only as a subset. */
  function election(state: object, handle: GatherHandler, holds: Holds = () => true) {
    const voter = actor('voter', {
      state: {},
      steps: {
        vote(_, send) {
          for (const id of range(6)) send('box', { type: 'vote', id, marks: [] });
        },
      },
    });
    const box = actor('box', { state, gather: { vote: { from: [['voter']], handle } } });
    return system('election', { actors: [voter, box], properties: [always('safe', [box], holds)] });
  }

  test('reaches the result of every subset', async () => {
    const report = await checkAll(
      election({ ids: [] }, (self, votes) => {
        if (self.ids.length === 0) self.ids = votes.map(({ id }) => id).sort();
      }),
    );
    expect(report.distinctStates).toBe(1 + 2 ** 6);
  });

  test('passes unchanged messages to a handler that has modified them before', async () => {
    const design = election(
      { sawMark: false },
      (self, votes) => {
        self.sawMark ||= votes.some(({ marks }) => marks.length > 0);
        votes[0].marks.push('seen');
      },
      (self) => !self.sawMark,
    );
    expect((await searchSystem(design)).verdict).toBe('holds');
  });

  test('keeps a stored message apart from the message that a later call modifies', async () => {
    const design = election(
      { first: null },
      (self, votes) => {
        if (votes.length === 1) self.first ??= votes[0];
        else votes[0].marks.push('seen');
      },
      (self) => !self.first?.marks.length,
    );
    expect(await searchSystem(design)).toMatchObject({ verdict: 'holds', distinctStates: 8 });
  });

  test('refuses a handler that is impure on one subset only, also in a second check', async () => {
    let isPure = true;
    let callCount = 0;
    const design = election({ isDone: false }, (self, votes) => {
      if (votes.length === 1 && votes[0].id === 3 && !isPure && callCount++ > 0) self.isDone = true;
    });
    expect((await searchSystem(design)).verdict).toBe('holds');
    isPure = false;
    await expect(searchSystem(design)).rejects.toThrow(/must be pure|must give the same result/);
  });
});

test('a system may write all its responses into one object', async () => {
  const shared = { n: 0 };
  const write = (n: number) => Object.assign(shared, { n });
  const fact: AnyFact = {
    name: 'counts',
    of: ['a', 'b'],
    view: ({ state }) => write(state.n),
    combine: (views) => views,
  };
  const report = await checkAll({
    name: 'shared buffer',
    covers: [],
    actors: [
      {
        name: 'a',
        role: 'a',
        initial: { n: 0 },
        internal: ({ n }) => (n < 3 ? [{ type: 'count' }] : []),
        transition: ({ n }) => ({ rule: 'count', state: write(n + 1), send: [] }),
      },
      { name: 'b', role: 'b', initial: { n: 0 } } as AnyActor,
    ],
    actions: [{ name: 'add', of: ['b'], next: ([{ n }]) => (n < 4 ? [[write(n + 2)]] : []) }],
    properties: [
      {
        name: 'small',
        kind: 'requirement',
        statement: 'the sum is below 7',
        clauses: [{ facts: [fact], check: ([a, b]: Any) => (a.n + b.n < 7 ? undefined : 'too large') }],
      },
    ],
  });
  expect(report).toMatchObject({ distinctStates: 12, counterexample: { length: 5 } });
});
