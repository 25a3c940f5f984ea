import type { z } from 'zod';
import { asMutant, type MutantOf, replacingRules } from '../../mutant.ts';
import type { Value } from '../../proposal.ts';
import { includesQuorum } from '../../quorum.ts';
import { type LogTopology, logTopologyOf, MultiPaxosConfiguration } from '../configuration.ts';
import type { Slot, SlotProposal } from '../entry.ts';
import { firstOpen, leads, logPromisesWith } from '../leader.ts';
import { type LogRoles, logRoles, type MultiPaxosSystem, multiPaxos } from '../multi-paxos.ts';
import type { LeaderRule, LeaderState, ReplicaRule } from '../states.ts';

/** A mutant of Multi-Paxos: the same roles with one rule, or the durable part of a state, replaced. */
export interface LogMutant extends MutantOf<z.input<typeof MultiPaxosConfiguration>> {
  readonly roles: (roles: LogRoles, topology: LogTopology) => LogRoles;
}

/** Multi-Paxos in a configuration, with the mutant's rule in place of the right one. */
export function logMutated(
  given: z.input<typeof MultiPaxosConfiguration>,
  mutant: LogMutant,
): MultiPaxosSystem {
  const configuration = MultiPaxosConfiguration.parse(given);
  return asMutant(multiPaxos(configuration, mutant.roles(logRoles, logTopologyOf(configuration))), mutant);
}

export const withAcceptor = replacingRules<LogRoles, 'acceptor'>('acceptor');
export const withLeader = replacingRules<LogRoles, 'leader'>('leader');
export const withReplica = replacingRules<LogRoles, 'replica'>('replica');

/** The roles with the same change in both rules by which a replica learns. */
export function withLearning(roles: LogRoles, change: (rule: ReplicaRule) => ReplicaRule): LogRoles {
  const changed = (name: string) => change(roles.replica.rules[name] as ReplicaRule);
  return withReplica(roles, { learn: changed('learn'), 'learn-decision': changed('learn-decision') });
}

/** The roles with a new leader that takes something else for what was reported: from the promises of a quorum and the first open slot. */
export function withReported(
  roles: LogRoles,
  reported: (promises: LeaderState['promises'], first: Slot) => SlotProposal[],
): LogRoles {
  return withLeader(roles, {
    '2a': (context, state, event) => {
      const promises = logPromisesWith(state, event);
      if (!promises || !includesQuorum(context.quorums.phase1, Object.keys(promises))) return undefined;
      const first = firstOpen(promises, state.next);
      return leads(context, state, first, reported(promises, first));
    },
  });
}

/** The roles with a new leader that fills holes with something else. */
export function withHoles(roles: LogRoles, value: (leader: string, slot: Slot) => Value): LogRoles {
  const right = roles.leader.rules['2a'] as LeaderRule;
  return withLeader(roles, {
    '2a': (context, state, event) => {
      const effect = right(context, state, event);
      if (!effect) return undefined;
      const reports = Object.values(logPromisesWith(state, event) ?? {}).flatMap(({ accepted }) => accepted);
      const filled = <T extends { readonly slot: Slot; readonly value: Value }>(entry: T): T =>
        reports.some(({ slot }) => slot === entry.slot)
          ? entry
          : { ...entry, value: value(context.id, entry.slot) };
      const send = effect.send.map((message) => (message.type === 'accept' ? filled(message) : message));
      return { state: { ...effect.state, proposed: effect.state.proposed.map(filled) }, send };
    },
  });
}
