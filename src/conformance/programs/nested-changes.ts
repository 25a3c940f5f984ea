/**
 * Makes the state changes in a counterexample readable. The checker sees a program's whole state as a single
 * variable of the actor, so each step would otherwise show all of that state twice, before and after.
 */
import { type Counterexample, canonical, type Report } from '../../../model-check/internal.ts';
import { Ballot, Proposal } from '../../../spec/index.ts';
import { withoutUndefined } from '../../support/collections.ts';

type FieldChange = Counterexample['steps'][number]['changed'][number];

/** Returns a report whose counterexample lists only the nested fields that each step changes. */
export function withNestedChanges<R extends Pick<Report, 'counterexample'>>(report: R): R {
  const { counterexample } = report;
  if (!counterexample) return report;
  const steps = counterexample.steps.map((step) => ({ ...step, changed: step.changed.flatMap(splitChange) }));
  return { ...report, counterexample: { ...counterexample, steps } };
}

/**
 * Splits the change of an object into the changes of its nested fields, with names like `state.promises.a1`.
 * `from` and `to` are the values before and after the step. Either is absent if the field does not exist at
 * that time.
 */
function splitChange(change: FieldChange): FieldChange[] {
  const { actor, field, from, to } = change;
  if (!isSplittable(from) || !isSplittable(to)) return [change];
  const keys = [...new Set([...Object.keys(from), ...Object.keys(to)])];
  return keys.flatMap((key) => {
    const [before, after] = [from, to].map((fields) =>
      Object.hasOwn(fields, key) ? fields[key] : undefined,
    );
    if (toComparableText(before) === toComparableText(after)) return [];
    return splitChange({ actor, field: `${field}.${key}`, ...withoutUndefined({ from: before, to: after }) });
  });
}

const toComparableText = (value: unknown) => (value === undefined ? '' : canonical(value));

/** Returns whether a value is shown field by field. Arrays, ballots and proposals are shown as a whole. */
function isSplittable(value: FieldChange['from']): value is Record<string, NonNullable<FieldChange['from']>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return !Ballot.safeParse(value).success && !Proposal.safeParse(value).success;
}
