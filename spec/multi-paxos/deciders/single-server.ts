/**
 * A decider in which one server decides alone. This is the obvious design, and serves as a contrast to Paxos:
 * "The easiest way to implement a distributed system is as a collection of clients that issue commands to a
 * central server" (section 3). Its flaw is that "the failure of the acceptor makes any further progress
 * impossible" (section 2.2).
 */
import { z } from 'zod';
import type { ActorId } from '../../ballot.ts';
import { Value } from '../../proposal.ts';
import { majorities } from '../../quorum.ts';
import { actorOf, type Role, type Rule } from '../../role.ts';
import { LogDecision, LogReceive } from '../message.ts';
import type { LogTopology } from '../model/configuration.ts';
import type { Decider, DeciderActor } from '../model/decider.ts';

type DecisionMessage = z.infer<typeof LogDecision>;

/** The decided values, in the order of their slots. The whole state is durable. */
export const ServerState = z.strictObject({ log: z.array(Value).readonly() });
export type ServerState = z.infer<typeof ServerState>;

/** A client requests a command, and retries if it gets no reply. */
const Request = z.strictObject({ type: z.literal('request'), value: Value });
const ServerEvent = z.discriminatedUnion('type', [Request, LogReceive]);
type ServerEvent = z.infer<typeof ServerEvent>;

export interface ServerContext {
  readonly id: ActorId;
  /** The recipients of decisions. */
  readonly decisionRecipients: readonly ActorId[];
}

/** Gives a command the next free slot, and announces the decision. */
const append: Rule<ServerContext, ServerState, ServerEvent, DecisionMessage> = (
  { id, decisionRecipients },
  { log },
  event,
) => {
  if (event.type !== 'request') return undefined;
  const { value } = event;
  return {
    state: { log: [...log, value] },
    send: [{ type: 'decision', from: id, to: decisionRecipients, slot: log.length + 1, value }],
  };
};

/** A server that decides alone. */
export const server: Role<ServerContext, ServerState, ServerEvent, DecisionMessage> = {
  name: 'server',
  state: ServerState,
  event: ServerEvent,
  message: LogDecision,
  initial: { log: [] },
  durable: ServerState.pick({ log: true }),
  rules: { append },
};

/**
 * Creates the single-server decider. The server accepts any command while it has a free slot, and informs the
 * replicas.
 */
export function singleServerDecider(
  { slots, commands, replicas }: LogTopology,
  role: typeof server = server,
): Decider {
  const id = 's1';
  const actor: DeciderActor = {
    ...actorOf(role, { id, decisionRecipients: replicas }),
    internal: (state) =>
      (state as ServerState).log.length < slots.length
        ? commands.map((value) => ({ type: 'request', value }))
        : [],
  };
  return {
    covers: [
      `one server, s1, which decides alone; in each slot it is asked for any of ${commands.join(', ')}`,
    ],
    actors: [actor],
    quorums: majorities([id]),
    decided: (slot) => ({
      name: `decided in slot ${slot}`,
      of: [id],
      view: ({ sent }) =>
        (sent as readonly unknown[] as DecisionMessage[])
          .filter((decision) => decision.slot === slot)
          .map(({ value }) => value),
      combine: ([values]) => [...new Set(values as Value[])].sort(),
    }),
    interchangeable: [],
    rules: Object.keys(role.rules),
    idleRules: {},
    describe: ({ actor: name, event, after: { state } }) => {
      if (event.type !== 'request') return undefined;
      const { log } = state as ServerState;
      return `server ${name} decides ${log.at(-1)} in slot ${log.length}`;
    },
  };
}
