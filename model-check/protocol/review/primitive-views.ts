/**
 * Finds the claims that read a field of a view whose value is a string, a number or a boolean, which JavaScript
 * reads as undefined. The claims are run again with a proxy in place of each such value.
 */

import type { Warning } from '../../system/warning.ts';
import type { Any, View } from '../parts/types.ts';
import { attempt, repeat } from './calls.ts';
import { BUILT_IN_NAMES } from './field-use.ts';
import type { Subject } from './samples.ts';

const isPrimitive = (value: unknown) => ['string', 'number', 'boolean'].includes(typeof value);

export function findFieldsOfPrimitives({ claimTrials, explored }: Subject): Warning[] {
  const textsByView = new Map<View, Set<string>>();
  for (const trial of claimTrials) {
    const watchView = (value: unknown, view: View) =>
      isPrimitive(value)
        ? watchPrimitive(value, (field) => {
            const text = `${trial.place} reads "${field}" of a view that is a ${typeof value}, which has no fields; the function gets what the view selects`;
            textsByView.set(view, (textsByView.get(view) ?? new Set()).add(text));
          })
        : value;
    repeat(trial, (call) => Object.assign(call, { view: watchView }));
  }

  // A view may be a primitive in some states and an object in others, as in `'free'` and `{ owner }`.
  const isObjectIn = ({ pick }: View, state: unknown) =>
    attempt(() => pick?.(state)).some((value) => typeof value === 'object' && value !== null);
  return [...textsByView]
    .filter(([view]) => !explored.statesOf(view.name).some((state) => isObjectIn(view, state)))
    .flatMap(([, texts]) => [...texts].map((text): Warning => ({ name: 'unknown-field', text })));
}

/** Returns an object that has the methods of a primitive, and that reports each read of any other field. */
function watchPrimitive(value: Any, onMissingField: (field: string) => void): object {
  // Generic code such as `assert.deepEqual` asks for an object's tag, and then probes for fields such as `size`.
  let isProbed = false;
  return new Proxy(Object(value), {
    get: (target, field) => {
      isProbed ||= field === Symbol.toStringTag;
      const isMissing = typeof field === 'string' && !(field in target) && !/^\d/.test(field);
      if (isMissing && !isProbed && !BUILT_IN_NAMES.includes(field)) onMissingField(field);
      return typeof value[field] === 'function' ? value[field].bind(value) : value[field];
    },
  });
}
