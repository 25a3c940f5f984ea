import { assertSurvivesCopy } from '../json/plain-data.ts';
import { Handle, type Use } from './handle.ts';
import { Imitation } from './imitation.ts';
import type { Observation } from './observation.ts';
import { asOwnKeys, IS_PROXY } from './proxies.ts';
import { SlotHandle } from './slot-handle.ts';
import { type Branch, listFields, type Part, ShapeChange, Slot } from './slots.ts';

/**
 * Creates the handle of a part.
 *
 * @param offset is added to each field, so that a vector can hold the states before and after a step
 */
export const createHandle = (part: Part, run: Observation, offset: number): Handle =>
  part instanceof Slot ? new SlotHandle(part, run, offset) : new BranchHandle(part, run, offset);

export class BranchHandle extends Handle {
  readonly branch: Branch;
  readonly children: readonly Handle[];
  readonly childrenByKey: ReadonlyMap<string | symbol, Handle>;
  /** An empty value that has the length and the inherited fields. */
  readonly blank: object;
  private readonly firstField: number;
  /** The own keys in sorted and in reverse order. */
  private readonly ownKeys: readonly string[][];
  /** What the latest run has got. */
  private imitation: BranchImitation | undefined;

  constructor(branch: Branch, run: Observation, offset: number) {
    super(run);
    const { keys, isList } = branch;
    this.branch = branch;
    this.children = branch.children.map((child) => createHandle(child, run, offset));
    this.childrenByKey = new Map(keys.map((key, index) => [key, this.children[index]!]));
    this.blank = isList ? new Array(keys.length) : {};
    this.firstField = offset + listFields(branch)[0]!;
    this.ownKeys = [keys, keys.toReversed()].map((order) =>
      isList ? [...keys, 'length'] : asOwnKeys(order),
    );
  }

  listKeys(): string[] {
    const { run } = this;
    run.hasSeenOrder ||= !this.branch.isList;
    return this.ownKeys[Number(run.access!.isReversed)]!;
  }

  protected open(): unknown {
    this.run.noteOtherRead(this.firstField);
    this.imitation = new BranchImitation(this);
    return this.imitation.proxy;
  }

  /** @param known the values of some children, which take the place of those in the vector */
  recall(vector: readonly number[], known?: ReadonlyMap<Handle, unknown>): object {
    const { isList, keys } = this.branch;
    const values = this.children.map((child) =>
      known?.has(child) ? known.get(child) : child.recall(vector),
    );
    return isList ? values : Object.fromEntries(keys.map((key, index) => [key, values[index]]));
  }

  collect(value: unknown): void {
    const { imitation, branch } = this;
    if (imitation?.isImitating && value === imitation.proxy) {
      for (let use = imitation.uses; use; use = use.next) {
        // A child that becomes undefined is absent from then on.
        if (use.value === undefined) throw new ShapeChange(branch);
        use.handle.collect(use.value);
      }
      return;
    }
    if (!branch.fits(value)) throw new ShapeChange(branch);
    assertSurvivesCopy(value);
    const { keys } = branch;
    for (let index = 0; index < keys.length; index++) this.children[index]!.collect(value[keys[index]!]);
  }
}

/** Imitates all reads of a branch, and assignments to its children. */
class BranchImitation extends Imitation {
  declare uses: Use | undefined;
  declare private readonly handle: BranchHandle;
  /** The vector of the run. */
  declare private readonly vector: readonly number[];

  constructor(handle: BranchHandle) {
    super(handle.run, handle.branch.isList);
    this.uses = undefined;
    this.handle = handle;
    this.vector = handle.run.copyOfVector;
  }

  protected discardRun(): void {
    this.run.discard();
  }

  protected build(): object {
    const known = new Map<Handle, unknown>();
    for (let use = this.uses; use; use = use.next) known.set(use.handle, use.value);
    return this.handle.recall(this.vector, known);
  }

  override get(target: object, key: string | symbol, receiver: unknown): unknown {
    if (!this.isImitating) return super.get(target, key, receiver);
    const { childrenByKey, blank } = this.handle;
    const child = childrenByKey.get(key);
    if (child) return child.read(this);
    if (!(key in blank) && key !== Symbol.toStringTag) this.run.noteOtherRead(-1);
    return Reflect.get(blank, key, receiver);
  }

  override set(target: object, key: string | symbol, value: unknown, receiver: unknown): boolean {
    const { childrenByKey, branch } = this.handle;
    const child = childrenByKey.get(key);
    // Methods such as `splice` assign the length even if it stays the same.
    const keepsShape = child || (branch.isList && key === 'length' && value === branch.keys.length);
    if (!keepsShape || !this.isImitating || receiver !== this.proxy || this.run.access!.isReadOnly)
      return super.set(target, key, value, receiver);
    child?.assign(value, this);
    return true;
  }

  override has(target: object, key: string | symbol): boolean {
    if (!this.isImitating || key === IS_PROXY) return super.has(target, key);
    return this.handle.childrenByKey.has(key) || key in this.handle.blank;
  }

  override ownKeys(): ArrayLike<string | symbol> {
    return this.isImitating ? this.handle.listKeys() : super.ownKeys();
  }

  override getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (!this.isImitating) return super.getOwnPropertyDescriptor(target, key);
    const child = this.handle.childrenByKey.get(key);
    if (child) return { value: child.read(this), writable: true, enumerable: true, configurable: true };
    return Reflect.getOwnPropertyDescriptor(this.handle.blank, key);
  }

  override deleteProperty(target: object, key: string | symbol): boolean {
    const isAbsent = this.isImitating && !this.handle.childrenByKey.has(key) && key !== 'length';
    return isAbsent || super.deleteProperty(target, key);
  }
}
