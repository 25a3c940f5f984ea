import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { ReplicaState } from '../../spec/multi-paxos/full/states.ts';
import { LogMessage } from '../../spec/multi-paxos/message.ts';
import { parse } from '../../spec/parse.ts';

const outcome = (run: () => unknown) => {
  try {
    return { value: run() };
  } catch (error) {
    return { issues: (error as z.ZodError).issues };
  }
};

test('gives the results and errors of Zod, before and after it has compiled a schema', async () => {
  const snapshot = { type: 'snapshot', from: 'r1', to: ['r2'], last: 1, machine: '', sessions: {} };
  const changed = fc
    .tuple(
      fc.constantFrom(...Object.keys(snapshot), 'other'),
      fc.oneof(fc.jsonValue({ depthSize: 'large' }), fc.constant(undefined)),
    )
    .map(([key, value]) => ({ ...snapshot, [key]: value }));
  const schema = LogMessage.clone();
  const seen = (await fc.sample(changed, { numRuns: 700 })).map((value) => {
    const expected = outcome(() => LogMessage.parse(value));
    expect(outcome(() => parse(schema, value))).toEqual(expected);
    return 'value' in expected;
  });
  for (const part of [seen.slice(0, 200), seen.slice(-200)]) expect(new Set(part).size).toBe(2);
});

test('schemas that contain a machine state compile, and accept only JSON as that state', () => {
  for (const schema of [LogMessage, ReplicaState]) z.compile(schema, { strict: true });
  const { machine } = ReplicaState.shape;
  expect(machine.safeParse({ a: [1, null] }).success).toBe(true);
  for (const value of [undefined, Number.NaN, { a: new Map() }, [() => 1]])
    expect(machine.safeParse(value).success).toBe(false);
});
