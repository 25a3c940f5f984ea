/** The type of a Multi-Paxos mutant, and helpers that replace parts of the correct roles. */
import type { z } from 'zod';
import { parse } from '../../parse.ts';
import type { Value } from '../../proposal.ts';
import { includesQuorum } from '../../quorum.ts';
import type { Effect } from '../../role.ts';
import { asMutant, createRuleReplacer, type MutantOf } from '../../shared/mutant.ts';
import type { Decided, Slot, SlotProposal } from '../entry.ts';
import { firstUntruncatedSlot, highestReported, logPromisesWith, startLeading } from '../full/leader.ts';
import type { LeaderContext, LeaderRule, LeaderState, ReplicaRule, ReplicaState } from '../full/states.ts';
import type { LogMessage } from '../message.ts';
import { type LogTopology, logTopologyOf, MultiPaxosConfiguration } from '../model/configuration.ts';
import { type LogRoles, logRoles, type MultiPaxosSystem, multiPaxos } from '../model/multi-paxos.ts';

/** A mutant of Multi-Paxos: the correct roles with one rule, or the durable part of a state, replaced. */
export interface LogMutant extends MutantOf<z.input<typeof MultiPaxosConfiguration>> {
  /** Returns the mutated roles, given the correct roles. */
  readonly roles: (roles: LogRoles, topology: LogTopology) => LogRoles;
}

/**
 * Builds the Multi-Paxos system for a configuration, with the mutant's roles instead of the correct roles.
 */
export function logMutated(
  input: z.input<typeof MultiPaxosConfiguration>,
  mutant: LogMutant,
): MultiPaxosSystem {
  const configuration = parse(MultiPaxosConfiguration, input);
  return asMutant(multiPaxos(configuration, mutant.roles(logRoles, logTopologyOf(configuration))), mutant);
}

// Each of these functions returns the roles with some rules of one role replaced.
export const withAcceptor = createRuleReplacer<LogRoles, 'acceptor'>('acceptor');
export const withLeader = createRuleReplacer<LogRoles, 'leader'>('leader');
export const withReplica = createRuleReplacer<LogRoles, 'replica'>('replica');

/** Applies `change` to both rules by which a replica learns: from votes, and from a decision. */
export function withLearning(roles: LogRoles, change: (rule: ReplicaRule) => ReplicaRule): LogRoles {
  const changeRule = (name: string) => change(roles.replica.rules[name] as ReplicaRule);
  return withReplica(roles, { learn: changeRule('learn'), 'learn-decision': changeRule('learn-decision') });
}

/** Passes a read from the leader to the replicas, without checking that the read has been confirmed. */
export function passReadToReplicas(
  { id, replicas }: LeaderContext,
  state: LeaderState,
  read: { client: string; number: number; query: string; index: number },
): Effect<LeaderState, LogMessage> {
  return {
    state: { ...state, reads: { ...state.reads, [read.client]: { number: read.number, waiting: null } } },
    send: [{ type: 'read-index', from: id, to: replicas, ...read }],
  };
}

/** Returns the entry that a replica's step has added to its decided entries, if there is one. */
export const findNewlyDecided = (
  before: ReplicaState,
  after: ReplicaState | undefined,
): Decided | undefined =>
  after?.decided.find(({ slot }) => !before.decided.some((entry) => entry.slot === slot));

/** Returns whether the promises of these acceptors are enough to end phase 1. */
export type HasEnoughPromises = (promised: string[], context: LeaderContext, state: LeaderState) => boolean;

/**
 * The two parts of phase 2a that a mutant can replace. A part that is omitted keeps its correct behaviour.
 */
interface Phase2a {
  /** Decides when phase 1 ends. */
  readonly hasEnoughPromises?: HasEnoughPromises;
  /** Selects the reported proposals that the leader repeats, from the first open slot on. */
  readonly selectReported?: (promises: LeaderState['promises'], first: Slot) => SlotProposal[];
}

const isQuorum: HasEnoughPromises = (promised, { quorums }) => includesQuorum(quorums.phase1, promised);

/** Returns the roles with a part of the leader's phase 2a replaced. */
export function withPhase2a(
  roles: LogRoles,
  { hasEnoughPromises = isQuorum, selectReported = highestReported }: Phase2a,
): LogRoles {
  return withLeader(roles, {
    '2a': (context, state, event) => {
      const promises = logPromisesWith(state, event);
      if (!promises || !hasEnoughPromises(Object.keys(promises), context, state)) return undefined;
      const first = firstUntruncatedSlot(promises, state.next);
      return startLeading(context, state, first, selectReported(promises, first));
    },
  });
}

/**
 * Returns the roles with a new leader that fills each hole with the result of `fillValue` instead of a no-op.
 * A hole is a slot in which no acceptor has reported a proposal, before a slot in which one has.
 */
export function withHoleFiller(roles: LogRoles, fillValue: (leader: string, slot: Slot) => Value): LogRoles {
  const correctRule = roles.leader.rules['2a'] as LeaderRule;
  return withLeader(roles, {
    '2a': (context, state, event) => {
      const effect = correctRule(context, state, event);
      if (!effect) return undefined;
      const reports = Object.values(logPromisesWith(state, event) ?? {}).flatMap(({ accepted }) => accepted);
      const fillIfHole = <T extends { readonly slot: Slot; readonly value: Value }>(entry: T): T =>
        reports.some(({ slot }) => slot === entry.slot)
          ? entry
          : { ...entry, value: fillValue(context.id, entry.slot) };
      const send = effect.send.map((message) => (message.type === 'accept' ? fillIfHole(message) : message));
      return { state: { ...effect.state, proposed: effect.state.proposed.map(fillIfHole) }, send };
    },
  });
}
