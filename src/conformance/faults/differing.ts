import { type Counterexample, type Crash, canonical, canonicalSet } from '../../../model-check/internal.ts';
import type { Message, PaxosSystem } from '../../../spec/index.ts';
import { uniqueBy } from '../../collections.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import { inputOf, type PaxosInput } from '../programs/local-state.ts';
import { answerOf, type PaxosActor } from '../vectors/machine.ts';
import { distinguishingSequence } from '../vectors/suite.ts';

/** The local states of our actor and of another after the same inputs. */
export interface Pair {
  readonly ours: unknown;
  readonly theirs: unknown;
}

/** An answer of another actor that differs from ours: in its messages, or in the next state. */
export interface DifferingAnswer {
  readonly actor: string;
  readonly role: string;
  /** The first step of the run with this answer, from 1. */
  readonly step: number;
  /** A shortest path to the state of the other, of its inputs in the run. */
  readonly after: readonly PaxosInput[];
  readonly input: PaxosInput;
  /** Whether it is a crash that undoes the last write. */
  readonly isLost: boolean;
  readonly before: Pair;
  /** The state of our role that is equivalent to the next state of the other. */
  readonly next: unknown;
  /** Further inputs that show the difference, if it takes any. */
  readonly shown: readonly PaxosInput[];
  /** The messages of the other after the last of these inputs. */
  readonly sent: readonly Message[];
}

/** States of the other that are explored for a path to one of them. */
const MOST_STATES = 500;

/** The answers of a counterexample that differ from ours, each once for actors that differ only in their names. */
export function differingAnswers(
  ours: PaxosSystem,
  theirs: PaxosSystem,
  { steps }: Counterexample,
): DifferingAnswer[] {
  const followers = new Map(
    ours.actors.map((actor, at) => [
      actor.name,
      new Follower(actor, theirs.actors[at] as PaxosActor, inputsTo(actor.name, steps)),
    ]),
  );
  const answers = steps.flatMap(
    ({ actor, event, number }) => followers.get(actor)?.take(event as unknown as RunEvent, number) ?? [],
  );
  return uniqueBy(answers, (answer) =>
    answer.isLost ? `${answer.role}, lost` : keyOf(answer, answer.before, answer.input),
  );
}

/** A text for an input in a state, the same for actors that differ only in their names: all but proposers, whose ballots have an order. */
export function keyOf(
  { role, actor }: { readonly role: string; readonly actor: string },
  { ours, theirs }: Pair,
  input: PaxosInput,
): string {
  const isReceipt = input !== 'restart' && input.type === 'receive';
  const anonymous = isReceipt ? { ...input.message, to: [] } : input;
  return canonical([role === 'proposer' ? actor : role, ours, theirs, anonymous]);
}

/** The inputs of an actor in a run, and the other messages that it could receive there. */
function inputsTo(name: string, steps: Counterexample['steps']): PaxosInput[] {
  const inputs = steps.flatMap(({ actor, event, sent }): PaxosInput[] => [
    ...(actor === name ? [inputOf(event as unknown as RunEvent) as PaxosInput] : []),
    ...(sent as unknown as Message[])
      .filter(({ to }) => to.includes(name))
      .map((message): PaxosInput => ({ type: 'receive', message })),
  ]);
  return uniqueBy(inputs, canonical);
}

type RunEvent = Exclude<PaxosInput, 'restart'> | Crash;

/** A local state of our actor, or of the other. */
interface StateOf {
  readonly of: 'ours' | 'theirs';
  readonly state: unknown;
}

/** Gives our actor and another the inputs of a run. */
class Follower {
  private readonly ours: PaxosActor;
  private readonly theirs: PaxosActor;
  /** By `inputsTo`. */
  private readonly alphabet: readonly PaxosInput[];
  /** The inputs so far. */
  private readonly history: PaxosInput[] = [];
  private current: Pair;
  /** The states before the last change. */
  private last: Pair;

  constructor(ours: PaxosActor, theirs: PaxosActor, alphabet: readonly PaxosInput[]) {
    this.ours = ours;
    this.theirs = theirs;
    this.alphabet = alphabet;
    this.current = { ours: ours.initial, theirs: theirs.initial };
    this.last = this.current;
  }

  /** Takes an event. Returns the answer of the other, if it differs from ours. */
  take(event: RunEvent, step: number): DifferingAnswer | undefined {
    const isLost = event.type === 'crash' && event.lost === true;
    const input = inputOf(event) as PaxosInput;
    const before = this.current;
    const after = this.pathTo(before.theirs) ?? [...this.history];
    this.history.push(input);
    const expected = answerOf(this.ours, before.ours, input);
    const given = answerOf(this.theirs, isLost ? this.last.theirs : before.theirs, input);
    const divergence = this.divergence(expected.state, given.state);
    const next = divergence?.state ?? expected.state;
    this.current = { ours: next, theirs: given.state };
    if (canonical(this.current) !== canonical(before)) this.last = before;
    const isSame = canonicalSet(expected.send) === canonicalSet(given.send);
    if (isSame && !divergence) return undefined;
    const { name: actor, role } = this.ours;
    const shown = isSame && divergence ? divergence.shown : [];
    const { send: sent } = shown.reduce(({ state }, each) => answerOf(this.theirs, state, each), given);
    return { actor, role, step, after, input, isLost, before, next, shown, sent };
  }

  /**
   * The state of ours that is equivalent to the other's, if it is not our current one: the same shortest path leads to it. Undefined if
   * no further inputs distinguish it from our current state, or the other from ours.
   */
  private divergence(ours: unknown, theirs: unknown) {
    const path = this.pathTo(theirs);
    if (!path) return undefined;
    const state = path.reduce<unknown>(
      (from, input) => answerOf(this.ours, from, input).state,
      this.ours.initial,
    );
    if (canonical(state) === canonical(ours)) return undefined;
    const expected: StateOf = { of: 'ours', state: ours };
    if (!this.distinguishing(expected, { of: 'ours', state })) return undefined;
    const shown = this.distinguishing(expected, { of: 'theirs', state: theirs });
    return shown && { state, shown };
  }

  private distinguishing(one: StateOf, other: StateOf): readonly PaxosInput[] | undefined {
    return distinguishingSequence([one, other], this.alphabet, (from, input) => {
      const { of, state } = from as StateOf;
      const answer = answerOf(this[of], state, input);
      return { state: { of, state: answer.state }, send: answer.send };
    });
  }

  /** A shortest path of the other to a state, of its inputs so far in any order. */
  private pathTo(state: unknown): readonly PaxosInput[] | undefined {
    const key = canonical(state);
    const inputs = uniqueBy(this.history, canonical);
    const start = { from: this.theirs.initial as unknown, path: [] as PaxosInput[] };
    const queue = new BreadthFirstQueue(start, ({ from }) => from, MOST_STATES);
    for (const { from, path } of queue) {
      if (canonical(from) === key) return path;
      for (const input of queue.isCut ? [] : inputs)
        queue.add({ from: answerOf(this.theirs, from, input).state, path: [...path, input] });
    }
    return undefined;
  }
}
