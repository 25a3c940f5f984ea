/** Random systems of every kind that the kernel takes, with the counts of the reference checker. */

import * as fc from 'fast-check';
import { vi } from 'vitest';
import { canonical } from '../../../model-check/json/canonical.ts';
import { BreadthFirstSearch } from '../../../model-check/search/breadth-first-search.ts';
import { Layout } from '../../../model-check/states/layout.ts';
import type { Tuning } from '../../../model-check/tables/tuning.ts';
import { budget } from '../../budget.ts';
import { byOracleWithin, explored } from '../compare.ts';
import {
  Additions,
  build,
  type Event,
  extended,
  type Msg,
  type RandomSystem,
  Spec,
  type State,
} from '../random-system.ts';

export type Search = BreadthFirstSearch<State, Msg, Event>;

/** With an observer of who was last to take some of the steps: their order matters, while other steps may sleep. */
const watched = (system: RandomSystem): RandomSystem => ({
  ...system,
  observers: [
    ...(system.observers ?? []),
    {
      name: 'last',
      initial: system.actors[0]?.name,
      label: ({ actor, after }) => (canonical(after).length % 3 === 0 ? undefined : actor),
      observe: (_, actor) => actor,
    },
  ],
});

const counted = (
  await fc.sample(fc.tuple(Spec, Additions), { seed: 1998, numRuns: budget({ ci: 36, night: 300 }) })
).flatMap(([spec, additions], at) => {
  const plain = build({ ...spec, reachable: [], ballast: { actors: 0, observers: 0 } });
  const system = [plain, extended(plain, additions), watched(plain)][at % 3] as RandomSystem;
  const counts = explored(system, 150).done && byOracleWithin(system, 200);
  return counts ? [{ system, counts }] : [];
});

/** Gives each field many bits that it does not need, so that states gain words in mid-run. */
export function widenLavishly(): void {
  const { widen } = Layout.prototype;
  vi.spyOn(Layout.prototype, 'widen').mockImplementation(function (this: Layout, field, value) {
    if (value > 1)
      for (let other = 0; other < this.fields; other++)
        if (other !== field) widen.call(this, other, Math.min(value ** 12, 2 ** 30));
    widen.call(this, field, value);
  });
}

/**
 * Whether the engine counts one of the systems otherwise. Each is explored twice: the second time, the kernel's tables are
 * complete. `between` is called after each slice.
 */
export function isMiscounted(tuning: Partial<Tuning>, between: (search: Search) => void = () => {}): boolean {
  return counted.some(({ system, counts: { distinctStates, transitions, diameter, found } }) => {
    const search = new BreadthFirstSearch(system, { tuning });
    return [1, 2].some((pass) => {
      if (pass === 2) search.restart();
      while (!search.done && search.size <= distinctStates) {
        search.run(7);
        between(search);
      }
      const settled = [...search.checker.properties, ...search.checker.coverageGoals].filter(
        ({ depth }) => depth !== -1,
      );
      const lengths = Object.fromEntries(settled.map(({ name, depth }) => [name, depth]));
      return (
        canonical([search.size, search.transitions, search.depth, lengths]) !==
        canonical([distinctStates, transitions, diameter, found])
      );
    });
  });
}
