import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { z } from 'zod';
import * as spec from '../../spec/index.ts';

const acceptors = ['a1', 'a2', 'a3'];
const quorums = spec.majorities(acceptors);
const acceptor = { id: 'a1', tells: ['l1'], nacks: false };
const proposer = { id: 'p1', acceptors, quorums };
const learner = { id: 'l1', quorums, announcesTo: [] };
const plainLeader = { ...proposer, window: 2 };
const plainReplica = { ...learner, replies: true, peers: ['r2'] };
const leader = { ...plainLeader, replicas: [], changesAfter: 2 };
const replica = { ...plainReplica, acceptors: ['a1'], changesAfter: 2 };
const client = { id: 'c1', leaders: ['p1'] };

/** TypeScript checks that the schema has every field of the context, and returns such a context. */
function createCase<Context extends object>(
  name: string,
  schema: z.ZodType<Context> & { shape: Record<keyof Context, unknown> },
  valid: Context,
): { name: string; schema: z.ZodType; valid: object } {
  return { name, schema, valid };
}

const cases = [
  createCase<spec.AcceptorContext>('acceptor', spec.AcceptorContextSchema, acceptor),
  createCase<spec.ProposerContext>('proposer', spec.ProposerContextSchema, proposer),
  createCase<spec.LearnerContext>('learner', spec.LearnerContextSchema, learner),
  createCase<spec.PlainAcceptorContext>('plain acceptor', spec.PlainAcceptorContextSchema, acceptor),
  createCase<spec.PlainLeaderContext>('plain leader', spec.PlainLeaderContextSchema, plainLeader),
  createCase<spec.PlainReplicaContext>('plain replica', spec.PlainReplicaContextSchema, plainReplica),
  createCase<spec.LogAcceptorContext>('full acceptor', spec.LogAcceptorContextSchema, acceptor),
  createCase<spec.LeaderContext>('full leader', spec.LeaderContextSchema, leader),
  createCase<spec.ReplicaContext>('full replica', spec.ReplicaContextSchema, {
    ...replica,
    snapshots: false,
  }),
  createCase<spec.ClientContext>('client', spec.ClientContextSchema, client),
];

const findFaultyField = (schema: z.ZodType, context: object) =>
  schema.safeParse(context).error?.issues[0]?.path[0];

describe.each(cases)('the schema of the $name', ({ schema, valid }) => {
  test('keeps a valid context, and refuses a misspelt setting', () => {
    expect(schema.parse(valid)).toEqual(valid);
    expect(() => schema.parse({ ...valid, snapshot: true })).toThrow('snapshot');
  });

  test('refuses a missing setting and a repeated member', () => {
    for (const [field, value] of Object.entries(valid)) {
      expect(findFaultyField(schema, { ...valid, [field]: undefined })).toBe(field);
      if (Array.isArray(value))
        expect(findFaultyField(schema, { ...valid, [field]: [...value, 'x', 'x'] })).toBe(field);
    }
  });
});

describe.each(cases.filter(({ valid }) => 'quorums' in valid))(
  'the quorums of the $name',
  ({ schema, valid }) => {
    test('are neither empty nor repeat a member', () => {
      for (const phase2 of [[], [[]], [['a1', 'a2', 'a1']]])
        expect(findFaultyField(schema, { ...valid, quorums: { ...quorums, phase2 } })).toBe('quorums');
    });

    test('are accepted exactly if they intersect', async () => {
      // Each quorum is a bit mask of the acceptors.
      const family = fc.array(fc.integer({ min: 1, max: 7 }), { minLength: 1, maxLength: 3 });
      const toNames = (mask: number) => acceptors.filter((_, index) => mask & (1 << index));
      const outcomes = (await fc.sample(fc.tuple(family, family), { numRuns: 50, seed: 1 })).map(
        ([first, second]) => {
          const drawn = { phase1: first.map(toNames), phase2: second.map(toNames) };
          const { success } = schema.safeParse({ ...valid, quorums: drawn });
          expect(success).toBe(first.every((a) => second.every((b) => a & b)));
          return success;
        },
      );
      expect(new Set(outcomes).size).toBe(2);
    });
  },
);

test.each<[string, z.ZodType, object, string]>([
  ["a proposer's unknown member", spec.ProposerContextSchema, { ...proposer, acceptors: ['a1'] }, 'quorums'],
  ["a leader's unknown member", spec.LeaderContextSchema, { ...leader, acceptors: ['a1'] }, 'quorums'],
  ['a window of 0', spec.PlainLeaderContextSchema, { ...plainLeader, window: 0 }, 'window'],
  ['a fractional window', spec.LeaderContextSchema, { ...leader, window: 1.5 }, 'window'],
  ['a window above changesAfter', spec.LeaderContextSchema, { ...leader, window: 3 }, 'window'],
  ['a changesAfter of 0', spec.ReplicaContextSchema, { ...replica, changesAfter: 0 }, 'changesAfter'],
  ['a name that no command can carry', spec.ClientContextSchema, { ...client, id: 'host:1' }, 'id'],
])('%s is refused', (_, schema, context, field) => {
  expect(findFaultyField(schema, context)).toBe(field);
});

test('`snapshots` is true by default if it is harmless, and must otherwise be given', () => {
  const { ReplicaContextSchema: schema } = spec;
  expect(schema.parse({ ...replica, announcesTo: ['p1'] }).snapshots).toBe(true);
  for (const announcesTo of [['p1', 'p2'], ['a1'], ['a2'], [replica.id]]) {
    expect(findFaultyField(schema, { ...replica, announcesTo })).toBe('snapshots');
    expect(schema.parse({ ...replica, announcesTo, snapshots: false }).snapshots).toBe(false);
  }
});
