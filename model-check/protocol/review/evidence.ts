/** A warning says that something never happens, so the search of another variant can refute it. */
import { isCollection } from '../../json/collections.ts';
import type { Envelope, Explored } from '../../system/system.ts';
import type { AcceptedWarning } from '../../system/warning.ts';

/** Returns the warnings about the fields and the strings that the states and messages of a search have had. */
export function listRefutedWarnings(
  explored: Explored<unknown, Envelope, unknown>,
  actors: readonly { readonly name: string }[],
): Set<AcceptedWarning> {
  const refuted = new Set<AcceptedWarning>();
  const visit = (value: unknown, path: string): void => {
    if (typeof value === 'string') refuted.add(`unknown-value:${value}`);
    if (typeof value !== 'object' || value === null) return;
    for (const [key, part] of isCollection(value) ? value.entries() : Object.entries(value)) {
      const field = `${path}.${Array.isArray(value) ? '[]' : key}`;
      refuted.add(`unknown-field:${field}`);
      visit(part, field);
    }
  };
  for (const { name } of actors) for (const state of explored.statesOf(name)) visit(state, name);
  for (const message of explored.messages) visit(message, Object(message).type);
  return refuted;
}
