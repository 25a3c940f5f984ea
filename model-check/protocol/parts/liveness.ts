/** Creates the liveness properties of a protocol, and translates their fairness. See docs/liveness.md. */

import { DELIVERIES } from '../../gateway/results.ts';
import { markAsStandalone } from '../../gateway/standalone.ts';
import { frozenCopy, isDeepFrozen } from '../../json/canonical.ts';
import { getOwn } from '../../json/get-own.ts';
import { markAsOwn } from '../../purity/own-code.ts';
import { actionEventOf, isFault } from '../../report/describe-step.ts';
import type { Delivery, FairnessCondition, Liveness, LocalStep, NamedStep } from '../../system/system.ts';
import { SystemError } from '../../system/system-error.ts';
import {
  createReader,
  createRequirement,
  type ProtocolProperty,
  type Reader,
  toDestination,
  toPredicate,
} from './claims.ts';
import { type HandlerEvent, handlerNameOf } from './events.ts';
import { expectFields, expectThat, isNameList, isRecord } from './misuse.ts';
import type { Any, AnyMessage, FairnessOptions, StateTest, View } from './types.ts';

export const ANY_STEP = '*';

const STRENGTHS = ['weak', 'strong'] as const;

export function validateFairness(place: string, options: FairnessOptions): void {
  const isList = Array.isArray(options);
  expectThat(!isList, place, options, 'the kind of fairness, as in { weak: [...] } or { strong: [...] }');
  expectFields(place, options, ['weak', 'strong', 'delivery']);
  for (const strength of STRENGTHS) {
    const entries = options[strength] ?? [];
    const areEntries =
      Array.isArray(entries) && entries.every((entry) => isNameList([entry].flat()) && entry.length > 0);
    expectThat(areEntries, `${place}: ${strength}`, entries, 'a list of the names of steps or actions');
  }
  const { delivery = {} } = options;
  for (const value of isRecord(delivery) ? Object.values(delivery) : [delivery])
    expectThat(
      DELIVERIES.includes(value as Delivery),
      `${place}: delivery`,
      value,
      `one of ${DELIVERIES.join(', ')}`,
    );
}

function createLivenessProperty(
  name: string,
  readers: readonly [goal: Reader, whenever?: Reader],
  fairness: FairnessOptions | readonly string[] | undefined,
  recurrence?: Liveness<Any, Any, Any>['recurrence'],
): ProtocolProperty {
  const [goal, whenever] = readers;
  return {
    ...createRequirement(name, { readers: readers as readonly Reader[], fairness }),
    eventually: {
      ...toDestination(goal),
      ...(whenever && { whenever: toPredicate(whenever) }),
      ...(recurrence && { recurrence }),
      ...translateFairness(fairness ?? {}),
    },
  };
}

/**
 * Claims that `holds` becomes true in every fair run.
 *
 * @param fairness replaces the `fairness` of the system, except for a `delivery` that it leaves out. A plain list of names means `{ strong: names }`.
 */
export function eventually<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
  fairness?: FairnessOptions | readonly string[],
): ProtocolProperty {
  const goal = createReader('eventually', name, actors, holds);
  if (fairness !== undefined) validateFairness(`eventually "${name}"`, toOptions(fairness));
  return createLivenessProperty(name, [goal], fairness);
}

/** Claims that in every fair run, each state in which `condition` is true is, or is followed by, a `goal` state. */
export function leadsTo<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  condition: StateTest<Actors>,
  goal: StateTest<Actors>,
  fairness?: FairnessOptions,
): ProtocolProperty {
  // Elsewhere a string counts as false. A condition that is false by accident would hide violations.
  const readCondition = (...states: Any) => {
    const result = read(...states);
    if (typeof result === 'string')
      throw new TypeError(`the condition returns ${JSON.stringify(result)}: expected true or false`);
    return result;
  };
  const { place, views, read } = createReader('leadsTo', name, actors, condition);
  const whenever = { place, views, read: readCondition };
  const goalReader = createReader('leadsTo', name, actors, goal);
  if (fairness !== undefined) validateFairness(`leadsTo "${name}"`, fairness);
  return createLivenessProperty(name, [goalReader, whenever], fairness);
}

/** Claims that `holds` is true again and again in every fair run. */
export function alwaysEventually<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
  fairness?: FairnessOptions,
): ProtocolProperty {
  const goal = createReader('alwaysEventually', name, actors, holds);
  if (fairness !== undefined) validateFairness(`alwaysEventually "${name}"`, fairness);
  return createLivenessProperty(name, [goal], fairness, 'always-eventually');
}

/** Claims that in every fair run, `holds` is true forever from some state on. */
export function eventuallyAlways<const Actors extends readonly View[]>(
  name: string,
  actors: Actors,
  holds: StateTest<Actors>,
  fairness?: FairnessOptions,
): ProtocolProperty {
  const goal = createReader('eventuallyAlways', name, actors, holds);
  if (fairness !== undefined) validateFairness(`eventuallyAlways "${name}"`, fairness);
  return createLivenessProperty(name, [goal], fairness, 'eventually-always');
}

export const toOptions = (fairness: FairnessOptions | readonly string[]): FairnessOptions =>
  Array.isArray(fairness) ? { strong: fairness } : (fairness as FairnessOptions);

export const deliveryOfType = ({ delivery }: FairnessOptions, type: string): Delivery | undefined =>
  typeof delivery === 'string' ? delivery : getOwn(delivery, type);

const namesStep = (entry: string, actor: string, rule: string | null): boolean =>
  [rule, ANY_STEP].some((name) => entry === name || entry === `${actor}: ${name}`);

export const isFairStep = (
  { weak = [], strong = [] }: FairnessOptions,
  { actor, rule }: NamedStep,
): boolean => [...weak, ...strong].flat().some((entry) => namesStep(entry, actor, rule));

const translations = new WeakMap<object, ReturnType<typeof createTranslation>>();

/**
 * Returns the fields of a `Liveness` that stand for the declared fairness. Properties that share their declaration
 * get the same functions, by which the checker knows that it can decide them on one graph.
 */
export function translateFairness(
  declared: FairnessOptions | readonly string[],
): ReturnType<typeof createTranslation> {
  return translations.getOrInsertComputed(declared, () => createTranslation(toOptions(declared)));
}

function createTranslation(options: FairnessOptions) {
  // The checker asks for every local step, and a design with a large record has very many.
  const answers = new WeakMap<
    object,
    { actor: string; rule: string | null; conditions: readonly FairnessCondition[] }
  >();
  const fairness = (step: LocalStep<unknown, AnyMessage, Any>): readonly FairnessCondition[] => {
    const { actor, rule, event } = step;
    const known = answers.get(event);
    if (known?.actor === actor && known.rule === rule) return known.conditions;
    const conditions = frozenCopy(listConditions(step));
    if (isDeepFrozen(event)) answers.set(event, { actor, rule, conditions });
    return conditions;
  };
  const listConditions = (step: LocalStep<unknown, AnyMessage, Any>): FairnessCondition[] => {
    const event = step.event as HandlerEvent;
    if (event.message || isFault(step)) return [];
    if (event.messages) {
      // The messages all arrive in the end, so only the result of gathering them all is guaranteed.
      const type = handlerNameOf(event);
      const isOwed = event.isComplete && deliveryOfType(options, type) !== 'lossy';
      return isOwed ? [{ name: `${step.actor} gathers ${type}`, strength: 'weak' }] : [];
    }

    const action = actionEventOf(step);
    const actors = action?.actors ?? [step.actor];
    // A step and an action may share their name and their actor, and each is still fair by itself.
    const identity = [action ? 'action' : 'step', step.rule, actors];
    return STRENGTHS.flatMap((strength) =>
      (options[strength] ?? [])
        .filter((entry) => [entry].flat().some((name) => namesStep(name, actors[0]!, step.rule)))
        .map((entry) => ({
          name: JSON.stringify(typeof entry === 'string' ? identity : entry),
          strength,
        })),
    );
  };
  const assumptions = STRENGTHS.flatMap((strength) => {
    const names = (options[strength] ?? []).map((entry) =>
      typeof entry === 'string' ? entry : `one of (${entry.join(', ')})`,
    );
    return names.length === 0 ? [] : [`${strength} fairness for ${[...new Set(names)].join(', ')}`];
  });
  return {
    fairness: markAsOwn(markAsStandalone(fairness)),
    assumptions,
    delivery: markAsOwn(markAsStandalone(({ type }: AnyMessage) => deliveryOfType(options, type))),
  };
}

/**
 * Refuses a name that no step has, because the misspelt step would silently have no fairness.
 *
 * @param stepNames each step and action, both by its name and as `actor: name`
 */
export function refuseUnknownFairness(
  place: string,
  declared: FairnessOptions | readonly string[],
  stepNames: readonly string[],
  messageTypes: readonly string[],
): void {
  const options = toOptions(declared);
  // A plain list may also name message types, which has no effect.
  const known = Array.isArray(declared) ? [...stepNames, ...messageTypes] : stepNames;
  const unknownStep = STRENGTHS.flatMap((strength) => options[strength] ?? [])
    .flat()
    .find((name) => !known.includes(name));
  if (unknownStep !== undefined) {
    const plainNames = stepNames.filter(
      (name) => name !== ANY_STEP && !stepNames.some((other) => name.endsWith(`: ${other}`)),
    );
    const hint = messageTypes.includes(unknownStep) ? '; fairness for messages is set with "delivery"' : '';
    throw new SystemError(
      `${place}: no step or action is named "${unknownStep}": expected one of ${[...new Set(plainNames)].join(', ') || 'none'}${hint}`,
    );
  }
  const unknownType =
    isRecord(options.delivery) && Object.keys(options.delivery).find((type) => !messageTypes.includes(type));
  if (unknownType)
    throw new SystemError(
      `${place}: delivery: no actor handles messages of type "${unknownType}": expected one of ${messageTypes.join(', ')}`,
    );
}
