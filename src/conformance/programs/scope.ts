/** What a verdict on programs covers beyond the system that the report describes, and what it leaves out. */
import { formatCount, formatInteger } from '../../words.ts';

export type ScopePart =
  /** A further configuration that holds. */
  | { readonly kind: 'configuration'; readonly size: string; readonly bounds: string }
  | { readonly kind: 'unfinished'; readonly count: number; readonly total: number }
  /** Default configurations that the user's options rule out. */
  | { readonly kind: 'left-out'; readonly count: number; readonly cause: 'own-bounds' | 'single-actors' }
  | {
      readonly kind: 'walks';
      readonly seed: number;
      readonly testsRecovery: boolean;
      readonly counts: readonly { readonly servers: number; readonly walks: number }[];
    }
  | { readonly kind: 'same-under-labels'; readonly calls: number; readonly labels: readonly string[] }
  | { readonly kind: 'differs-under-labels'; readonly difference: string; readonly isHarmful: boolean }
  | { readonly kind: 'labels-not-tried'; readonly labels: readonly string[] };

const CAUSES = {
  'own-bounds': 'you gave bounds of your own',
  'single-actors': 'programs are assigned to single actors',
};

/** Returns the line of a report's `covers`. */
export function describeScopePart(part: ScopePart): string {
  switch (part.kind) {
    case 'configuration':
      return `also (${part.size}): ${part.bounds}`;
    case 'unfinished':
      return `not searched to their end: ${part.count} of the ${part.total} configurations`;
    case 'left-out':
      return `not checked: ${formatCount(part.count, 'configuration')} of the default check, because ${CAUSES[part.cause]}`;
    case 'walks': {
      const amounts = part.counts.map(
        ({ walks, servers }) => `${formatInteger(walks)} with ${servers} servers`,
      );
      return `only sampled: longer runs${part.testsRecovery ? ' and the recovery from faults' : ''}, in random walks from seed ${part.seed} (${amounts.join(', ')})`;
    }
    case 'same-under-labels':
      return `the same answers to ${part.calls} calls under other labels: ${part.labels.join(', ')}`;
    case 'differs-under-labels':
      return `${part.isHarmful ? 'the labels matter' : 'a difference under other labels that violates nothing'}: ${part.difference}`;
    case 'labels-not-tried':
      return `not checked, because the program could not be led to use them: ${part.labels.join(', ')}`;
  }
}
