/** Every generated mistake fails the default check of programs, unless this file says why it may pass. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { budget } from '../../budget.ts';
import {
  commandNumbersOf32Bits,
  correctRoles,
  damagedTexts,
  lostWrites,
  type Member,
  smallNumbers,
} from './members.ts';
import { check, search, searchLastWithCrash, walk } from './stages.ts';

/** The reasons are model-labelled. */
const MAY_PASS = [
  // Harmless: a learner that forgets the value learns it again from the votes.
  /^learner: .* does not write learned$/,
  // Harmless: a command begins with the name of a client, and no name has white space.
  /^replica: the disk trims the start in value$/,
  // Harmless: the replica keeps the votes of decided slots, which it never counts again.
  /^replica: proposal.slot !== entry.slot is wrong/,
  // Only a stall: the replica counts a late vote instead of repeating its decision at once.
  /^replica: known.slot === slot is wrong/,
  // A limit that docs/what-a-pass-misses.md states: the harm needs tens of thousands of slots.
  /wraps (slot|applied) at 16 bits/,
];

/** CI tries the members that match `always`, and a seeded sample of the others. */
async function select(family: readonly Member[], count: number, always: RegExp): Promise<Member[]> {
  const unsafe = family.filter(({ name }) => !MAY_PASS.some((pattern) => pattern.test(name)));
  const [sample = []] = await fc.sample(fc.subarray(unsafe, { minLength: count, maxLength: count }), {
    seed: 1,
    numRuns: 1,
  });
  return budget({
    ci: unsafe.filter((each) => always.test(each.name) || sample.includes(each)),
    night: unsafe,
  });
}

test('the families have their sizes, and each reason applies to a member', () => {
  const families = [lostWrites, damagedTexts, smallNumbers];
  expect(families.map(({ length }) => length)).toEqual([18, 455, 91]);
  expect(MAY_PASS.filter((pattern) => !families.flat().some(({ name }) => pattern.test(name)))).toEqual([]);
});

test.each(correctRoles)('$name passes', async (member) => {
  expect(await budget({ ci: () => walk(member, 1000), night: () => check(member) })()).toBeUndefined();
});

test.each(await select(lostWrites, 1, /2b does not write promised|decision does not write sessions/))(
  'a search finds $name',
  async (member) => {
    // That one search is much cheaper than all those that come before it.
    const early = budget({ ci: true, night: false }) ? await searchLastWithCrash(member) : undefined;
    expect(early ?? (await search(member))).toMatch(/^(agreement|no-gap|in-order|at-most-once)$/);
  },
);

test.each(await select(damagedTexts, 20, /U\+003a|trims the start|final spaces|second line/))(
  'a walk finds $name',
  async (member) => {
    expect(await walk(member)).toMatch(/^(reports-votes|learned-is-chosen|in-order|linearizable)$/);
  },
);

const NUMBERS_IN_CI =
  /^acceptor: .* is higher|^(proposer: the disk|learner: the parser) wraps round at 16 bits$|number is wrong/;

test.each(await select(smallNumbers, 2, NUMBERS_IN_CI))('the check finds $name', async (member) => {
  // The first walks are much cheaper than the searches that come before them.
  expect((await walk(member, 1000)) ?? (await check(member))).toBeDefined();
});

test.each(commandNumbersOf32Bits)('a walk finds $name', async (member) => {
  // A session whose number has wrapped to 0 makes the replica's log malformed.
  expect(await walk(member, 1000)).toMatch(/^(in-order|linearizable|well-behaved)$/);
});
