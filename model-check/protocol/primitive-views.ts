/**
 * Finds the claims that read a field of a view whose value is a string, a number or a boolean, which JavaScript
 * reads as undefined. A proxy cannot stand in for such a value, because it would not be equal to the value. So the
 * claim is run again while the prototypes of these types have a getter for each field that may be meant.
 */
import type { Explored } from '../system/system.ts';
import { type Reader, SOURCE } from './claims.ts';
import { copyJson } from './drafts.ts';
import type { ProtocolParts } from './parts.ts';
import { sampleStates } from './samples.ts';
import type { Any, AnyMessage, View } from './types.ts';

type Search = Explored<Any, AnyMessage, Any>;

const SAMPLED_COMBINATIONS = 32;
/** A state with more fields than this is a map, whose keys a claim does not name. */
const MAX_WATCHED_FIELDS = 200;
const PRIMITIVE_PROTOTYPES: readonly object[] = [String.prototype, Number.prototype, Boolean.prototype];

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isPrimitive = (value: unknown) => ['string', 'number', 'boolean'].includes(typeof value);

export function findFieldsOfPrimitives({ actors, claims }: ProtocolParts, explored: Search): string[] {
  const isOfActor = (view: View) => actors.some(({ name }) => name === view.name);
  return claims.flatMap(({ name, [SOURCE]: source }) =>
    (source?.readers ?? [])
      .filter(({ views }) => views.some(({ pick }) => pick) && views.every(isOfActor))
      .flatMap((reader) => findReads(reader, explored))
      .map((read) => `"${name}" reads ${read}, which has no fields; the function gets what the view selects`),
  );
}

function findReads({ views, read, takesLists }: Reader, explored: Search): string[] {
  const select = ({ pick }: View, state: unknown) => {
    try {
      return pick ? pick(state) : state;
    } catch {
      // The search evaluates a view only in the states that a run reaches.
      return undefined;
    }
  };
  const names = views.map(({ name }) => name);
  const states = Array.from({ length: SAMPLED_COMBINATIONS }, (_, sample) =>
    sampleStates(explored, names, sample),
  );
  const samples = states.map((sample) => views.map((view, position) => select(view, sample[position])));
  if (!samples.flat().some(isPrimitive)) return [];

  // The field that is meant is usually one of the actor's, and otherwise stands in the text of the function.
  const fields = new Set<string>(['length', 'size', ...(read.toString().match(/(?<=\.)[a-z_]\w*/gi) ?? [])]);
  const addFields = (value: unknown) => {
    if (!isObject(value)) return;
    for (const [field, part] of Object.entries(value)) {
      if (fields.size >= MAX_WATCHED_FIELDS) return;
      if (!/^\d/.test(field)) fields.add(field);
      addFields(part);
    }
  };
  states.forEach(addFields);

  let values: readonly unknown[] = [];
  const suspects = new Map<string, { field: string; candidates: View[]; type: string }>();
  const noteRead = (value: unknown, field: string) => {
    const candidates = views.filter((_, position) => values[position] === value);
    if (candidates.length > 0)
      suspects.set(`${field} ${candidates.map((view) => views.indexOf(view))}`, {
        field,
        candidates,
        type: typeof value,
      });
  };
  withPrimitiveGetters(fields, noteRead, () => {
    for (values of samples)
      try {
        const copies = copyJson([...values]);
        if (takesLists) read(copies, copies);
        else read(...copies);
      } catch {
        // The sampled states need not occur together, so the function may throw on them.
      }
  });

  // A view may be a primitive in some states and an object in others, as in `'free'` and `{ owner }`.
  const isNeverObject = (view: View) =>
    !explored.statesOf(view.name).some((state) => isObject(select(view, state)));
  return [...suspects.values()]
    .filter(({ candidates }) => candidates.every(isNeverObject))
    .map(({ field, type }) => `"${field}" of a view that is a ${type}`);
}

/** Runs a synchronous task, and reports each read of one of the fields from a primitive that lacks the field. */
function withPrimitiveGetters(
  fields: ReadonlySet<string>,
  onRead: (value: unknown, field: string) => void,
  task: () => void,
): void {
  const added = PRIMITIVE_PROTOTYPES.flatMap((prototype) =>
    [...fields].filter((field) => !(field in prototype)).map((field) => ({ prototype, field })),
  );
  for (const { prototype, field } of added)
    Reflect.defineProperty(prototype, field, {
      configurable: true,
      get(this: unknown) {
        onRead(this, field);
        return undefined;
      },
    });
  try {
    task();
  } finally {
    for (const { prototype, field } of added) Reflect.deleteProperty(prototype, field);
  }
}
