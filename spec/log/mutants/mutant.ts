import type { z } from 'zod';
import { asMutant, type MutantOf, replacingRules } from '../../mutant.ts';
import type { Value } from '../../proposal.ts';
import { includesQuorum } from '../../quorum.ts';
import type { Effect } from '../../role.ts';
import { type LogTopology, logTopologyOf, MultiPaxosConfiguration } from '../configuration.ts';
import type { Decided, Slot, SlotProposal } from '../entry.ts';
import { firstOpen, highestReported, leads, logPromisesWith } from '../leader.ts';
import type { LogMessage } from '../message.ts';
import { type LogRoles, logRoles, type MultiPaxosSystem, multiPaxos } from '../multi-paxos.ts';
import type { LeaderContext, LeaderRule, LeaderState, ReplicaRule, ReplicaState } from '../states.ts';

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

/** A leader passes a read on to the replicas, confirmed or not. */
export function handOver(
  { id, replicas }: LeaderContext,
  state: LeaderState,
  read: { client: string; number: number; query: string; index: number },
): Effect<LeaderState, LogMessage> {
  return {
    state: { ...state, reads: { ...state.reads, [read.client]: { number: read.number, waiting: null } } },
    send: [{ type: 'read-index', from: id, to: replicas, ...read }],
  };
}

/** The slot that a step of a replica has decided, if any. */
export const newlyDecided = (before: ReplicaState, after: ReplicaState | undefined): Decided | undefined =>
  after?.decided.find(({ slot }) => !before.decided.some((known) => known.slot === slot));

/** Whether the promises of these acceptors end phase 1. */
export type Suffice = (promised: string[], context: LeaderContext, state: LeaderState) => boolean;

/** What phase 2a does, in parts that a mutant may replace one at a time. */
interface Phase2a {
  readonly suffice?: Suffice;
  /** The proposals to repeat, from the first open slot on. */
  readonly reported?: (promises: LeaderState['promises'], first: Slot) => SlotProposal[];
}

const isQuorum: Suffice = (promised, { quorums }) => includesQuorum(quorums.phase1, promised);

/** The roles with a part of phase 2a replaced. */
export function withPhase2a(
  roles: LogRoles,
  { suffice = isQuorum, reported = highestReported }: Phase2a,
): LogRoles {
  return withLeader(roles, {
    '2a': (context, state, event) => {
      const promises = logPromisesWith(state, event);
      if (!promises || !suffice(Object.keys(promises), context, state)) return undefined;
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
