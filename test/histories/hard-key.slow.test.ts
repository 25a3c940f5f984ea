import { expect, test } from 'vitest';
import { checkHistory } from '../../src/histories/check.ts';
import { readHistory } from '../../src/histories/read.ts';
import { temporaryFile } from '../cli/run.ts';

const invoke = (client: unknown, command: object) => JSON.stringify({ type: 'invoke', client, command });
const answer = (client: unknown, reply: object) => JSON.stringify({ type: 'return', client, reply });

test('reports a violation on one key even if another key is too hard to check', async () => {
  // This is a subset-sum problem, which is hard for the search.
  const burst = Array.from({ length: 30 }, (_, at) => at);
  const hard = [
    ...burst.map((at) => invoke(at, { op: 'increment', key: 'a', by: 2 * 3 ** at })),
    invoke('r', { op: 'get', key: 'a' }),
    answer('r', { value: 1 }),
  ];
  const wrong = [invoke('s', { op: 'get', key: 'b' }), answer('s', { value: 2 })];
  const history = await readHistory(temporaryFile('history', [...hard, ...wrong].join('\n')));
  // The search must give up by itself, within its default budget.
  const { configurations, violation } = checkHistory(history);
  expect(violation).toMatchObject({ line: hard.length + 2, keys: ['b'], shortest: false });
  expect(configurations).toBeLessThan(200_000);
});
