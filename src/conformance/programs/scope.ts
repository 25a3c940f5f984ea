/** What a verdict on programs covers beyond the system that the report describes, and what it leaves out. */
import { formatCount, formatInteger } from '../../words.ts';

/** What the programs have met in the large runs of Paxos roles. */
export interface LargeRuns {
  readonly runs: number;
  readonly acceptors: readonly number[];
  readonly rounds: number;
  /** The length of the longest chosen log, or 0 for single-decree Paxos. */
  readonly slots: number;
  readonly features: readonly string[];
}

export type ScopePart =
  | ({ readonly kind: 'large-runs' } & LargeRuns)
  | {
      readonly kind: 'lacks';
      readonly role: string;
      readonly lacks: readonly string[];
      readonly failsOn: readonly string[];
    }
  | { readonly kind: 'quick' }
  /** A further configuration that holds. */
  | {
      readonly kind: 'configuration';
      readonly size: string;
      readonly bounds: string;
      readonly isRestricted?: boolean;
    }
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
    case 'large-runs':
      return describeLargeRuns(part);
    case 'lacks': {
      const features = part.lacks.map((name) =>
        part.failsOn.includes(name) ? `${name} (it fails on them)` : name,
      );
      return `not checked, because the ${part.role} does not seem to implement them: ${features.join(', ')}`;
    }
    case 'quick':
      return 'not checked, because of --quick: further configurations and large runs, which many mistakes need';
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
      return `${formatInteger(part.calls)} calls gave the same responses with other rounds, values and names: ${part.labels.join(', ')}`;
    case 'differs-under-labels':
      return `${part.isHarmful ? 'the responses depend on how rounds, values or names are written' : 'with other rounds, values or names, a response differs but violates nothing'}: ${part.difference}`;
    case 'labels-not-tried':
      return `not checked, because the program could not be led to use them: ${part.labels.join(', ')}`;
  }
}

function describeLargeRuns({ runs, acceptors, rounds, slots, features }: LargeRuns): string {
  const most = formatCount(acceptors.at(-1) ?? 0, 'acceptor');
  const sizes = [
    acceptors.length > 1 ? `${acceptors[0]} to ${most}` : most,
    `rounds up to ${rounds}`,
    ...(slots > 0 ? [`up to ${formatCount(slots, 'slot')}`] : []),
  ];
  return `only sampled, in ${formatCount(runs, 'large run')}: ${[...sizes, ...features].join(', ')}`;
}
