/**
 * Encodes steps for the kernel.
 *
 * The kernel takes a step by flipping bits of the packed state.
 *
 * Label 0 means that an observer does not notice the step. Any other label is an *effect* of the step, which
 * the kernel applies separately because the result depends on the observer's record.
 */

import type { Observation } from '../tables/observers.ts';
import type { LookUp } from './look-ups.ts';
import { KernelPairTable } from './pairs.ts';
import type { SearchTables } from './search.ts';
import type { TableAllocator } from './space.ts';

/**
 * Writes lists of steps to the kernel's memory, and maintains the tables of the steps' effects on observers.
 * `assembly/successors.ts` reads both.
 */
export class StepLists {
  private readonly space: TableAllocator;
  private readonly search: SearchTables;
  /** A table for each observer, which maps a label and the observer's record to the next record. */
  private readonly observerTables: readonly KernelPairTable[];
  /** A table for each channel of live messages, which maps the recipient's state and a record to the next. */
  private readonly sweepTables: readonly (KernelPairTable | undefined)[];
  /** The reused buffer for the bits that a step flips in a packed state. */
  private readonly flips: Int32Array;
  /** The results of `encodeStep` for the steps of single actors, indexed by transition id. */
  private readonly encodedSteps: (readonly number[] | undefined)[] = [];

  constructor(space: TableAllocator, search: SearchTables) {
    this.space = space;
    this.search = search;
    this.observerTables = search.observers.map(() => new KernelPairTable(space, search.tuning));
    this.sweepTables = search.observers.map(
      ({ sweeps }) => sweeps && new KernelPairTable(space, search.tuning),
    );
    // Have the copies made now, so that each update keeps them complete.
    for (const { recipientStates } of search.observers)
      if (recipientStates) space.handleOfCopy(recipientStates);
    this.flips = new Int32Array(search.layout.words);
  }

  /** Copies the results of the known sweeps again. The search must have kept their order. */
  recopySweeps(): void {
    this.search.observers.forEach(({ sweeps }, observer) => {
      const table = this.sweepTables[observer];
      if (!table) return;
      for (const { label, record, next } of sweeps?.slice(0, table.size) ?? [])
        table.replace(label, record, next);
    });
  }

  /** Copies the entries that the observers' tables have gained since the last update. */
  update(): void {
    this.search.observers.forEach(({ entries, sweeps }, observer) => {
      copyNewEntries(entries, this.observerTables[observer]!);
      if (sweeps) copyNewEntries(sweeps, this.sweepTables[observer]!);
    });
  }

  /**
   * Stores the steps that a step source offers in the state `locals`, in the layout of `StepList` in
   * `assembly/sources.ts`. Returns the list's address, or 0 if no step can change the state.
   *
   * @param hasRivals whether an earlier source may offer the same steps, which the kernel must then filter
   * out
   */
  add(lookUp: LookUp, locals: Int32Array, hasRivals: boolean): number {
    const list: [count: number, fastCount: number, ...steps: number[]] = [0, 0];
    // On the fast path, the kernel only flips bits. That suffices if there are no rivals and no effects.
    // `fastCount` then equals `count`, and otherwise stays 0.
    let usesFastPath = !hasRivals;
    const { encodedSteps, search } = this;
    for (const transitions of lookUp.steps(locals)) {
      const first = transitions[0]!;
      // Many lists have the same step of a single actor. Only such steps have an element in the sleep sets.
      while (encodedSteps.length <= first) encodedSteps.push(undefined);
      const step = encodedSteps[first] ?? this.encodeStep(transitions, locals, lookUp.isCrash === true);
      if (lookUp.sleepElement) encodedSteps[first] = step;
      if (step.length === 0) continue;
      for (let index = 0; index < step.length; index++) list.push(step[index]!);
      list[0] += 1;
      for (const id of transitions) usesFastPath &&= search.observedFields[id]?.length === 0;
    }
    if (usesFastPath) list[1] = list[0];
    return list[0] === 0 ? 0 : this.space.store(list);
  }

  /**
   * Returns the members of `StoredStep` in `assembly/successors.ts`, followed by the flipped bits. Returns an empty
   * list if the step cannot change the state.
   */
  private encodeStep(transitions: readonly number[], locals: Int32Array, isCrash: boolean): number[] {
    const { reenabled, checksAfter, mergeChecks } = this.search;
    const isLoop = !this.computeFlips(transitions, locals, isCrash);
    const effects = this.effectsOf(transitions);
    if (isLoop && effects.length === 0) return [];
    // Only crashes and actions have several transitions. They use neither sleep sets nor rivals, which is
    // all that the transition is needed for.
    const first = transitions[0]!;
    // The id of the set of clauses and coverage goals to evaluate after the step. The empty set has id 0.
    let dueChecks = 0;
    for (const id of transitions) dueChecks = mergeChecks(dueChecks, checksAfter.data[id]!);
    const effectsStart = this.space.store(effects);
    const effectsEnd = effectsStart + 4 * effects.length;
    // The first member is the bit set of the sources that may stay in the sleep set after this step.
    const step = [~reenabled.data[first]!, dueChecks, first, Number(isLoop), effectsStart, effectsEnd];
    for (let word = 0; word < this.flips.length; word++) step.push(this.flips[word]!);
    return step;
  }

  /** Sets `flips` to the bits that a step flips, leaving out observers. Returns whether there are any. */
  private computeFlips(transitions: readonly number[], locals: Int32Array, isCrash: boolean): boolean {
    const { layout, actorByTransition, nextLocalByTransition, crashField } = this.search;
    const flips = this.flips.fill(0);
    const changeField = (field: number, value: number) =>
      layout.flip(field, locals[field]! ^ value, flips, 0);
    // A group of actors that crash together may name an actor twice. Flipping its bits twice would undo the
    // change, so skip repeated transitions.
    transitions.forEach((id, index) => {
      if (transitions.indexOf(id) === index)
        changeField(actorByTransition.data[id]!, nextLocalByTransition.data[id]!);
    });
    if (isCrash) changeField(crashField, locals[crashField]! + 1);
    return flips.some((word) => word !== 0);
  }

  /**
   * Returns the words of a step's `Effect`s in `assembly/successors.ts`. The observers' fields come directly before
   * the field that counts crashes.
   */
  private effectsOf(transitions: readonly number[]): number[] {
    const { observers, observedFields, crashField, actorByTransition, nextLocalByTransition } = this.search;
    const effects: number[] = [];
    observers.forEach(({ labelIds, recipient, recipientStates }, observerIndex) => {
      const field = crashField - observers.length + observerIndex;
      for (const id of transitions) {
        if (!observedFields[id]?.includes(field)) continue;
        const label = labelIds.data[id]!;
        const { address } = this.observerTables[observerIndex]!;
        if (label !== 0) effects.push(field, label, address, /* labels */ 0);
        if (recipient === undefined || !recipientStates) continue;
        // A sweep needs the recipient's state after the step. Unless the recipient takes the step, the kernel finds
        // that state from the recipient's field.
        const sweeps = this.sweepTables[observerIndex]!.address;
        if (actorByTransition.data[id] === recipient)
          effects.push(field, recipientStates.get(nextLocalByTransition.get(id)) + 1, sweeps, /* labels */ 0);
        else effects.push(field, recipient, sweeps, this.space.handleOfCopy(recipientStates));
      }
    });
    return effects;
  }
}

/** The entries are copied in order, so the table's size is the index of the first new entry. */
function copyNewEntries(entries: readonly Observation[], table: KernelPairTable): void {
  for (let entry = entries[table.size]; entry; entry = entries[table.size])
    table.add(entry.label, entry.record, entry.next);
}
