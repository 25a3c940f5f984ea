import type { Trie } from '../slots/tries.ts';
import { EvenSample } from './even-sample.ts';

/** These limits bound the memory. Further courses share the samples. */
const MAX_COURSES = 4096;
const MAX_WITNESSES_PER_COURSE = 64;

const createGroups = () => new Map<number, EvenSample>();
const createGroup = () => new EvenSample(MAX_WITNESSES_PER_COURSE);

/**
 * Keeps the *witnesses* of each function, which are the vectors in which its trie has lacked a run. They are grouped by
 * the course of that run, so that a rare branch is not lost among the many values that a common branch reads.
 */
export class Witnesses {
  private readonly byPlace = new Map<string, Map<number, EvenSample>>();

  add({ routine }: Trie, course: number, vector: Int32Array): void {
    this.byPlace
      .getOrInsertComputed(routine.place, createGroups)
      .getOrInsertComputed((course >>> 0) % MAX_COURSES, createGroup)
      .offer(vector);
  }

  clear(): void {
    this.byPlace.clear();
  }

  /** Returns up to `count` distinct witnesses of the function at `place`. The courses take turns, rare ones first. */
  select(place: string, count: number): Int32Array[] {
    const groups = [...(this.byPlace.get(place)?.values() ?? [])]
      .map(({ vectors }) => vectors)
      .sort((first, second) => first.length - second.length);
    const selected = new Map<string, Int32Array>();
    for (let turn = 0; turn < MAX_WITNESSES_PER_COURSE; turn++)
      for (const vector of groups.map((vectors) => vectors[turn]))
        if (vector && selected.size < count) selected.set(vector.join(), vector);
    return [...selected.values()];
  }
}
