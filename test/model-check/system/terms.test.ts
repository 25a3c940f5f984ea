/** What a system is allowed to do, and how often its functions are called. */

import { describe, expect, test } from 'vitest';
import { check } from '../../../model-check/check.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { canonical } from '../../../model-check/json/canonical.ts';
import { message, systemOf } from './pair.ts';

describe('a system under the checker’s contract', () => {
  test('has no unknown field or method', async () => {
    const own = { ...systemOf({}), rules: [] };
    expect(await check(own, { strict: false })).toMatchObject({ verdict: 'holds' });
    await expect(check({ ...own, limit: 3 } as typeof own)).rejects.toThrow('unknown field "limit"');
    await expect(check({ ...own, toText() {} } as typeof own)).rejects.toThrow('unknown field "toText"');
  });

  test('may return the same mutated object from every call', async () => {
    const state = { n: 0 };
    const system = systemOf({
      internal: (at) => ((at as typeof state).n < 3 ? [{ type: 'go' }] : []),
      transition: (at) => {
        state.n = (at as typeof state).n + 1;
        return { rule: 'go', state, send: [] };
      },
    });
    expect(await searchSystem(system)).toMatchObject({ verdict: 'holds', distinctStates: 4 });
  });

  test('may use all of JSON', async () => {
    const states = [0, 'text', null, true, [1, [2]], { a: { b: [] } }, -1.5, Object.create(null) as object];
    for (const initial of states) {
      const report = await searchSystem(systemOf({ initial }));
      expect(report).toMatchObject({ verdict: 'holds', distinctStates: 1, questions: 1 });
    }
  });

  test('may declare a property as not applicable', async () => {
    const silent = { name: 'p', kind: 'lemma', statement: 's', notApplicable: 'needs three' } as const;
    const report = await searchSystem(systemOf({}, { properties: [silent] }));
    expect(report.properties).toMatchObject([{ verdict: 'holds', notApplicable: 'needs three' }]);
  });

  test('gets each call once, and all of them again at the end', async () => {
    const asked: string[] = [];
    const system = systemOf({
      internal: (state) => ((state as { n: number }).n < 3 ? [{ type: 'go' }, { type: 'back' }] : []),
      transition: (state, event) => {
        asked.push(canonical([state, event]));
        const n = (state as { n: number }).n;
        const go = (event as { type: string }).type === 'go';
        return {
          rule: 'count',
          state: { n: go ? n + 1 : 0 },
          send: go && n === 1 ? [message, { ...message, to: ['ann'] }] : [],
        };
      },
    });
    const report = await searchSystem(system);
    const { size } = new Set(asked);
    expect(new Set(asked.slice(0, size)).size).toBe(size);
    expect(asked.slice(size, 2 * size)).toEqual(asked.slice(0, size).reverse());
    // One more call delivers the message to bob.
    expect(report.questions).toBe(size + 1);
    expect(report.distinctStates).toBe(6);
  });

  test('cannot mutate the contents of a shallowly frozen state', async () => {
    const initial = Object.freeze({ list: [] as number[] });
    const system = systemOf({
      initial,
      internal: () => [{ type: 'go' }],
      transition: (state) => {
        (state as { list: number[] }).list.push(1);
        return { rule: 'push', state, send: [] };
      },
    });
    await expect(searchSystem(system)).rejects.toThrow(/^ann throws on .*not extensible/);
  });
});
