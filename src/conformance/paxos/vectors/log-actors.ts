/** The roles of the log as actors of a random run, each of which records its steps as a test vector. */
import { compareBallots } from '../../../../spec/index.ts';
import type { LogMessage } from '../../../../spec/log/message.ts';
import { logRoles } from '../../../../spec/log/model/multi-paxos.ts';
import type { LeaderState } from '../../../../spec/log/states.ts';
import { fire, type Identity, type Role, restart } from '../../../../spec/role.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { uniqueBy } from '../../../collections.ts';
import type { Self } from '../../programs/protocol.ts';
import type { LogVector } from './log-format.ts';

type SelfOf<R extends Self['role']> = Extract<Self, { role: R }>;
type VectorEvent = Extract<LogVector['steps'][number], { type: 'step' }>['event'];

/** Where correct implementations of a role differ. Each function gets the state before the step. */
interface Freedom<S, E> {
  listOptional?(state: S, event: E, sent: readonly LogMessage[]): LogMessage[];
  /** Whether the network loses a message, because correct implementations would diverge after it. */
  isLost?(state: S, message: LogMessage): boolean;
}

function startRecording<C extends Identity, S extends object, E extends VectorEvent>(
  self: Self,
  role: Role<C, S, E, LogMessage>,
  context: NoInfer<C>,
  { listOptional, isLost }: NoInfer<Freedom<S, E>> = {},
) {
  const vector: LogVector = { self, steps: [] };
  const actor = {
    id: self.id,
    vector,
    state: role.initial,
    take(event: E): readonly LogMessage[] {
      const { state, send } = fire(role, context, actor.state, event);
      const may = listOptional?.(actor.state, event, send) ?? [];
      vector.steps.push({ type: 'step', event, send, ...(may.length > 0 && { may }) });
      actor.state = state;
      return send;
    },
    receive: (message: LogMessage): readonly LogMessage[] =>
      isLost?.(actor.state, message) ? [] : actor.take({ type: 'receive', message } as E),
    crash(): void {
      vector.steps.push({ type: 'restart', send: [] });
      actor.state = restart(role, actor.state);
    },
  };
  return actor;
}

/** As in single-decree Paxos, nacks and repeated promises are optional. */
export function startAcceptor(self: SelfOf<'log-acceptor'>) {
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
export function startLeader(self: SelfOf<'leader'>, { getsNacks }: { readonly getsNacks: boolean }) {
  const context = { ...self, election: self.peers && { peers: self.peers, backOff: 0 } };
  return startRecording(self, logRoles.leader, context, {
    listOptional({ ballot, chosen, reported, proposed }, _event, sent) {
      if (ballot === null) return [];
      const request = { type: 'accept' as const, from: self.id, to: self.acceptors, ballot };
      return uniqueBy([...selectByType(sent, 'accept'), ...reported, ...proposed], ({ slot }) => `${slot}`)
        .filter(({ slot }) => chosen.includes(slot))
        .map(({ slot, value }) => ({ ...request, slot, value }));
    },
    isLost: (state, message) => (message.type === 'nack' ? !getsNacks : overtakesBallot(state, message)),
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

export function startReplica(self: SelfOf<'replica'>) {
  return startRecording(self, logRoles.replica, self);
}
