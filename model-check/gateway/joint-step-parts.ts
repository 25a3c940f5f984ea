/**
 * Splits the joint step of a `gather` into one *part* for each message type.
 *
 * The checker tabulates a joint step for each combination of views. If a view has the messages of four types, nearly
 * every state brings a new combination, whereas each type alone has few combinations.
 */
import { canonicalSet } from '../json/canonical.ts';
import { getOwn } from '../json/get-own.ts';
import type { Permutation, Symmetries, System } from '../system/system.ts';

/** `Symbol.for` lets a design and the command come from different copies of this package. */
const PART_TYPES = Symbol.for('synod: the message types by which a joint step can be split');

/**
 * Declares that each view of a joint step is a list of messages, and that the step's events are those for the messages
 * of the first type alone, followed by those for the second type, and so on. They do not depend on what the step's own
 * actor has sent, except through its view. The mark is on the function `events`, so it is lost if a user replaces that
 * function.
 */
export const markPartTypes = <F extends object>(events: F, types: readonly string[]): F =>
  Object.assign(events, { [PART_TYPES]: types });

export const readPartTypes = (events: object): readonly string[] | undefined =>
  (events as { [PART_TYPES]?: readonly string[] })[PART_TYPES];

/**
 * Returns whether each symmetry of a system turns each part into the renamed actor's part of the same type. The check
 * of a symmetry compares the parts in these pairs, and would otherwise refuse a true symmetry of the whole steps.
 */
export function doSymmetriesKeepParts({ jointSteps = [], symmetry }: System): boolean {
  const typesOf = (actor: string) =>
    jointSteps.flatMap((step) => (step.actor === actor && readPartTypes(step.events)) || []);
  const keepsParts = (actor: string, permutation: Permutation) =>
    canonicalSet(typesOf(actor)) === canonicalSet(typesOf(getOwn(permutation, actor) ?? actor)) &&
    typesOf(actor).every((type) => keepsType(symmetry as Symmetries, permutation, type));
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
