/**
 * Warns of functions that depend on a field which is present but undefined, although the checker's copies lack such
 * fields. The sampled calls are repeated with arguments in which these fields are restored.
 */
import { addField } from '../../json/canonical.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import type { Any } from '../parts/types.ts';
import { type Call, hashOutcomes, repeat, type Sample, type Trial } from './calls.ts';
import type { Subject } from './samples.ts';

const SAMPLED_INITIAL_STATES = 64;

/** The names of the fields that are undefined somewhere, keyed by the path of their object. */
type UndefinedFields = Map<string, Set<string>>;

export function findUsesOfUndefined({ actors, handlerTrials, claimTrials }: Subject): Warning[] {
  // A field may be undefined in an initial state, after a handler, or in a sent message.
  const undefinedFields: UndefinedFields = new Map();
  const collect = (object: Any, path: string) => {
    for (const field in object)
      if (object[field] === undefined) undefinedFields.getOrInsert(path, new Set()).add(field);
  };
  for (const { name, initials = [] } of actors)
    for (const initial of initials.slice(0, SAMPLED_INITIAL_STATES)) forEachObject(initial, name, collect);
  for (const trial of handlerTrials)
    if (trial.leavesUndefined)
      repeat(trial, undefined, ({ states, sent }) =>
        forEachArgumentObject(trial, { states, messages: sent.map(([, message]) => message) }, collect),
      );
  if (undefinedFields.size === 0) return [];
  return [...handlerTrials, ...claimTrials].flatMap((trial) => findUseOfUndefined(trial, undefinedFields));
}

function findUseOfUndefined(trial: Sample, undefinedFields: UndefinedFields): Warning[] {
  const dependsOn = (fields: UndefinedFields) =>
    !isSameJson(
      trial.outcomes,
      hashOutcomes(trial, (call) => restoreUndefined(trial, call, fields)),
    );
  if (!dependsOn(undefinedFields)) return [];
  // Name the objects that make a difference on their own, or else all of them.
  const causes = [...undefinedFields].filter((entry) => dependsOn(new Map([entry])));
  const names = (causes.length > 0 ? causes : [...undefinedFields]).flatMap(([path, fields]) =>
    [...fields].map((field) => `${path}.${field}`),
  );
  return [
    {
      name: 'undefined-field',
      text: `${trial.place} depends on a field that is present but undefined (${names.join(', ')}), although the checker removes such fields; use null or delete`,
    },
  ];
}

function restoreUndefined(trial: Trial, call: Call, undefinedFields: UndefinedFields): void {
  forEachArgumentObject(trial, call, (object, path) => {
    for (const field of undefinedFields.get(path) ?? [])
      if (!Object.hasOwn(object, field)) addField(object, field, undefined);
  });
}

type ObjectVisitor = (object: Any, path: string) => void;

function forEachArgumentObject(
  { of }: Trial,
  { states, messages }: Pick<Call, 'states' | 'messages'>,
  visit: ObjectVisitor,
): void {
  for (const [position, state] of states.entries()) forEachObject(state, of[position]!, visit);
  for (const message of messages) forEachObject(message, `<${message.type} message>`, visit);
}

/** Visits the objects in a value. In their paths, `[]` stands for any element of a list. */
function forEachObject(value: Any, path: string, visit: ObjectVisitor): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    for (const element of value) forEachObject(element, `${path}[]`, visit);
    return;
  }
  visit(value, path);
  for (const field in value) forEachObject(value[field], `${path}.${field}`, visit);
}
