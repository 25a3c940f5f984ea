/** All kinds of steps in one form, so that the kernel needs only one way to find them. */
import { upTo } from '../containers/int-array.ts';
import type { JointStepTable } from '../steps/finder.ts';
import type { SleepElement } from '../steps/sleep-sets.ts';
import { pendingIn, type StepSource } from '../steps/step-sources.ts';
import type { SearchTables } from './search.ts';

/** A field, and the number of what matters in each of its values. */
export interface Key {
  readonly field: number;
  readonly view: (value: number) => number;
}

/** A source of steps, as a function of a few fields. */
export interface LookUp {
  /** The view 0 of this key means that there are no steps. A view may become 0 later. */
  readonly guard: Key;
  /** The actor whose whole local state matters, and further keys; a number stands for a whole field. */
  readonly actor: number;
  readonly others: readonly (Key | number)[];
  /** None for steps that never sleep. */
  readonly element?: SleepElement;
  /** Whether these are events of the actor's own, of which several sources may offer the same. */
  readonly isOwn?: boolean;
  readonly isCrash?: boolean;
  /** Bits of the guard's view that do not matter. More may be added later. */
  readonly ignored?: Key | undefined;
  /** The transitions of each step, in a state that has been expanded. */
  steps(locals: Int32Array): readonly (readonly number[])[];
}

/** Internal steps, or deliveries. */
export function ofSource(search: SearchTables, source: StepSource): LookUp {
  const { actor, sender, outboxes, ignored, lists, element, internal } = source;
  return {
    guard: { field: sender, view: (value) => outboxes.data[value] as number },
    actor,
    others: [],
    element,
    isOwn: internal,
    ignored: ignored && { field: actor, view: (value) => ignored.get(value) },
    steps: (locals) => listed(search, lists.get(locals[actor] as number, pendingIn(source, locals))),
  };
}

export function ofJointStep(
  search: SearchTables,
  { actor, of, views, when, open, element, number }: JointStepTable,
): LookUp {
  return {
    guard: { field: actor, view: (value) => Number(when.data[value] === open) },
    actor,
    others: of.flatMap((field, at) =>
      field === actor ? [] : [{ field, view: (value: number) => views[at]?.data[value] as number }],
    ),
    element,
    isOwn: true,
    steps: (locals) => listed(search, search.finder.readingList(number, locals)),
  };
}

export function ofCrashes({ finder, crashField }: SearchTables): LookUp[] {
  const { budget } = finder.shape;
  if (budget === 0) return [];
  return finder.groups.map(({ members: [actor = 0, ...others], ways }, group) => ({
    guard: { field: crashField, view: (used) => budget - used },
    actor,
    others,
    isCrash: true,
    steps: (locals) =>
      upTo(ways.length)
        .filter((way) => finder.losable(group, way, locals))
        .map((way) => [...finder.crashed(group, way, locals)]),
  }));
}

export function ofActions({ actions }: SearchTables): LookUp[] {
  return actions.actors.map(([first = 0, actor = first, ...others], number) => ({
    guard: { field: first, view: (value) => 1 + value },
    actor,
    others,
    steps: (locals) => actions.waysIn(number, locals),
  }));
}

function listed({ lists: { data } }: SearchTables, list: number): number[][] {
  if (list < 0) throw new Error('expected the steps of an expanded state to be tabulated');
  const steps: number[][] = [];
  for (let at = 0; at < (data[list] as number); at++) steps.push([data[list + 1 + at] as number]);
  return steps;
}
