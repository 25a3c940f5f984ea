/** Checks ITF output against an independent schema, written from Apalache's ADR-015 with Effect's Schema. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as S from 'effect/Schema';
import { describe, expect, test } from 'vitest';
import { toItfValue } from '../../src/runs/itf.ts';
import { folderForAll, synod, temporaryFile } from '../cli/run.ts';

const folder = folderForAll();

type Itf = string | boolean | readonly Itf[] | { readonly [key: string]: Itf };
const Value: S.Codec<Itf> = S.suspend(() =>
  S.Union([S.String, S.Boolean, S.Array(Value), BigInteger, ASet, ATuple, AMap, ARecord]),
);
const BigInteger = S.Struct({ '#bigint': S.String.check(S.isPattern(/^-?\d+$/)) });
const ASet = S.Struct({ '#set': S.Array(Value) });
const ATuple = S.Struct({ '#tup': S.Array(Value) });
const AMap = S.Struct({ '#map': S.Array(S.Tuple([Value, Value])) });
const ARecord = S.Record(S.String.check(S.isPattern(/^[^#]/)), Value);

// `S.is` would ignore excess keys, and so take any object with a key such as `#odd` for a record.
const decode = S.decodeUnknownResult(Value, { onExcessProperty: 'error' });
const isItf = (value: unknown) => decode(value)._tag === 'Success';

/** What is wrong with a file, or undefined. */
function wrongWith(text: string): string | undefined {
  const { '#meta': meta, vars, states, loop = 0, ...rest } = JSON.parse(text);
  if (!(loop in states)) return 'the loop starts at no state';
  if (Object.keys(rest).length > 0) return `more than ITF has: ${Object.keys(rest)}`;
  if (meta.format !== 'ITF') return 'no format';
  for (const [index, { '#meta': of, ...values }] of states.entries()) {
    if (of.index !== index) return `state ${index} is numbered ${of.index}`;
    if (JSON.stringify(Object.keys(values).sort()) !== JSON.stringify([...vars].sort()))
      return `state ${index} has other variables`;
    const bad = Object.entries(values).find(([, value]) => !isItf(value));
    if (bad) return `state ${index}: ${bad[0]}: ${JSON.stringify(bad[1])}`;
  }
  return undefined;
}

describe('ITF', () => {
  test.each([
    ['a counterexample', ['check', 'paxos', '--mutant', 'promise-not-durable', '--property', 'agreement']],
    [
      'a counterexample found by random walks',
      ['check', 'paxos', '--mutant', 'own-value', '--random-walks', '--walks', '20'],
    ],
    ['a random walk', ['trace', 'record', 'paxos', '--learners', '1', '--crashes', '1', '--steps', '30']],
    [
      'a random walk of the log',
      ['trace', 'record', 'multi-paxos', '--replicas', '2', '--clients', 'wr,r', '--steps', '25'],
    ],
  ])('%s is written as valid ITF', async (_what, args) => {
    const path = join(folder, 'run.itf.json');
    await synod(...args, '--itf', path);
    const text = readFileSync(path, 'utf8');
    expect(wrongWith(text)).toBeUndefined();
    const { states } = JSON.parse(text);
    expect(states.length).toBeGreaterThan(7);
    // The set of messages only grows.
    for (const [at, state] of states.entries()) {
      if (at === 0) continue;
      const sent = (each: { messages: { '#set': unknown[] } }) =>
        each.messages['#set'].map((message) => JSON.stringify(message));
      const now = new Set(sent(state));
      expect(sent(states[at - 1]).every((message) => now.has(message))).toBe(true);
    }
  });

  test('the shortest counterexample of a forgotten promise ends with two values chosen', async () => {
    const path = join(folder, 'forgets.itf.json');
    await synod(
      'check',
      'paxos',
      '--mutant',
      'promise-not-durable',
      '--property',
      'agreement',
      '--itf',
      path,
    );
    const { states, vars } = JSON.parse(readFileSync(path, 'utf8'));
    expect(vars).toEqual(['action', 'p1', 'p2', 'a1', 'messages', 'crashes']);
    expect(states).toHaveLength(10);
    const last = states.at(-1);
    expect(last.action).toBe('acceptor a1 accepts (1.p2, v2) (Phase 2b)');
    expect(last.crashes).toEqual({ '#bigint': '1' });
    const votes = last.messages['#set'].filter(({ type }: { type: string }) => type === 'accepted');
    expect(votes.map(({ value }: { value: string }) => value).sort()).toEqual(['v1', 'v2']);
    expect(states[0].a1.promised).toEqual({ tag: 'None', value: { '#tup': [] } });
    expect(last.a1.promised).toEqual({
      tag: 'Some',
      value: { round: { '#bigint': '1' }, proposer: 'p2' },
    });
    // A field that is null in one promise is encoded as an option in all promises.
    const promises = last.messages['#set'].filter(({ type }: { type: string }) => type === 'promise');
    for (const { accepted } of promises) expect(['None', 'Some']).toContain(accepted.tag);
  });

  test.each([
    ['cycle', "self.light === 'red' ? 'amber' : 'red'", 1, ['off', 'red', 'amber', 'red']],
    ['last state', "'red'", 1, ['off', 'red']],
  ])('a counterexample to liveness marks its %s with loop', async (_what, next, loop, lights) => {
    const design = `import { protocol } from 'synod';
      const { actor, eventually, system } = protocol();
      const lamp = actor('lamp', { state: { light: 'off' }, steps: { turn(self) { self.light = ${next}; } } });
      const properties = [eventually('green', [lamp], ({ light }) => light === 'green')];
      export default system('lamp', { actors: [lamp], fairness: { weak: ['turn'] }, properties });`;
    const path = join(folder, 'lamp.itf.json');
    await synod('check', temporaryFile('lamp.mjs', design), '--itf', path);
    const text = readFileSync(path, 'utf8');
    expect(wrongWith(text)).toBeUndefined();
    expect(JSON.parse(text)).toMatchObject({ loop, states: lights.map((light) => ({ lamp: { light } })) });
  });

  test('the schema rejects invalid ITF, and a check without a counterexample writes no file', async () => {
    expect(isItf(1)).toBe(false);
    expect(isItf({ '#bigint': 1 })).toBe(false);
    expect(isItf({ '#odd': 'x' })).toBe(false);
    expect(toItfValue({ '#a': 1, b: [true, null] })).toEqual({
      '#map': [
        ['#a', { '#bigint': '1' }],
        [
          'b',
          [
            { tag: 'Some', value: true },
            { tag: 'None', value: { '#tup': [] } },
          ],
        ],
      ],
    });
    const path = join(folder, 'none.itf.json');
    const { status, stderr } = await synod(
      'check',
      'paxos',
      '--acceptors',
      '1',
      '--proposers',
      '1',
      '--itf',
      path,
    );
    expect(status).toBe(0);
    expect(stderr).toContain('not written, since there is no counterexample');
  });
});
