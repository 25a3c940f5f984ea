/**
 * Mutants of the node: each has one deliberate mistake in a role or in the code around the roles. The
 * simulation must detect every mutant, which shows that its checks can fail.
 */

import { replicaOf } from '../../../spec/multi-paxos/full/replica.ts';
import { replyMessages } from '../../../spec/multi-paxos/full/snapshots.ts';
import type { LeaderRule, ReplicaRule } from '../../../spec/multi-paxos/full/states.ts';
import { passReadToReplicas } from '../../../spec/multi-paxos/mutants/mutant.ts';
import { applyAtMostOnce } from '../../../spec/multi-paxos/state-machine.ts';
import { createRuleReplacer, mapRules } from '../../../spec/shared/mutant.ts';
import type { StoreCommand } from '../key-value/machine/commands.ts';
import { decodeCommands, encodeCommands } from '../key-value/machine/encoding.ts';
import { store } from '../key-value/machine/machine.ts';
import { getLeafEntries, hashKey } from '../key-value/machine/map.ts';
import { valuesOf } from '../key-value/machine/state.ts';
import { nodeRoles } from '../key-value/node/runtime.ts';
import type { NodeRoles } from '../node/runtime/roles.ts';
import type { SyncMode } from './host.ts';
import { RUNTIME_MUTANTS, type RuntimeMutantName } from './mutant-names.ts';

/** A node with one mistake. */
export interface RuntimeMutant {
  readonly name: RuntimeMutantName;
  /** One sentence that describes the mistake. */
  readonly breaks: string;
  /** How the storage syncs and confirms writes, if the mistake is in the storage. */
  readonly syncMode?: SyncMode;
  /** The roles to run, if the mistake is in a role. */
  readonly roles?: NodeRoles;
  /** Whether the operator wipes the disk of a leaving node as soon as its removal is requested. */
  readonly wipesLeavingNodes?: boolean;
}

/** Returns the given roles with some of the leader's rules replaced. */
const withLeader = createRuleReplacer<NodeRoles, 'leader'>('leader');

/** Returns the node's roles with `mutateRule` applied to every rule of the replica. */
function withMutatedReplica(mutateRule: (rule: ReplicaRule) => ReplicaRule): NodeRoles {
  const { replica } = nodeRoles;
  return { ...nodeRoles, replica: { ...replica, rules: mapRules(replica.rules, mutateRule) } };
}

const correctReadRule = nodeRoles.leader.rules['read'] as LeaderRule;

/** The leader asks the acceptors whether it still leads, but serves the read without waiting for them. */
const readWithoutQuorum: LeaderRule = (context, state, event) => {
  // A rule's *effect* is the next state and the messages to send. There is none if the rule does not fire.
  const effect = correctReadRule(context, state, event);
  if (!effect || event.type !== 'receive' || event.message.type !== 'read') return effect;
  const { from: client, number, query } = event.message;
  // The slot that a replica must have applied before it serves the read.
  const index = effect.state.reads[client]?.waiting?.index ?? 0;
  const { state: nextState, send } = passReadToReplicas(context, effect.state, {
    client,
    number,
    query,
    index,
  });
  return { state: nextState, send: [...effect.send, ...send] };
};

/**
 * Applies a decision beyond a gap in the log immediately. The decision that later fills the gap is skipped.
 */
const applyOverGaps =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    if (!effect) return effect;
    const newDecision = effect.state.decided.find(
      ({ slot }) => slot > effect.state.applied && !state.decided.some((decision) => decision.slot === slot),
    );
    if (!newDecision) return effect;
    const { votes, ...replicated } = effect.state;
    // `answer` is the reply to the client, if the command gets one.
    const { state: nextState, answer } = applyAtMostOnce(nodeRoles.machine, replicated, newDecision.value);
    const send = [...effect.send, ...replyMessages(context, answer ? [answer] : [])];
    return { state: { votes, ...nextState, applied: newDecision.slot }, send };
  };

/**
 * Hides the sessions, the replica's record of each client's last command, from a rule, so that every command
 * is treated as its client's first.
 */
const forgetSessions =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) =>
    rule(context, { ...state, sessions: {} }, event);

/** Makes truncation also forget the membership changes in the truncated part of the log. */
const forgetMembershipChanges =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    if (!effect) return effect;
    const { truncated } = effect.state;
    // `truncated` is the last truncated slot. A correct replica keeps the membership changes up to that slot
    // in `decided`, and sends them as `changes`.
    const decided = effect.state.decided.filter(({ slot }) => slot > truncated);
    const send = effect.send.map((message) => {
      if (message.type !== 'truncated' && message.type !== 'snapshot') return message;
      const { changes: _forgotten, ...rest } = message;
      return rest;
    });
    return { state: { ...effect.state, decided }, send };
  };

/** A state machine in which the end of a lease deletes the key, even if the key has a newer lease by then. */
const storeEndingAnyLease: typeof store = {
  ...store,
  apply(state, operation) {
    const keysWithHash = (keyHash: number) =>
      getLeafEntries(valuesOf(state), keyHash)
        .map(([key]) => key)
        .filter((key) => hashKey(key) === keyHash);
    const commands = decodeCommands(operation).map((command): StoreCommand => {
      // Two commands end leases: `end-leases` names the keys, and `expire` only their hashes.
      if (command.op === 'end-leases') return { op: 'del', keys: command.leases.map(({ key }) => key) };
      if (command.op !== 'expire') return command;
      return { op: 'del', keys: command.leases.flatMap(({ keyHash }) => keysWithHash(keyHash)) };
    });
    return store.apply(state, encodeCommands(commands));
  },
};

const mistakesByName: Readonly<Record<RuntimeMutantName, Omit<RuntimeMutant, 'name'>>> = {
  'send-before-sync': {
    breaks: 'A node sends its messages when it starts to write its state, before the write is on disk.',
    syncMode: 'late',
  },
  'skip-the-sync': {
    breaks: 'Nothing is ever synced, so a crash may lose everything that was written.',
    syncMode: 'never',
  },
  'reads-without-a-quorum': {
    breaks: 'A leader serves a read without waiting for a quorum to confirm that it still leads.',
    roles: withLeader(nodeRoles, { read: readWithoutQuorum }),
  },
  'apply-over-a-gap': {
    breaks: 'A replica applies a decision immediately, even if earlier slots are missing.',
    roles: withMutatedReplica(applyOverGaps),
  },
  'forget-sessions': {
    breaks:
      'Replicas forget which commands they have applied, so a command that is sent again is applied again.',
    roles: withMutatedReplica(forgetSessions),
  },
  'discard-at-once': {
    breaks:
      "A leaving node's disk is wiped as soon as its removal is requested, before the change takes effect.",
    wipesLeavingNodes: true,
  },
  'forget-changes': {
    breaks: 'When the log is truncated, its membership changes are forgotten too.',
    roles: withMutatedReplica(forgetMembershipChanges),
  },
  'end-any-lease': {
    breaks: 'When the end of a lease is decided, the key is deleted even if it has a newer lease by then.',
    roles: { ...nodeRoles, replica: replicaOf(storeEndingAnyLease) },
  },
};

export const runtimeMutants: readonly RuntimeMutant[] = RUNTIME_MUTANTS.map((name) => ({
  name,
  ...mistakesByName[name],
}));
