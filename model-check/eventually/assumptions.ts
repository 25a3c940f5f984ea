/** States in words what a run must satisfy to count as fair. Only what the search has met is mentioned. */

import type { Delivery, Envelope, Liveness, System } from '../system/system.ts';
import type { Fairness, Route } from './fairness.ts';

/** Each sentence completes a subject such as "each message". */
const NETWORK_PROMISES: Readonly<Record<Delivery, string>> = {
  reliable: 'is delivered at least once for each time that it is sent',
  retransmitted: 'is retransmitted forever',
  'fair-loss': 'may be lost, but gets through if it is sent again and again',
  lossy: 'may be lost',
};

export function describeAssumptions<S, M extends Envelope, E>(
  system: System<S, M, E>,
  claim: Liveness<S, M, E>,
  { routes, declared: conditions, dueRules, hasExemptDelivery }: Fairness<S, M, E>,
): string[] {
  const listFor = (strength: string, names: ReadonlySet<string>) =>
    names.size === 0 ? [] : [`${strength} fairness for ${[...names].sort().join(', ')}`];
  const declared = claim.assumptions ?? [
    ...listFor('weak', new Set(conditions.weak.keys())),
    ...listFor('strong', new Set(conditions.strong.keys())),
    ...listFor('strong', dueRules),
  ];
  const mayWait = routes.some(({ link, recipient }) => link && system.actors[recipient]?.accepts);
  const mayBeCut = routes.some(
    ({ link }) => link && link.ordered !== false && (link.breaks || system.crashes?.budget),
  );
  return [
    ...(declared.length > 0 ? declared : ['no fairness for steps: an actor may stop at any time']),
    ...describeNetwork(routes, hasExemptDelivery ? 'due message' : 'message'),
    ...(mayBeCut ? ['a crash or a break loses messages on an ordered link nevertheless'] : []),
    ...(mayWait ? ['a message on a link is received if its recipient is ready for it again and again'] : []),
  ];
}

function describeNetwork<M>(routes: readonly Route<M>[], noun: string): string[] {
  const deliveries = [...new Set(routes.map(({ delivery }) => delivery))].sort();
  return deliveries.map((delivery) => {
    const types = routes.flatMap((route) => {
      const { type } = route.message as { type?: unknown };
      return route.delivery === delivery && typeof type === 'string' ? [type] : [];
    });
    const qualifier =
      deliveries.length > 1 && types.length > 0 ? ` of type ${[...new Set(types)].sort().join(', ')}` : '';
    return `each ${noun}${qualifier} ${NETWORK_PROMISES[delivery]}`;
  });
}
