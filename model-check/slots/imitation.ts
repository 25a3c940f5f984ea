import type { Observation } from './observation.ts';
import { IS_PROXY } from './proxies.ts';

/**
 * Node's `inspect` looks past a proxy at its target. It calls the function under the first of these keys or, if it is
 * told not to, prints the imitation under the second, and so reads its tag.
 */
const INSPECT = Symbol.for('nodejs.util.inspect.custom');
const OWNER = Symbol('imitation');

/** Any change releases a proxy, even one without effect. */
function releaseProxy(this: object): object {
  return Object.setPrototypeOf(this, Object.getPrototypeOf(this));
}

/**
 * The handler of a proxy that stands for a record or a list in one run. A subclass imitates some uses while that run
 * lasts. Any other use *releases* the proxy, which then behaves like the plain value.
 *
 * Runs must not share such a proxy, because a cache may keep it and expects it to keep its value.
 */
export abstract class Imitation implements ProxyHandler<object> {
  declare readonly proxy: object;
  declare protected readonly run: Observation;
  declare private readonly target: object;
  /** The stamp of the run, or -1 after the release. */
  declare private stamp: number;

  constructor(run: Observation, isList: boolean) {
    const target = (isList ? [] : {}) as Record<symbol, unknown>;
    target[INSPECT] = releaseProxy;
    target[OWNER] = this;
    this.run = run;
    this.stamp = run.stamp;
    this.target = target;
    this.proxy = new Proxy(target, this);
  }

  get isImitating(): boolean {
    return this.stamp === this.run.stamp;
  }

  get [Symbol.toStringTag](): string {
    this.release();
    return 'Imitation';
  }

  /** Has the current run made again without this kind of proxy. */
  protected abstract discardRun(): void;
  /** Returns the plain value as the run has left it so far. */
  protected abstract build(): object;

  /** Fills the target with the plain value, and returns the target. */
  release(): object {
    const { target } = this;
    if (this.stamp === -1) return target;
    if (this.isImitating) this.discardRun();
    this.stamp = -1;
    const value = this.build();
    Reflect.deleteProperty(target, OWNER);
    Reflect.deleteProperty(target, INSPECT);
    return Object.defineProperties(target, Object.getOwnPropertyDescriptors(value));
  }

  get(_: object, key: string | symbol, receiver: unknown): unknown {
    return Reflect.get(this.release(), key, receiver);
  }

  set(_: object, key: string | symbol, value: unknown, receiver: unknown): boolean {
    return Reflect.set(this.release(), key, value, receiver);
  }

  has(_: object, key: string | symbol): boolean {
    return key === IS_PROXY || Reflect.has(this.release(), key);
  }

  ownKeys(): ArrayLike<string | symbol> {
    return Reflect.ownKeys(this.release());
  }

  getOwnPropertyDescriptor(_: object, key: string | symbol): PropertyDescriptor | undefined {
    return Reflect.getOwnPropertyDescriptor(this.release(), key);
  }

  defineProperty(_: object, key: string | symbol, descriptor: PropertyDescriptor): boolean {
    return Reflect.defineProperty(this.release(), key, descriptor);
  }

  deleteProperty(_: object, key: string | symbol): boolean {
    return Reflect.deleteProperty(this.release(), key);
  }

  preventExtensions(): boolean {
    return Reflect.preventExtensions(this.release());
  }

  setPrototypeOf(_: object, prototype: object | null): boolean {
    return Reflect.setPrototypeOf(this.release(), prototype);
  }
}
