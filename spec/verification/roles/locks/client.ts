/**
 * Checks a client of the lock service by itself, in the most general environment (see spec/verification/roles/open-actor.ts).
 * Each request may be granted or refused, and the replies arrive late, in any order, and repeatedly.
 */
import type { Crash } from '../../../../model-check/index.ts';
import type { ClientState } from '../../../leases/locks/roles.ts';
import type { LocksSystem } from '../../../leases/locks/system.ts';
import type { Lemma, OpenActor, OpenState } from '../open-actor.ts';
import {
  applyEnabled,
  findActor,
  type LocksMessage,
  type LocksOutcome,
  type LocksState,
  MESSAGE_IS_KNOWN,
  takeJointStep,
} from './harness.ts';

/** The bounds within which a client is checked. */
export interface ClientDomain {
  /** The duration of a lease, in ticks. */
  readonly lease: number;
  /** The number of requests for a lease, new or renewed. */
  readonly requests: number;
}

/** Returns whether a client in this state relies on the lock when its clock shows `now`. */
export type ReliesOnLock = (state: ClientState, now: number) => boolean;

/**
 * The assumption about clocks: the clock of a node is at most this many times as fast as the clock of a client.
 * The number is stated here again, so that an edit of `RATES` cannot weaken the lemmas.
 */
const MAX_RATE_RATIO = 1.5;

interface SentRequest {
  readonly name: string;
  readonly value: string;
  readonly lasts: number;
  readonly sentAt: number;
}

/** What the client has sent and received. The lemmas judge the client's steps against this record. */
export interface ClientHistory {
  /** The client's local time at the last step that changed this history. */
  readonly now: number;
  /** The requests for a lease, oldest first. */
  readonly requests: readonly SentRequest[];
  /** The names of the requests to release the lock. */
  readonly releaseNames: readonly string[];
  /** Whether the client is waiting for the reply to its last request. */
  readonly isWaiting: boolean;
  /** The last request that was granted, unless the client has released the lock or was refused since. */
  readonly lease: (SentRequest & { readonly token: number }) | null;
}

export type ClientEvent =
  | { readonly type: 'ask' | 'renew' | 'release'; readonly now: number }
  | { readonly type: 'reply'; readonly name: string; readonly token: number | null; readonly now: number };

type ClientLemma = Lemma<LocksState, ClientHistory, ClientEvent, LocksMessage>;

function possibleEvents(domain: ClientDomain, history: ClientHistory): ClientEvent[] {
  const { requests } = history;
  const types =
    requests.length < domain.requests ? (['ask', 'renew', 'release'] as const) : (['release'] as const);
  // The next step happens either in the next tick, or so late that every lease has expired.
  return [history.now + 1, history.now + domain.lease + 1].flatMap((now): ClientEvent[] => [
    ...types.map((type) => ({ type, now })),
    ...requests.flatMap(({ name }, index) => [
      { type: 'reply' as const, name, token: null, now },
      // Tokens grow with the requests, with gaps for the leases of other clients.
      { type: 'reply' as const, name, token: 2 * index + 1, now },
    ]),
  ]);
}

/** Returns the history after a step. */
function remember(
  { history }: OpenState<LocksState, ClientHistory>,
  event: ClientEvent | Crash,
  { send }: LocksOutcome,
): ClientHistory {
  if (event.type === 'crash') return history;
  const { now } = event;
  const last = history.requests.at(-1);
  let next = history;
  if (event.type === 'reply' && history.isWaiting && event.name === last?.name) {
    const { token } = event;
    next = { ...next, now, isWaiting: false, lease: token === null ? null : { ...last, token } };
  }
  for (const message of send) {
    if (message.type !== 'request' || message.command.op === 'end') continue;
    const { name, command } = message;
    if (command.op === 'release')
      next = { ...next, now, isWaiting: false, lease: null, releaseNames: [...next.releaseNames, name] };
    else {
      const request = { name, value: command.by, lasts: command.lasts, sentAt: now };
      next = { ...next, now, isWaiting: true, requests: [...next.requests, request] };
    }
  }
  return next;
}

/** Returns the lemmas about when a client relies on the lock. */
function beliefLemmas(domain: ClientDomain, believes: ReliesOnLock): ClientLemma[] {
  return [
    {
      name: 'belief-is-within-lease',
      statement:
        'A client relies on the lock only while it has an unreleased lease that cannot have expired even on the fastest clock, counting from the request.',
      wrong({ after: { state, history } }) {
        const { lease } = history;
        // A client that relies on the lock for too long does so at the first unsafe time, or starts to later.
        // So the lemma samples that time and a few later times.
        const unsafeFrom = lease ? lease.sentAt + Math.ceil(lease.lasts / MAX_RATE_RATIO) : 0;
        const firstUnsafe = Math.max(history.now, unsafeFrom);
        for (const now of [
          firstUnsafe,
          firstUnsafe + 1,
          firstUnsafe + domain.lease,
          firstUnsafe + 10 * domain.lease,
        ]) {
          if (!believes(state as ClientState, now)) continue;
          return lease
            ? `the client relies on a lease of ${lease.lasts} ticks for ${now - lease.sentAt} ticks after its request, by which time ${(now - lease.sentAt) * MAX_RATE_RATIO} ticks may have passed on a node`
            : 'the client relies on the lock without a lease';
        }
        return undefined;
      },
    },
    {
      name: 'lease-is-used',
      statement:
        "A client that has a lease knows the lease's token, and relies on the lock for at least half of the lease's duration.",
      wrong({ after: { state, history } }) {
        const { lease } = history;
        if (!lease) return undefined;
        const { token } = state as ClientState;
        if (token !== lease.token)
          return `the client is granted lease ${lease.token}, but records token ${token}`;
        const halfway = lease.sentAt + Math.floor(lease.lasts / 2) - 1;
        return halfway >= history.now && !believes(state as ClientState, halfway)
          ? `the client has stopped relying on a lease of ${lease.lasts} ticks after only ${halfway - lease.sentAt} ticks`
          : undefined;
      },
    },
  ];
}

/**
 * Returns the lemmas about the requests that a client sends. `valuesOfOthers` are the lock values of other
 * clients.
 */
function requestLemmas(domain: ClientDomain, valuesOfOthers: readonly string[]): ClientLemma[] {
  return [
    {
      name: 'value-is-fresh',
      statement:
        'A client acquires the lock with a value that no client has used. It renews and releases only the value of its lease.',
      wrong({ sent, before: { history } }) {
        for (const message of sent) {
          if (message.type !== 'request' || message.command.op === 'end')
            return 'the client sends a message that only a node may send';
          const { op, by } = message.command;
          if (op !== 'acquire' && by !== history.lease?.value)
            return `the client asks to ${op} ${by}, for which it has no lease`;
          const isUsed = valuesOfOthers.includes(by) || history.requests.some(({ value }) => value === by);
          if (op === 'acquire' && isUsed)
            return `the client acquires the lock with ${by}, a value that has already been used`;
        }
        return undefined;
      },
    },
    {
      name: 'request-name-is-fresh',
      statement:
        'Each request has a new name, so that the log does not drop the request as a duplicate, and the client cannot mistake an earlier reply for the reply to this request.',
      wrong({ sent, before: { history } }) {
        const reused = sent.find(
          (message) =>
            history.releaseNames.includes(message.name) ||
            history.requests.some(({ name }) => name === message.name),
        );
        return reused && `the client uses the name ${reused.name} for a second request`;
      },
    },
    {
      name: 'client-proceeds',
      statement:
        'A client that is not waiting for a reply can ask for a lease of the configured duration, and can renew or release a lease that it has.',
      wrong({ event, sent, before: { history } }) {
        if (event.type === 'reply' || event.type === 'crash' || history.isWaiting) return undefined;
        // A client need not ask for the lock while it has a lease, and cannot renew or release without one.
        if ((event.type === 'ask') === (history.lease !== null)) return undefined;
        const op = event.type === 'ask' ? 'acquire' : event.type;
        const isSent = sent.some(
          (message) =>
            message.type === 'request' &&
            message.to.includes('log') &&
            message.command.op === op &&
            (message.command.op === 'release' || message.command.lasts === domain.lease),
        );
        return isSent ? undefined : `the client fails to send a valid request to ${op} the lock`;
      },
    },
  ];
}

/**
 * Returns the values with which the client c2 tries to acquire the lock if each of its requests is refused.
 */
function valuesOfSecondClient(system: LocksSystem, count: number): string[] {
  const actor = findActor(system, 'c2');
  const values: string[] = [];
  let state = actor.initial;
  for (let request = 0; request < count; request++) {
    const asked = actor.transition(state, { type: 'ask', now: 0 });
    for (const message of asked.send)
      if (message.type === 'request' && message.command.op === 'acquire') values.push(message.command.by);
    state = actor.transition(asked.state, { type: 'answer', token: null, now: 0 }).state;
  }
  return values;
}

/**
 * Returns the client c1 together with its environment and its lemmas. The system must have the clients c1 and
 * c2, configured with the domain's lease and number of requests.
 */
export function openClient(
  system: LocksSystem,
  believes: ReliesOnLock,
  domain: ClientDomain,
): OpenActor<LocksState, ClientHistory, ClientEvent, LocksMessage> {
  const actor = findActor(system, 'c1');
  return {
    role: 'client',
    // The history starts at time -1, so that the first step can happen at time 0.
    initial: {
      state: actor.initial,
      history: { now: -1, requests: [], releaseNames: [], isWaiting: false, lease: null },
    },
    events: ({ history }) => possibleEvents(domain, history),
    transition(state, event) {
      if (event.type === 'crash') throw new Error('the clients of the system locks do not crash');
      if (event.type === 'release') return applyEnabled(actor, state, actor.internal?.(state) ?? []);
      if (event.type !== 'reply') return takeJointStep(system, actor, event.type, state, event);
      const { name, token, now } = event;
      const replies = [{ type: 'reply' as const, from: 'n1', to: [actor.name], name, token }];
      return takeJointStep(system, actor, 'answer', state, { now, replies });
    },
    remember,
    key: (current) => JSON.stringify(current),
    lemmas: [
      MESSAGE_IS_KNOWN,
      ...beliefLemmas(domain, believes),
      ...requestLemmas(domain, valuesOfSecondClient(system, domain.requests)),
    ],
  };
}
