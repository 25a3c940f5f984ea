/**
 * Observes which parts of the states one run of a handler reads, and describes the states after the run in terms of
 * the parts that it has not read.
 *
 * The handler gets ordinary lists and records whose fields are getters, because `structuredClone` refuses a proxy.
 * Reading a field reveals the value of a scalar, but only the keys of a record or the length of a list.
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
  /** Whether a getter or a setter was copied to another object, or inherited by one. */
  private hasLentField = false;

  /** Returns the writable value of a part, and logs the read. */
  read(tree: Tree, part: number, parent: number, index: number): unknown {
    const slot = this.parts.push(part) - 1;
    this.log.push({ tree, slot, parent, index, token: tree.tokenOf(part) });
    const shape = tree.shapeOf(part);
    if (!shape) return tree.valueAt(part);
    const object = shape.keys ? {} : [];
    const opened: Opened = { slot, part, shape, untouched: new Map() };
    for (let child = 0; child < shape.length; child++) this.addField(tree, object, opened, child);
    Object.defineProperty(object, INSPECT, { value: () => copyJson(object), configurable: true });
    this.opened.set(object, opened);
    return object;
  }

  private addField(
    tree: Tree,
    object: object,
    { slot, part, shape, untouched }: Opened,
    index: number,
  ): void {
    const key = shape.keys ? shape.keys[index]! : index;
    const observation = this;
    let value: unknown;
    function get(this: unknown) {
      observation.hasLentField ||= this !== object;
      if (untouched.delete(key)) value = observation.read(tree, tree.childOf(part, index), slot, index);
      return value;
    }
    function set(this: unknown, assigned: unknown) {
      observation.hasLentField ||= this !== object;
      untouched.delete(key);
      value = assigned;
    }
    untouched.set(key, { index, get });
    Object.defineProperty(object, key, { get, set, enumerable: true, configurable: true });
  }

  /** Returns whether the getters have behaved as the fields of a plain copy would have. */
  isFaithful(): boolean {
    return !this.hasLentField && [...this.opened.keys()].every(Object.isExtensible);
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
    const findUntouched = (key: string | number) => {
      const field = opened?.untouched.get(key);
      // The handler may have deleted the field, and then added another with the same key.
      return field && Object.getOwnPropertyDescriptor(object, key)?.get === field.get ? field : undefined;
    };

    if (!Array.isArray(value) && !isPlainObject(value)) throw new Unobservable();
    const isPresent = (key: string) => findUntouched(key) !== undefined || object[key] !== undefined;
    const shape = Array.isArray(value)
      ? tree.findListShape(place, value.length)
      : tree.findKeyOrder(place, sortTexts(Object.keys(object).filter(isPresent))).shape;
    const children = Array.from({ length: shape.length }, (_, index): Template => {
      const key = shape.keys ? shape.keys[index]! : index;
      const field = findUntouched(key);
      return field
        ? { kind: 'child', slot: opened!.slot, index: field.index }
        : this.describe(tree, object[key], shape.places[index]!);
    });
    const isUnchanged =
      opened?.shape === shape &&
      children.every((child, index) => this.keepsChild(tree, opened, child, index));
    return isUnchanged ? { kind: 'slot', slot: opened.slot } : { kind: 'built', shape, children };
  }

  /** Returns whether a child is the same as before in every state for which the log is the same. */
  private keepsChild(tree: Tree, { slot, part }: Opened, child: Template, index: number): boolean {
    // A child that is described by a slot or by its parent is in its old place.
    if (child.kind !== 'fixed') return child.kind !== 'built';
    // An assignment without a read may change the field in other states.
    const wasRead = this.log.some(
      (entry) => 'parent' in entry && entry.parent === slot && entry.index === index,
    );
    return wasRead && child.part === tree.childOf(part, index);
  }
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
