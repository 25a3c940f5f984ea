import type { LookUp } from './look-ups.ts';
import { Pairs } from './pairs.ts';
import type { SearchTables } from './search.ts';
import type { Space } from './space.ts';

/** Lists of steps in the kernel's memory, and what they do to observers (see `assembly/successors.ts`). */
export class StepLists {
  private readonly space: Space;
  private readonly search: SearchTables;
  /** By observer, label and record: the next record. */
  private readonly observed: readonly Pairs[];
  private readonly flips: Int32Array;

  constructor(space: Space, search: SearchTables) {
    this.space = space;
    this.search = search;
    this.observed = search.observers.map(() => new Pairs(space));
    this.flips = new Int32Array(search.layout.words);
  }

  /** Copies the observers' new entries. */
  update(): void {
    this.search.observers.forEach(({ entries }, observer) => {
      const table = this.observed[observer] as Pairs;
      for (let entry = entries[table.size]; entry; entry = entries[table.size])
        table.add(entry.label, entry.record, entry.next);
    });
  }

  /** The address of the steps of a look-up in a state; 0 if none can change it. */
  add(lookUp: LookUp, locals: Int32Array, hasRivals: boolean): number {
    const { space, flips } = this;
    const { reenabled, checksAfter, mergeChecks } = this.search;
    const list: [count: number, plain: number, ...steps: number[]] = [0, 0];
    let isPlain = !hasRivals;
    for (const transitions of lookUp.steps(locals)) {
      const isLoop = !this.flip(transitions, locals, lookUp.isCrash === true);
      const effects = this.effectsOf(transitions);
      if (isLoop && effects.length === 0) continue;
      const first = transitions[0] as number;
      const due = transitions.reduce((checks, id) => mergeChecks(checks, checksAfter.data[id] as number), 0);
      const address = space.put(effects);
      list.push(
        ~(reenabled.data[first] as number),
        due,
        first,
        Number(isLoop),
        address,
        address + 4 * effects.length,
      );
      for (const word of flips) list.push(word);
      list[0] += 1;
      isPlain &&= effects.length === 0;
    }
    if (isPlain) list[1] = list[0];
    return list[0] === 0 ? 0 : space.put(list);
  }

  /** Computes the bits that a step flips, but for observers; returns whether there are any. */
  private flip(transitions: readonly number[], locals: Int32Array, isCrash: boolean): boolean {
    const { layout, by, to, crashField } = this.search;
    const flips = this.flips.fill(0);
    const set = (field: number, value: number) =>
      layout.flip(field, (locals[field] as number) ^ value, flips, 0);
    // A crash group may name an actor twice.
    transitions.forEach((id, at) => {
      if (transitions.indexOf(id) === at) set(by.data[id] as number, to.data[id] as number);
    });
    if (isCrash) set(crashField, (locals[crashField] as number) + 1);
    return flips.some((word) => word !== 0);
  }

  private effectsOf(transitions: readonly number[]): number[] {
    const { observers, crashField } = this.search;
    const effects: number[] = [];
    observers.forEach(({ labelOf }, at) => {
      for (const id of transitions) {
        const label = labelOf.data[id] as number;
        if (label !== 0)
          effects.push(crashField - observers.length + at, label, (this.observed[at] as Pairs).address);
      }
    });
    return effects;
  }
}
