/**
 * Matches the messages of a saved run with those that a changed system sends in the same steps. A message that is no
 * longer sent word for word is matched by its sender and its position, so a new field does not hide a bug.
 */
import type { CounterexampleStep, Envelope } from '../../model-check/internal.ts';
import { toComparisonKey } from './follow.ts';

export interface Counterpart {
  readonly message: Envelope;
  /** `guessed` means that the sender's messages differ in number or in order, so that another one may be the right one. */
  readonly match: 'equal' | 'by-position' | 'guessed';
}

/** The new messages of one step to one recipient: as they were recorded, and as they are now. */
interface Batch {
  readonly recorded: Envelope[];
  readonly current: Envelope[];
}

/** The messages from one sender to one recipient. A message that is sent again counts only once. */
interface Route {
  readonly batches: Batch[];
  readonly recorded: Map<string, Batch>;
  readonly current: Set<string>;
}

/** A program may wrap its message in `body`. */
const typeOf = (message: Envelope): unknown => Object(message).type ?? Object(message).body?.type;

export class Counterparts {
  private readonly routes = new Map<string, Route>();

  /** Call this for every recorded step in turn. A step that could not be taken has sent nothing. */
  addStep({ sent, resent = [] }: CounterexampleStep, current: readonly Envelope[]): void {
    const batches = new Map<Route, Batch>();
    const forEachRoute = (
      messages: readonly Envelope[],
      add: (route: Route, batch: Batch, message: Envelope) => void,
    ) => {
      for (const message of messages)
        for (const to of Array.isArray(message?.to) ? message.to : []) {
          const route = this.findRoute(message.from, to);
          add(
            route,
            batches.getOrInsertComputed(route, () => ({ recorded: [], current: [] })),
            message,
          );
        }
    };
    forEachRoute([...sent, ...resent] as unknown as Envelope[], (route, batch, message) => {
      if (route.recorded.has(toComparisonKey(message))) return;
      route.recorded.set(toComparisonKey(message), batch);
      batch.recorded.push(message);
    });
    forEachRoute(current, (route, batch, message) => {
      if (route.current.has(toComparisonKey(message))) return;
      route.current.add(toComparisonKey(message));
      batch.current.push(message);
    });
    for (const [route, batch] of batches) route.batches.push(batch);
  }

  /** Returns what to deliver in place of a recorded message, or undefined if its sender now sends nothing like it. */
  find(message: Envelope, to: string): Counterpart | undefined {
    const route = this.findRoute(message.from, to);
    const key = toComparisonKey(message);
    const batch = route.recorded.get(key);
    // A message that no step has sent was in the network from the start.
    if (!batch) return { message, match: 'equal' };
    if (route.current.has(key)) return { message, match: isDisplaced(message, batch) ? 'guessed' : 'equal' };

    const { recorded, current } = listDifferences(route, batch);
    const hasType = (other: Envelope) => typeOf(other) === typeOf(message);
    const isOfNewType = (other: Envelope, others: readonly Envelope[]) =>
      !others.some((each) => typeOf(each) === typeOf(other));
    const [rivals, candidates] = current.some(hasType)
      ? [recorded.filter(hasType), current.filter(hasType)]
      : [
          recorded.filter((each) => isOfNewType(each, current)),
          current.filter((each) => isOfNewType(each, recorded)),
        ];
    const position = rivals.findIndex((each) => toComparisonKey(each) === key);
    // The messages of a program's response are sorted, so a new format can change their positions.
    const candidate = findMostSimilar(message, [
      ...candidates.slice(position),
      ...candidates.slice(0, position),
    ]);
    if (candidate) {
      const peers = hasType(candidate) ? selectType(message, batch) : batch;
      const hasMoved =
        peers.recorded.length === peers.current.length &&
        indexIn(peers.recorded, message) !== indexIn(peers.current, candidate);
      return {
        message: candidate,
        match: rivals.length === candidates.length && !hasMoved ? 'by-position' : 'guessed',
      };
    }

    // The sender may have moved the message to another step.
    const moved = route.batches
      .map((each) => listDifferences(route, each))
      .flatMap((each) => each.current.filter(hasType).slice(each.recorded.filter(hasType).length));
    return moved[0] && { message: moved[0], match: 'guessed' };
  }

  private findRoute(from: string, to: string): Route {
    return this.routes.getOrInsertComputed(toComparisonKey([from, to]), () => ({
      batches: [],
      recorded: new Map(),
      current: new Set(),
    }));
  }
}

const indexIn = (messages: readonly Envelope[], one: Envelope): number =>
  messages.findIndex((each) => toComparisonKey(each) === toComparisonKey(one));

const selectType = (message: Envelope, { recorded, current }: Batch): Batch => ({
  recorded: recorded.filter((each) => typeOf(each) === typeOf(message)),
  current: current.filter((each) => typeOf(each) === typeOf(message)),
});

/** Returns whether another message has taken the place of this one, as it does if the sender has renumbered them. */
function isDisplaced(message: Envelope, batch: Batch): boolean {
  const { recorded, current } = selectType(message, batch);
  const isOnlyReordered = current.every((each) => indexIn(recorded, each) !== -1);
  return (
    recorded.length === current.length &&
    !isOnlyReordered &&
    indexIn(recorded, message) !== indexIn(current, message)
  );
}

/** Leaves out the messages that both runs have. */
const listDifferences = (route: Route, { recorded, current }: Batch): Batch => ({
  recorded: recorded.filter((each) => !route.current.has(toComparisonKey(each))),
  current: current.filter((each) => !route.recorded.has(toComparisonKey(each))),
});

/** Returns the first of the candidates that have the most words and numbers in common with a message. */
function findMostSimilar(message: Envelope, candidates: readonly Envelope[]): Envelope | undefined {
  const listWords = (value: Envelope) => new Set(JSON.stringify(value).toLowerCase().match(/\w+/g));
  const wanted = [...listWords(message)];
  const scores = candidates.map(listWords).map((words) => wanted.filter((word) => words.has(word)).length);
  return candidates[scores.indexOf(Math.max(...scores))];
}
