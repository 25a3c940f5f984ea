/**
 * Records everything that some functions can reach apart from their arguments: the variables that they name, and the
 * objects and functions behind those. If the record is the same after a search, no call has left a counter, a cache or
 * a generator changed, however rarely that state would have shown in a result.
 */
import { type Contents, hidesState, isProxy, readAllContents, textOf } from './contents.ts';
import { type HostFunction, listHostFunctions } from './host-functions.ts';
import { Inspection } from './inspection.ts';
import { getNodeModule } from './node-module.ts';
import { findValuesBehind } from './own-code.ts';

interface Holder {
  readonly object: object;
  /** The variable through which the object was reached. */
  readonly variable: string;
  readonly contents: Contents;
}

/**
 * A cache that an earlier check has filled need not change again, so a change is remembered for the whole process. A
 * function is remembered by its text, because each variant of a design has new closures.
 */
const changedBefore = { objects: new WeakSet<object>(), functions: new Set<string>() };

/** Beyond this size, a second process is faster than the record. */
const MAX_RECORDED_OBJECTS = 50_000;

export class HiddenState {
  /** Whether a function could call `structuredClone` past its stand-in, which is pure but rules out reuse. */
  hasCloner = false;
  /** Whether a function names a timer. If that is a fake one, only a fresh realm can fire it. */
  hasTimer = false;
  /** Whether a function can reach something that the record lacks. */
  isIncomplete = false;
  /** Says why the functions may be impure, as far as the latest comparison knows. */
  suspicion: string | undefined;
  private readonly holders: Holder[] = [];

  /** Returns undefined where there is no inspector. */
  static record(roots: readonly unknown[]): HiddenState | undefined {
    const inspection = Inspection.open();
    try {
      return inspection && new HiddenState(roots, inspection);
    } finally {
      inspection?.close();
    }
  }

  private constructor(roots: readonly unknown[], inspection: Inspection) {
    const hostMethods = findHostMethods();
    const builtIns = listBuiltIns();
    const variables = new Map<object, string>();
    let found: object[] = [];
    const reach = (value: unknown, variable: string): void => {
      const object = value as object;
      if (Object(value) !== value || variables.has(object)) return;
      variables.set(object, variable);
      const host = hostMethods.get(object);
      if (host?.feature === 'cloning') this.hasCloner = true;
      else if (host?.feature === 'timers') this.hasTimer = true;
      else if (host) this.suspicion ??= `a function refers to the host's function ${host.name}`;
      if (host || isBuiltIn(object, builtIns)) return;
      if (hasChangedBefore(object)) this.suspicion ??= describeChange(variable);
      const behind = isProxy(object) ? undefined : findValuesBehind(object);
      if (behind) reach(behind, variable);
      else found.push(object);
      this.isIncomplete ||= !behind && hidesState(object);
    };
    reach(roots, 'this');
    while (found.length > 0 && this.suspicion === undefined) {
      if (variables.size > MAX_RECORDED_OBJECTS) {
        this.isIncomplete = true;
        return;
      }
      const objects = found;
      found = [];
      for (const [index, contents] of readAllContents(objects, inspection).entries()) {
        const object = objects[index]!;
        const variable = variables.get(object)!;
        this.holders.push({ object, variable, contents });
        for (const [name, value] of contents) reach(value, name ?? variable);
      }
    }
  }

  /**
   * Compares the present state with the record, and returns the `suspicion`.
   *
   * @param blamesFunctions false if other code may have made a change, which later checks then need not suspect
   */
  compare(blamesFunctions = true): string | undefined {
    if (this.suspicion) return this.suspicion;
    const inspection = Inspection.open()!;
    try {
      const objects = this.holders.map(({ object }) => object);
      for (const [index, present] of readAllContents(objects, inspection).entries())
        this.compareHolder(this.holders[index]!, present, blamesFunctions);
    } finally {
      inspection.close();
    }
    return this.suspicion;
  }

  private compareHolder(
    { object, variable, contents }: Holder,
    present: Contents,
    blamesFunctions: boolean,
  ): void {
    const changed = contents.find(([, value], index) => !Object.is(value, present[index]?.[1]));
    if (!changed && present.length === contents.length) return;
    this.suspicion ??= describeChange(changed?.[0] ?? variable);
    if (!blamesFunctions) return;
    if (typeof object === 'function') changedBefore.functions.add(textOf(object));
    else changedBefore.objects.add(object);
  }
}

const describeChange = (variable: string) => `a function changes something in "${variable}"`;

const hasChangedBefore = (object: object): boolean =>
  typeof object === 'function'
    ? changedBefore.functions.has(textOf(object))
    : changedBefore.objects.has(object);

/** A function that has been taken from its owner gets past the stand-in. */
function findHostMethods(): Map<unknown, HostFunction> {
  const hosts = listHostFunctions().filter(({ feature }) => feature !== 'console');
  const methods = hosts.filter(({ owner, name }) => !Object.getOwnPropertyDescriptor(owner, name)?.get);
  return new Map(methods.map((host) => [Reflect.get(host.owner, host.name), host]));
}

/** Lists the loaded modules of Node with their exports, and the owners of the host functions. */
function listBuiltIns(): Set<unknown> {
  const { isBuiltin } = getNodeModule('node:module');
  const loaded: readonly string[] = Reflect.get(globalThis.process, 'moduleLoadList') ?? [];
  const names = loaded.map((entry) => entry.replace('NativeModule ', 'node:')).filter(isBuiltin);
  const builtIns = new Set<unknown>([Object.prototype, Array.prototype, Function.prototype, JSON, Reflect]);
  const add = (value: unknown, depth: number): void => {
    builtIns.add(value);
    if (depth === 0 || Object(value) !== value) return;
    for (const key of Object.keys(value as object)) {
      const member: unknown = Object.getOwnPropertyDescriptor(value, key)!.value;
      if (typeof member === 'function') add(member, depth - 1);
    }
  };
  for (const name of names) add(getNodeModule(name), /* depth */ 2);
  for (const { owner } of listHostFunctions()) builtIns.add(owner);
  return builtIns;
}

/** Node's own code loads its parts lazily and counts its calls, which is no state of the user's. */
function isBuiltIn(object: object, builtIns: ReadonlySet<unknown>): boolean {
  if (builtIns.has(object)) return true;
  if (isProxy(object)) return false;
  if (typeof object === 'function') return isNative(object);
  // A schema, such as one of zod, compiles its parts when they are first used.
  if ('~standard' in object) return true;
  // A prototype belongs to its class.
  const ownClass: unknown = Object.getOwnPropertyDescriptor(object, 'constructor')?.value;
  return typeof ownClass === 'function' && ownClass.prototype === object && isBuiltIn(ownClass, builtIns);
}

/** The text of a bound function or a proxy has no name. */
const isNative = (callable: object): boolean =>
  /^function [^(]+\(\) \{ \[native code\] \}$/.test(textOf(callable));
