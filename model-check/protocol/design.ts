/** A *design* is a family of systems: parameters with their defaults, and variants with their expected verdicts. */

import { toPlainSystem } from '../gateway/wrap-system.ts';
import { assertJson, isPlainObject } from '../json/canonical.ts';
import { isSameJson } from '../json/equality.ts';
import { getOwn } from '../json/get-own.ts';
import { HiddenState } from '../purity/hidden-state.ts';
import { markAsOwn } from '../purity/own-code.ts';
import { captureSite, setOrigin } from '../system/origin.ts';
import type { Labels, System } from '../system/system.ts';
import { SystemError, withErrorContext } from '../system/system-error.ts';
import { expectFields, expectFunction, expectThat, isRecord, preview } from './parts/misuse.ts';
import type { Any } from './parts/types.ts';

type Parameters = Readonly<Record<string, unknown>>;
type AllowedValues<P = Parameters> = { readonly [Name in keyof P]?: readonly P[Name][] };

/** The design with other parameters, and the verdict that it must get. */
export interface Variant<P = Parameters> {
  /** The parameters that differ from the defaults. */
  readonly parameters: Partial<P>;
  /** The name of a property that the variant must violate. If it is absent, the variant must hold. */
  readonly violates?: string;
}

/** The system with the default parameters, and the means to build the other systems of the family. */
export interface Design<P = Parameters> extends System<Any, Any, Any> {
  readonly parameters: P;
  readonly variants: Readonly<Record<string, Variant<P>>>;
  /**
   * Builds the system with some parameters replaced.
   *
   * @throws SystemError if a parameter is unknown, has another type than its default, or is not allowed
   */
  with(parameters: Partial<P>): System<Any, Any, Any>;
}

/**
 * Declares a design. Export the result as the module's default, and `synod check` accepts `--param`, `--mutant`
 * with the name of a variant, and `--variants`.
 */
export function design<P extends Parameters>(declaration: {
  /** The default value of each parameter. The values are JSON. */
  readonly parameters: P;
  /** The values that a parameter may have. A parameter without an entry may have any value of its default's type. */
  readonly allowed?: AllowedValues<NoInfer<P>>;
  /** Builds the system for some values of the parameters. */
  readonly system: (parameters: P) => System<Any, Any, Any>;
  readonly variants?: Readonly<Record<string, Variant<NoInfer<P>>>>;
}): Design<P> {
  expectFields('design', declaration, ['parameters', 'allowed', 'system', 'variants']);
  const { parameters: defaults, allowed = {}, system, variants = {} } = declaration;
  expectThat(
    isRecord(defaults),
    'design: parameters',
    defaults,
    'an object with the default of each parameter',
  );
  validateAllowedValues(defaults, allowed);
  validateParameters('design', defaults, allowed, defaults);
  expectFunction('design: system', system, ['parameters']);
  expectThat(
    isRecord(variants),
    'design: variants',
    variants,
    'an object, keyed by the names of the variants',
  );
  for (const [name, variant] of Object.entries(variants)) {
    const place = `design: the variant "${name}"`;
    expectFields(place, variant, ['parameters', 'violates']);
    validateParameters(place, defaults, allowed, variant.parameters);
    const { violates = name } = variant;
    expectThat(typeof violates === 'string', `${place}: violates`, violates, 'the name of a property');
  }

  const site = captureSite(design);
  const listLabels = (parameters: Partial<P>): Labels => {
    const values = { ...defaults, ...parameters };
    const isBuilt = (name: string) => isSameJson({ ...defaults, ...variants[name]?.parameters }, values);
    return {
      configuration: { ...values, parameters: values },
      mutants: Object.keys(variants).filter(isBuilt),
    };
  };
  let buildCount = 0;
  const buildState = HiddenState.record([system]);
  const build = (parameters: Partial<P>) => {
    validateParameters('design', defaults, allowed, parameters);
    const values = new Proxy(
      { ...defaults, ...parameters },
      markAsOwn<ProxyHandler<P>>({
        get: (target, name) => {
          if (typeof name === 'symbol' || name in target || name === 'toJSON') return target[name as keyof P];
          throw new SystemError(
            `design: system reads the unknown parameter "${name}": expected one of ${Object.keys(defaults).join(', ')}`,
          );
        },
      }),
    );
    const built = system(values);
    expectThat(Array.isArray(built?.actors), 'design: the result of system', built, 'the result of system()');
    // No earlier build can have left anything for the first.
    const hasStatefulBuild =
      buildCount++ > 0 && buildState?.compare(/* blamesFunctions */ false) !== undefined;
    return setOrigin(built, { site, parameters, labels: listLabels(parameters), hasStatefulBuild });
  };
  const firstBuild: Selection | undefined = Reflect.get(globalThis, FIRST_BUILD);
  const variant = getOwn(variants, firstBuild?.mutant ?? '');
  if (variant || firstBuild?.parameters) {
    try {
      build({ ...variant?.parameters, ...firstBuild?.parameters } as Partial<P>);
    } catch {
      // The parameters may be meant for another design of the module.
    }
  }
  const built = build({});
  return setOrigin(
    { ...(isPlainObject(built) ? built : toPlainSystem(built)), parameters: defaults, variants, with: build },
    { site, labels: listLabels({}) },
  );
}

markAsOwn(design);

/** Says which of a module's systems to check. */
export interface Selection {
  /** The name of a variant or of an export, or null for the module's main system. */
  readonly mutant: string | null;
  /** The parameters that replace those of the design and of its variant. */
  readonly parameters?: Parameters | undefined;
}

/**
 * The command and a user's module may load different copies of this package, which share only the global object. On
 * Windows, one installation is loaded twice if a path is spelled in two ways.
 */
const FIRST_BUILD = Symbol.for('synod.firstBuild');

/** Has each design that is created while `load` runs build the selected system before its default system. */
export async function withFirstBuild<T>(selection: Selection, load: () => Promise<T>): Promise<T> {
  Reflect.set(globalThis, FIRST_BUILD, selection);
  try {
    return await load();
  } finally {
    Reflect.deleteProperty(globalThis, FIRST_BUILD);
  }
}

const describeType = (value: unknown) =>
  Array.isArray(value) ? 'a list' : typeof value === 'object' ? 'an object' : `a ${typeof value}`;

function validateAllowedValues(defaults: Parameters, allowed: unknown): void {
  const place = 'design: allowed';
  expectThat(isRecord(allowed), place, allowed, 'an object with a list of values for some parameters');
  for (const [name, values] of Object.entries(allowed as Parameters)) {
    expectThat(
      Array.isArray(values) && values.length > 0,
      `${place}: ${name}`,
      values,
      'a list of at least one value',
    );
    for (const value of values as unknown[]) validateParameters(place, defaults, {}, { [name]: value });
  }
}

function validateParameters(
  place: string,
  defaults: Parameters,
  allowed: AllowedValues,
  parameters: unknown,
): void {
  expectThat(isRecord(parameters), `${place}: parameters`, parameters, 'an object');
  for (const [name, value] of Object.entries(parameters as Parameters)) {
    if (!Object.hasOwn(defaults, name))
      throw new SystemError(
        `${place}: unknown parameter "${name}": expected one of ${Object.keys(defaults).join(', ')}`,
      );
    withErrorContext(
      () => `${place}: ${name}`,
      () => assertJson(value),
    );
    // A default of null says nothing about the type.
    const expected = describeType(defaults[name]);
    expectThat(
      defaults[name] === null || describeType(value) === expected,
      `${place}: ${name}`,
      value,
      expected,
    );
    const values = getOwn(allowed, name);
    if (values)
      expectThat(
        values.some((candidate) => isSameJson(candidate, value)),
        `${place}: ${name}`,
        value,
        `one of ${values.map(preview).join(', ')}`,
      );
  }
}
