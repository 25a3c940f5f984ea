/** The roles of the log as actors that record their steps as test vectors. */
import { compareBallots, type Replicated } from '../../../../spec/index.ts';
import type { LeaderState } from '../../../../spec/multi-paxos/full/states.ts';
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { logRoles } from '../../../../spec/multi-paxos/model/multi-paxos.ts';
import { fire, type Identity, type Role, restart } from '../../../../spec/role.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { uniqueBy } from '../../../support/collections.ts';
import type { Self } from '../../programs/protocol.ts';
import type { LogVector } from '../vectors/log-format.ts';
import type { Player } from './step.ts';

type SelfOf<R extends Self['role']> = Extract<Self, { role: R }>;
type VectorEvent = Extract<LogVector['steps'][number], { type: 'step' }>['event'];

/** Where correct implementations of a role differ. Each function gets the state before the step. */
interface Freedom<S, E> {
  listOptional?(state: S, event: E, sent: readonly LogMessage[]): LogMessage[];
  isAmbiguous?(state: S, message: LogMessage): boolean;
}

export interface Recorder {
  readonly vector: LogVector;
  readonly take: Player;
  /** Whether correct implementations would diverge after a message, so that no vector may deliver it now. */
  isAmbiguous(message: LogMessage): boolean;
}

export function startRecorder(self: Self): Recorder {
  if (self.role === 'log-acceptor') return startAcceptor(self);
  if (self.role === 'leader') return startLeader(self);
  return startRecording(self, logRoles.replica, self as SelfOf<'replica'>);
}

function startRecording<C extends Identity, S extends object, E extends VectorEvent>(
  self: Self,
  role: Role<C, S, E, LogMessage>,
  context: NoInfer<C>,
  { listOptional, isAmbiguous }: NoInfer<Freedom<S, E>> = {},
): Recorder {
  const vector: LogVector = { self, steps: [] };
  let state = role.initial;
  function step(event: E): readonly LogMessage[] {
    const { state: next, send } = fire(role, context, state, event);
    const may = listOptional?.(state, event, send) ?? [];
    vector.steps.push({ type: 'step', event, send, ...(may.length > 0 && { may }) });
    state = next;
    return send;
  }
  function crash(): LogMessage[] {
    vector.steps.push({ type: 'restart', send: [] });
    state = restart(role, state);
    return [];
  }
  return {
    vector,
    take: (event) => ({
      send: event.type === 'crash' ? crash() : step(event as E),
      log: self.role === 'replica' ? (state as Replicated) : undefined,
    }),
    isAmbiguous: (message) => isAmbiguous?.(state, message) ?? false,
  };
}

/** As in single-decree Paxos, nacks and repeated promises are optional. */
function startAcceptor(self: SelfOf<'log-acceptor'>) {
  const context = { ...self, nacks: true };
  return startRecording(self, logRoles.acceptor, context, {
    listOptional(state, event, sent) {
      const { message } = event;
      if (message.type !== 'prepare' || compareBallots(message.ballot, state.promised) !== 0)
        return selectByType(sent, 'nack');
      const { ballot, from } = message;
      const { send: promises } = fire(logRoles.acceptor, context, { ...state, promised: null }, event);
      return [...promises, { type: 'nack', from: self.id, to: [from], ballot, promised: ballot }];
    },
  });
}

/** A leader may skip a slot that it knows to be decided, or propose the decided value again. */
function startLeader(self: SelfOf<'leader'>) {
  const reads = new Set<LogMessage>();
  const context = { ...self, election: self.peers && { peers: self.peers, backOff: 0 } };
  return startRecording(self, logRoles.leader, context, {
    listOptional({ ballot, chosen, reported, proposed }, _event, sent) {
      if (ballot === null) return [];
      const request = { type: 'accept' as const, from: self.id, to: self.acceptors, ballot };
      return uniqueBy([...selectByType(sent, 'accept'), ...reported, ...proposed], ({ slot }) => `${slot}`)
        .filter(({ slot }) => chosen.includes(slot))
        .map(({ slot, value }) => ({ ...request, slot, value }));
    },
    // A leader may serve a repeated read again, and may serve either of two pending reads of one client.
    isAmbiguous: (state, message) =>
      message.type === 'read'
        ? reads.size === reads.add(message).size || !!state.reads[message.from]?.waiting
        : overtakesBallot(state, message),
  });
}

/**
 * Returns whether a message says that a slot is decided which the leader's running ballot has not reached. A
 * correct leader may then skip the slot, propose in the slot anyway, or step down.
 */
function overtakesBallot({ phase, next }: LeaderState, message: LogMessage): boolean {
  if (phase === 'idle') return false;
  return message.type === 'decision'
    ? message.slot >= next
    : message.type === 'truncated' && message.last >= next;
}
