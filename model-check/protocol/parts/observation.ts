/**
 * Observes which parts of the states one run of a handler reads, and describes the states after the run in terms of
 * the parts that it has not read.
 *
 * The handler gets lists and records whose fields are getters. Reading a field reveals the value of a scalar, but only
 * the keys of a record or the length of a list. No one observation sees every read. Getters miss a read through a
 * property descriptor. A proxy around the getters sees that read, but `structuredClone` refuses a proxy without a trace.
 * A run is therefore observed in both ways.
 */
import { isPlainObject, sortTexts } from '../../json/canonical.ts';
import type { Place, Shape, StateTree } from '../../tables/state-tree.ts';
import { copyJson } from './drafts.ts';

type Tree = StateTree<unknown>;
type Fields = Record<string | number, unknown>;

/**
 * The reading of a child of a part that was read earlier. The parts that a run reads are numbered in that order, and
 * the number is the part's *slot*. The first slots hold the states themselves, whose `parent` is -1.
 */
export interface Read {
  readonly tree: Tree;
  readonly slot: number;
  readonly parent: number;
  readonly index: number;
  /** What the handler has learned. See `StateTree.tokenOf`. */
  readonly token: number;
}

export interface ChooseCall {
  readonly optionCount: number;
  readonly index: number;
}

/** Describes a part after a run: a fixed part, a part from before the run, or a list or record of such parts. */
export type Template =
  | { readonly kind: 'fixed'; readonly part: number }
  | { readonly kind: 'slot'; readonly slot: number }
  | { readonly kind: 'child'; readonly slot: number; readonly index: number }
  | { readonly kind: 'built'; readonly shape: Shape; readonly children: readonly Template[] };

/** A list or a record that the handler has got. */
interface Opened {
  readonly slot: number;
  readonly part: number;
  readonly shape: Shape;
  /** The object with the getters, which the handler may see through a proxy. */
  readonly target: Fields;
  /** The fields that the handler has neither read nor assigned, by key. */
  readonly untouched: Map<string | number, { readonly index: number; readonly get: () => unknown }>;
}

/** Node prints a getter without its value, unless the object has a method with this key. */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');

/** The handler has done something that getters do not imitate, such as freezing a part of its state. */
class Unobservable extends Error {}

export class Observation {
  /** The reads and the calls of `choose`, in their order. */
  readonly log: (Read | ChooseCall)[] = [];
  /** The part in each slot. */
  readonly parts: number[] = [];
  private readonly opened = new Map<object, Opened>();
  /** The places of the parts that the run has read. */
  private readonly readPlaces = new Set<Place>();
  private readonly usesProxies: boolean;
  /** Whether the handler has used a getter in a way in which a plain field would have behaved differently. */
  private hasExposedGetter = false;

  constructor(usesProxies: boolean) {
    this.usesProxies = usesProxies;
  }

  /** Returns the writable value of a part, and logs the read. */
  read(tree: Tree, part: number, parent: number, index: number): unknown {
    const slot = this.parts.push(part) - 1;
    this.log.push({ tree, slot, parent, index, token: tree.tokenOf(part) });
    const shape = tree.shapeOf(part);
    if (!shape) return tree.valueAt(part);
    const target = (shape.keys ? {} : []) as Fields;
    const object = this.usesProxies ? this.hideGetters(target) : target;
    const opened: Opened = { slot, part, shape, target, untouched: new Map() };
    for (let child = 0; child < shape.length; child++) this.addField(tree, object, opened, child);
    Object.defineProperty(target, INSPECT, { value: () => copyJson(object), configurable: true });
    // Without that method, Node's `inspect` looks past the proxy and calls no getter. It does read this tag.
    Object.defineProperty(target, Symbol.toStringTag, {
      get: () => void this.noteExposedGetter(),
      configurable: true,
    });
    this.opened.set(object, opened);
    return object;
  }

  /** Returns a proxy whose descriptors have the values of the getters. `Object.keys` asks for descriptors too. */
  private hideGetters(object: Fields): Fields {
    const isGetter = (key: string | symbol) =>
      typeof key === 'string' && Reflect.getOwnPropertyDescriptor(object, key)?.get !== undefined;
    const proxy: Fields = new Proxy(object, {
      getOwnPropertyDescriptor: (target, key) =>
        isGetter(key)
          ? { value: Reflect.get(target, key, proxy), writable: true, enumerable: true, configurable: true }
          : Reflect.getOwnPropertyDescriptor(target, key),
      // A proxy may hide no key of an object that is not extensible, but such a run is not faithful anyway.
      ownKeys: (target) =>
        Reflect.ownKeys(target).filter((key) => typeof key === 'string' || !Object.isExtensible(target)),
      defineProperty: (target, key, descriptor) => {
        if (isGetter(key)) this.noteExposedGetter();
        return Reflect.defineProperty(target, key, descriptor);
      },
    });
    return proxy;
  }

  private noteExposedGetter(): void {
    this.hasExposedGetter = true;
  }

  private addField(
    tree: Tree,
    object: object,
    { slot, part, shape, target, untouched }: Opened,
    index: number,
  ): void {
    const key = shape.keys ? shape.keys[index]! : index;
    const observation = this;
    let value: unknown;
    function get(this: unknown) {
      if (this !== object) observation.noteExposedGetter();
      if (!untouched.delete(key)) return value;
      observation.readPlaces.add(shape.places[index]!);
      value = observation.read(tree, tree.childOf(part, index), slot, index);
      return value;
    }
    function set(this: unknown, assigned: unknown) {
      if (this !== object) observation.noteExposedGetter();
      untouched.delete(key);
      value = assigned;
    }
    untouched.set(key, { index, get });
    Object.defineProperty(target, key, { get, set, enumerable: true, configurable: true });
  }

  /** Returns whether the getters have behaved as the fields of a plain copy would have. */
  isFaithful(): boolean {
    return !this.hasExposedGetter && [...this.opened.keys()].every(Object.isExtensible);
  }

  /** Returns whether this run has read everything that another run in the same states has read. */
  includesReadsOf(other: Observation): boolean {
    return [...other.readPlaces].every((place) => this.readPlaces.has(place));
  }

  /**
   * Describes a value that the handler has left in a place. A part that has moved to another place is read in full.
   *
   * @throws Error if the value is not JSON
   */
  describe(tree: Tree, value: unknown, place: Place): Template {
    if (typeof value !== 'object' || value === null)
      return { kind: 'fixed', part: tree.intern(value, place, /* top */ 0) };
    const object = value as Fields;
    const found = this.opened.get(object);
    const opened = found?.shape.place === place ? found : undefined;
    // The keys of a proxy cannot be listed without reading its fields.
    const target = found?.target ?? object;
    const findUntouched = (key: string | number) => {
      const field = opened?.untouched.get(key);
      // The handler may have deleted the field, and then added another with the same key.
      return field && Object.getOwnPropertyDescriptor(target, key)?.get === field.get ? field : undefined;
    };

    if (!Array.isArray(value) && !isPlainObject(value)) throw new Unobservable();
    const isPresent = (key: string) => findUntouched(key) !== undefined || object[key] !== undefined;
    const shape = Array.isArray(value)
      ? tree.findListShape(place, value.length)
      : tree.findKeyOrder(place, sortTexts(Object.keys(target).filter(isPresent))).shape;
    const children = Array.from({ length: shape.length }, (_, index): Template => {
      const key = shape.keys ? shape.keys[index]! : index;
      const field = findUntouched(key);
      if (field) return { kind: 'child', slot: opened!.slot, index: field.index };
      const child = this.describe(tree, object[key], shape.places[index]!);
      if (!opened || child.kind !== 'fixed') return child;
      const oldIndex = opened.shape.keys ? opened.shape.keys.indexOf(key as string) : index;
      return this.keepsScalar(tree, opened, oldIndex, child.part)
        ? { kind: 'child', slot: opened.slot, index: oldIndex }
        : child;
    });
    const isUnchanged = opened?.shape === shape && children.every(isKept);
    return isUnchanged ? { kind: 'slot', slot: opened.slot } : { kind: 'built', shape, children };
  }

  /** An assignment of the old value without a read may change the field in other states. */
  private keepsScalar(tree: Tree, { part, shape }: Opened, index: number, scalar: number): boolean {
    return (
      index < shape.length &&
      this.readPlaces.has(shape.places[index]!) &&
      scalar === tree.childOf(part, index)
    );
  }
}

/** A part that is described by a slot or by its parent is unchanged, and in its old place. */
export const isKept = ({ kind }: Template): boolean => kind === 'slot' || kind === 'child';

/** Returns whether the templates of two observations make the same writes. */
export function areAlike(first: Template, second: Template): boolean {
  if (first.kind === 'fixed') return second.kind === 'fixed' && first.part === second.part;
  if (first.kind !== 'built') return isKept(second);
  return (
    second.kind === 'built' &&
    first.shape === second.shape &&
    first.children.every((child, index) => areAlike(child, second.children[index]!))
  );
}

/**
 * Returns the part that a template describes.
 *
 * @param parts the part in each slot
 * @param top see `StateTree.intern`
 */
export function fillTemplate(tree: Tree, template: Template, parts: readonly number[], top: number): number {
  if (template.kind === 'child') return tree.childOf(parts[template.slot]!, template.index);
  if (template.kind === 'fixed') return template.part;
  if (template.kind === 'slot') return parts[template.slot]!;
  const { shape, children } = template;
  for (let index = 0; index < children.length; index++)
    tree.stack.put(top + index, fillTemplate(tree, children[index]!, parts, top + children.length));
  return tree.combine(shape, top);
}
