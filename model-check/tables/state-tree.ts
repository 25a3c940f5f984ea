/**
 * Interns the states of one actor as trees. A *part* is a state or any value in it, and is named by an integer. A step
 * changes few parts of a large record, so states share all other parts, and equal parts have the same integer.
 *
 * A list or a record is interned for its *place*, which is the path of keys that leads to it. No object therefore occurs
 * twice in one state, where `===` could notice the sharing.
 */
import { IntArray } from '../containers/int-array.ts';
import {
  addField,
  assertJson,
  FieldTarget,
  freezeWithFrozenParts,
  hasOwnKey,
  isPlainObject,
  sortTexts,
} from '../json/canonical.ts';
import { growSlots } from './interner.ts';
import type { ReuseTuning } from './tuning.ts';

type Fields = Record<string, unknown>;

/** The keys of a record or the length of a list, in one place. */
export interface Shape {
  readonly id: number;
  readonly place: Place;
  /** The sorted keys of a record, or null for a list. */
  readonly keys: readonly string[] | null;
  readonly length: number;
  /** The places of the children. The list may be longer than `length`. */
  readonly places: readonly Place[];
}

/** One order of the keys of a record. Reports list the changes of a state in this order. */
interface KeyOrder {
  readonly shape: Shape;
  readonly keys: readonly string[];
  /** The index of each key in the sorted keys of the shape, or null if the keys are sorted. */
  readonly indexes: readonly number[] | null;
}

/** A record that serves as a set has many orders of its keys. Beyond this number, a place keeps only the sorted ones. */
const MAX_KEY_ORDERS = 64;

export class Place {
  readonly fields = new Map<string, Place>();
  readonly elements: Place[] = [];
  /** Indexed by the length of the list. */
  readonly listShapes: Shape[] = [];
  /** Keyed by the JSON of the keys. */
  readonly keyOrders = new Map<string, KeyOrder>();
  latestKeyOrder: KeyOrder | undefined;
}

/** Marks a list or a record with its tree and its part, in private fields that no other code can see. */
class Interned extends FieldTarget {
  readonly #tree: StateTree<unknown>;
  readonly #part: number;

  constructor(value: object, tree: StateTree<unknown>, part: number) {
    super(value);
    this.#tree = tree;
    this.#part = part;
  }

  static treeOf(value: unknown): StateTree<unknown> | undefined {
    return typeof value === 'object' && value !== null && #tree in value ? value.#tree : undefined;
  }

  static partOf(value: unknown): number {
    return (value as Interned).#part;
  }
}

/** Returns the tree that has interned a list or a record. `partOf` requires that there is one. */
export const { treeOf, partOf } = Interned;

/** A part is the offset of its words: the index of its value, its token, and then its children. */
const TOKEN = 1;
const CHILDREN = 2;
const NO_PART = 0;

export class StateTree<S> {
  /** A frozen copy of each state, indexed by id. */
  readonly values: S[] = [];
  private readonly root = new Place();
  /** A design's handlers learn the tuning of the search from its states. */
  readonly tuning: ReuseTuning;
  private readonly words = new IntArray();
  private readonly partValues: unknown[] = [];
  /** 1 plus the id of the state, indexed like `partValues`. A part gets an id only when `id` is called for it. */
  private readonly stateIds = new IntArray();
  private readonly shapes: Shape[] = [];
  private readonly scalars = new Map<unknown, number>();
  /** A hash table of the lists and records, with linear probing. A slot has the part, or 0 if free, and its hash. */
  private slots = new Int32Array(2 * 16);
  /** The children of the parts that are being built. Nested parts use the elements after those of their parent. */
  readonly stack = new IntArray();

  constructor(tuning: ReuseTuning) {
    this.tuning = tuning;
    // No part has the offset 0.
    this.words.push(0);
  }

  /**
   * Returns the id of a state, and assigns the next id if the state is new.
   *
   * @throws TypeError if the state is not JSON
   */
  id(state: S): number {
    const part = this.intern(state, this.root, /* top */ 0);
    const index = this.words.data[part]!;
    if (this.stateIds.get(index) === 0) this.stateIds.put(index, this.values.push(this.valueAt(part) as S));
    return this.stateIds.data[index]! - 1;
  }

  /** Returns the frozen value of a part. */
  valueAt(part: number): unknown {
    return this.partValues[this.words.data[part]!];
  }

  /** Returns a number that identifies the value of a scalar, or the shape of a list or a record. */
  tokenOf(part: number): number {
    return this.words.data[part + TOKEN]!;
  }

  /** Returns undefined for a scalar. */
  shapeOf(part: number): Shape | undefined {
    const token = this.tokenOf(part);
    return token < 0 ? undefined : this.shapes[token];
  }

  /** Returns the place of a list or a record. */
  placeOf(part: number): Place {
    return this.shapes[this.tokenOf(part)]!.place;
  }

  childOf(part: number, index: number): number {
    return this.words.data[part + CHILDREN + index]!;
  }

  /**
   * Returns the part for a value in a place.
   *
   * @param top the index of the first element of `stack` that is not in use
   * @param before the part of which the value is a draft. What is unchanged then needs no look-up.
   * @throws TypeError if the value is not JSON
   */
  intern(value: unknown, place: Place, top: number, before = NO_PART): number {
    if (typeof value !== 'object' || value === null) {
      if (before !== NO_PART && this.valueAt(before) === value) return before;
      return this.scalars.get(value) ?? this.addScalar(value);
    }
    if (before === NO_PART && treeOf(value) === this && this.placeOf(partOf(value)) === place)
      return partOf(value);
    return Array.isArray(value)
      ? this.internList(value, place, top, before)
      : this.internRecord(value as Fields, place, top, before);
  }

  private internList(list: readonly unknown[], place: Place, top: number, before: number): number {
    const { length } = list;
    const shape = this.findListShape(place, length);
    const keepsShape = before !== NO_PART && this.tokenOf(before) === shape.id;
    let isUnchanged = keepsShape;
    // `assertJson` refuses a gap, and an empty list that was taken for a map.
    if (length === 0) assertJson(list);
    for (let index = 0; index < length; index++) {
      const element = list[index];
      if (element === undefined) assertJson(list);
      const old = keepsShape ? this.childOf(before, index) : NO_PART;
      const child = this.intern(element, shape.places[index]!, top + length, old);
      isUnchanged &&= child === old;
      this.stack.put(top + index, child);
    }
    return isUnchanged ? before : this.combine(shape, top);
  }

  private internRecord(record: Fields, place: Place, top: number, before: number): number {
    if (!isPlainObject(record)) assertJson(record);
    const order = this.matchLatestKeyOrder(record, place) ?? this.findKeyOrder(place, listKeys(record));
    const { shape, indexes } = order;
    const keepsShape = before !== NO_PART && this.tokenOf(before) === shape.id;
    let isUnchanged = keepsShape;
    let position = 0;
    for (const key in record) {
      const field = record[key];
      if (field === undefined || !hasOwnKey.call(record, key)) continue;
      const index = indexes ? indexes[position]! : position;
      position += 1;
      const old = keepsShape ? this.childOf(before, index) : NO_PART;
      const child = this.intern(field, shape.places[index]!, top + shape.length, old);
      isUnchanged &&= child === old;
      this.stack.put(top + index, child);
    }
    return isUnchanged ? before : this.combine(shape, top, order);
  }

  /** Most records have the same keys as the previous record in their place. */
  private matchLatestKeyOrder(record: Fields, { latestKeyOrder: order }: Place): KeyOrder | undefined {
    if (!order) return undefined;
    let position = 0;
    for (const key in record)
      if (record[key] !== undefined && hasOwnKey.call(record, key) && key !== order.keys[position++])
        return undefined;
    return position === order.keys.length ? order : undefined;
  }

  findListShape(place: Place, length: number): Shape {
    while (place.elements.length < length) place.elements.push(new Place());
    place.listShapes[length] ??= this.addShape(place, /* keys */ null, length, place.elements);
    return place.listShapes[length];
  }

  findKeyOrder(place: Place, keys: readonly string[]): KeyOrder {
    const text = JSON.stringify(keys);
    const order = place.keyOrders.get(text) ?? this.createKeyOrder(place, keys);
    if (!order.indexes || place.keyOrders.size < MAX_KEY_ORDERS) place.keyOrders.set(text, order);
    place.latestKeyOrder = order;
    return order;
  }

  private createKeyOrder(place: Place, keys: readonly string[]): KeyOrder {
    const sorted = sortTexts([...keys]);
    if (sorted.some((key, index) => key !== keys[index])) {
      const indexByKey = new Map(sorted.map((key, index) => [key, index]));
      const { shape } = this.findKeyOrder(place, sorted);
      return { shape, keys, indexes: keys.map((key) => indexByKey.get(key)!) };
    }
    for (const key of keys) if (!place.fields.has(key)) place.fields.set(key, new Place());
    const places = keys.map((key) => place.fields.get(key)!);
    return { shape: this.addShape(place, keys, keys.length, places), keys, indexes: null };
  }

  private addShape(place: Place, keys: Shape['keys'], length: number, places: readonly Place[]): Shape {
    const shape = { id: this.shapes.length, place, keys, length, places };
    this.shapes.push(shape);
    return shape;
  }

  private addScalar(value: unknown): number {
    assertJson(value);
    // JSON has no negative zero, and the first zero stands for all others.
    const index = this.partValues.push(value === 0 ? 0 : value) - 1;
    const part = this.words.push(index);
    this.words.push(~index);
    this.scalars.set(value, part);
    return part;
  }

  /**
   * Returns the list or the record of a shape whose children are in `stack`, from the index `top` on.
   *
   * @param order the order of the keys if the record is new; by default, they are sorted
   */
  combine(shape: Shape, top: number, order?: KeyOrder): number {
    const { slots } = this;
    const { id, length } = shape;
    const children = this.stack.data;
    const words = this.words.data;
    let hash = Math.imul(id + 1, 0x85ebca6b);
    for (let index = 0; index < length; index++) {
      hash = Math.imul(hash ^ children[top + index]!, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const mask = slots.length - 2;
    let slot = (hash << 1) & mask;
    for (; slots[slot] !== 0; slot = (slot + 2) & mask) {
      const part = slots[slot]!;
      if (slots[slot + 1] !== hash || words[part + TOKEN] !== id) continue;
      let index = 0;
      while (index < length && words[part + CHILDREN + index] === children[top + index]) index++;
      if (index === length) return part;
    }
    const part = this.addPart(shape, top, order);
    slots[slot] = part;
    slots[slot + 1] = hash;
    // Keep the table at most half full.
    if (4 * this.partValues.length > slots.length) this.slots = growSlots(slots);
    return part;
  }

  private addPart({ id, keys, length }: Shape, top: number, order: KeyOrder | undefined): number {
    const { words } = this;
    const part = words.push(this.partValues.length);
    words.push(id);
    for (let index = 0; index < length; index++) words.push(this.stack.data[top + index]!);
    const value = keys ? {} : new Array<unknown>(length);
    for (let position = 0; position < length; position++) {
      const index = order?.indexes ? order.indexes[position]! : position;
      const child = this.valueAt(this.childOf(part, index));
      if (keys) addField(value as Fields, keys[index]!, child);
      else (value as unknown[])[index] = child;
    }
    this.partValues.push(freezeWithFrozenParts(new Interned(value, this, part)));
    return part;
  }
}

/** A field that is undefined counts as absent. */
const listKeys = (record: Fields) => Object.keys(record).filter((key) => record[key] !== undefined);
