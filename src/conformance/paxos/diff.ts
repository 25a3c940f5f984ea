/**
 * Compares the messages of an external program with those of Synod's own role, for `synod diff`. "Our" and
 * `ours` refer to Synod's role, and `theirs` to the program.
 */
import { canonical } from '../../../model-check/internal.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import type { AnyMessage, Input, LocalState } from '../programs/local-state.ts';
import { groupCallsByState } from '../programs/reachable-calls.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { MealyMachine } from './vectors/machine.ts';

/**
 * How much a difference matters, taken on its own.
 *
 * - `less`: the program omits messages, which the network could have lost anyway.
 * - `again`: the program repeats earlier messages, which the network could have duplicated anyway.
 * - `nack`: only nacks differ, and safety does not depend on nacks.
 * - `other`: the program sends a new message that our role does not send, which may matter.
 * - `finding`: the program gives no valid response.
 */
export type DifferenceKind = 'less' | 'again' | 'nack' | 'other' | 'finding';

/** A group of steps in which a program differs from our role in the same way. */
export interface Difference {
  readonly kind: DifferenceKind;
  /** The number of steps in the group. */
  times: number;
  /** The first step that was found, which has a shortest path. */
  readonly example: {
    /** The inputs before the step. */
    readonly path: readonly Input[];
    readonly input: Input;
    /** The messages that our role sends. */
    readonly ours: readonly AnyMessage[];
    /** The messages that the program sends. */
    readonly theirs: readonly AnyMessage[];
    /** The text of the finding, if `kind` is `finding`. */
    readonly text?: string;
  };
}

/** The result of comparing our role and a program as one actor. */
export interface Comparison {
  readonly actor: string;
  /**
   * The number of compared steps: one for each reachable pair of states and each input of our actor there.
   */
  readonly steps: number;
  readonly differences: readonly Difference[];
  /** Whether the comparison was cut short by a limit, or because the program could no longer be called. */
  readonly isCut: boolean;
}

/** The states of our actor and of the program after the same inputs. */
interface StatePair {
  readonly ours: unknown;
  readonly theirs: LocalState;
  /** The canonical texts of the messages that the program has sent so far. */
  readonly sent: ReadonlySet<string>;
  /** The inputs that led to the two states. */
  readonly path: readonly Input[];
}

/** The comparison stops after this many `StatePair`s. */
const MAX_STATE_PAIRS = 50_000;

/**
 * Gives our actor and a program the same inputs, and compares the sets of messages that they send. The inputs
 * are all those that our actor can get in any interleaving. States are not compared, because a difference in
 * state either shows up in later messages or does not matter.
 *
 * @param machine our actor, with its identity `self`, the calls that it can get, and its transition function
 * `take`
 * @param role the program; its `getResult` is `unexplored` if a call is not made
 * @param maxCrashes the maximum number of restarts on one path
 */
export function compareWithOurRole(
  machine: MealyMachine,
  role: ExternalRole,
  maxCrashes: number,
): Comparison {
  const { self, initial, take } = machine;
  const ourCalls = groupCallsByState(machine.reachableCalls);
  const differences = new Map<string, Difference>();
  // The second argument says what makes two pairs distinct. The queue drops pairs beyond its limit, and then
  // sets `isTruncated`.
  const queue = new BreadthFirstQueue<StatePair>(
    { ours: initial, theirs: role.getInitialState(self.id), sent: new Set(), path: [] },
    ({ ours, theirs, sent, path }) => [ours, theirs.state, [...sent].sort(), countCrashes(path)],
    MAX_STATE_PAIRS,
  );

  let steps = 0;
  let hasUnexploredSteps = false;
  for (const { sent, path, ...before } of queue) {
    for (const { input } of ourCalls.get(canonical(before.ours)) ?? []) {
      if (input === 'restart' && countCrashes(path) === maxCrashes) continue;
      const ourOutcome = take(before.ours, input);
      const result = role.getResult(self.id, before.theirs.state, input);
      if (result.kind === 'unexplored') {
        hasUnexploredSteps = true;
        continue;
      }

      steps += 1;
      const theirMessages = result.kind === 'valid' ? result.response.send : [];
      const kind =
        result.kind === 'finding'
          ? 'finding'
          : classifyDifference(
              ourOutcome.send,
              alignDecisions(theirMessages, ourOutcome.send, input, sent),
              sent,
            );
      if (kind) {
        const textField = result.kind === 'finding' ? { text: result.finding.text } : {};
        recordDifference(differences, kind, {
          path,
          input,
          ours: ourOutcome.send,
          theirs: theirMessages,
          ...textField,
        });
      }

      if (result.kind === 'finding') continue;
      queue.add({
        ours: ourOutcome.state,
        theirs: result.nextState,
        sent: theirMessages.length === 0 ? sent : new Set([...sent, ...theirMessages.map(canonical)]),
        path: [...path, input],
      });
    }
  }
  return {
    actor: self.id,
    steps,
    differences: [...differences.values()],
    isCut: hasUnexploredSteps || queue.isTruncated,
  };
}

function countCrashes(path: readonly Input[]): number {
  return path.filter((input) => input === 'restart').length;
}

/**
 * A decision without recipients only shows that a learner has learned. A program need not send that decision after
 * it has received one, and may repeat its own.
 */
function alignDecisions(
  theirs: readonly AnyMessage[],
  ours: readonly AnyMessage[],
  input: Input,
  sentEarlier: ReadonlySet<string>,
): readonly AnyMessage[] {
  const isUnaddressed = ({ type, to }: AnyMessage) => type === 'decision' && to.length === 0;
  if (inputTypeOf(input) === 'decision' && theirs.length === 0) return ours.filter(isUnaddressed);
  if (ours.length > 0) return theirs;
  return theirs.filter((message) => !isUnaddressed(message) || !sentEarlier.has(canonical(message)));
}

/**
 * Returns the most serious kind of difference between two sets of messages, or undefined if they are equal.
 */
function classifyDifference(
  ourMessages: readonly AnyMessage[],
  send: readonly AnyMessage[],
  sentEarlier: ReadonlySet<string>,
): DifferenceKind | undefined {
  const ourKeys = new Set(ourMessages.map(canonical));
  const theirKeys = new Set(send.map(canonical));
  const extra = send.filter((message) => !ourKeys.has(canonical(message)));
  const missing = ourMessages.filter((message) => !theirKeys.has(canonical(message)));
  if (extra.length === 0 && missing.length === 0) return undefined;

  const extraWithoutNacks = extra.filter((message) => message.type !== 'nack');
  if (extraWithoutNacks.some((message) => !sentEarlier.has(canonical(message)))) return 'other';
  if (missing.some(({ type }) => type !== 'nack')) return 'less';
  return extraWithoutNacks.length > 0 ? 'again' : 'nack';
}

/**
 * Counts a differing step. Steps are grouped by the types of their input and messages, not by ballots or
 * values.
 */
function recordDifference(
  differences: Map<string, Difference>,
  kind: DifferenceKind,
  example: Difference['example'],
): void {
  const { input, ours, theirs } = example;
  const listTypes = (messages: readonly AnyMessage[]) => messages.map(({ type }) => type).sort();
  const key = canonical([kind, inputTypeOf(input), listTypes(ours), listTypes(theirs)]);
  differences.getOrInsertComputed(key, () => ({ kind, times: 0, example })).times += 1;
}

function inputTypeOf(input: Input): string {
  if (input === 'restart') return input;
  return input.type === 'receive' ? input.message.type : input.type;
}
