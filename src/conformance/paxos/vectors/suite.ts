/**
 * Generates the test vectors for one Paxos actor with the W-method (Chow, 1978). See docs/vectors.md.
 *
 * A test sees only the messages that an implementation sends, and not its state. An input sequence
 * *distinguishes* two states if they send different messages for it, and states that no sequence
 * distinguishes are *equivalent*. A *characterizing set* has a distinguishing sequence for any two states
 * that are not equivalent. Appending each of these sequences to a call, as a *suffix*, therefore identifies
 * the state to which the call has led.
 *
 * A *machine* is one of Synod's correct actors, with the identity `self`. Its function `take` maps a state
 * and an input to the next state and the messages to send. The *alphabet* is the set of all inputs that the
 * actor can get. An *optional* message (`may`) is one that an implementation may send or omit, such as a
 * nack.
 */
import { canonical, canonicalSet } from '../../../../model-check/internal.ts';
import { BreadthFirstQueue } from '../../../runs/breadth-first.ts';
import { uniqueBy } from '../../../support/collections.ts';
import { inputKey, type PaxosInput } from '../../programs/local-state.ts';
import { groupCallsByState } from '../../programs/reachable-calls.ts';
import { isConsistent } from './consistency.ts';
import type { MealyMachine } from './machine.ts';
import { type ExpectedMessages, isAsExpected, listOptionalMessages } from './optional-messages.ts';

/** A sequence of inputs that starts in the initial state, with the expected messages for each input. */
export interface Vector {
  /**
   * How many steps, from the start, also occur in some run of the system: the path and the call under test.
   * The remaining steps are the suffix.
   */
  readonly reached: number;
  readonly steps: readonly (ExpectedMessages & { readonly input: PaxosInput })[];
}

/** The vectors of one actor, with counts for the manifest. */
export interface VectorSuite {
  readonly vectors: readonly Vector[];
  /** The number of distinct local states in all interleavings. */
  readonly stateCount: number;
  /** The number of distinct calls, that is, pairs of a local state and an input, in all interleavings. */
  readonly callCount: number;
  /** The number of suffixes that are appended to each call with which they are consistent. */
  readonly suffixCount: number;
}

/** Two states count as equivalent if no difference is found after exploring this many pairs of states. */
const MAX_STATE_PAIRS = 500;

/**
 * Generates a vector for each reachable call and each suffix: a shortest path to the state before the call,
 * then the call, then the suffix. Each suffix alone is also a vector, which tests the initial state. Vectors
 * that are a prefix of another vector are left out.
 *
 * A suffix that contradicts the inputs before it is replaced by consistent suffixes that distinguish the same
 * states, where short ones exist.
 */
export function generateVectorSuite(original: MealyMachine): VectorSuite {
  const machine = { ...original, take: cacheByIdentity(original.take) };
  const { self, initial, reachableCalls: calls } = machine;
  const alphabet = removeDuplicates(calls.map(({ input }) => input));
  const states = removeDuplicates(calls.map(({ state }) => state));
  const characterizingSet = findCharacterizingSet(machine, states, alphabet);
  // Only acceptors have optional messages.
  const suffixes =
    self.role === 'acceptor'
      ? [...characterizingSet, ...findExtraSuffixes(machine, states, alphabet, characterizingSet)]
      : characterizingSet;

  const selectSuffixes = createSuffixSelector(machine, states, alphabet, suffixes);
  const tests = [...findPathsThroughCalls(machine), []].flatMap((path) =>
    selectSuffixes(path).map((suffix) => ({ leadingSteps: path.length, inputs: [...path, ...suffix] })),
  );
  return {
    vectors: removeRedundantTests(tests).map(({ leadingSteps, inputs }) => ({
      reached: leadingSteps,
      steps: computeExpectedSteps(machine, initial, inputs),
    })),
    stateCount: states.length,
    callCount: calls.length,
    suffixCount: suffixes.length,
  };
}

/** The generator replays the same steps many times, and serializing their states would take most of its time. */
function cacheByIdentity(take: MealyMachine['take']): MealyMachine['take'] {
  const responses = new Map<unknown, Map<PaxosInput, ReturnType<typeof take>>>();
  return (state, input) =>
    responses
      .getOrInsertComputed(state, () => new Map())
      .getOrInsertComputed(input, () => take(state, input));
}

/**
 * Returns, for each reachable call, a shortest consistent sequence of inputs that ends with the call. One path
 * for each state is not enough, because a call may contradict an input that the state no longer reflects.
 */
function findPathsThroughCalls(machine: MealyMachine): PaxosInput[][] {
  const { initial, take, reachableCalls: calls } = machine;
  const callsByState = groupCallsByState(calls);
  const pathsByCall = new Map<(typeof calls)[number], PaxosInput[]>();
  const start = { state: initial, path: [] as PaxosInput[] };
  const queue = new BreadthFirstQueue(start, ({ state, path }) => [
    state,
    canonicalSet(removeDuplicates(path)),
  ]);
  for (const { state, path } of queue) {
    for (const call of callsByState.get(canonical(state)) ?? []) {
      const next = { state: take(state, call.input).state, path: [...path, call.input] };
      const changesState = canonical(next.state) !== canonical(state);
      if ((!changesState && pathsByCall.has(call)) || !isConsistent(machine, next.path)) continue;
      pathsByCall.getOrInsertComputed(call, () => next.path);
      if (changesState) queue.add(next);
    }
    if (pathsByCall.size === calls.length) return calls.map((call) => pathsByCall.get(call) as PaxosInput[]);
  }
  throw new Error(`a reachable call of ${machine.self.id} has no consistent path`);
}

/** Returns a function that gives the consistent suffixes which identify the state at the end of a path. */
function createSuffixSelector(
  machine: MealyMachine,
  states: readonly unknown[],
  alphabet: readonly PaxosInput[],
  suffixes: readonly PaxosInput[][],
): (path: readonly PaxosInput[]) => PaxosInput[][] {
  const { initial, take } = machine;
  const outputsBySuffix = new Map<string, string[]>();
  const listOutputs = (suffix: readonly PaxosInput[]) =>
    outputsBySuffix.getOrInsertComputed(canonical(suffix), () =>
      states.map((state) => outputKey(machine, state, suffix)),
    );

  // Without a limit, a search that cannot succeed would let a proposer start hundreds of ballots.
  const maxLength = Math.max(...suffixes.map(({ length }) => length)) + 1;

  return (path) => {
    const fits = (suffix: readonly PaxosInput[]) =>
      suffix.length <= maxLength && isConsistent(machine, [...path, ...suffix]);
    const selected = suffixes.filter(fits);
    if (selected.length === suffixes.length) return selected;

    const state = path.reduce((before, input) => take(before, input).state, initial);
    const listDistinguished = (suffix: readonly PaxosInput[]) => {
      const [expected, outputs] = [outputKey(machine, state, suffix), listOutputs(suffix)];
      return states.filter((_, index) => outputs[index] !== expected);
    };
    const remaining = new Set(suffixes.flatMap(listDistinguished));
    for (const other of selected.flatMap(listDistinguished)) remaining.delete(other);
    for (const other of remaining) {
      const suffix = findDistinguishingSequence([state, other], alphabet, take, fits);
      if (!suffix) continue;
      selected.push(suffix);
      for (const distinguished of listDistinguished(suffix)) remaining.delete(distinguished);
    }
    return selected.length === 0 ? [[]] : selected;
  };
}

/** Runs a machine on a sequence of inputs, and returns each input with its expected and optional messages. */
export function computeExpectedSteps(
  { self, take }: Pick<MealyMachine, 'self' | 'take'>,
  startState: unknown,
  inputs: readonly PaxosInput[],
): Vector['steps'] {
  let state = startState;
  return inputs.map((input) => {
    const response = take(state, input);
    const may = self.role === 'acceptor' ? listOptionalMessages(self.id, state, input) : [];
    state = response.state;
    return { input, send: response.send, may };
  });
}

/** Returns a text that identifies the messages which a state sends for a sequence of inputs. */
const outputKey = (machine: MealyMachine, state: unknown, inputs: readonly PaxosInput[]): string =>
  computeExpectedSteps(machine, state, inputs)
    .map(({ send }) => canonicalSet(send))
    .join('|');

/**
 * Finds a characterizing set by partition refinement. A block is a group of states that no suffix so far
 * distinguishes. Each iteration finds a suffix for two states of one block, and splits all blocks by it.
 */
function findCharacterizingSet(
  machine: MealyMachine,
  states: readonly unknown[],
  alphabet: readonly PaxosInput[],
): PaxosInput[][] {
  const suffixes: PaxosInput[][] = [];
  let pendingBlocks: (readonly unknown[])[] = [states];
  const equivalentPairs = new Set<string>();

  for (let block = pendingBlocks.pop(); block; block = pendingBlocks.pop()) {
    const pair = findPairToDistinguish(block, equivalentPairs);
    if (!pair) continue;

    const suffix = findDistinguishingSequence(pair, alphabet, machine.take);
    if (!suffix) {
      equivalentPairs.add(canonical(pair));
      pendingBlocks.push(block);
      continue;
    }

    suffixes.push(suffix);
    pendingBlocks = [...pendingBlocks, block].flatMap((blockToSplit) => [
      ...Map.groupBy(blockToSplit, (state) => outputKey(machine, state, suffix)).values(),
    ]);
  }
  // If all states are equivalent, the empty suffix ensures that each call still gets a vector.
  return suffixes.length === 0 ? [[]] : suffixes;
}

/**
 * Finds further suffixes for states that the characterizing set distinguishes only by optional messages,
 * which a test cannot rely on. For each ordered pair of states, some suffix should fail an implementation
 * that is in the second state when it ought to be in the first. If none does yet, a shortest such sequence of
 * at most two inputs is added, provided that one exists.
 */
function findExtraSuffixes(
  machine: MealyMachine,
  states: readonly unknown[],
  alphabet: readonly PaxosInput[],
  characterizingSet: readonly PaxosInput[][],
): PaxosInput[][] {
  const extraSuffixes: PaxosInput[][] = [];
  const distinguishes = (rightState: unknown, wrongState: unknown) => (inputs: readonly PaxosInput[]) => {
    const wrongSteps = computeExpectedSteps(machine, wrongState, inputs);
    return computeExpectedSteps(machine, rightState, inputs).some(
      (step, index) => !isAsExpected(step, wrongSteps[index]?.send ?? []),
    );
  };
  const candidates = [
    ...alphabet.map((input) => [input]),
    ...alphabet.flatMap((first) => alphabet.map((second) => [first, second])),
  ];

  for (const rightState of states)
    for (const wrongState of states) {
      if (
        rightState === wrongState ||
        [...characterizingSet, ...extraSuffixes].some(distinguishes(rightState, wrongState))
      )
        continue;
      const suffix = candidates.find(distinguishes(rightState, wrongState));
      if (suffix) extraSuffixes.push(suffix);
    }
  return extraSuffixes;
}

/** Returns two states of a block that are not known to be equivalent, or undefined if there are none. */
function findPairToDistinguish(
  block: readonly unknown[],
  equivalentPairs: ReadonlySet<string>,
): readonly [unknown, unknown] | undefined {
  for (const [index, stateA] of block.entries())
    for (const stateB of block.slice(index + 1))
      if (!equivalentPairs.has(canonical([stateA, stateB]))) return [stateA, stateB];
  return undefined;
}

/**
 * Finds a shortest sequence of inputs that distinguishes two states, by a breadth-first search over pairs of
 * states. Returns undefined if no such sequence is found within `MAX_STATE_PAIRS` pairs.
 */
export function findDistinguishingSequence(
  pair: readonly [unknown, unknown],
  alphabet: readonly PaxosInput[],
  take: MealyMachine['take'],
  isAllowed: (inputs: readonly PaxosInput[]) => boolean = () => true,
): PaxosInput[] | undefined {
  const start = { states: pair, inputs: [] as PaxosInput[] };
  const queue = new BreadthFirstQueue(start, ({ states }) => states, MAX_STATE_PAIRS);
  for (const { states, inputs } of queue) {
    for (const input of alphabet) {
      if (!isAllowed([...inputs, input])) continue;
      const responseA = take(states[0], input);
      const responseB = take(states[1], input);
      if (canonicalSet(responseA.send) !== canonicalSet(responseB.send)) return [...inputs, input];
      if (canonical(responseA.state) !== canonical(responseB.state))
        queue.add({ states: [responseA.state, responseB.state], inputs: [...inputs, input] });
    }
  }
  return undefined;
}

const removeDuplicates = <T>(values: readonly T[]) => uniqueBy(values, canonical);

/** Removes duplicate tests, and tests whose inputs are a prefix of a longer test's inputs. */
function removeRedundantTests<T extends { readonly inputs: readonly PaxosInput[] }>(
  tests: readonly T[],
): T[] {
  const testKey = ({ inputs }: T) => inputs.map(inputKey).join();
  const properPrefixes = new Set<string>();
  for (const inputKeys of tests.map(({ inputs }) => inputs.map(inputKey)))
    for (let end = 0; end < inputKeys.length; end++) properPrefixes.add(inputKeys.slice(0, end).join());
  return uniqueBy(tests, testKey).filter((test) => !properPrefixes.has(testKey(test)));
}
