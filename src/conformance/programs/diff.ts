import { canonical } from '../../../model-check/index.ts';
import { getOrAdd } from '../../collections.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import type { Machine } from '../vectors/machine.ts';
import { callsByState } from '../vectors/reached.ts';
import type { AnyMessage, ExternalAnswer, Input, LocalState } from './local-state.ts';
import type { ExternalRole } from './role.ts';

/**
 * The effect of a difference by itself. `less`: the missing messages could have been lost. `again`: the network could have delivered
 * the additional messages again. `nack`: only nacks differ, on which safety does not depend. `other`: it may matter. `finding`: the
 * program does not answer as it should.
 */
export type Kind = 'less' | 'again' | 'nack' | 'other' | 'finding';

/** Steps with the same difference between a program and our role. */
export interface Difference {
  readonly kind: Kind;
  /** The number of these steps. */
  times: number;
  /** The first of them, after a shortest path. */
  readonly example: {
    readonly path: readonly Input[];
    readonly input: Input;
    readonly ours: readonly AnyMessage[];
    readonly theirs: readonly AnyMessage[];
    /** The text of a finding. */
    readonly text?: string;
  };
}

/** One actor of ours compared with that of a program. */
export interface Comparison {
  readonly actor: string;
  /** Steps that were compared: inputs of ours in some interleaving, in each pair of states that they lead to. */
  readonly steps: number;
  readonly differences: readonly Difference[];
  /** Whether a bound or a failure of the program left something out. */
  readonly isCut: boolean;
}

/** Our actor and the program after the same inputs, with the messages that the program has sent so far. */
interface Pair {
  readonly ours: unknown;
  readonly theirs: LocalState;
  readonly sent: ReadonlySet<string>;
  readonly path: readonly Input[];
}

/** Pairs compared at most. */
const MOST_PAIRS = 50_000;

/**
 * Gives our actor and a program the same inputs, all those of ours in any interleaving, and compares the sets of messages that
 * they send. States are not compared: a difference between them shows eventually in messages, or does not matter.
 *
 * @param crashes restarts on one path at most
 */
export function compare(machine: Machine, role: ExternalRole, crashes: number): Comparison {
  const { self, initial, take } = machine;
  const calls = callsByState(machine.reached);
  const differences = new Map<string, Difference>();
  const queue = new BreadthFirstQueue<Pair>(
    { ours: initial, theirs: role.initial(self.id), sent: new Set(), path: [] },
    ({ ours, theirs, sent, path }) => [ours, theirs.state, [...sent].sort(), crashesOf(path)],
    MOST_PAIRS,
  );
  let steps = 0;
  let isCut = false;
  for (const { sent, path, ...before } of queue) {
    for (const { input } of calls.get(canonical(before.ours)) ?? []) {
      if (input === 'restart' && crashesOf(path) === crashes) continue;
      const ours = take(before.ours, input);
      const result = role.resultOf(self.id, before.theirs.state, input);
      if (result.kind === 'unexplored') {
        isCut = true;
        continue;
      }
      steps += 1;
      const theirs = result.kind === 'answer' ? result.answer.send : [];
      const kind = result.kind === 'finding' ? 'finding' : kindOf(ours.send, result.answer, sent);
      if (kind) {
        const text = result.kind === 'finding' ? { text: result.finding.text } : {};
        count(differences, kind, { path, input, ours: ours.send, theirs, ...text });
      }
      if (result.kind === 'finding') continue;
      queue.add({
        ours: ours.state,
        theirs: result.to,
        sent: theirs.length === 0 ? sent : new Set([...sent, ...theirs.map(canonical)]),
        path: [...path, input],
      });
    }
  }
  return { actor: self.id, steps, differences: [...differences.values()], isCut: isCut || queue.isCut };
}

function crashesOf(path: readonly Input[]): number {
  return path.filter((input) => input === 'restart').length;
}

/** The kind of a difference, by the worst of it; undefined if there is none. */
function kindOf(
  ours: readonly AnyMessage[],
  { send }: ExternalAnswer,
  sent: ReadonlySet<string>,
): Kind | undefined {
  const [mine, theirs] = [new Set(ours.map(canonical)), new Set(send.map(canonical))];
  const more = send.filter((message) => !mine.has(canonical(message)));
  const less = ours.filter((message) => !theirs.has(canonical(message)));
  if (more.length === 0 && less.length === 0) return undefined;
  const fresh = more.filter((message) => message.type !== 'nack');
  if (fresh.some((message) => !sent.has(canonical(message)))) return 'other';
  if (less.some(({ type }) => type !== 'nack')) return 'less';
  return fresh.length > 0 ? 'again' : 'nack';
}

/** Counts a difference together with those that are the same but for ballots and values. */
function count(into: Map<string, Difference>, kind: Kind, example: Difference['example']): void {
  const { input, ours, theirs } = example;
  const types = (messages: readonly AnyMessage[]) => messages.map(({ type }) => type).sort();
  const type = input === 'restart' ? input : input.type === 'receive' ? input.message.type : input.type;
  const key = canonical([kind, type, types(ours), types(theirs)]);
  getOrAdd(into, key, () => ({ kind, times: 0, example })).times += 1;
}
