import { copyJson, Draft } from '../json/draft.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import { LENGTH } from './list-functions.ts';
import { FIRST_QUESTION, type Observation } from './observation.ts';
import { Imitation } from './proxies.ts';
import { hasKeys, type Slot } from './slots.ts';

/** A run that asks for more elements of a list probably needs them all. */
const MAX_ASKED_ELEMENTS = 2;

/** Imitates `length`, an index, `push` and `shift` without reading the whole list. */
export class LazyList {
  readonly imitation: Imitation;
  private readonly slot: Slot;
  private readonly run: Observation;
  private readonly lengthQuestion: number;
  /** The frozen list before the run. */
  private old: readonly unknown[] = [];
  private shiftCount = 0;
  private pushed: unknown[] = [];
  /** The elements that the run has asked for. A claim gets the frozen element, as it does in the general search. */
  private elements: {
    readonly index: number;
    readonly value: unknown;
    readonly draft: Draft<unknown> | undefined;
  }[] = [];

  constructor(slot: Slot, run: Observation) {
    this.slot = slot;
    this.run = run;
    this.lengthQuestion = run.lists.findQuestion(slot, LENGTH);
    const list = this;
    const release = () => this.imitation.release();
    const mayChange = (self: unknown) =>
      self === this.imitation.proxy && !this.imitation.isReleased && run.access?.isReadOnly === false;
    function callBuiltIn(name: 'push' | 'shift', self: unknown, items: unknown[]): unknown {
      release();
      return Reflect.apply(Array.prototype[name], self, items);
    }
    function push(this: unknown, ...items: unknown[]): unknown {
      if (!mayChange(this)) return callBuiltIn('push', this, items);
      list.pushed.push(...items);
      return list.length;
    }
    function shift(this: unknown): unknown {
      const first = mayChange(this) ? list.elementAt(0) : undefined;
      // Asking for the element may have released the list.
      if (!mayChange(this)) return callBuiltIn('shift', this, []);
      if (list.length > 0) list.shiftCount += 1;
      return first;
    }
    const traps: ProxyHandler<object> = {
      has: (_, key) => Reflect.has(release(), key),
      ownKeys: () => Reflect.ownKeys(release()),
      getOwnPropertyDescriptor: (_, key) => Reflect.getOwnPropertyDescriptor(release(), key),
      get: (_, key) => {
        if (key === 'length') return this.length;
        if (key === 'push') return push;
        if (key === 'shift') return shift;
        if (typeof key === 'string' && `${Number(key) >>> 0}` === key) return this.elementAt(Number(key));
        // These methods use only the length and an index.
        return Reflect.get(key === 'at' || key === Symbol.iterator ? Array.prototype : release(), key);
      },
    };
    this.imitation = new Imitation(/* isList */ true, traps, () => {
      run.discard(slot);
      const whole = copyJson(this.old) as unknown[];
      for (const { index, value } of this.elements) whole[index] = value;
      return whole.concat(this.pushed).slice(this.shiftCount);
    });
  }

  private get length(): number {
    return this.old.length - this.shiftCount + this.pushed.length;
  }

  open(list: readonly unknown[]): object {
    this.run.log.push(FIRST_QUESTION - this.lengthQuestion);
    this.old = list;
    this.shiftCount = 0;
    if (this.pushed.length > 0) this.pushed = [];
    if (this.elements.length > 0) this.elements = [];
    return this.imitation.proxy;
  }

  private elementAt(position: number): unknown {
    const { old, run } = this;
    const index = position + this.shiftCount;
    if (index >= old.length) return this.pushed[index - old.length];
    for (const known of this.elements) if (known.index === index) return known.value;
    const { access } = run;
    if (this.elements.length === MAX_ASKED_ELEMENTS || !access)
      return Reflect.get(this.imitation.release(), position);
    run.log.push(FIRST_QUESTION - run.lists.findQuestion(this.slot, index));
    const original = old[index];
    run.hasSeenOrder ||= hasKeys(original);
    const needsDraft = typeof original === 'object' && (!access.isReadOnly || access.isReversed);
    const draft = needsDraft ? new Draft(original, access.isReversed) : undefined;
    const value = draft ? draft.value : original;
    this.elements.push({ index, value, draft });
    return value;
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
