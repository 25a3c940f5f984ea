/**
 * Splits the joint step of a `gather` into *parts*, each of which reads one message type, or a few.
 *
 * The checker tabulates a joint step for each combination of views. If a view has the messages of four types, nearly
 * every state brings a new combination, whereas each type alone has few combinations.
 */
import { canonicalSet } from '../json/canonical.ts';
import { getOwn } from '../json/get-own.ts';
import type { Permutation, Symmetries, System } from '../system/system.ts';

/** `Symbol.for` lets a design and the command come from different copies of this package. */
const PART_TYPES = Symbol.for('synod: the message types by which a joint step can be split');

/** Each part costs a look-up in every state. With a dozen parts, a search can take twice as long as with one. */
const MAX_PARTS = 4;

/**
 * Declares that a joint step can be split by these types, which requires three things:
 *
 * - Each view is a list of messages.
 * - The step lists its events type by type, and the events of a type depend only on the messages of that type.
 * - Apart from the views, the events depend only on the variables of the step's actor, and not on what it has sent.
 *
 * The mark is on the function `events`, so it is lost if a user replaces that function.
 */
export const markPartTypes = <F extends object>(events: F, types: readonly string[]): F =>
  Object.assign(events, { [PART_TYPES]: types });

export const readPartTypes = (events: object): readonly string[] | undefined =>
  (events as { [PART_TYPES]?: readonly string[] })[PART_TYPES];

/** Returns the types of each part. Only neighbours share a part, so that the events keep their order. */
export function listParts(events: object): (readonly string[])[] | undefined {
  const types = readPartTypes(events);
  if (!types) return undefined;
  const count = Math.min(types.length, MAX_PARTS);
  const startOf = (part: number) => Math.floor((part * types.length) / count);
  return Array.from({ length: count }, (_, part) => types.slice(startOf(part), startOf(part + 1)));
}

/**
 * Returns whether each symmetry of a system turns each part into the renamed actor's part of the same types. The check
 * of a symmetry compares the parts in these pairs, and would otherwise refuse a true symmetry of the whole steps.
 */
export function doSymmetriesKeepParts({ jointSteps = [], symmetry }: System): boolean {
  const partsOf = (actor: string) =>
    jointSteps.flatMap((step) => (step.actor === actor && listParts(step.events)) || []);
  const describeParts = (actor: string) => canonicalSet(partsOf(actor).map((types) => canonicalSet(types)));
  const keepsParts = (actor: string, permutation: Permutation) =>
    describeParts(actor) === describeParts(getOwn(permutation, actor) ?? actor) &&
    partsOf(actor)
      .flat()
      .every((type) => keepsType(symmetry as Symmetries, permutation, type));
  return (symmetry?.permutations ?? []).every((permutation) =>
    jointSteps.every(({ actor }) => keepsParts(actor, permutation)),
  );
}

function keepsType(symmetry: Symmetries, permutation: Permutation, type: string): boolean {
  try {
    return (symmetry.rename({ type }, permutation) as { type: unknown }).type === type;
  } catch {
    // A hand-written `rename` need not accept a message without its other fields.
    return false;
  }
}
