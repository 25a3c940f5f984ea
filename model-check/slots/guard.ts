import { addField, hasOwnKey, isPlainObject, sortedKeys } from '../json/canonical.ts';
import { copyJson } from '../json/draft.ts';
import { assertSurvivesCopy } from '../json/plain-data.ts';
import { Imitation } from './imitation.ts';
import type { Observation } from './observation.ts';
import { asOwnKeys, IS_PROXY } from './proxies.ts';
import { hasKeys } from './slots.ts';

type Fields = Record<string | symbol, unknown>;

/** The list in which a guard stands. */
export interface GuardOwner {
  readonly run: Observation;
  /** Whether the run may have changed one of the list's records. */
  isTouched: boolean;
  noteListing(): void;
  /** Discards the run. The function gets the list without guards from then on. */
  giveUp(): void;
}

/** A value that a run has assigned to a field, or an object that it has got from one. A `Map` is slower to create. */
interface Field {
  readonly key: string;
  value: unknown;
  readonly next: Field | undefined;
}

/** The proxy of a guard returns the guard for this key. */
const GUARD = Symbol('guard');

/**
 * Imitates all reads of a record in a list, and assignments to the fields that the record has. Unlike a copy, a guard
 * shows that a run has neither changed the record nor looked at the order of its keys.
 */
export class Guard extends Imitation {
  declare private readonly owner: GuardOwner;
  /** The frozen record before the run. */
  declare private readonly old: Fields;
  declare private fields: Field | undefined;

  constructor(owner: GuardOwner, old: object) {
    super(owner.run, /* isList */ false);
    this.owner = owner;
    this.old = old as Fields;
    this.fields = undefined;
  }

  protected discardRun(): void {
    this.owner.giveUp();
  }

  protected build(): object {
    const record = copyJson(this.old);
    for (let field = this.fields; field; field = field.next) addField(record, field.key, field.value);
    return record;
  }

  override get(target: object, key: string | symbol, receiver: unknown): unknown {
    if (!this.isImitating) return super.get(target, key, receiver);
    if (key === GUARD) return receiver === this.proxy ? this : undefined;
    const field = this.findField(key);
    if (field) return field.value;
    const value = this.old[key];
    if (typeof value !== 'object' || value === null || !hasOwnKey.call(this.old, key)) return value;
    const part = this.open(value);
    this.setField(key as string, part);
    return part;
  }

  /** The methods of a list are several times slower on a proxy, and those of a collection refuse one. */
  private open(part: object): object {
    if (isPlainObject(part)) return new Guard(this.owner, part).proxy;
    const { run } = this;
    const { isReadOnly, isReversed } = run.access!;
    run.hasSeenOrder ||= hasKeys(part);
    return isReadOnly && !isReversed ? part : copyJson(part, isReversed);
  }

  private findField(key: string | symbol): Field | undefined {
    let field = this.fields;
    while (field && field.key !== key) field = field.next;
    return field;
  }

  private setField(key: string, value: unknown): void {
    const field = this.findField(key);
    if (field) field.value = value;
    else this.fields = { key, value, next: this.fields };
    this.owner.isTouched = true;
  }

  override set(target: object, key: string | symbol, value: unknown, receiver: unknown): boolean {
    const isField = receiver === this.proxy && hasOwnKey.call(this.old, key);
    if (!isField || !this.isImitating || this.run.access!.isReadOnly)
      return super.set(target, key, value, receiver);
    this.setField(key as string, value);
    return true;
  }

  override has(target: object, key: string | symbol): boolean {
    return this.isImitating && key !== IS_PROXY ? key in this.old : super.has(target, key);
  }

  override ownKeys(): ArrayLike<string | symbol> {
    if (!this.isImitating) return super.ownKeys();
    this.owner.noteListing();
    const keys = sortedKeys(this.old);
    return asOwnKeys(this.run.access!.isReversed ? keys.reverse() : keys);
  }

  override getOwnPropertyDescriptor(target: object, key: string | symbol): PropertyDescriptor | undefined {
    if (!this.isImitating) return super.getOwnPropertyDescriptor(target, key);
    if (!hasOwnKey.call(this.old, key)) return undefined;
    return { value: this.get(target, key, this.proxy), writable: true, enumerable: true, configurable: true };
  }

  /**
   * Returns a value with the records that the run has left in place of its guards. A guard inside another object stays.
   *
   * @throws TypeError if a copy would lose a part of the value
   */
  static unwrap(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const guard = (value as Fields)[GUARD] as Guard | undefined;
    if (!guard) {
      assertSurvivesCopy(value);
      return value;
    }
    const { old } = guard;
    let record = old;
    for (let field = guard.fields; field; field = field.next) {
      const part = Guard.unwrap(field.value);
      if (part === old[field.key]) continue;
      if (record === old) record = { ...old };
      record[field.key] = part;
    }
    return record;
  }
}
