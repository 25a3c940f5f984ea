/** Mistakes in the roles of a node, or in the code around them: a simulation must notice each. */

import { handOver } from '../../../spec/log/mutants/mutant.ts';
import { replicaOf } from '../../../spec/log/replica.ts';
import { replies } from '../../../spec/log/snapshots.ts';
import { applied } from '../../../spec/log/state-machine.ts';
import type { LeaderRule, ReplicaRule } from '../../../spec/log/states.ts';
import { mapRules, replacingRules } from '../../../spec/mutant.ts';
import type { StoreCommand } from '../../systems/store/commands.ts';
import { decode, encodeCommands } from '../../systems/store/encoding.ts';
import { store } from '../../systems/store/machine.ts';
import { entriesNear, hash } from '../../systems/store/map.ts';
import { valuesOf } from '../../systems/store/state.ts';
import { type NodeRoles, nodeRoles } from '../node/roles.ts';
import type { Syncing } from './host.ts';
import { RUNTIME_MUTANTS, type RuntimeMutantName } from './mutant-names.ts';

/** A node with one mistake. */
export interface RuntimeMutant {
  readonly name: RuntimeMutantName;
  /** One sentence: what it does instead. */
  readonly breaks: string;
  readonly syncing?: Syncing;
  readonly roles?: NodeRoles;
  /** Whether the operator replaces the disk of a leaving node at once. */
  readonly discards?: boolean;
}

const withLeader = replacingRules<NodeRoles, 'leader'>('leader');

/** The same mistake in each rule of the replica. */
function withReplica(wrongly: (rule: ReplicaRule) => ReplicaRule): NodeRoles {
  const { replica } = nodeRoles;
  return { ...nodeRoles, replica: { ...replica, rules: mapRules(replica.rules, wrongly) } };
}

const rightRead = nodeRoles.leader.rules['read'] as LeaderRule;

/** The leader asks whether it still leads, and does not wait for the answer. */
const readsAtOnce: LeaderRule = (context, state, event) => {
  const effect = rightRead(context, state, event);
  if (!effect || event.type !== 'receive' || event.message.type !== 'read') return effect;
  const { from: client, number, query } = event.message;
  const index = effect.state.reads[client]?.waiting?.index ?? 0;
  const { state: after, send } = handOver(context, effect.state, { client, number, query, index });
  return { state: after, send: [...effect.send, ...send] };
};

/** A decision beyond a gap is applied at once; the one that fills the gap is not. */
const overGaps =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    if (!effect) return effect;
    const found = effect.state.decided.find(
      ({ slot }) => slot > effect.state.applied && !state.decided.some((known) => known.slot === slot),
    );
    if (!found) return effect;
    const { votes, ...replicated } = effect.state;
    const { state: after, answer } = applied(nodeRoles.machine, replicated, found.value);
    const send = [...effect.send, ...replies(context, answer ? [answer] : [])];
    return { state: { votes, ...after, applied: found.slot }, send };
  };

/** Every command is treated as the first of its client. */
const withoutSessions =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) =>
    rule(context, { ...state, sessions: {} }, event);

/** Truncation also forgets the changes of members in the log. */
const withoutChanges =
  (rule: ReplicaRule): ReplicaRule =>
  (context, state, event) => {
    const effect = rule(context, state, event);
    if (!effect) return effect;
    const { truncated } = effect.state;
    const decided = effect.state.decided.filter(({ slot }) => slot > truncated);
    const send = effect.send.map((message) => {
      if (message.type !== 'truncated' && message.type !== 'snapshot') return message;
      const { changes: _forgotten, ...rest } = message;
      return rest;
    });
    return { state: { ...effect.state, decided }, send };
  };

/** A proposal to end a lease removes the key, whatever lease it has by then. */
const endsAnyLease: typeof store = {
  ...store,
  apply(state, operation) {
    const keysWithHash = (keyHash: number) =>
      entriesNear(valuesOf(state), keyHash)
        .map(([key]) => key)
        .filter((key) => hash(key) === keyHash);
    const commands = decode(operation).map((command): StoreCommand => {
      if (command.op === 'end-leases') return { op: 'del', keys: command.leases.map(({ key }) => key) };
      if (command.op !== 'expire') return command;
      return { op: 'del', keys: command.leases.flatMap(({ keyHash }) => keysWithHash(keyHash)) };
    });
    return store.apply(state, encodeCommands(commands));
  },
};

const mistakes: Readonly<Record<RuntimeMutantName, Omit<RuntimeMutant, 'name'>>> = {
  'send-before-sync': {
    breaks: 'What a role sends leaves when the write of its state begins, not when that is on disk.',
    syncing: 'late',
  },
  'skip-the-sync': {
    breaks: 'Nothing is ever synced: a crash may take all that was written.',
    syncing: 'never',
  },
  'reads-without-a-quorum': {
    breaks: 'A leader hands a read over without waiting for a quorum to confirm that it leads.',
    roles: withLeader(nodeRoles, { read: readsAtOnce }),
  },
  'apply-over-a-gap': {
    breaks: 'A replica applies what is decided at once, although it does not know what comes before.',
    roles: withReplica(overGaps),
  },
  'forget-sessions': {
    breaks:
      'Replicas do not know which commands they have applied: one that was sent again is applied again.',
    roles: withReplica(withoutSessions),
  },
  'discard-at-once': {
    breaks:
      'A node that is to vote no more gets an empty disk as soon as that is asked for, not when the change is in force.',
    discards: true,
  },
  'forget-changes': {
    breaks: 'When the log is truncated, its membership changes are forgotten too.',
    roles: withReplica(withoutChanges),
  },
  'end-any-lease': {
    breaks: 'When the end of a lease is decided, the key is removed, although it has another lease by then.',
    roles: { ...nodeRoles, replica: replicaOf(endsAnyLease) },
  },
};

export const runtimeMutants: readonly RuntimeMutant[] = RUNTIME_MUTANTS.map((name) => ({
  name,
  ...mistakes[name],
}));
