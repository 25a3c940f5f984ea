/**
 * A client of the lock service in the most general environment: each of its requests is granted or refused, and
 * the replies arrive late, in any order, and repeatedly.
 */
import type { Crash } from '../../../../model-check/index.ts';
import type { Lemma, OpenActor, OpenState } from '../../../open-actor.ts';
import type { ClientState } from '../roles.ts';
import type { LocksSystem } from '../system.ts';
import {
  applyEnabled,
  findActor,
  type LocksMessage,
  type LocksOutcome,
  type LocksState,
  MESSAGE_IS_KNOWN,
  takeJointStep,
} from './harness.ts';

export interface ClientDomain {
  /** The duration of a lease, in ticks. */
  readonly lease: number;
  /** The number of requests for a lease, new or renewed. */
  readonly requests: number;
}

/** Whether a client in this state relies on the lock at this time on its clock. */
export type Belief = (state: ClientState, now: number) => boolean;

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

export interface ClientHistory {
  readonly now: number;
  /** The requests for a lease, oldest first. */
  readonly requests: readonly SentRequest[];
  /** The names of the requests to release the lock. */
  readonly releaseNames: readonly string[];
  /** Whether the last request has yet to be answered. */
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
  // The next step comes in the next tick, or after any lease is over.
  return [history.now + 1, history.now + domain.lease + 1].flatMap((now): ClientEvent[] => [
    ...types.map((type) => ({ type, now })),
    ...requests.flatMap(({ name }, index) => [
      { type: 'reply' as const, name, token: null, now },
      { type: 'reply' as const, name, token: 2 * index + 1, now },
    ]),
  ]);
}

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

function beliefLemmas(domain: ClientDomain, believes: Belief): ClientLemma[] {
  return [
    {
      name: 'belief-is-within-lease',
      statement:
        'A client relies on the lock only while it has an unreleased lease that cannot be over on the fastest clock, counted from the request.',
      wrong({ after: { state, history } }) {
        const { lease } = history;
        // A belief that lasts too long holds at the first unsafe time, or begins later.
        const unsafeFrom = lease ? lease.sentAt + Math.ceil(lease.lasts / MAX_RATE_RATIO) : 0;
        const first = Math.max(history.now, unsafeFrom);
        for (const now of [first, first + 1, first + domain.lease, first + 10 * domain.lease]) {
          if (!believes(state as ClientState, now)) continue;
          return lease
            ? `the client relies on a lease of ${lease.lasts} ticks ${now - lease.sentAt} ticks after its request, when ${(now - lease.sentAt) * MAX_RATE_RATIO} ticks may have passed on a node`
            : 'the client relies on the lock without a lease';
        }
        return undefined;
      },
    },
    {
      name: 'lease-is-used',
      statement:
        'A client that has a lease knows its token, and relies on the lock for at least half of its duration.',
      wrong({ after: { state, history } }) {
        const { lease } = history;
        if (!lease) return undefined;
        const { token } = state as ClientState;
        if (token !== lease.token)
          return `the client is granted lease ${lease.token}, and has the token ${token}`;
        const halfway = lease.sentAt + Math.floor(lease.lasts / 2) - 1;
        return halfway >= history.now && !believes(state as ClientState, halfway)
          ? `the client does not rely on a lease of ${lease.lasts} ticks after ${halfway - lease.sentAt} ticks`
          : undefined;
      },
    },
  ];
}

function requestLemmas(domain: ClientDomain, valuesOfOthers: readonly string[]): ClientLemma[] {
  return [
    {
      name: 'value-is-fresh',
      statement:
        'A client acquires the lock with a value that no client has used. It renews and releases only the value of its lease.',
      wrong({ sent, before: { history } }) {
        for (const message of sent) {
          if (message.type !== 'request' || message.command.op === 'end') return 'the client acts as a node';
          const { op, by } = message.command;
          if (op !== 'acquire' && by !== history.lease?.value)
            return `the client asks to ${op} ${by}, for which it has no lease`;
          const isUsed = valuesOfOthers.includes(by) || history.requests.some(({ value }) => value === by);
          if (op === 'acquire' && isUsed)
            return `the client acquires the lock with ${by}, which is not fresh`;
        }
        return undefined;
      },
    },
    {
      name: 'request-name-is-fresh',
      statement:
        'Each request has a new name, so that the log does not drop it as a repetition, and no reply to an earlier request can be taken for its reply.',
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
        if ((event.type === 'ask') === (history.lease !== null)) return undefined;
        const op = event.type === 'ask' ? 'acquire' : event.type;
        const isSent = sent.some(
          (message) =>
            message.type === 'request' &&
            message.to.includes('log') &&
            message.command.op === op &&
            (message.command.op === 'release' || message.command.lasts === domain.lease),
        );
        return isSent ? undefined : `the client does not ${op} the lock as it is asked to`;
      },
    },
  ];
}

/** The values with which the client c2 acquires the lock if each of its requests is refused. */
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

/** The system must have the clients c1 and c2, with the lease and the number of requests of the domain. */
export function openClient(
  system: LocksSystem,
  believes: Belief,
  domain: ClientDomain,
): OpenActor<LocksState, ClientHistory, ClientEvent, LocksMessage> {
  const actor = findActor(system, 'c1');
  return {
    name: actor.name,
    role: 'client',
    // The first step comes one tick later, at time 0.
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
