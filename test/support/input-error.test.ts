/** Errors say what was expected in our own words, whatever the schema. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { locks, multiPaxos, paxos, raft } from '../../spec/index.ts';
import { HistoryLine } from '../../src/histories/format.ts';
import { describeThrownValue, parseInput } from '../../src/support/input-error.ts';
import { RaftTraceLine } from '../../src/traces/raft/plain.ts';
import { NodeConfig } from '../../store/src/key-value/node/config.ts';

const ZOD_WORDING =
  /Invalid|Too (small|big)|Unrecognized|received|expected (string|number|int|array|object|boolean)\b|[<>]=|"\|"/;

function messageOf(action: () => unknown): string {
  try {
    action();
    return '';
  } catch (error) {
    return (error as Error).message;
  }
}

test.each<[z.ZodType, unknown, string]>([
  [z.string(), 1, '1: expected a string'],
  [z.int(), 0.5, '0.5: expected a whole number'],
  [z.object({ a: z.boolean() }), {}, 'nothing: expected true or false'],
  [z.enum(['a', 'b']), 'c', '"c": expected one of "a", "b"'],
  [z.number().min(1), 0, '0: expected 1 or more'],
  [z.number().lt(1), 1, '1: expected less than 1'],
  [z.string().min(1), '', '"": expected a string that is not empty'],
  [z.array(z.int()).max(1), [1, 2], '[1,2]: expected at most 1 element'],
  [z.string().regex(/^a/), 'b', '"b": expected a string that matches /^a/'],
  [z.union([z.string(), z.array(z.string())]), 1, '1: expected a string, or a list'],
  [
    z.discriminatedUnion('t', [z.object({ t: z.literal('a') }), z.object({ t: z.literal('b') })]),
    { t: 1 },
    '1: expected one of "a", "b"',
  ],
  [z.record(z.string().max(1), z.int()), { ab: 1 }, '"ab": expected at most 1 character'],
  [z.int().refine(() => false), 1, '1: expected another value'],
  [z.int({ error: 'expected a port' }), 'x', '"x": expected a port'],
])('case %# is worded', (schema, value, expected) => {
  expect(messageOf(() => parseInput(schema, value, () => 'here'))).toBe(`here: ${expected}`);
});

test('random input never gets the wording of Zod, from a file format or from the library', async () => {
  const names = [
    'type',
    'op',
    'client',
    'command',
    'event',
    'cluster',
    'nodes',
    'acceptors',
    'nacks',
    'quorums',
    'servers',
  ];
  const value = fc.oneof(
    fc.jsonValue({ depthSize: 'large', maxDepth: 1 }),
    fc.constantFrom('invoke', 'return', 'set', 'received'),
  );
  const inputs = await fc.sample(
    fc.oneof(value, fc.dictionary(fc.constantFrom(...names), value, { maxKeys: 3 })),
    { numRuns: 150 },
  );
  const messages = inputs.flatMap((input) => [
    ...[HistoryLine, NodeConfig, RaftTraceLine].flatMap((schema: z.ZodType) => {
      const { error } = schema.safeParse(input);
      return error ? [messageOf(() => parseInput(schema, input, () => '')), describeThrownValue(error)] : [];
    }),
    ...[paxos, multiPaxos, raft, locks].map((build) => messageOf(() => build(input as never))),
  ]);
  expect(messages.filter((message) => message !== '').length).toBeGreaterThan(1000);
  expect(messages.filter((message) => ZOD_WORDING.test(message.replaceAll('"received"', '')))).toEqual([]);
});

test('the library still throws a ZodError for an invalid configuration', () => {
  const build = () => paxos({ nacks: 3 as never });
  expect(build).toThrow(z.ZodError);
  expect(build).toThrow(/^nacks: expected true or false$/);
});
