/**
 * The inputs of a random walk. A *scenario* is plain data, which fast-check generates and shrinks outside of
 * spec/. It is mostly a list of *moves*. A move is a few numbers, from which the environment of a role decides
 * what to do next. Smaller numbers select simpler actions, and a move is legal in any state, so a scenario
 * stays legal while it shrinks.
 */
import type { ActorId, Ballot } from '../../ballot.ts';
import type { Value } from '../../proposal.ts';

export type Move = readonly number[];

export const NUMBERS_PER_MOVE = 6;
/** Each number of a move is below this limit. */
export const NUMBER_LIMIT = 2 ** 16;

export interface Scenario {
  /** The number of initial acceptors. */
  readonly acceptors: number;
  /** The values that may be proposed. There is at least one, and some may be equal. */
  readonly values: readonly Value[];
  /** Selects the names, the quorums and the other settings. */
  readonly setup: Move;
  /** Selects the chosen log, for a role that is checked against one. */
  readonly log: readonly Move[];
  readonly moves: readonly Move[];
}

/** The size at which a node's batch is full by default. A batch is one value of the log. */
export const BATCH_CHARACTERS = 256 * 1024;
const LARGE_VALUE = 'x'.repeat(BATCH_CHARACTERS + 1100);

/** Values that code may mistake for no value, for a number, for a property, or for one another. */
export const AWKWARD_VALUES: readonly (readonly Value[])[] = [
  ['v1', 'v2', 'V1', 'v10'],
  [''],
  [' ', ' v1', 'v1\n', 'two\nlines', '\0'],
  ['0', '00', '-0', '1', '1.0', '1e3', '007', 'NaN'],
  ['null', 'undefined', 'false', 'none', '{}', '"v1"'],
  ['__proto__', 'constructor', 'toString', 'length'],
  ['no-op', 'acceptors', 'a:b', 'a,b', 'c1:0:x', '\u00e9', 'e\u0301', '\u{1f600}'],
  [LARGE_VALUE, `${LARGE_VALUE}y`],
];

/** Names for nine acceptors. None is `__proto__`, which an actor cannot have as its name. */
export const ACCEPTOR_NAMES: readonly (readonly ActorId[])[] = [
  ['a1', 'a2', 'a3', 'a4', 'a5', 'a6', 'a7', 'a8', 'a9'],
  ['a1', 'a10', 'a11', 'a2', 'a20', 'A1', 'a01', 'a100', 'a-1.example'],
  ['0', '1', '10', '2', '9', '01', '1e1', '-1', 'NaN'],
  ['constructor', 'toString', 'valueOf', 'length', 'hasOwnProperty', 'null', 'undefined', 'é', 'prototype'],
];

/** Names whose order as text differs from their order by number, by length and by locale. */
export const PROPOSER_NAMES: readonly ActorId[] = ['p1', 'p2', 'p10', 'p11', 'P2', 'q1'];

export const CLIENT_NAMES: readonly ActorId[] = [
  ...['c1', 'c2', 'C1', 'constructor', 'toString', '0', '00', 'acceptors', 'a client'],
  ...Array.from({ length: 300 }, (_, index) => `c${index + 3}`),
];

/** The last numbers before a number needs another digit, or no longer fits an integer type. */
const LANDMARKS = [
  9,
  99,
  127,
  255,
  999,
  9999,
  2 ** 15 - 1,
  2 ** 16 - 1,
  2 ** 31 - 1,
  2 ** 32 - 1,
  2 ** 48 - 1,
];

/** Returns the lower numbers that share their first digits, their last digits or their low bits with `number`. */
export function listLookalikes(number: number): number[] {
  const lookalikes = [
    Math.floor(number / 10),
    ...[10, 2 ** 8, 2 ** 16, 2 ** 32].map((modulus) => number - modulus),
  ];
  return [...new Set(lookalikes)].filter((lookalike) => lookalike >= 1);
}

/** Turns the numbers of one move into any number of decisions. */
export class Choices {
  private readonly move: Move;
  private drawn = 0;

  constructor(move: Move) {
    this.move = move;
  }

  /** Returns a number from 0 up to 1. Once the move's numbers are used up, they are scrambled and reused. */
  private fraction(): number {
    const index = this.drawn++;
    const number = this.move[index % NUMBERS_PER_MOVE] ?? 0;
    if (index < NUMBERS_PER_MOVE) return number / NUMBER_LIMIT;
    const product = Math.imul(number, Math.imul(index, 0x9e3779b1) | 1);
    return (Math.imul(product ^ (product >>> 15), 0x85ebca6b) >>> 0) / 2 ** 32;
  }

  below(limit: number): number {
    return Math.floor(this.fraction() * limit);
  }

  /** Returns true in one of `times` cases. */
  oneIn(times: number): boolean {
    return this.below(times) === times - 1;
  }

  /** Returns a count from 1 to `max`. Most counts are small, so that many moves fit into the time. */
  count(max: number): number {
    return Math.floor((max + 1) ** (this.fraction() ** 2));
  }

  /** Returns an item of a list that is not empty. */
  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  /** Returns an item, usually the last or a recent one, or undefined if there is none. */
  pickRecent<T>(items: readonly T[]): T | undefined {
    return items.at(-this.count(items.length));
  }

  shuffle<T>(items: readonly T[]): T[] {
    const remaining = [...items];
    return items.flatMap(() => remaining.splice(this.below(remaining.length), 1));
  }

  /** Returns at least one of the items, and often all, in any order. */
  some<T>(items: readonly T[]): T[] {
    const size = 1 + this.below(Math.ceil(items.length * 1.5));
    return this.shuffle(items).slice(0, size);
  }

  /** Returns up to `max` consecutive numbers from `first` on, in ascending, descending or any order. */
  range(first: number, max: number): number[] {
    const numbers = Array.from({ length: this.count(max) }, (_, offset) => first + offset);
    const order = this.below(4);
    return order < 2 ? numbers : order === 2 ? numbers.reverse() : this.shuffle(numbers);
  }

  /** Returns a number above `number`: the next one, or one that is close to a landmark. */
  above(number: number): number {
    const landmarks = LANDMARKS.filter((landmark) => landmark > number + 1);
    if (landmarks.length === 0 || !this.oneIn(3)) return number + 1;
    return (landmarks[this.count(landmarks.length) - 1] as number) + 1 - this.below(3);
  }

  /** Returns a number from 1 to `number`: one that is close to `number`, or close to a landmark. */
  upTo(number: number): number {
    const landmarks = LANDMARKS.filter((landmark) => landmark < number);
    if (landmarks.length === 0 || this.oneIn(2)) return Math.max(1, number - this.below(4));
    return (this.pickRecent(landmarks) as number) + 1 - this.below(3);
  }

  /** Returns a ballot that is equal to `ballot`, looks like it, shares its round, or is higher or lower. */
  ballotNear(ballot: Ballot | null): Ballot {
    if (!ballot) return { round: this.above(0), proposer: this.pick(PROPOSER_NAMES) };
    const { round, proposer } = ballot;
    const kind = this.below(8);
    if (kind < 2) return ballot;
    if (kind === 2) return { round: this.pick([round, ...listLookalikes(round)]), proposer };
    const otherRound = kind < 6 ? this.above(round) : kind === 6 ? round : this.upTo(round);
    return { round: otherRound, proposer: this.pick(PROPOSER_NAMES) };
  }
}
