/** The differences between a program and our acceptor: each kind, and a comparison with brute force. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { canonicalSet } from '../../../model-check/internal.ts';
import {
  type AcceptorState,
  acceptor,
  type Message,
  PaxosConfiguration,
  restart,
  step,
  topologyOf,
} from '../../../spec/index.ts';
import { type Comparison, compareWithOurRole } from '../../../src/conformance/paxos/diff.ts';
import { listPaxosSelves } from '../../../src/conformance/paxos/setup/setup.ts';
import { buildMealyMachines, type MealyMachine } from '../../../src/conformance/paxos/vectors/machine.ts';
import type { PaxosInput } from '../../../src/conformance/programs/local-state.ts';
import type { Call, Self } from '../../../src/conformance/programs/protocol.ts';
import type { LineTransport } from '../../../src/conformance/programs/protocol-client.ts';
import { ExternalRole } from '../../../src/conformance/programs/role.ts';
import { refusal, root, synod } from '../../cli/run.ts';

type Answer = { readonly state: AcceptorState; readonly send: readonly Message[] };
/** The answers of an acceptor that may differ from ours. */
type Variant = (before: AcceptorState, input: PaxosInput, ours: Answer, self: Self) => Answer;

const configuration = PaxosConfiguration.parse({
  acceptors: 3,
  proposers: 2,
  ballots: 1,
  learners: 1,
  crashes: 1,
});
const selves = listPaxosSelves(topologyOf(configuration));
const machine = (await buildMealyMachines(configuration)).find(
  ({ self }) => self.role === 'acceptor',
) as MealyMachine;

function answered(variant: Variant, self: Self, state: AcceptorState, input: PaxosInput): Answer {
  if (input === 'restart') return variant(state, input, { state: restart(acceptor, state), send: [] }, self);
  const context = { ...(self as Extract<Self, { role: 'acceptor' }>), nacks: false };
  return variant(state, input, step(acceptor, context, state, input), self);
}

/** A function in the place of a program. */
function transportOf(variant: Variant): LineTransport {
  const answer = (call: Call & { id: number }): object => {
    if (call.type === 'hello') return { protocol: 1, kind: 'stateless', restart: true };
    if (call.type === 'init') return { state: acceptor.initial };
    const { self, state } = call as { self: Self; state: AcceptorState };
    const input = call.type === 'step' ? (call.event as PaxosInput) : 'restart';
    const after = answered(variant, self, state, input);
    return call.type === 'step' ? { state: after.state, send: after.send } : { state: after.state };
  };
  let number = 0;
  return {
    exchange: (lines) => ({
      lines: lines.map((line) => {
        const call = JSON.parse(line) as Call & { id: number };
        number += 1;
        return { number, text: JSON.stringify({ id: call.id, ...answer(call) }) };
      }),
    }),
    stop: async () => {},
  };
}

function compared(variant: Variant): Comparison {
  const role = new ExternalRole(
    'acceptor',
    selves.filter(({ role: name }) => name === 'acceptor'),
    selves.map(({ id }) => id),
    { command: 'a function', timeout: 1, maxDeliveries: 4 },
    transportOf(variant),
  );
  role.start();
  return compareWithOurRole(machine, role, 1);
}

const same: Variant = (_before, _input, ours) => ours;
const isEqual = (one: unknown, other: unknown) => JSON.stringify(one) === JSON.stringify(other);
const received = (input: PaxosInput) =>
  input !== 'restart' && input.type === 'receive' ? input.message : undefined;

/** Differences by their kind. */
const variants: Readonly<Record<string, Variant>> = {
  less: (_before, input, ours) => (received(input)?.type === 'accept' ? { ...ours, send: [] } : ours),
  again: (before, input, ours, self) => {
    const message = received(input);
    if (message?.type !== 'prepare' || !isEqual(message.ballot, before.promised) || before.accepted)
      return ours;
    const { ballot, from } = message;
    return { ...ours, send: [{ type: 'promise', from: self.id, to: [from], ballot, accepted: null }] };
  },
  nack: (before, input, ours, self) => {
    const message = received(input);
    if (message?.type !== 'prepare' || ours.send.length > 0 || !before.promised) return ours;
    const { ballot, from } = message;
    return {
      ...ours,
      send: [{ type: 'nack', from: self.id, to: [from], ballot, promised: before.promised }],
    };
  },
  other: (before, input, ours) =>
    input === 'restart' ? { ...ours, state: { ...before, promised: before.accepted?.ballot ?? null } } : ours,
  finding: (_before, input, ours) =>
    received(input)?.type === 'accept'
      ? ({ ...ours, send: [{ type: 'prepare' }] } as unknown as Answer)
      : ours,
};

test('the built-in acceptor has no difference in any step', () => {
  const { steps, differences, isCut } = compared(same);
  expect({ differences, isCut }).toEqual({ differences: [], isCut: false });
  expect(steps).toBeGreaterThanOrEqual(machine.reachableCalls.length);
});

test('duplicated and reordered messages are not a difference', () => {
  const { differences } = compared((_before, _input, ours) => ({
    ...ours,
    send: [...ours.send, ...ours.send].reverse(),
  }));
  expect(differences).toEqual([]);
});

test.each(['less', 'again', 'nack', 'finding'])(
  'classifies a difference of the kind "%s" as that kind only',
  (kind) => {
    const { differences } = compared(variants[kind] as Variant);
    expect([...new Set(differences.map((each) => each.kind))]).toEqual([kind]);
  },
);

test('a possibly harmful difference comes with a shortest path', () => {
  const { differences } = compared(variants['other'] as Variant);
  const [first] = differences.filter(({ kind }) => kind === 'other');
  // The path is a promise and a crash. The variant then replies to a request that the promise forbids.
  expect(first?.example.path).toHaveLength(2);
  expect(first?.example.ours).toEqual([]);
  expect(first?.example.theirs).toHaveLength(1);
});

describe('brute force over all short input sequences', () => {
  const alphabet = [
    ...new Map(machine.reachableCalls.map(({ input }) => [JSON.stringify(input), input])).values(),
  ];
  const reached = new Set(machine.reachableCalls.map(({ state, input }) => JSON.stringify([state, input])));
  const isUnlike = (ours: readonly Message[], theirs: readonly Message[]) =>
    canonicalSet([...new Set(ours.map((each) => JSON.stringify(each)))]) !==
    canonicalSet([...new Set(theirs.map((each) => JSON.stringify(each)))]);

  /** Whether the variant differs from the built-in acceptor within `left` inputs. */
  function differs(
    variant: Variant,
    left: number,
    ours: unknown,
    theirs: AcceptorState,
    crashes = 1,
  ): boolean {
    if (left === 0) return false;
    return alphabet.some((input) => {
      const remaining = crashes - (input === 'restart' ? 1 : 0);
      if (remaining < 0) return false;
      if (!reached.has(JSON.stringify([ours, input]))) return false;
      const mine = machine.take(ours, input);
      const its = answered(variant, machine.self, theirs, input);
      return isUnlike(mine.send, its.send) || differs(variant, left - 1, mine.state, its.state, remaining);
    });
  }

  test('finds a difference exactly when compare() does', async () => {
    const found: boolean[] = [];
    await fc.assert(
      fc.property(fc.nat(), fc.constantFrom('silent', 'forgets', 'same'), (which, how) => {
        const { state, input } = machine.reachableCalls[
          which % machine.reachableCalls.length
        ] as MealyMachine['reachableCalls'][number];
        const isHere = (before: AcceptorState, given: PaxosInput) =>
          isEqual(before, state) && isEqual(given, input);
        const variant: Variant = (before, given, ours) => {
          if (how === 'same' || !isHere(before, given)) return ours;
          return how === 'silent' ? { ...ours, send: [] } : { ...ours, state: acceptor.initial };
        };
        const { differences } = compared(variant);
        const [shortest] = differences.map(({ example }) => example.path.length + 1).sort((a, b) => a - b);
        found.push(shortest !== undefined);
        const long = 3;
        expect(differs(variant, long, acceptor.initial, acceptor.initial)).toBe(
          (shortest ?? long + 1) <= long,
        );
      }),
      { seed: 5, numRuns: 25 },
    );
    expect(new Set(found).size).toBe(2);
  });
});

describe('synod diff', () => {
  const examples = `python3 ${root}/examples/python`;
  const program = (kind: string, how: string) =>
    `${process.execPath} ${root}/test/conformance/programs/misbehaving.mjs ${kind} '${how}'`;

  test('exits with 0 if there is no difference', async () => {
    const { status, stdout } = await synod('diff', '--acceptor', program('stateful', 'not'));
    expect(stdout).toMatch(/a1 ✓ sends the same messages as Synod's role in \d+ steps\n$/);
    expect(status).toBe(0);
  });

  test('exits with 1 and prints an example of a difference', async () => {
    const how = 'stale prepare lowers the promise';
    const { status, stdout } = await synod('diff', '--acceptor', program('stateless', how));
    expect(status).toBe(1);
    expect(stdout).toMatch(/a1 differs in [\d,]+ of [\d,]+ steps\n/);
    expect(stdout).toMatch(
      /possibly harmful: run synod check\n {6}after .*, given .*\n {6}the program sends .*; Synod's role sends nothing\n/,
    );
  });

  test('exits with 3 at the delivery bound if the program does not report its state', async () => {
    const args = ['diff', '--acceptor', program('history', 'not'), '--max-deliveries', '2', '--json'];
    const { status, stdout } = await synod(...args);
    expect(JSON.parse(stdout)).toMatchObject([
      { role: 'acceptor', actors: [{ isCut: true, differences: [] }] },
    ]);
    expect(status).toBe(3);
  });

  test.each([
    [
      [],
      /^synod diff needs a program to compare: give at least one of --acceptor <command>, .* --learner <command>$/m,
    ],
    [['--acceptor', `${examples}/none.py`], /^--acceptor: ".*none\.py": ends /],
    [['--acceptor', 'true', '--acceptors', '0'], /^--acceptors: 0: expected at least 1 acceptor/],
  ])('refuses %j', async (args, said) => {
    expect(refusal(await synod('diff', ...args))).toMatch(said);
  });
});
