import { canonical, canonicalSet } from '../../../model-check/internal.ts';
import { groupBy, uniqueBy } from '../../collections.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import { inputKey, type PaxosInput } from '../programs/local-state.ts';
import { allowedOf, type Expected, isAsExpected } from './allowed.ts';
import type { Machine } from './machine.ts';
import { shortestPaths } from './reached.ts';

/** A sequence of inputs from the initial state, each with the expected messages. */
export interface Vector {
  /** The number of first steps that some interleaving takes; the steps after them distinguish the state that they lead to. */
  readonly reached: number;
  readonly steps: readonly (Expected & { readonly input: PaxosInput })[];
}

export interface Suite {
  readonly vectors: readonly Vector[];
  /** Distinct local states in all interleavings, and their distinct inputs. */
  readonly states: number;
  readonly questions: number;
  readonly suffixes: number;
}

/** Pairs of states explored before two states count as equivalent. */
const MOST_PAIRS = 500;

/**
 * The W-method (Chow, 1978): each reachable step after a shortest path, followed by each sequence of a characterizing set, which
 * distinguishes any two states that are not equivalent; and the characterizing set alone. An implementation that passes, and has no more
 * states than our role, is equivalent to it in all reachable steps, self-loops included.
 */
export function suiteOf({ self, initial, take, reached }: Machine): Suite {
  const paths = shortestPaths(initial, take, reached);
  const alphabet = distinct(reached.map(({ input }) => input));
  const states = distinct(reached.map(({ state }) => state));
  const expectedFrom = (from: unknown, inputs: readonly PaxosInput[]) =>
    expected({ self, take }, from, inputs);
  const strict = characterizing(states, alphabet, take, (state, inputs) =>
    expectedFrom(state, inputs)
      .map(({ send }) => canonicalSet(send))
      .join('|'),
  );
  const suffixes =
    self.role === 'acceptor'
      ? [...strict, ...strictlyDistinguishing(states, alphabet, strict, expectedFrom)]
      : strict;
  const fromInitial = suffixes.map((suffix) => ({ leading: 0, inputs: suffix }));
  const steps = reached.flatMap(({ state, input }) => {
    const path = paths.get(canonical(state)) as readonly PaxosInput[];
    return suffixes.map((suffix) => ({ leading: path.length + 1, inputs: [...path, input, ...suffix] }));
  });
  return {
    vectors: withoutPrefixes([...steps, ...fromInitial]).map(({ leading, inputs }) => ({
      reached: leading,
      steps: expectedFrom(initial, inputs),
    })),
    states: states.length,
    questions: reached.length,
    suffixes: suffixes.length,
  };
}

/** The expected messages of each input of a sequence from a state on. */
export function expected(
  { self, take }: Pick<Machine, 'self' | 'take'>,
  from: unknown,
  inputs: readonly PaxosInput[],
): Vector['steps'] {
  let state = from;
  return inputs.map((input) => {
    const answer = take(state, input);
    const may = self.role === 'acceptor' ? allowedOf(self.id, state, input) : [];
    state = answer.state;
    return { input, send: answer.send, may };
  });
}

/** A characterizing set: sequences that distinguish any two states that are not equivalent. */
function characterizing(
  states: readonly unknown[],
  alphabet: readonly PaxosInput[],
  take: Machine['take'],
  response: (state: unknown, inputs: readonly PaxosInput[]) => string,
): PaxosInput[][] {
  const chosen: PaxosInput[][] = [];
  let open: (readonly unknown[])[] = [states];
  const equivalent = new Set<string>();
  for (let block = open.pop(); block; block = open.pop()) {
    const pair = pairToDistinguish(block, equivalent);
    if (!pair) continue;
    const suffix = distinguishingSequence(pair, alphabet, take);
    if (!suffix) {
      equivalent.add(canonical(pair));
      open.push(block);
      continue;
    }
    chosen.push(suffix);
    open = [...open, block].flatMap((each) => [
      ...groupBy(each, (state) => response(state, suffix)).values(),
    ]);
  }
  // Where all states are equivalent, the step alone is a vector.
  return chosen.length === 0 ? [[]] : chosen;
}

/**
 * More sequences, since optional messages distinguish nothing: for each two states that only differ in such messages so far, a shortest
 * sequence with another difference, if there is one.
 */
function strictlyDistinguishing(
  states: readonly unknown[],
  alphabet: readonly PaxosInput[],
  known: readonly PaxosInput[][],
  expectedFrom: (state: unknown, inputs: readonly PaxosInput[]) => Vector['steps'],
): PaxosInput[][] {
  const more: PaxosInput[][] = [];
  const distinguishes = (right: unknown, wrong: unknown) => (inputs: readonly PaxosInput[]) => {
    const sent = expectedFrom(wrong, inputs);
    return expectedFrom(right, inputs).some((step, at) => !isAsExpected(step, sent[at]?.send ?? []));
  };
  const short = [
    ...alphabet.map((input) => [input]),
    ...alphabet.flatMap((first) => alphabet.map((second) => [first, second])),
  ];
  for (const right of states)
    for (const wrong of states) {
      if (right === wrong || [...known, ...more].some(distinguishes(right, wrong))) continue;
      const found = short.find(distinguishes(right, wrong));
      if (found) more.push(found);
    }
  return more;
}

/** Two states of a block that are not known to be equivalent. */
function pairToDistinguish(
  block: readonly unknown[],
  equivalent: ReadonlySet<string>,
): readonly [unknown, unknown] | undefined {
  for (const [at, one] of block.entries())
    for (const other of block.slice(at + 1))
      if (!equivalent.has(canonical([one, other]))) return [one, other];
  return undefined;
}

/** A shortest sequence that distinguishes two states, if there is one among the explored pairs. */
export function distinguishingSequence(
  pair: readonly [unknown, unknown],
  alphabet: readonly PaxosInput[],
  take: Machine['take'],
): PaxosInput[] | undefined {
  const start = { states: pair, inputs: [] as PaxosInput[] };
  const queue = new BreadthFirstQueue(start, ({ states }) => states, MOST_PAIRS);
  for (const { states, inputs } of queue) {
    for (const input of alphabet) {
      const [one, other] = [take(states[0], input), take(states[1], input)];
      if (canonicalSet(one.send) !== canonicalSet(other.send)) return [...inputs, input];
      if (canonical(one.state) !== canonical(other.state))
        queue.add({ states: [one.state, other.state], inputs: [...inputs, input] });
    }
  }
  return undefined;
}

const distinct = <T>(values: readonly T[]) => uniqueBy(values, canonical);

/** The runs that are no prefixes of others. */
function withoutPrefixes<R extends { readonly inputs: readonly PaxosInput[] }>(runs: readonly R[]): R[] {
  const textOf = ({ inputs }: R) => inputs.map(inputKey).join();
  const prefixes = new Set<string>();
  for (const text of runs.map(({ inputs }) => inputs.map(inputKey)))
    for (let end = 0; end < text.length; end++) prefixes.add(text.slice(0, end).join());
  return uniqueBy(runs, textOf).filter((run) => !prefixes.has(textOf(run)));
}
