/** Mutation testing of the rules: what is made of an edit, in one small configuration. */
import { beforeAll, describe, expect, test } from 'vitest';
import type { SuiteEntry } from '../../src/suite/entry.ts';
import { editsOf, nameOfEdit } from './edits.ts';
import { judgeInConfigurations, record, type Sound } from './judge.ts';
import { compiling } from './types.ts';

const file = 'spec/acceptor.ts';
const entry: SuiteEntry = {
  system: 'paxos',
  configuration: { acceptors: 1, proposers: 2, ballots: 1, crashes: 1 },
  mutant: null,
  expected: 'holds',
};

describe('an edit of a rule', () => {
  const edits = editsOf([file]);
  const named = (change: string) => {
    const found = edits.find((edit) => nameOfEdit(edit) === `${file} ${change}`);
    if (!found) throw new Error(`no edit ${change} among ${edits.map(nameOfEdit).join('\n')}`);
    return found;
  };
  let sound: Sound;
  beforeAll(async () => {
    sound = await record(entry);
  });

  test('has a unique name', () => {
    expect(new Set(edits.map(nameOfEdit)).size).toBe(edits.length);
  });

  test.each([
    ['acceptor: promised: true -> ...{}', 'only-grow is violated in 3 steps'],
    ["acceptor: '2b': phase2b -> ...{}", 'P1 is violated in 4 steps'],
  ])('that violates a property is caught: %s', async (change, wrong) => {
    expect((await judgeInConfigurations(named(change), [sound])).wrong).toBe(wrong);
  });

  test('that changes no response is not explored', async () => {
    const nacks = named(
      "nack: message.type !== 'prepare' && message.type !== 'accept' -> message.type !== 'prepare'",
    );
    expect(await judgeInConfigurations(nacks, [sound])).toEqual({ different: 0 });
  });

  test('that does not compile is refused', () => {
    const refused = named(
      "phase1b: message.type !== 'prepare' || compareBallots(message.ballot, state.promised) <= 0 -> false",
    );
    const accepted = named('acceptor: promised: true -> ...{}');
    expect(compiling([refused, accepted])).toEqual([accepted]);
  });
});
