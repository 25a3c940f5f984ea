/**
 * The replicated state machine: how commands are encoded, and how a replica applies decided slots in order,
 * each command at most once. Nothing here depends on how values are chosen.
 */
import { z } from 'zod';
import type { Value } from '../proposal.ts';
import { Decided, entriesAfter, hasEntry, type Slot } from './entry.ts';
import { withDecided } from './reconfiguration.ts';

/**
 * A client's command. `number` increases with each of the client's commands, so a repeated number marks a
 * retry.
 */
export const Command = z.strictObject({
  // Sessions are keyed by client, and an object cannot safely have the key "__proto__". A value that begins with "acceptors=" is
  // a reconfiguration.
  client: z.string().regex(/^(?!__proto__$|acceptors=)[^:]+$/, {
    error: 'expected a name without a colon, and not "acceptors="',
  }),
  number: z.int().min(1),
  operation: z.string(),
});
export type Command = z.infer<typeof Command>;

/** Encodes a command as a value for the log: `c1:1:set x`. */
export function encodeCommand(command: Command): Value {
  const { client, number, operation } = Command.parse(command);
  return `${client}:${number}:${operation}`;
}

/** Returns the command that a value encodes, or null for any other value, such as the no-op. */
export function decodeCommand(value: Value): Command | null {
  const [, client, number, operation] = /^([^:]+):([1-9]\d*):(.*)$/s.exec(value) ?? [];
  const command = Command.safeParse({ client, number: Number(number), operation });
  return command.success ? command.data : null;
}

/**
 * A deterministic state machine (section 3 of "Paxos Made Simple"): "it performs a step by taking as input a
 * command and producing an output and a new state". Its functions must be pure and must not throw, and its
 * state must be a JSON value.
 */
export interface StateMachine<T = z.core.util.JSONType> {
  readonly initial: T;
  apply(state: T, operation: string): { readonly state: T; readonly reply: string };
  /** Returns the reply to a read-only query. If this method is absent, all reads go through `apply`. */
  query?(state: T, query: string): string;
}

/** The number of each client's last applied command and the reply to that command, indexed by client. */
export const Sessions = z
  .record(z.string(), z.strictObject({ number: z.int().min(1), reply: z.string() }))
  .readonly();

const Json = z.json();

/**
 * The state of the user's state machine: any JSON value. The recursive JSON schema is hidden in a refinement,
 * because Zod cannot compile a schema that contains a recursive one.
 */
export const MachineState = z
  .unknown()
  .refine((value) => typeof value === 'string' || Json.safeParse(value).success, {
    error: 'expected a JSON value',
  }) as unknown as z.ZodType<z.infer<typeof Json>, z.input<typeof Json>>;

/** A replica's log and state machine. They do not depend on how values are chosen: see `decide`. */
export const Replicated = z.strictObject({
  /** The known decisions that are not truncated, and all changes of the acceptors, sorted by slot. */
  decided: z.array(Decided).readonly(),
  /** The last applied slot; all slots up to it are applied, in order. */
  applied: z.int().min(0),
  /** The last truncated slot; 0 if there is none. */
  truncated: z.int().min(0),
  /** The state of the state machine after the applied slots. */
  machine: MachineState,
  /** The number of each client's last applied command, and its reply. */
  sessions: Sessions,
});
export type Replicated = z.infer<typeof Replicated>;

/** Returns whether a replica knows the value of a slot, or has already applied and truncated the slot. */
export function isDecided({ decided, truncated }: Replicated, slot: Slot): boolean {
  return slot <= truncated || hasEntry(decided, slot);
}

/** The reply that is due to a client for its command with the sequence number `number`. */
export interface Answer {
  readonly client: string;
  readonly number: number;
  readonly reply: string;
}

/**
 * Records that `value` is chosen in `slot`, and applies all decided slots up to the first gap. A second
 * decision for the same slot is ignored; agreement is checked elsewhere.
 */
export function decide(
  machine: StateMachine,
  state: Replicated,
  { slot, value }: Decided,
): { state: Replicated; answers: Answer[] } {
  if (isDecided(state, slot)) return { state, answers: [] };
  return applyReady(machine, { ...state, decided: withDecided(state.decided, { slot, value }) });
}

/**
 * Section 3: "Because the state machine is deterministic, all the servers will produce the same sequences of states
 * and outputs if they all execute the same sequence of commands." So a replica applies the decided slots in order, and
 * stops at the first gap.
 */
export function applyReady(
  machine: StateMachine,
  state: Replicated,
): { state: Replicated; answers: Answer[] } {
  return applyInTurn(state, entriesAfter(state.decided, state.applied), (current, { slot, value }) => {
    if (slot !== current.applied + 1) return undefined;
    const effect = applyAtMostOnce(machine, current, value);
    return { state: { ...effect.state, applied: slot }, answer: effect.answer };
  });
}

/**
 * Passes the state through `apply` for one entry after another, until `apply` returns undefined, and collects the
 * answers. A `reduce` without assignments would copy the answers for each entry.
 */
export function applyInTurn<S, E, A>(
  start: S,
  entries: readonly E[],
  apply: (state: S, entry: E) => { state: S; answer: A | undefined } | undefined,
): { state: S; answers: A[] } {
  const answers: A[] = [];
  let state = start;
  for (const entry of entries) {
    const effect = apply(state, entry);
    if (effect === undefined) break;
    state = effect.state;
    if (effect.answer !== undefined) answers.push(effect.answer);
  }
  return { state, answers };
}

/**
 * Applies one command at most once; the paper leaves retries open. A number that the client has already used marks a
 * retry. A retry of the client's last command gets the stored reply. An older command gets none, because a client
 * sends one command at a time and so has already received that reply.
 */
export function applyAtMostOnce(
  machine: StateMachine,
  state: Replicated,
  value: Value,
): { state: Replicated; answer?: Answer } {
  const command = decodeCommand(value);
  if (!command) return { state };
  const { client, number, operation } = command;
  const last = Object.hasOwn(state.sessions, client) ? state.sessions[client] : undefined;
  if (last && last.number > number) return { state };
  if (last && last.number === number) return { state, answer: { client, number, reply: last.reply } };
  const effect = machine.apply(state.machine, operation);
  const { reply } = effect;
  const sessions = { ...state.sessions, [client]: { number, reply } };
  return { state: { ...state, machine: effect.state, sessions }, answer: { client, number, reply } };
}
