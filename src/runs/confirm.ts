/**
 * Confirms a counterexample of an unchanged system. The steps go one by one through the system's own transition
 * functions, without the tables of the search, so this also shows that the checker was right.
 */
import {
  type Counterexample,
  type CounterexampleStep,
  describeStep,
  type Envelope,
  NO_EXCEPTION,
  type ReferenceStep,
  type System,
  withExceptionsAsViolations,
} from '../../model-check/internal.ts';
import { InputError, type PlaceFormatter, previewValue } from '../support/input-error.ts';
import { findRecordedInitialState, followRecordedSteps, toComparisonKey } from './follow.ts';
import { toCounterexample } from './violation.ts';

/**
 * Replays a counterexample, and checks that it still violates its property.
 *
 * @param locate describes where a field of the report is, for error messages
 * @returns the counterexample with fresh descriptions from the current system
 * @throws InputError naming the first step that the system does not take as recorded, or if the property is
 *   not violated
 */
export function replayCounterexample<S, M extends Envelope, E>(
  declaredSystem: System<S, M, E>,
  { steps, property: propertyName, length, repeated = 0, initial }: Counterexample,
  locate: PlaceFormatter,
): Counterexample {
  const locateField = (...path: PropertyKey[]) => locate(['counterexample', ...path]);
  const system = propertyName === NO_EXCEPTION ? withExceptionsAsViolations(declaredSystem) : declaredSystem;
  // `toComparisonKey` gives canonical JSON that is equal for a value and for its copy in a report.
  const property = system.properties.find(
    (candidate) => toComparisonKey(candidate.name) === toComparisonKey(propertyName),
  );
  if (!property)
    throw new InputError(
      `${locateField('property')}: ${previewValue(propertyName)}: expected a property of ${system.name}`,
    );
  if (length !== steps.length)
    throw new InputError(
      `${locateField('length')}: ${length}: expected ${steps.length}, the number of steps`,
    );
  const initialState = findRecordedInitialState(system, initial);
  if (!initialState)
    throw new InputError(
      `${locateField('initial')}: ${previewValue(initial)}: expected an initial state of ${system.name}, keyed by actor`,
    );

  // Take the recorded steps. `followRecordedSteps` ends early at the first step that is not enabled.
  const takenSteps: ReferenceStep<S, M, E>[] = [];
  for (const step of followRecordedSteps(system, steps, initialState)) {
    const index = takenSteps.length;
    takenSteps.push(step);
    const actual = describeStep(system, step, index + 1);
    requireSameStep(steps[index]!, actual, (field) => locateField('steps', index, field));
  }
  const disabledStep = steps[takenSteps.length];
  if (disabledStep)
    throw new InputError(
      `${locateField('steps', takenSteps.length)}: ${previewValue(disabledStep.text)}: expected a step that is enabled in that state`,
    );

  const run = { initial, initialState, steps: takenSteps, repeated };
  const confirmed = toCounterexample(system, property, run, locateField());
  if (!confirmed)
    throw new InputError(
      `${locateField()}: cannot confirm the violation: ${propertyName} is not violated after ${length} steps`,
    );
  return confirmed;
}

/**
 * Throws if a replayed step differs from the recorded step. The steps' texts for humans are ignored, and so
 * is the order within the lists of sent messages and of changes.
 */
function requireSameStep(
  recorded: CounterexampleStep,
  actual: CounterexampleStep,
  locateField: (field: string) => string,
): void {
  const toUnorderedKey = (values: readonly unknown[]) => toComparisonKey(values.map(toComparisonKey).sort());
  for (const field of ['number', 'role', 'rule', 'message', 'sent', 'changed'] as const) {
    const recordedValue = recorded[field];
    const actualValue = actual[field];
    const isEqual =
      Array.isArray(recordedValue) && Array.isArray(actualValue)
        ? toUnorderedKey(recordedValue) === toUnorderedKey(actualValue)
        : toComparisonKey(recordedValue) === toComparisonKey(actualValue);
    if (isEqual) continue;
    throw new InputError(
      `${locateField(field)}: ${previewValue(recordedValue)}: expected ${previewValue(actualValue)}, which is what the current system produces`,
    );
  }
}
