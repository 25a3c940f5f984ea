/**
 * Observes what one run of a function reads and writes. The function gets a proxy for each branch and each list, and a
 * plain value for any other slot. A proxy sees every use. If that use is more than it can imitate, it aborts the run,
 * which is then made again with fewer proxies.
 */
import { IntArray } from '../containers/int-array.ts';
import { copyJson, Draft } from '../json/draft.ts';
import { isSameJson } from '../json/equality.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import { LENGTH, type ListFunctions } from './list-functions.ts';
import { createProxy } from './proxies.ts';
import { type Branch, listFields, type Part, ShapeChange, Slot } from './slots.ts';

/** Says how a function gets its arguments. Its runs update the last two fields. */
export interface Access {
  /** Whether the function must not write, and so can get frozen values. */
  readonly isReadOnly: boolean;
  /** Whether it gets writable copies with the keys in reverse order, as in the test of purity. */
  readonly isReversed: boolean;
  /** The slots whose lists it gets as a whole. */
  readonly wholeLists: Set<Slot>;
  proxies: 'all' | 'branches' | 'none';
}

/** In the log of a run, a field stands for itself, and a question for this number less its own number. */
export const FIRST_QUESTION = -3;

const ABORT = new Error('the run cannot be observed, and is made again');

export const mix = (hash: number, word: number): number =>
  (Math.imul(hash ^ (hash >>> 15), 0x9e3779b1) + word) | 0;

/** The state of the current run, which all handles share. */
export class Observation {
  readonly lists: ListFunctions;
  vector: Int32Array = new Int32Array(0);
  access: Access | undefined;
  /** Counts the runs. A handle whose stamp is older has not been used in this run. */
  stamp = 0;
  readonly log = new IntArray();
  /** Pairs of a field and the id of its new value, or the complement of the number of a change. */
  readonly writes = new IntArray();
  isAborted = false;
  /** Whether the run could have noticed the order of keys. */
  hasSeenOrder = false;
  /** A hash of the reads that are not in the log, which are those of branches and of absent fields. */
  private otherReads = 0;

  constructor(lists: ListFunctions) {
    this.lists = lists;
  }

  start(vector: Int32Array, access: Access): void {
    this.vector = vector;
    this.access = access;
    this.stamp += 1;
    this.log.length = 0;
    this.writes.length = 0;
    this.isAborted = false;
    this.hasSeenOrder = false;
    this.otherReads = 1;
  }

  noteOtherRead(code: number): void {
    this.otherReads = mix(this.otherReads, code);
  }

  /** Returns a hash of the run's *course*: which parts it has read and written, regardless of their values. */
  hashCourse(): number {
    const { log, writes } = this;
    let hash = this.otherReads;
    for (let index = 0; index < log.length; index++) hash = mix(hash, log.data[index]!);
    for (let index = 0; index < writes.length; index += 2) hash = mix(hash, writes.data[index]!);
    return mix(hash, 0);
  }

  /** Ends the run, unless it has ended already and a timer is using its proxies. */
  abort(list?: Slot): false {
    const { access } = this;
    if (!access) return false;
    if (list) access.wholeLists.add(list);
    else access.proxies = 'none';
    // The function may catch the exception.
    this.isAborted = true;
    throw ABORT;
  }

  write(field: number, value: number): void {
    this.writes.pushPair(field, value);
  }
}

/**
 * Creates the handle of a part.
 *
 * @param offset is added to each field, so that a vector can hold the states before and after a step
 */
export const createHandle = (part: Part, run: Observation, offset: number, parent?: BranchHandle): Handle =>
  part instanceof Slot
    ? new SlotHandle(part, run, offset, parent)
    : new BranchHandle(part, run, offset, parent);

/** Stands for one part of a state in a run. */
export abstract class Handle {
  protected readonly run: Observation;
  protected stamp = 0;
  /** What the function finds in this place. */
  value: unknown;
  private readonly parent: BranchHandle | undefined;

  constructor(run: Observation, parent: BranchHandle | undefined) {
    this.run = run;
    this.parent = parent;
  }

  read(): unknown {
    if (this.touch()) this.value = this.open();
    return this.value;
  }

  assign(value: unknown): void {
    this.touch();
    this.value = value;
  }

  /** Returns whether this is the first use in the run. */
  private touch(): boolean {
    if (this.stamp === this.run.stamp) return false;
    this.stamp = this.run.stamp;
    this.reset();
    this.parent?.touched.push(this);
    return true;
  }

  protected abstract reset(): void;
  protected abstract open(): unknown;

  /**
   * Adds the writes that turn this part into a value.
   *
   * @throws ShapeChange
   */
  abstract collect(value: unknown): void;
}

/** Returns the target of a proxy. Node's `inspect` looks past a proxy at its target, and there reads this tag. */
const createTarget = (isList: boolean, onInspect: () => void): object =>
  Object.defineProperty(isList ? [] : {}, Symbol.toStringTag, {
    get: () => void onInspect(),
    configurable: true,
  });

/** Returns the traps for all uses that a handle does not imitate. */
const trapAll = (abort: () => false): ProxyHandler<object> => ({
  set: abort,
  defineProperty: abort,
  deleteProperty: abort,
  preventExtensions: abort,
  setPrototypeOf: abort,
});

class BranchHandle extends Handle {
  /** The children that the run has read or assigned. */
  touched: Handle[] = [];
  private readonly branch: Branch;
  private readonly firstField: number;
  private readonly children: Map<string | symbol, Handle>;
  private readonly proxy: object;

  constructor(branch: Branch, run: Observation, offset: number, parent: BranchHandle | undefined) {
    super(run, parent);
    const { keys, isList } = branch;
    this.branch = branch;
    this.firstField = offset + listFields(branch)[0]!;
    const children = new Map<string | symbol, Handle>(
      keys.map((key, index) => [key, createHandle(branch.children[index]!, run, offset, this)]),
    );
    this.children = children;
    const abort = () => run.abort();
    const target = createTarget(isList, abort);
    if (Array.isArray(target)) target.length = keys.length;
    const orderKeys = (order: readonly string[]) =>
      isList ? [...keys, 'length'] : Object.keys(Object.fromEntries(order.map((key) => [key, null])));
    const [sortedKeys, reversedKeys] = [orderKeys(keys), orderKeys(keys.toReversed())];
    const isInherited = (key: string | symbol) => key !== Symbol.toStringTag && key in target;

    this.proxy = createProxy(target, {
      ...trapAll(abort),
      get: (_, key, receiver) => {
        const child = children.get(key);
        if (child) return child.read();
        if (!(key in target)) run.noteOtherRead(-1);
        return key === Symbol.toStringTag ? undefined : Reflect.get(target, key, receiver);
      },
      set: (_, key, value, receiver) => {
        if (!run.access) return true;
        if (receiver !== this.proxy || run.access.isReadOnly) return abort();
        const child = children.get(key);
        // Methods such as `splice` assign the length even if it stays the same.
        if (!child) return (isList && key === 'length' && value === keys.length) || abort();
        child.assign(value);
        return true;
      },
      has: (_, key) => children.has(key) || isInherited(key),
      ownKeys: () => {
        if (!isList) run.hasSeenOrder = true;
        return run.access?.isReversed ? reversedKeys : sortedKeys;
      },
      getOwnPropertyDescriptor: (_, key) => {
        const child = children.get(key);
        if (child) return { value: child.read(), writable: true, enumerable: true, configurable: true };
        return key === 'length' ? Reflect.getOwnPropertyDescriptor(target, key) : undefined;
      },
      deleteProperty: (_, key) => (!children.has(key) && key !== 'length') || abort(),
    });
  }

  protected reset(): void {
    this.touched = [];
  }

  protected open(): unknown {
    this.run.noteOtherRead(this.firstField);
    return this.proxy;
  }

  collect(value: unknown): void {
    if (value === this.proxy) {
      // A child that becomes undefined is absent from then on.
      for (const child of this.touched)
        if (child.value === undefined) throw new ShapeChange(this.branch);
        else child.collect(child.value);
      return;
    }
    if (!this.branch.fits(value)) throw new ShapeChange(this.branch);
    assertSurvivesCopy(value);
    for (const key of this.branch.keys) this.children.get(key)!.collect(value[key]);
  }
}

interface Loan {
  readonly draft: Draft<unknown>;
  /** Whether the draft is known to be as it was made. */
  isClean: boolean;
}

class SlotHandle extends Handle {
  private readonly slot: Slot;
  private readonly field: number;
  /** Null if the slot holds the state before or after a step, since a question knows only one field. */
  private readonly list: LazyList | null;
  private opened: 'no' | 'whole' | 'lazily' = 'no';
  /**
   * The writable copy of the value that was read last, for each order of keys, since a function and its twin take turns.
   * A copy is lent again until a run writes to it.
   */
  private readonly loans: (Loan | undefined)[] = [undefined, undefined];

  constructor(slot: Slot, run: Observation, offset: number, parent: BranchHandle | undefined) {
    super(run, parent);
    this.slot = slot;
    this.field = offset + slot.field;
    this.list = offset === 0 ? new LazyList(slot, run) : null;
  }

  protected reset(): void {
    this.opened = 'no';
  }

  protected open(): unknown {
    const { run, slot, list } = this;
    const { access } = run;
    const value = slot.values.values[run.vector[this.field]!];
    if (!access) return copyJson(value);
    if (list && Array.isArray(value) && access.proxies === 'all' && !access.wholeLists.has(slot)) {
      this.opened = 'lazily';
      return list.open();
    }
    this.opened = 'whole';
    run.log.push(this.field);
    if (typeof value !== 'object' || value === null) return value;
    const hasRecords = hasKeys(value);
    run.hasSeenOrder ||= hasRecords;
    if (access.isReadOnly && !access.isReversed) return value;
    // Copying a list of scalars is faster than finding out whether an earlier copy is intact.
    return hasRecords ? this.lend(value, access.isReversed) : copyJson(value);
  }

  private lend(value: object, isReversed: boolean): unknown {
    const last = this.loans[Number(isReversed)];
    const fits = last?.draft.original === value && (last.isClean || last.draft.isPristine());
    const draft = fits ? last.draft : new Draft(value, isReversed);
    this.loans[Number(isReversed)] = { draft, isClean: false };
    return draft.value;
  }

  collect(value: unknown): void {
    const { run, slot, list } = this;
    const opened = this.stamp === run.stamp ? this.opened : 'no';
    if (opened === 'lazily' && value === list!.proxy) {
      list!.collect();
      return;
    }
    const oldId = run.vector[this.field]!;
    const old = slot.values.values[oldId];
    if (opened === 'whole' && value === old) return;
    const loan = this.loans[Number(run.access!.isReversed)];
    if (opened === 'whole' && loan && loan.draft.original === old && value === loan.draft.value) {
      loan.isClean = !loan.draft.validateWrites();
      if (loan.isClean) return;
    } else if (typeof value === 'object' && value !== null) {
      assertSurvivesCopy(value);
      if (opened === 'whole' && isSameJson(value, old)) return;
    }
    const id = slot.values.id(value, old);
    // An assignment of the old value without a read may change the slot in other states.
    if (id !== oldId || opened !== 'whole') run.write(this.field, id);
  }
}

function hasKeys(value: unknown): boolean {
  if (!Array.isArray(value)) return typeof value === 'object' && value !== null;
  for (let index = 0; index < value.length; index++) if (hasKeys(value[index])) return true;
  return false;
}

/** A run that asks for more elements of a list probably needs them all. */
const MAX_ASKED_ELEMENTS = 2;

/** Imitates `length`, an index, `push` and `shift` without reading the whole list. */
class LazyList {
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
    const known = this.elements.find((element) => element.index === index);
    if (known) return known.value;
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
