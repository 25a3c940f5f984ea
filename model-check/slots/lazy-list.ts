import { copyJson, Draft } from '../json/draft.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import { Imitation } from './imitation.ts';
import { LENGTH } from './list-functions.ts';
import { FIRST_QUESTION, type Observation } from './observation.ts';
import { hasKeys, type Slot } from './slots.ts';

/** A run that asks for more elements of a list probably needs them all. */
const MAX_ASKED_ELEMENTS = 2;

/** An element that the run has asked for. A claim gets the frozen element, as it does in the general search. */
interface Element {
  readonly index: number;
  readonly value: unknown;
  readonly draft: Draft<unknown> | undefined;
}

const NONE: readonly never[] = [];

/** Imitates `length`, an index, `push` and `shift` without reading the whole list. */
export class LazyList extends Imitation {
  declare private readonly slot: Slot;
  /** The frozen list before the run. */
  declare private readonly old: readonly unknown[];
  declare private shiftCount: number;
  declare private pushed: readonly unknown[];
  declare private elements: readonly Element[];

  constructor(run: Observation, slot: Slot, old: readonly unknown[]) {
    super(run, /* isList */ true);
    this.slot = slot;
    this.old = old;
    this.shiftCount = 0;
    this.pushed = NONE;
    this.elements = NONE;
    this.ask(LENGTH);
  }

  protected discardRun(): void {
    this.run.discard(this.slot);
  }

  protected build(): object {
    const whole = copyJson(this.old) as unknown[];
    for (const { index, value } of this.elements) whole[index] = value;
    return whole.concat(this.pushed).slice(this.shiftCount);
  }

  override get(target: object, key: string | symbol, receiver: unknown): unknown {
    if (this.isImitating) {
      if (key === 'length') return this.length;
      if (key === 'push' || key === 'shift') return this.createMethod(key);
      if (typeof key === 'string' && `${Number(key) >>> 0}` === key) return this.elementAt(Number(key));
      // These methods use only the length and an index.
      if (key === 'at' || key === Symbol.iterator) return Reflect.get(Array.prototype, key);
    }
    return super.get(target, key, receiver);
  }

  private createMethod(name: 'push' | 'shift'): (...items: unknown[]) => unknown {
    const list = this;
    return function (this: unknown, ...items) {
      if (this !== list.proxy || !list.isImitating || list.run.access!.isReadOnly)
        return Reflect.apply(Array.prototype[name], this, items);
      return name === 'push' ? list.push(items) : list.shift();
    };
  }

  private get length(): number {
    return this.old.length - this.shiftCount + this.pushed.length;
  }

  private push(items: readonly unknown[]): number {
    this.pushed = this.pushed === NONE ? items : this.pushed.concat(items);
    return this.length;
  }

  private shift(): unknown {
    const first = this.elementAt(0);
    // Asking for the element may have released the list.
    if (!this.isImitating) return (this.release() as unknown[]).shift();
    if (this.length > 0) this.shiftCount += 1;
    return first;
  }

  private ask(index: number): void {
    const { lists, log } = this.run;
    log.push(FIRST_QUESTION - lists.findQuestion(this.slot, index));
  }

  private elementAt(position: number): unknown {
    const { old, run, elements } = this;
    const index = position + this.shiftCount;
    if (index >= old.length) return this.pushed[index - old.length];
    for (const known of elements) if (known.index === index) return known.value;
    if (elements.length === MAX_ASKED_ELEMENTS) return Reflect.get(this.release(), position);
    this.ask(index);
    const original = old[index];
    run.hasSeenOrder ||= hasKeys(original);
    const { isReadOnly, isReversed } = run.access!;
    const needsDraft = typeof original === 'object' && (!isReadOnly || isReversed);
    const draft = needsDraft ? new Draft(original, isReversed) : undefined;
    const element = { index, value: draft ? draft.value : original, draft };
    this.elements = elements === NONE ? [element] : [...elements, element];
    return element.value;
  }

  collect(): void {
    const { run, slot, shiftCount, pushed } = this;
    for (const { index, draft } of this.elements)
      if (index >= shiftCount && draft?.validateWrites()) run.discard(slot);
    if (shiftCount === 0 && pushed.length === 0) return;
    for (const item of pushed) if (typeof item === 'object' && item !== null) assertSurvivesCopy(item);
    run.write(slot.field, ~run.lists.findChange(slot, shiftCount, pushed));
  }
}
