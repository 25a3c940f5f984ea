/** The plain leader's rule `skip`, under the checker and in the Python port. The suite checks the correct rule. */
import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { check } from '../../../model-check/index.ts';
import {
  type LogMessage,
  majorities,
  type PlainLeaderEvent,
  type PlainLeaderState,
  plainLeader,
  plainMultiPaxos,
  transition,
} from '../../../spec/index.ts';
import { plainRoles } from '../../../spec/multi-paxos/model/plain-multi-paxos.ts';
import { root } from '../../cli/run.ts';
import { needsTool } from '../../needs.ts';

type LeaderRule = (typeof plainLeader.rules)[string];

const withSkip = (skip: LeaderRule) => ({ ...plainLeader, rules: { ...plainLeader.rules, skip } });

/** Returns a rule that sets `chosenUpTo`, and does nothing else. */
const skipTo =
  (findSlot: (applied: number, chosenUpTo: number) => number): LeaderRule =>
  (_context, state, event) =>
    event.type === 'receive' && event.message.type === 'ask'
      ? { state: { ...state, chosenUpTo: findSlot(event.message.after, state.chosenUpTo) }, send: [] }
      : undefined;

test.each<[string, string, LeaderRule]>([
  ['ignores an ask', 'decisions-known', () => undefined],
  ['goes back after a late ask', 'decisions-known', skipTo((applied) => applied)],
  ['skips one slot too many', 'known-is-chosen', skipTo((applied) => applied + 1)],
  ['leaves the reported slots waiting', 'reports-proposed', skipTo(Math.max)],
])('a leader that %s violates %s', async (_mistake, property, skip) => {
  const bounds = { acceptors: 1, slots: 2, window: 1, skip: true };
  const system = plainMultiPaxos(bounds, { ...plainRoles, leader: withSkip(skip) });
  expect(await check(system, { properties: [property] })).toMatchObject({
    verdict: 'violated',
    counterexample: { property },
  });
});

const context = { id: 'p1', acceptors: ['a1'], quorums: majorities(['a1']), window: 2 };
const INPUTS = ['time-out', 'promise', 'request', 'decision', 'ask', 'foreign ask'] as const;

/** Returns an event about a slot near the start of the leader's window. */
function createEvent(
  state: PlainLeaderState,
  type: (typeof INPUTS)[number],
  offset: number,
): PlainLeaderEvent {
  const receive = (message: LogMessage) => ({ type: 'receive' as const, message });
  const { ballot, next } = state;
  const slot = Math.max(1, state.chosenUpTo + offset);
  const to = ['p1'];
  if (type === 'ask') return receive({ type, from: 'r1', to, after: slot });
  if (type === 'foreign ask') return receive({ type: 'ask', from: 'a1', to, after: slot });
  if (type === 'decision') return receive({ type, from: 'r1', to, slot, value: 'old' });
  if (type === 'request') return { type, value: 'new' };
  if (type === 'time-out' || ballot === null) return { type: 'time-out' };
  const accepted = [next, next + 3 + offset].map((slot) => ({
    slot,
    ballot: { round: 1, proposer: 'p0' },
    value: 'old',
  }));
  return receive({ type, from: 'a1', to, ballot, first: next, accepted, truncated: 0 });
}

/** Gives the same random events to a leader and to the Python port, and returns what each sends in each step. */
async function runNextToPython(leader: typeof plainLeader) {
  const inputs = fc.tuple(fc.constantFrom(...INPUTS), fc.integer({ min: -1, max: 4 }));
  const questions: object[] = [{ type: 'reset', self: { role: 'leader', ...context } }];
  const ours: object[][] = [];
  let state = leader.initial;
  for (const [type, offset] of await fc.sample(inputs, { numRuns: 2000, seed: 1 })) {
    const event = createEvent(state, type, offset);
    const outcome = transition(leader, context, state, event);
    state = outcome.state;
    ours.push(outcome.send.map(({ from: _from, to: _to, ...content }) => content));
    questions.push({ type: 'step', event });
  }
  const input = questions.map((question, id) => `${JSON.stringify({ id, ...question })}\n`).join('');
  const output = execFileSync('python3', ['examples/python/leader.py'], {
    cwd: root,
    input,
    encoding: 'utf8',
  });
  const [, ...answers] = output.trim().split('\n');
  return { ours, python: answers.map((line) => JSON.parse(line).send) };
}

test('the Python leader skips the same slots as the plain leader', needsTool('python3'), async () => {
  const { ours, python } = await runNextToPython(plainLeader);
  expect(ours.flat().length).toBeGreaterThan(500);
  expect(python).toEqual(ours);
});

test('that comparison notices a leader without the rule', needsTool('python3'), async () => {
  const { ours, python } = await runNextToPython(withSkip(() => undefined));
  expect(python).not.toEqual(ours);
});
