/** The schemas of facts, properties, coverage goals and constraints (see system-schema.ts). */
import { z } from 'zod';
import type {
  CoverageGoal,
  Destination,
  Envelope,
  Fact,
  Local,
  Predicate,
  Property,
} from '../system/system.ts';
import {
  type AnyFunction,
  createCallSchema,
  createFunctionSchema,
  describeView,
  name,
  names,
  type ShapeOf,
  unwrappedFunction,
  wrapCall,
} from './field-wrappers.ts';
import { withWrapper } from './gateway.ts';
import * as results from './results.ts';

type AnyProperty = Property<unknown, Envelope, unknown>;
type AnyCoverageGoal = CoverageGoal<unknown, Envelope, unknown>;

/**
 * A value of `notApplicable`, which says why a property or coverage goal does not apply to a system. The
 * idiom `tooSmall && 'why'` may yield false, which must not pass as a reason.
 */
const reason = z.string({ error: 'expected a reason' }).min(1, { error: 'expected a reason' }).optional();

/** @param prefix precedes the name of the claim in the description of a call */
const createClaimCall = (prefix: string, validate: (response: unknown) => unknown) =>
  createCallSchema({
    describeCall: (claim) => prefix + claim,
    validate,
    isViolation: validate === results.validateViolation,
    isSampled: true,
  });

const FactFields = z.looseObject({
  name,
  of: names,
  // Facts with the same view function must get the same wrapper, so that they share the table of that view.
  view: withWrapper(createFunctionSchema(), (view: AnyFunction, place) =>
    place.gateway.wrapFunctionOnce(view, () =>
      wrapCall(view, place, {
        describeCall: (fact, local: Local<unknown, unknown>) => describeView(`the fact "${fact}"`, local),
        validate: results.validateJson,
        isSampled: true,
        isInterned: true,
      }),
    ),
  ),
  combine: createCallSchema({
    describeCall: (fact) => `the fact "${fact}"`,
    // The value of a fact need not be JSON. It may be a Map or a Set, for example.
    validate: (response) => response,
    keepsOrder: true,
    copiesList: true,
    isSampled: true,
  }),
} satisfies ShapeOf<Fact<unknown, unknown>>);

/** Each fact is wrapped only once, so that a fact which several properties share remains one object. */
export const FactSchema = withWrapper(FactFields, (fact: object, place) =>
  place.gateway.wrapOnce(fact, () => place.gateway.wrapPart(fact, FactFields, place)),
);

const facts = z.array(FactSchema);
const violation = createClaimCall('the property ', results.validateViolation);
const ClauseSchema = z.looseObject({ facts, check: violation } satisfies ShapeOf<AnyProperty['globalStep']>);

const PREDICATE_SHAPE = {
  facts,
  holds: createClaimCall('', results.validateBoolean),
} satisfies ShapeOf<Predicate<unknown, unknown>>;
const optionalPredicate = z.looseObject(PREDICATE_SHAPE).optional();

const DESTINATION_SHAPE = {
  ...PREDICATE_SHAPE,
  explain: unwrappedFunction,
  expectedSteps: z.array(z.looseObject({ actor: z.string(), rule: z.string() })).optional(),
} satisfies ShapeOf<Destination<unknown, unknown>>;

const ReachabilitySchema = z.looseObject({
  ...PREDICATE_SHAPE,
  unless: optionalPredicate,
  isSkipped: z.boolean().optional(),
} satisfies ShapeOf<AnyProperty['alwaysReachable']>);

const LivenessSchema = z.looseObject({
  ...DESTINATION_SHAPE,
  whenever: optionalPredicate,
  recurrence: z.enum(['always-eventually', 'eventually-always']).optional(),
  isDue: createClaimCall('the property ', results.validateBoolean).optional(),
  fairness: createClaimCall('the property ', results.validateFairnessConditions).optional(),
  delivery: createClaimCall('the property ', results.validateDelivery).optional(),
  assumptions: names.optional(),
} satisfies ShapeOf<AnyProperty['eventually']>);

const ScriptSchema = z.looseObject({
  steps: z.array(name),
  ends: optionalPredicate,
} satisfies ShapeOf<AnyProperty['possibleRun']>);

export const PropertySchema = z.looseObject({
  name,
  kind: z.enum(['requirement', 'lemma']),
  statement: z.string(),
  notApplicable: reason,
  clauses: z.array(ClauseSchema).optional(),
  step: violation.optional(),
  alwaysReachable: ReachabilitySchema.optional(),
  globalStep: ClauseSchema.optional(),
  finalStates: z.looseObject(DESTINATION_SHAPE).optional(),
  eventually: LivenessSchema.optional(),
  possibleRun: ScriptSchema.optional(),
} satisfies ShapeOf<AnyProperty>);

const GoalStateSchema = z.looseObject({
  ...PREDICATE_SHAPE,
  extra: createClaimCall('the coverage goal ', results.validateStepCount).optional(),
} satisfies ShapeOf<AnyCoverageGoal['state']>);

export const CoverageGoalSchema = z.looseObject({
  name,
  statement: z.string(),
  notApplicable: reason,
  isExample: z.boolean().optional(),
  state: GoalStateSchema.optional(),
  step: createClaimCall('the coverage goal ', results.validateBoolean).optional(),
} satisfies ShapeOf<AnyCoverageGoal>);

export const ConstraintSchema = z.looseObject({
  name,
  facts,
  holds: createClaimCall('the constraint ', results.validateBoolean),
});
