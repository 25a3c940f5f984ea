import type { Routine } from '../slots/tries.ts';
import { EvenSample } from './even-sample.ts';

/** These limits bound the memory. Further courses share the samples. */
const COURSE_BITS = 12;
const MAX_WITNESSES_PER_COURSE = 64;

const createGroup = () => new EvenSample(MAX_WITNESSES_PER_COURSE);

/**
 * Keeps the *witnesses* of each function, which are the vectors in which its trie has lacked a run. They are grouped by
 * the course of that run, so that a rare branch is not lost among the many values that a common branch reads.
 */
export class Witnesses {
  /** The groups of each function, keyed by the hash of the course. */
  private readonly functions: { readonly place: string; readonly groups: Map<number, EvenSample> }[] = [];

  /** Returns a routine whose witnesses are kept. */
  watch(routine: Routine): Routine {
    const groups = new Map<number, EvenSample>();
    this.functions.push({ place: routine.place, groups });
    const onRun = (course: number, vector: Int32Array) => {
      const key = course >>> (32 - COURSE_BITS);
      (groups.get(key) ?? groups.getOrInsertComputed(key, createGroup)).offer(vector);
    };
    return { ...routine, onRun };
  }

  clear(): void {
    for (const { groups } of this.functions) groups.clear();
  }

  /** Returns up to `count` distinct witnesses of the function at `place`. The courses take turns, rare ones first. */
  select(place: string, count: number): Int32Array[] {
    const groups = this.functions
      .flatMap((each) => (each.place === place ? [...each.groups.values()] : []))
      .map(({ vectors }) => vectors)
      .sort((first, second) => first.length - second.length);
    const selected = new Map<string, Int32Array>();
    for (let turn = 0; turn < MAX_WITNESSES_PER_COURSE; turn++)
      for (const vector of groups.map((vectors) => vectors[turn]))
        if (vector && selected.size < count) selected.set(vector.join(), vector);
    return [...selected.values()];
  }
}
