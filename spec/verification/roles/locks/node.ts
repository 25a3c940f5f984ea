/**
 * Checks a node of the lock service by itself, in the most general environment (see spec/verification/roles/open-actor.ts). The
 * log may hold any commands in any order, and the node's clock may advance by any amount between steps. The
 * lemmas read only the entries and the messages, never the node's state.
 */
import type { Crash } from '../../../../model-check/index.ts';
import type { LockCommand } from '../../../leases/locks/machine.ts';
import type { LocksSystem } from '../../../leases/locks/system.ts';
import type { Lemma, OpenActor, OpenState } from '../open-actor.ts';
import {
  findActor,
  type LocksMessage,
  type LocksOutcome,
  type LocksState,
  MESSAGE_IS_KNOWN,
  takeJointStep,
} from './harness.ts';

/** The bounds within which a node is checked. */
export interface NodeDomain {
  /** The length of the log. */
  readonly entries: number;
  /** The durations for which clients ask, in ticks. */
  readonly leases: readonly number[];
  /** The values that clients write into the lock. The default is `DEFAULT_LOCK_VALUES`. */
  readonly values?: readonly string[];
}

interface GrantedLease {
  readonly value: string;
  readonly token: number;
  readonly lasts: number;
  /** The time at which the node applied the request. */
  readonly grantedAt: number;
}

/**
 * The state that the lock should have after the applied entries, and the request names that the node has
 * used.
 */
export interface NodeHistory {
  /** The number of entries that the node has applied. */
  readonly applied: number;
  /** The node's local time when it applied the last entry. */
  readonly now: number;
  /** The token of the last lease that was granted, or 0. */
  readonly lastToken: number;
  readonly lease: GrantedLease | null;
  /**
   * The name of each proposal that the node has made, with the token of the lease that the proposal should
   * end.
   */
  readonly endNames: readonly { readonly name: string; readonly token: number }[];
}

/** In `look-at-clock`, the node reads its clock and may propose to end the lease. */
export type NodeEvent =
  | { readonly type: 'apply'; readonly command: LockCommand; readonly applied: number; readonly now: number }
  | { readonly type: 'look-at-clock'; readonly now: number };

type NodeLemma = Lemma<LocksState, NodeHistory, NodeEvent, LocksMessage>;

/**
 * The values that clients write into the lock. One value is a prefix of another, and two belong to the same
 * client, so that a sloppy comparison of values violates a lemma.
 */
const DEFAULT_LOCK_VALUES = ['c1.1', 'c1.10', 'c2.1'];

const CLIENT_REQUEST_NAME = /^c\d+:/;

const requestName = (applied: number) => `c1:${applied}`;

/**
 * Returns the events that the environment offers next. Times and durations are taken around each boundary.
 */
function possibleEvents(
  { entries, leases, values = DEFAULT_LOCK_VALUES }: NodeDomain,
  history: NodeHistory,
): NodeEvent[] {
  const { applied, now, lastToken, lease } = history;
  const deadline = lease ? lease.grantedAt + lease.lasts : now;
  const times = [now, deadline - 1, deadline, deadline + 1].filter((time) => time >= now);
  const clockChecks = times.map((time): NodeEvent => ({ type: 'look-at-clock', now: time }));
  if (applied === entries) return clockChecks;

  const durations = leases.flatMap((lasts) => [lasts - 1, lasts, lasts + 1]).filter((passed) => passed > 0);
  const commands = [
    ...values.flatMap((by): LockCommand[] => [
      ...leases.map((lasts) => ({ op: 'acquire' as const, by, lasts })),
      ...leases.map((lasts) => ({ op: 'renew' as const, by, lasts })),
      { op: 'release', by },
    ]),
    ...Array.from({ length: lastToken }, (_, index) => index + 1).flatMap((number) =>
      durations.map((passed): LockCommand => ({ op: 'end', number, passed })),
    ),
  ];
  // An entry is applied either in the next tick, or long after any lease has expired on this clock.
  const applyTimes = [now + 1, now + 2 * Math.max(...leases)];
  return [
    ...clockChecks,
    ...applyTimes.flatMap((time) =>
      commands.map((command): NodeEvent => ({ type: 'apply', command, applied, now: time })),
    ),
  ];
}

/** Returns the history after a step. */
function remember(
  { history }: OpenState<LocksState, NodeHistory>,
  event: NodeEvent | Crash,
  { send }: LocksOutcome,
): NodeHistory {
  let next = applyToLock(history, event);
  for (const { type, name } of send)
    if (type === 'request' && !next.endNames.some((used) => used.name === name))
      next = { ...next, endNames: [...next.endNames, { name, token: next.lastToken }] };
  return next;
}

/** Applies an event to the history. This specifies the lock independently of spec/leases/locks/machine.ts. */
function applyToLock(history: NodeHistory, event: NodeEvent | Crash): NodeHistory {
  if (event.type !== 'apply') return history;
  const { command, now } = event;
  const { lease, lastToken } = history;
  const next = { ...history, applied: history.applied + 1, now };
  if (command.op === 'release') return lease?.value === command.by ? { ...next, lease: null } : next;
  if (command.op === 'end')
    return lease?.token === command.number && command.passed >= lease.lasts ? { ...next, lease: null } : next;
  const isGranted = command.op === 'acquire' ? lease === null : lease?.value === command.by;
  if (!isGranted) return next;
  const token = lastToken + 1;
  return {
    ...next,
    lastToken: token,
    lease: { value: command.by, token, lasts: command.lasts, grantedAt: now },
  };
}

const showLease = (lease: GrantedLease | null) =>
  lease ? `${lease.value} has lease ${lease.token}` : 'the lock is free';

const NODE_LEMMAS: readonly NodeLemma[] = [
  MESSAGE_IS_KNOWN,
  {
    name: 'lease-is-exclusive',
    statement:
      'A node grants a lease only if the lock is free, or as a renewal for the holder. The lock becomes free only when the holder releases it, or when the current lease is ended after its whole duration.',
    wrong({ event, sent, before, after }) {
      const isGranted = sent.some((message) => message.type === 'reply' && message.token !== null);
      return isGranted && after.history.lastToken === before.history.lastToken
        ? `the node grants ${JSON.stringify(event.type === 'apply' ? event.command : event)} while ${showLease(before.history.lease)}`
        : undefined;
    },
  },
  {
    name: 'token-counts-leases',
    statement:
      'The token of a lease is the number of leases granted so far, so tokens grow and all nodes agree on them.',
    wrong({ sent, after: { history } }) {
      for (const message of sent)
        if (message.type === 'reply' && message.token !== null && message.token !== history.lastToken)
          return `the node gives lease ${history.lastToken} the token ${message.token}`;
      return undefined;
    },
  },
  {
    name: 'node-replies',
    statement:
      'A node replies to each request for a lease, and to nothing else. It refuses a request only if the state of the lock requires that.',
    wrong({ event, sent, before, after }) {
      const replies = sent.filter((message) => message.type === 'reply');
      const isAwaited =
        event.type === 'apply' && (event.command.op === 'acquire' || event.command.op === 'renew');
      if (!isAwaited)
        return replies.length > 0 ? 'the node replies without a request for a lease' : undefined;
      const [reply] = replies;
      if (replies.length !== 1 || reply?.name !== requestName(event.applied) || reply.to.join() !== 'c1')
        return `the node does not reply to the request ${requestName(event.applied)}`;
      return reply.token === null && after.history.lastToken > before.history.lastToken
        ? `the node refuses ${JSON.stringify(event.command)} while ${showLease(before.history.lease)}`
        : undefined;
    },
  },
  {
    name: 'end-is-timely',
    statement:
      'A node proposes only the end of the current lease, and claims no more time than has passed on its clock since it applied that lease.',
    wrong({ event, sent, after: { history } }) {
      const { lease } = history;
      for (const message of sent) {
        if (message.type !== 'request' || event.type === 'crash') continue;
        const { command } = message;
        if (command.op !== 'end' || command.number !== lease?.token)
          return `the node proposes ${JSON.stringify(command)} while ${showLease(lease)}`;
        if (command.passed > event.now - lease.grantedAt)
          return `the node claims that ${command.passed} ticks of lease ${lease.token} have passed, but its clock has advanced by only ${event.now - lease.grantedAt} ticks`;
      }
      return undefined;
    },
  },
  {
    name: 'lease-expires',
    statement: "A node proposes to end a lease if and only if the lease has expired on the node's clock.",
    wrong({ event, sent, before: { history } }) {
      const { lease } = history;
      if (event.type !== 'look-at-clock' || !lease) return undefined;
      const passed = event.now - lease.grantedAt;
      const timing = `after ${passed} of the ${lease.lasts} ticks of lease ${lease.token}`;
      if (passed < lease.lasts)
        return sent.length > 0 ? `the node proposes to end the lease ${timing}` : undefined;
      const isProposed = sent.some(
        (message) =>
          message.type === 'request' &&
          message.to.includes('log') &&
          message.command.op === 'end' &&
          message.command.passed >= lease.lasts,
      );
      return isProposed ? undefined : `the node makes no proposal that would end the lease ${timing}`;
    },
  },
  {
    name: 'end-name-is-fresh',
    statement:
      "A proposal to end a lease never has the name of a proposal for another lease or of a client's request, because the log drops a request whose name it has already seen.",
    wrong({ sent, after: { history } }) {
      for (const { type, name } of sent) {
        if (type !== 'request') continue;
        if (CLIENT_REQUEST_NAME.test(name))
          return `the node uses the name ${name}, which belongs to a client`;
        const earlier = history.endNames.find(
          (used) => used.name === name && used.token !== history.lastToken,
        );
        if (earlier)
          return `the node uses the name ${name} for its proposals to end both lease ${earlier.token} and lease ${history.lastToken}`;
      }
      return undefined;
    },
  },
];

/** Returns the node n1 together with its environment and its lemmas. */
export function openNode(
  system: LocksSystem,
  domain: NodeDomain,
): OpenActor<LocksState, NodeHistory, NodeEvent, LocksMessage> {
  const actor = findActor(system, 'n1');
  return {
    role: 'node',
    // The history starts at time -1, so that the first entry can be applied at time 0.
    initial: {
      state: actor.initial,
      history: { applied: 0, now: -1, lastToken: 0, lease: null, endNames: [] },
    },
    events: ({ history }) => possibleEvents(domain, history),
    transition(state, event) {
      if (event.type === 'crash') throw new Error('the nodes of the system locks do not crash');
      const { now } = event;
      if (event.type === 'look-at-clock') return takeJointStep(system, actor, 'propose-end', state, { now });
      // Only the next entry of the log is filled in, so a node that reads another index fails to reply.
      const entries = new Array(event.applied + 2);
      entries[event.applied] = { name: requestName(event.applied), command: event.command };
      return takeJointStep(system, actor, 'apply', state, { now, entries });
    },
    remember,
    key: (current) => JSON.stringify(current),
    lemmas: NODE_LEMMAS,
  };
}
