import { Draft } from '../json/draft.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import { LENGTH } from './list-functions.ts';
import { FIRST_QUESTION, type Observation } from './observation.ts';
import { createProxy, createTarget, trapAll } from './proxies.ts';
import { hasKeys, type Slot } from './slots.ts';

/** A run that asks for more elements of a list probably needs them all. */
const MAX_ASKED_ELEMENTS = 2;

/** Imitates `length`, an index, `push` and `shift` without reading the whole list. */
export class LazyList {
  readonly proxy: object;
  private readonly slot: Slot;
  private readonly run: Observation;
  private oldLength = 0;
  private shiftCount = 0;
  private pushed: unknown[] = [];
  /** The elements that the run has asked for. A scalar needs no draft. */
  private elements: {
    readonly index: number;
    readonly value: unknown;
    readonly draft: Draft<unknown> | undefined;
  }[] = [];

  constructor(slot: Slot, run: Observation) {
    this.slot = slot;
    this.run = run;
    const abort = () => run.abort(slot);
    const list = this;
    const mayChange = (self: unknown) => (self === this.proxy && run.access?.isReadOnly === false) || abort();
    function push(this: unknown, ...items: unknown[]): number {
      if (mayChange(this)) list.pushed.push(...items);
      return list.length;
    }
    function shift(this: unknown): unknown {
      if (!mayChange(this) || list.length === 0) return undefined;
      const first = list.elementAt(0);
      list.shiftCount += 1;
      return first;
    }
    this.proxy = createProxy(createTarget(/* isList */ true, abort), {
      ...trapAll(abort),
      has: abort,
      ownKeys: () => abort() || ['length'],
      getOwnPropertyDescriptor: (target, key) => abort() || Reflect.getOwnPropertyDescriptor(target, key),
      get: (_, key) => {
        if (key === 'length') return this.length;
        if (key === 'push') return push;
        if (key === 'shift') return shift;
        if (typeof key === 'string' && `${Number(key) >>> 0}` === key) return this.elementAt(Number(key));
        // These methods use only the length and an index.
        if (key !== 'at' && key !== Symbol.iterator) abort();
        return Reflect.get(Array.prototype, key);
      },
    });
  }

  private get length(): number {
    return this.oldLength - this.shiftCount + this.pushed.length;
  }

  open(): object {
    this.oldLength = this.ask(LENGTH) as number;
    this.shiftCount = 0;
    if (this.pushed.length > 0) this.pushed = [];
    if (this.elements.length > 0) this.elements = [];
    return this.proxy;
  }

  private ask(index: number): unknown {
    const { lists, log, vector } = this.run;
    const question = lists.findQuestion(this.slot, index);
    log.push(FIRST_QUESTION - question);
    return lists.questions[question]!.answers.values[lists.answer(question, vector)];
  }

  private elementAt(position: number): unknown {
    const index = position + this.shiftCount;
    if (index >= this.oldLength) return this.pushed[index - this.oldLength];
    for (const known of this.elements) if (known.index === index) return known.value;
    const { access } = this.run;
    if (this.elements.length === MAX_ASKED_ELEMENTS || !access) return this.run.abort(this.slot);
    const original = this.ask(index);
    this.run.hasSeenOrder ||= hasKeys(original);
    const draft = typeof original === 'object' ? new Draft(original, access.isReversed) : undefined;
    const value = draft ? draft.value : original;
    this.elements.push({ index, value, draft });
    return value;
  }

  collect(): void {
    const { run, slot, shiftCount, pushed } = this;
    for (const { index, draft } of this.elements)
      if (index >= shiftCount && draft?.validateWrites()) run.abort(slot);
    if (shiftCount === 0 && pushed.length === 0) return;
    for (const item of pushed) if (typeof item === 'object' && item !== null) assertSurvivesCopy(item);
    run.write(slot.field, ~run.lists.findChange(slot, shiftCount, pushed));
  }
}
