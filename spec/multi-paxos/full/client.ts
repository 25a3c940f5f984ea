/** The client of the log. It has at most one request pending, and sends each request to all leaders. */
import type { Role } from '../../role.ts';
import { LogMessage } from '../message.ts';
import { encodeCommand } from '../state-machine.ts';
import { type ClientContext, ClientEvent, type ClientRule, ClientState } from './states.ts';

/**
 * The paper leaves open how a client finds the leader, so the client sends its request to all leaders. A client has
 * a name of its own, and one request pending at a time. Each new request gets a higher number, also after a crash.
 *
 * If no reply comes, the program around the client retries:
 *
 * - It retries a command by sending the same message again. Under a new number, the command could take effect
 *   twice.
 * - It retries a query under a new number, because a leader takes each read only once. To do so, `restart` the
 *   client, which drops the pending request, and invoke the query again.
 */
const invoke: ClientRule = ({ id, leaders }, state, event) => {
  if (event.type !== 'invoke' || state.pending !== null) return undefined;
  const { kind, operation } = event;
  const number = state.number + 1;
  const message: LogMessage =
    kind === 'query'
      ? { type: 'read', from: id, to: leaders, number, query: operation }
      : { type: 'request', from: id, to: leaders, value: encodeCommand({ client: id, number, operation }) };
  return { state: { number, pending: { kind, operation } }, send: [message] };
};

/**
 * Section 3: "A client issuing a command can then use the output generated for it by any server." The first reply to
 * the pending request completes the request, and later replies are ignored.
 */
const receiveReply: ClientRule = (_context, state, event) => {
  if (event.type !== 'receive' || event.message.type !== 'reply') return undefined;
  if (state.pending === null || event.message.number !== state.number) return undefined;
  return { state: { ...state, pending: null }, send: [] };
};

/**
 * The client role. All replicas give the same reply to a command, so the client trusts the first to reply.
 */
export const client: Role<ClientContext, ClientState, ClientEvent, LogMessage, 'invoke' | 'return'> = {
  name: 'client',
  state: ClientState,
  event: ClientEvent,
  message: LogMessage,
  initial: { number: 0, pending: null },
  durable: ClientState.pick({ number: true }),
  rules: { invoke, return: receiveReply },
};
