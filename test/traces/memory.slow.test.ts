/** The memory of a trace checker. At night it reads a file of 300 MB, larger than its memory. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, test } from 'vitest';
import type { TraceLine } from '../../src/systems/trace-format.ts';
import { TraceChecker } from '../../src/traces/check.ts';
import { ContradictionChecker } from '../../src/traces/contradictions.ts';
import { Network } from '../../src/traces/network.ts';
import { type AnyMessage, createParticipants } from '../../src/traces/participants.ts';
import { header, longTrace } from './long.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** The states of the actors in the checker. */
interface Inside {
  readonly run: { readonly locals: ReadonlyMap<string, { readonly state: object }> };
}

test.each([0, 1])('past states are released, with up to %d hidden steps', async (bridge) => {
  const checker = new TraceChecker(createParticipants(header), { bridge, skew: 10 });
  const ordinals = new Map<string, number>();
  let number = 1;
  const feed = (content: TraceLine) => {
    number += 1;
    const ordinal = ordinals.get(content.actor) ?? 0;
    ordinals.set(content.actor, ordinal + 1);
    checker.feed({ number, place: `line ${number}`, ordinal, content });
  };
  const past: WeakRef<object>[] = [];
  for (const entry of longTrace(180, 10)) {
    feed(JSON.parse(JSON.stringify(entry)) as TraceLine);
    if (number > 50 && number <= 60)
      past.push(new WeakRef((checker as unknown as Inside).run.locals.get(entry.actor)?.state as object));
  }
  // A WeakRef keeps its target alive until the current turn of the event loop ends.
  await new Promise((resolve) => setImmediate(resolve));
  collectGarbage();
  expect(number).toBeGreaterThan(1500);
  expect(past.map((each) => each.deref())).toEqual(past.map(() => undefined));
  expect(checker.finish().verdict).toBe('holds');
});

test('a long message counts as several toward the limit of remembered messages', () => {
  const network = new Network(10);
  const message = (slot: number, length: number) => {
    const sent = { type: 'decision', from: 'r1', to: ['r2'], slot, value: 'v'.repeat(length) } as const;
    return { key: JSON.stringify({ ...sent, to: undefined }), message: sent as AnyMessage };
  };
  for (let slot = 1; slot <= 6; slot++) network.add(message(slot, 10));
  expect(network.hasForgottenMessages).toBe(false);
  network.add(message(7, 1600));
  expect(network.hasForgottenMessages).toBe(true);
  const left = [...network.messagesSentTo('r2')].map((each) => 'slot' in each && each.slot);
  expect(left).toEqual([7, 6, 5, 4, 3]);
  // A message that exceeds the whole limit evicts all others.
  network.add(message(8, 50_000));
  expect([...network.messagesSentTo('r2')]).toHaveLength(1);
});

describe('contradictions among votes', () => {
  const vote = (from: string, slot: number, round: number, value: string) => {
    const ballot = { round, proposer: 'p1' };
    return { type: 'accepted', from, to: [], slot, ballot, value } as const;
  };
  const checker = () => new ContradictionChecker({ phase1: [], phase2: [['a1', 'a2']] }, 10);
  const line = (number: number) => ({ number, place: `line ${number}` });

  test.each([
    [6, ['(1.p1, v) and (2.p1, w) are both chosen in slot 6']],
    // Half of its votes have been forgotten.
    [3, []],
  ])('the oldest slots are forgotten when the votes exceed the size limit: slot %d', (slot, wrong) => {
    const votes = checker();
    for (let each = 1; each <= 6; each++) votes.recordMessage(vote('a1', each, 1, 'v'), line(each));
    expect(votes.hasForgottenVotes).toBe(false);
    votes.recordMessage(vote('a1', 7, 1, 'v'.repeat(2000)), line(7));
    expect(votes.hasForgottenVotes).toBe(true);
    votes.recordMessage(vote('a2', slot, 1, 'v'), line(8));
    for (const acceptor of ['a1', 'a2']) votes.recordMessage(vote(acceptor, slot, 2, 'w'), line(9));
    expect(votes.found.map(({ facts }) => facts)).toEqual(wrong);
  });

  test('the oldest ballots of a slot are forgotten first', () => {
    const votes = checker();
    for (let round = 1; round <= 10; round++)
      votes.recordMessage(vote('a1', 0, round, `v${round}`), line(round));
    expect(votes.hasForgottenVotes).toBe(false);
    votes.recordMessage(vote('a1', 0, 11, 'v11'), line(11));
    expect(votes.hasForgottenVotes).toBe(true);
    for (const round of [1, 11, 10]) votes.recordMessage(vote('a2', 0, round, `v${round}`), line(12));
    expect(votes.found.map(({ facts }) => facts)).toEqual(['(11.p1, v11) and (10.p1, v10) are both chosen']);
  });
});
