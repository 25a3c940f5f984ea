/**
 * The commands of the key-value store. Each property of `commands` defines one command: its fields, its
 * effect on the state, and its reply. store/src/key-value/resp/ translates Redis requests into these commands.
 *
 * Commands are stored in the replicated log, so their names and fields must not change. A node stops at an
 * unknown command, and ignores a batch with an unknown field, so adding a field requires a new command.
 *
 * Every lease has a `number`, which is new for each lease that is granted, and a duration `lasts`.
 * Leases are measured on the lease clock (spec/leases/lease-clock/rules.ts).
 */

import { z } from 'zod';
import { endsLease, LeaseEnd } from '../../../../spec/leases/expiry.ts';
import { LeaseClock, leaseClockRules } from '../../../../spec/leases/lease-clock/rules.ts';
import { createTooLongReply, LEASE_TOO_LONG, NOT_A_NUMBER, OVERFLOW } from './error-replies.ts';
import { isInt64, parseInt64 } from './int64.ts';
import { lookUp, scanKeys, sizeOf } from './map.ts';
import { countReplyBytes, type StoreReply } from './reply.ts';
import { countKeys, isReservedKey } from './reserved-keys.ts';
import {
  findLeasedKey,
  isWatched,
  leaseClockOf,
  leaseOf,
  type StoreState,
  valuesOf,
  withKey,
  withLeaseClock,
  withoutWatches,
  withProtocol,
  withWatches,
} from './state.ts';

const OK_REPLY: StoreReply = { ok: true };

/** The size limit of the reply to one command. */
export const MAX_REPLY_BYTES = 16 * 2 ** 20;

/** The result of executing one command: the next state and the reply. */
export interface CommandResult {
  readonly state: StoreState;
  readonly reply: StoreReply;
}

interface CommandDefinition<F extends z.ZodRawShape> {
  /** The schemas of the command's fields, apart from `op`. */
  readonly fields: F;
  /** Set if the command changes nothing, so that a replica can reply without a slot in the replicated log. */
  readonly isReadOnly?: true;
  /**
   * Set if the command may add a key or lengthen a value, so that a full store refuses it. Expiries and
   * watches have a higher limit (store/src/key-value/node/admission.ts).
   */
  readonly mayGrow?: true;
  readonly execute: (state: StoreState, command: z.infer<z.ZodObject<F>>) => CommandResult;
}

/** Returns its argument. It exists so that TypeScript infers the command's type from `fields`. */
const defineCommand = <F extends z.ZodRawShape>(definition: CommandDefinition<F>): CommandDefinition<F> =>
  definition;

/**
 * Binary data as a string with one character (U+0000 to U+00FF) per byte, so that JSON can hold any bytes.
 */
const Bytes = z.string();
const Keys = z.array(Bytes).readonly();

/** A condition on the current value of a key. An absent key differs from every value. */
const Condition = z.union([
  z.enum(['absent', 'present']),
  z.strictObject({ equals: Bytes }),
  z.strictObject({ differs: Bytes }),
]);
export type Condition = z.infer<typeof Condition>;

/** The duration of a lease in milliseconds. A duration of 0 removes the key at once. */
const DurationMs = z.int().min(0);

/**
 * A request to end the lease with a given `number`, of which `passed` milliseconds have elapsed. It
 * identifies the key by its hash.
 */
const HashedLeaseEnd = LeaseEnd.omit({ key: true }).extend({ keyHash: z.int().min(0) });

/** The definition of each command, indexed by the command's `op`. */
export const commands = {
  get: defineCommand({
    isReadOnly: true,
    fields: { key: Bytes },
    execute: (state, { key }) => ({ state, reply: getValue(state, key) }),
  }),
  mget: defineCommand({
    isReadOnly: true,
    fields: { keys: Keys },
    execute: (state, { keys }) => {
      const values = keys.map((key) => getValue(state, key));
      const replyBytes = countReplyBytes(values);
      return {
        state,
        reply: replyBytes > MAX_REPLY_BYTES ? createTooLongReply(replyBytes, MAX_REPLY_BYTES) : values,
      };
    },
  }),
  exists: defineCommand({
    isReadOnly: true,
    fields: { keys: Keys },
    execute: (state, { keys }) => ({
      state,
      reply: keys.filter((key) => getValue(state, key) !== null).length,
    }),
  }),
  size: defineCommand({
    isReadOnly: true,
    fields: {},
    execute: (state) => ({ state, reply: countKeys(state) }),
  }),
  /**
   * Reads one page of keys from the position `cursor`, which is 0 for the first page. The page ends once it
   * has `count` keys or `bytes` bytes. The reply lists the next cursor, which is 0 after the last page, and
   * then the keys.
   */
  scan: defineCommand({
    isReadOnly: true,
    fields: { cursor: z.int().min(0), count: z.int().min(1), bytes: z.int().min(1) },
    execute: (state, { cursor, count, bytes }) => {
      const page = scanKeys(valuesOf(state), cursor, count, bytes);
      return { state, reply: [String(page.cursor), ...page.keys.filter((key) => !isReservedKey(key))] };
    },
  }),
  /**
   * Sets a key and drops its lease. The reply is OK, or null if the condition does not hold. With `get`, the
   * reply is the previous value, whether or not the condition holds.
   */
  set: defineCommand({
    mayGrow: true,
    fields: {
      key: Bytes,
      value: Bytes,
      if: z.enum(['absent', 'present']).optional(),
      get: z.boolean().optional(),
    },
    execute: executeSet,
  }),
  /**
   * Works like `set`, but supports more conditions and a lease. `lasts` is the duration of a new lease, or
   * 'keep' to keep the current lease. Without `lasts`, the lease is dropped.
   */
  put: defineCommand({
    mayGrow: true,
    fields: {
      key: Bytes,
      value: Bytes,
      if: Condition.optional(),
      get: z.boolean().optional(),
      lasts: z.union([DurationMs, z.literal('keep')]).optional(),
    },
    execute: executeSet,
  }),
  mset: defineCommand({
    mayGrow: true,
    fields: { pairs: z.array(z.tuple([Bytes, Bytes])).readonly() },
    execute: (state, { pairs }) => ({
      state: pairs.reduce((current, [key, value]) => withKey(current, key, value), state),
      reply: OK_REPLY,
    }),
  }),
  /** Removes keys. The reply is the number of keys that were removed. */
  del: defineCommand({
    fields: { keys: Keys },
    execute: (state, { keys }) => {
      const nextState = keys.reduce(removeKey, state);
      return { state: nextState, reply: sizeOf(valuesOf(state)) - sizeOf(valuesOf(nextState)) };
    },
  }),
  /**
   * Removes a key if a condition holds. The reply is null if the key is absent, 1 if it was removed, and else
   * 0.
   */
  remove: defineCommand({
    fields: { key: Bytes, if: Condition },
    execute: (state, { key, if: condition }) => {
      const currentValue = getValue(state, key);
      const isMet = currentValue !== null && meetsCondition(currentValue, condition);
      return {
        state: isMet ? removeKey(state, key) : state,
        reply: currentValue === null ? null : Number(isMet),
      };
    },
  }),
  incr: defineCommand({
    mayGrow: true,
    fields: { key: Bytes },
    execute: (state, { key }) => addToCounter(state, key, 1n),
  }),
  /** Adds `by`, a 64-bit integer in decimal, to the value of a key. The reply is the new value. */
  add: defineCommand({
    mayGrow: true,
    fields: { key: Bytes, by: z.string() },
    execute: (state, { key, by }) => addToCounter(state, key, BigInt(by)),
  }),
  /**
   * Gives a key a new lease of `lasts` milliseconds, or drops its lease if `lasts` is null. The reply is 1,
   * or 0 if the key is absent or a condition does not hold.
   *
   * If `leased` is true, the key must already have a lease. If it is false, the key must have none.
   *
   * `rest` asks to add the remaining time of the current lease. It holds the lease's number and the
   * milliseconds that were left, as measured by the client's node. If the key has another lease by now, the
   * whole duration of that lease is added instead, since a holder must never lose time.
   */
  lease: defineCommand({
    fields: {
      key: Bytes,
      lasts: DurationMs.nullable(),
      if: Condition.optional(),
      leased: z.boolean().optional(),
      rest: z.strictObject({ number: z.int(), left: z.int().min(0) }).optional(),
    },
    execute: (state, { key, lasts: duration, if: condition, leased, rest }) => {
      const currentValue = getValue(state, key);
      const currentLease = leaseOf(state, key);
      const isMet =
        currentValue !== null &&
        meetsCondition(currentValue, condition) &&
        (leased === undefined || leased === (currentLease !== undefined));
      if (!isMet) return { state, reply: 0 };

      let carriedOverMs = 0;
      if (rest && currentLease)
        carriedOverMs = rest.number === currentLease.number ? rest.left : currentLease.lasts;
      const totalMs = duration === null ? null : duration + carriedOverMs;
      return {
        state: totalMs === 0 ? removeKey(state, key) : withKey(state, key, currentValue, totalMs),
        reply: 1,
      };
    },
  }),
  /**
   * Adds to the lease of a key that has the value `equals`, as `lease` does with `rest`, but refuses a sum
   * that is not a safe integer. That refusal cannot be added to `lease` itself: a stored log may hold a
   * `lease` with such a sum, which must keep its effect.
   */
  extend: defineCommand({
    fields: {
      key: Bytes,
      equals: Bytes,
      lasts: DurationMs,
      rest: z.strictObject({ number: z.int(), left: z.int().min(0) }),
    },
    execute: (state, { key, equals, lasts: duration, rest }): CommandResult => {
      const extended = executeCommand(state, {
        op: 'lease',
        key,
        lasts: duration,
        if: { equals },
        leased: true,
        rest,
      });
      const isTooLong =
        extended.reply === 1 && !Number.isSafeInteger(leaseOf(extended.state, key)?.lasts ?? 0);
      return isTooLong ? { state, reply: LEASE_TOO_LONG } : extended;
    },
  }),
  /**
   * Reads the lease of a key. The reply is null if the key is absent, an empty list if the key has no lease,
   * and otherwise a list of the lease's number and its full duration.
   */
  'lease-of': defineCommand({
    isReadOnly: true,
    fields: { key: Bytes },
    execute: (state, { key }) => {
      if (getValue(state, key) === null) return { state, reply: null };
      const lease = leaseOf(state, key);
      return { state, reply: lease ? [String(lease.number), String(lease.lasts)] : [] };
    },
  }),
  /**
   * Removes the keys whose leases have run out. The leader proposes this command while there is no timekeeper
   * (see `start-epoch`), which counts as epoch 0.
   */
  'end-leases': defineCommand({
    fields: { leases: z.array(LeaseEnd).readonly() },
    execute: (state, { leases }) => endLeases(state, /* epoch */ 0, leases),
  }),
  /**
   * Removes the keys whose leases have run out. The timekeeper of `epoch` proposes this command
   * (spec/leases/lease-clock/rules.ts). Keys may be long, so the command carries only their hashes. The lease
   * number distinguishes keys with the same hash.
   */
  expire: defineCommand({
    fields: { epoch: z.int().min(1), leases: z.array(HashedLeaseEnd).readonly() },
    execute: (state, { epoch, leases }) => {
      const leaseEnds = leases.flatMap(({ keyHash, number, passed }) => {
        const key = findLeasedKey(state, keyHash, number);
        return key === undefined ? [] : [{ key, number, passed }];
      });
      return endLeases(state, epoch, leaseEnds);
    },
  }),
  /** Makes the node that proposed this command the timekeeper. The reply is the number of the new epoch. */
  'start-epoch': defineCommand({
    fields: {},
    execute: (state) => {
      const clock = leaseClockRules.startEpoch(leaseClockOf(state));
      return { state: withLeaseClock(state, clock), reply: clock.epoch };
    },
  }),
  /**
   * Records the time that the timekeeper's lease clock shows, from which a later timekeeper continues, and
   * the new horizon.
   */
  checkpoint: defineCommand({
    fields: LeaseClock.shape,
    execute: (state, checkpoint) => ({
      state: withLeaseClock(state, leaseClockRules.applyCheckpoint(leaseClockOf(state), checkpoint)),
      reply: OK_REPLY,
    }),
  }),
  /** Reads the current epoch of the lease clock. */
  epoch: defineCommand({
    isReadOnly: true,
    fields: {},
    execute: (state) => ({ state, reply: leaseClockOf(state).epoch }),
  }),
  /** Records that every node must speak this protocol from now on, which starts the lease clock. */
  'require-protocol': defineCommand({
    fields: { protocol: z.int().min(4) },
    execute: (state, { protocol }) => ({ state: withProtocol(state, protocol), reply: OK_REPLY }),
  }),
  /**
   * Starts watching keys for a client. A later `unwatch` reports whether any of the keys has changed since.
   */
  watch: defineCommand({
    fields: { client: z.string(), keys: Keys },
    execute: (state, { keys, client }) => ({ state: withWatches(state, keys, client), reply: OK_REPLY }),
  }),
  /**
   * Stops watching keys for a client. The reply is 1 if none of the keys has changed. Otherwise the reply is
   * 0, and `executeCommands` skips the next `guards` commands, which are the client's transaction.
   */
  unwatch: defineCommand({
    fields: { client: z.string(), keys: Keys, guards: z.int().min(0) },
    execute: (state, { keys, client }) => {
      const isUnchanged = keys.every((key) => isWatched(state, key, client));
      return { state: withoutWatches(state, keys, client), reply: Number(isUnchanged) };
    },
  }),
} as const;

type Op = keyof typeof commands;
type FieldsOf<O extends Op> = (typeof commands)[O] extends CommandDefinition<infer F> ? F : never;
type CommandOf<O extends Op> = z.infer<z.ZodObject<{ op: z.ZodLiteral<O> } & FieldsOf<O>>>;
export type StoreCommand = { [O in Op]: CommandOf<O> }[Op];

const [firstSchema, ...otherSchemas] = Object.entries(commands).map(([op, { fields }]) =>
  z.strictObject({ op: z.literal(op), ...fields }),
);
/** The schema of any command. The first option is split off because Zod's types require a non-empty tuple. */
export const StoreCommand = z.discriminatedUnion('op', [
  firstSchema as NonNullable<typeof firstSchema>,
  ...otherSchemas,
]) as unknown as z.ZodType<StoreCommand>;

/** Returns whether a command only reads, so that it can bypass the log. */
export const isQuery = ({ op }: StoreCommand): boolean => commands[op].isReadOnly === true;

/** Returns whether a command may add a key or lengthen a value. */
export const mayAddData = (command: StoreCommand): boolean =>
  commands[command.op].mayGrow === true && !isRenewal(command);

/**
 * Returns whether a command can only replace a value by one that is not longer, as the renewal of a lock
 * does.
 */
function isRenewal(command: StoreCommand): boolean {
  if (command.op !== 'put' || typeof command.if !== 'object') return false;
  return 'equals' in command.if && command.value.length <= command.if.equals.length;
}

/** Executes one command. */
export function executeCommand(state: StoreState, command: StoreCommand): CommandResult {
  return commands[command.op].execute(state, command as never);
}

/**
 * Executes commands in order, and yields the result of each command. If an `unwatch` finds that a watched key
 * has changed, the commands of its transaction are skipped, and each of them gets the reply null.
 */
export function* executeCommands(
  state: StoreState,
  batch: readonly StoreCommand[],
): Generator<CommandResult> {
  let currentState = state;
  let commandsToSkip = 0;
  for (const command of batch) {
    const result =
      commandsToSkip > 0 ? { state: currentState, reply: null } : executeCommand(currentState, command);
    currentState = result.state;
    yield result;
    if (commandsToSkip > 0) commandsToSkip--;
    else if (command.op === 'unwatch' && result.reply === 0) commandsToSkip = command.guards;
  }
}

const getValue = (state: StoreState, key: string) => lookUp(valuesOf(state), key);

/**
 * Removes a key. If the key is absent, the state is returned unchanged, so that watches on the key stay
 * intact.
 */
function removeKey(state: StoreState, key: string): StoreState {
  return getValue(state, key) === null ? state : withKey(state, key, null);
}

/**
 * Removes the keys whose leases have run out, and replies with their number. The command has no effect unless
 * `epoch` is the current epoch, so a former timekeeper cannot end leases.
 */
function endLeases(state: StoreState, epoch: number, leases: readonly LeaseEnd[]): CommandResult {
  if (!leaseClockRules.acceptsExpiry(leaseClockOf(state), epoch)) return { state, reply: 0 };
  // `endsLease` holds if the key still has the lease with that number, and the lease's duration has passed.
  const expired = leases.filter((leaseEnd) => endsLease(leaseEnd, leaseOf(state, leaseEnd.key)));
  return {
    state: expired.reduce((current, { key }) => removeKey(current, key), state),
    reply: expired.length,
  };
}

function meetsCondition(currentValue: string | null, condition: Condition | undefined): boolean {
  if (condition === undefined) return true;
  if (condition === 'absent') return currentValue === null;
  if (condition === 'present') return currentValue !== null;
  return 'equals' in condition ? currentValue === condition.equals : currentValue !== condition.differs;
}

/** Adds to the 64-bit integer in a key, and keeps the key's lease. An absent key counts as 0. */
function addToCounter(state: StoreState, key: string, increment: bigint): CommandResult {
  const currentValue = parseInt64(getValue(state, key) ?? '0');
  if (currentValue === null) return { state, reply: NOT_A_NUMBER };
  const sum = currentValue + increment;
  if (!isInt64(sum)) return { state, reply: OVERFLOW };
  return { state: withKey(state, key, String(sum), 'keep'), reply: String(sum) };
}

/** The fields of the commands `set` and `put`. */
interface SetFields {
  readonly key: string;
  readonly value: string;
  readonly if?: Condition | undefined;
  readonly get?: boolean | undefined;
  readonly lasts?: number | 'keep' | undefined;
}

function executeSet(
  state: StoreState,
  { key, value, if: condition, get, lasts: duration }: SetFields,
): CommandResult {
  const currentValue = getValue(state, key);
  const isMet = meetsCondition(currentValue, condition);
  const nextState = duration === 0 ? removeKey(state, key) : withKey(state, key, value, duration);
  const statusReply = isMet ? OK_REPLY : null;
  return { state: isMet ? nextState : state, reply: get ? currentValue : statusReply };
}
