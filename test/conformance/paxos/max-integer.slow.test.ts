/** A program that declares `maxInteger` gets no larger number, and one that does not is told how to declare it. */
import { describe, expect, test } from 'vitest';
import { acceptor, assertRoles } from '../../../src/index.ts';
import { report, synod, temporaryFile } from '../../cli/run.ts';
import { fixturePath } from '../../fixtures.ts';
import type { Any } from '../../model-check/untyped.ts';
import { callAsFunctions } from '../../programs-as-functions.ts';
import { FULL_ROLES } from './exported-roles.ts';

const FILE = 'programs/small-rounds.mjs';
callAsFunctions(`test/fixtures/${FILE}`);

const INT32 = 2 ** 31 - 1;
const ADVICE = /declare its limit in the response to hello, as in "maxInteger":/;

describe('an acceptor whose rounds have 32 bits', () => {
  const program = (variant: string) => ['--acceptor', `node '${fixturePath(FILE)}' ${variant}`];
  const check = (variant: string) =>
    report('paxos', ...program(variant), '--quick', '--walks', '20', '--strict');

  test('holds under a stated assumption if it declares its limit', async () => {
    const { verdict, scope, covers } = await check(`limit=${INT32}`);
    expect(verdict).toBe('holds');
    expect(scope?.assumed).toEqual([
      'no round exceeds 134,217,727, and no other number exceeds 2,147,483,647, the declared maxInteger',
      expect.stringContaining('no overlapping handlers'),
      expect.stringContaining('a restart forgets everything'),
    ]);
    expect(covers.join()).toContain('rounds above 2^24');
  });

  test.each(['throws', 'wraps'])(
    'is told how to declare its limit if it %s on a huge round',
    async (variant) => {
      expect((await check(variant)).counterexample?.facts).toMatch(ADVICE);
    },
  );

  test.each([`limit=${INT32} loses-proto`, 'limit=32767 loses-proto', 'unlimited loses-proto'])(
    'with the variant %s fails without that advice',
    async (variant) => {
      const { counterexample } = await check(variant);
      expect(counterexample?.property).not.toBe('well-behaved');
      expect(counterexample?.facts).not.toMatch(ADVICE);
    },
  );

  test('shows its real mistake once it declares its limit', async () => {
    const { counterexample } = await report('paxos', ...program(`limit=${INT32} vote-is-no-promise`));
    expect(counterexample?.property).toBe('agreement');
  });

  test('fails if it holds less than it declares, and that run replays', async () => {
    const variant = `limit=${INT32} keeps-16-bits`;
    const found = await check(variant);
    expect(found.counterexample?.facts).toMatch(/has the number \d\d,\d{3},\d{3}, /);
    expect(await synod('replay', temporaryFile('report.json', found), ...program(variant))).toMatchObject({
      status: 1,
    });
  });

  test('gets no huge round from diff either', async () => {
    const diff = (variant: string) => synod('diff', ...program(variant), '--acceptors', '1');
    expect((await diff('throws')).stdout).toContain('with other rounds');
    expect((await diff(`limit=${INT32}`)).stdout).not.toContain('with other rounds');
  });

  test.each(['255', '-1', '65535.5'])('cannot declare the limit %s', async (limit) => {
    expect(await synod('check', 'paxos', ...program(`limit=${limit}`))).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(`maxInteger: ${limit}: expected`),
    });
  });
});

/** Returns one of Synod's roles that throws if an event or a response has a number above `capacity`. */
function withCapacity(name: keyof typeof FULL_ROLES, capacity: number, maxInteger?: number): Any {
  const role = FULL_ROLES[name];
  function step(...args: Parameters<typeof role.step>) {
    const result = role.step(...args);
    const numbers = JSON.stringify([args[2], Object(result).send]).match(/\d+/g) ?? [];
    if (numbers.some((number) => Number(number) > capacity)) throw new RangeError('overflow');
    return result;
  }
  return { [name.replace('log-', '')]: { ...role, step, maxInteger } };
}

const SMALL_CHECK = { quick: true, walks: 12, bounds: { acceptors: 1, slots: 1 } };

describe.each([
  ['log-acceptor', 2 ** 15 - 1],
  ['leader', 2 ** 15 - 1],
  ['replica', INT32],
] as const)('a %s in TypeScript that holds numbers up to %i', (name, capacity) => {
  test('passes with that maxInteger', async () => {
    const { scope } = await assertRoles('multi-paxos', withCapacity(name, capacity, capacity), SMALL_CHECK);
    expect(scope?.assumed.join()).toContain('the declared maxInteger');
  });

  test('is told how to declare its limit', async () => {
    await expect(assertRoles('multi-paxos', withCapacity(name, capacity), SMALL_CHECK)).rejects.toThrow(
      ADVICE,
    );
  });
});

test('a replica still gets the command numbers that fit its declared limit', async () => {
  await expect(
    assertRoles('multi-paxos', withCapacity('replica', INT32, 2 ** 32 - 1), SMALL_CHECK),
  ).rejects.toThrow('This run has the number 2,147,483,648,');
});

test('a replica whose log is full is not told to declare a limit', async () => {
  const role = FULL_ROLES.replica;
  function step(...args: Parameters<typeof role.step>) {
    if (Object(args[2]).message?.slot > 24) throw new RangeError('the log is full');
    return role.step(...args);
  }
  const failure = await assertRoles('multi-paxos', { replica: { ...role, step } } as Any, SMALL_CHECK).catch(
    String,
  );
  expect(failure).toContain('the log is full');
  expect(failure).not.toMatch(ADVICE);
});

test('a copied role can declare its limit', async () => {
  const { scope } = await assertRoles(
    'paxos',
    { acceptor: { ...acceptor, maxInteger: INT32 } },
    { quick: true, walks: 1 },
  );
  expect(scope?.assumed.join()).toContain('2,147,483,647');
});
