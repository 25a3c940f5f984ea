import type { Crash, Outcome as StepOutcome } from '../../../model-check/index.ts';
import { type ActorId, showBallot } from '../../ballot.ts';
import { includesQuorum } from '../../quorum.ts';
import type { LogTopology } from '../configuration.ts';
import { changesAfter } from '../contexts.ts';
import type { Decided, Slot } from '../entry.ts';
import { quorumsOf } from '../facts.ts';
import type { LogMessage } from '../message.ts';
import { changesIn } from '../reconfiguration.ts';
import { isDecided } from '../state-machine.ts';
import type { ReplicaContext, ReplicaEvent, ReplicaState } from '../states.ts';
import type { Lemma, OpenState } from './open-actor.ts';
import { acceptorsOfSlot, outcomeOf } from './outcome.ts';

/** A replica's knowledge of the log. */
export interface Learned {
  /** The slots whose decision it knows. */
  readonly known: readonly Slot[];
  /** For other slots, by slot and ballot: the voters for the chosen value; lost in a crash. */
  readonly votes: Readonly<Record<string, readonly ActorId[]>>;
}

type ReplicaLemma = Lemma<ReplicaState, Learned, ReplicaEvent>;

/** The last slot before the first gap. */
function prefixOf(known: readonly Slot[]): number {
  let last = 0;
  while (known.includes(last + 1)) last += 1;
  return last;
}

const slotOf = (key: string): Slot => Number(key.split(' ')[0]);

export function learning(topology: LogTopology, log: readonly Decided[]) {
  const slots = log.map(({ slot }) => slot);
  const after = changesAfter(topology) ?? Number.POSITIVE_INFINITY;
  const quorums = new Map(
    slots.map((slot) => [slot, quorumsOf(topology, acceptorsOfSlot(topology, log, slot)).phase2] as const),
  );

  /** Of a slot whose acceptors it can know, the votes of a quorum say what is chosen. */
  function counted(learned: Learned): Learned {
    const { known, votes } = learned;
    const found = slots.find(
      (slot) =>
        !known.includes(slot) &&
        slot <= prefixOf(known) + after &&
        Object.entries(votes).some(
          ([key, voters]) => slotOf(key) === slot && includesQuorum(quorums.get(slot) ?? [], voters),
        ),
    );
    return found ? counted(withKnown(learned, [found])) : learned;
  }

  return (
    { history }: OpenState<ReplicaState, Learned>,
    event: ReplicaEvent | Crash,
    _outcome: StepOutcome<ReplicaState, LogMessage>,
  ): Learned => {
    if (event.type === 'crash') return { known: history.known, votes: {} };
    const message = event.type === 'receive' ? event.message : undefined;
    if (message?.type === 'decision') return counted(withKnown(history, [message.slot]));
    if (message?.type === 'snapshot')
      return counted(
        withKnown(
          history,
          slots.filter((slot) => slot <= message.last),
        ),
      );
    if (message?.type !== 'accepted' || history.known.includes(message.slot)) return history;
    const { from, slot, value } = message;
    const key = `${slot} ${showBallot(message.ballot)}`;
    const voters = history.votes[key] ?? [];
    if (voters.includes(from) || log[slot - 1]?.value !== value) return history;
    return counted({ ...history, votes: { ...history.votes, [key]: [...voters, from].sort() } });
  };
}

function withKnown(learned: Learned, slots: readonly Slot[]): Learned {
  if (slots.every((slot) => learned.known.includes(slot))) return learned;
  const known = [...new Set([...learned.known, ...slots])].sort((a, b) => a - b);
  const votes = Object.entries(learned.votes).filter(([key]) => !known.includes(slotOf(key)));
  return { known, votes: Object.fromEntries(votes) };
}

const text = (value: unknown) => JSON.stringify(value, (_key, part) => sorted(part));
const sorted = (part: unknown) =>
  part !== null && typeof part === 'object' && !Array.isArray(part)
    ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1)))
    : part;

/** Values with their keys in the same order need no sorting. */
const isSame = (one: unknown, other: unknown) =>
  JSON.stringify(one) === JSON.stringify(other) || text(one) === text(other);

export function replicaLemmas(
  topology: LogTopology,
  log: readonly Decided[],
  { id, replies, announcesTo }: ReplicaContext,
): ReplicaLemma[] {
  const outcomes = [0, ...topology.slots].map((last) => outcomeOf(log, last));
  const outcomeAt = (last: number) => outcomes[last] ?? outcomeOf(log, last);
  const changes = changesIn(log);
  const sameChanges = (message: { changes?: unknown; last: number }) =>
    isSame(
      message.changes ?? [],
      changes.filter(({ slot }) => slot <= message.last),
    );
  return [
    {
      name: 'learned-is-chosen',
      statement: 'A replica takes for chosen in a slot what is chosen there.',
      wrong({ before, after: { state } }) {
        if (state.decided === before.state.decided) return undefined;
        const wrong = state.decided.find(({ slot, value }) => log[slot - 1]?.value !== value);
        return (
          wrong &&
          `${id} takes ${wrong.value} for chosen in slot ${wrong.slot}, where it is ${log[wrong.slot - 1]?.value}`
        );
      },
    },
    {
      name: 'applies-the-log',
      statement:
        "What a replica has applied is what the slots up to some slot lead to: the user's state, and the last command of every client with its reply.",
      wrong({ before, after: { state } }) {
        if (state === before.state) return undefined;
        const { applied, machine, sessions } = state;
        const due = outcomeAt(applied);
        if (machine !== due.machine)
          return `${id} has applied slots 1 to ${applied}, and its state is ${text(machine)} instead of ${text(due.machine)}`;
        return isSame(sessions, due.sessions)
          ? undefined
          : `${id} has applied slots 1 to ${applied}, and its sessions are ${text(sessions)} instead of ${text(due.sessions)}`;
      },
    },
    {
      name: 'knows-what-is-decided',
      statement:
        'A replica has applied all slots up to the first that it does not know, and keeps what it knows of later ones, through crashes as well.',
      wrong({ after: { state, history } }) {
        const due = prefixOf(history.known);
        if (state.applied !== due)
          return `${id} knows what is chosen in slots ${history.known.join(', ') || 'none'}, and has applied slots up to ${state.applied}`;
        const lost = history.known.find((slot) => !isDecided(state, slot));
        return lost === undefined ? undefined : `${id} has forgotten what is chosen in slot ${lost}`;
      },
    },
    {
      name: 'tells-the-truth',
      statement: 'A replica tells others only what is chosen, and truncates only what it has applied.',
      wrong({ sent, after: { state } }) {
        for (const message of sent) {
          if (message.type === 'decision' && log[message.slot - 1]?.value !== message.value)
            return `${id} says that ${message.value} is chosen in slot ${message.slot}, where it is ${log[message.slot - 1]?.value}`;
          if (message.type === 'truncated' && message.last > state.applied)
            return `${id} has applied slots up to ${state.applied}, and lets others forget slot ${message.last}`;
          if (message.type === 'truncated' && !sameChanges(message))
            return `${id} lets others forget slots up to ${message.last}, and does not tell them which of these change the acceptors`;
        }
        return undefined;
      },
    },
    {
      name: 'snapshot-is-complete',
      statement:
        "A snapshot carries what the slots up to its last lead to: the user's state, every client's session, and every change of the acceptors.",
      wrong({ sent }) {
        const snapshot = sent.find((message) => message.type === 'snapshot');
        if (!snapshot) return undefined;
        const { last, machine, sessions } = snapshot;
        const due = outcomeAt(last);
        const lost = Object.keys(due.sessions).find(
          (client) => !isSame(sessions[client], due.sessions[client]),
        );
        if (lost)
          return `${id} sends a snapshot of the slots up to ${last} without the session of ${lost}: whoever installs it may apply a command of ${lost} again`;
        if (machine !== due.machine)
          return `${id} sends a snapshot of the slots up to ${last} with the state ${text(machine)} instead of ${text(due.machine)}`;
        return sameChanges(snapshot)
          ? undefined
          : `${id} sends a snapshot of the slots up to ${last} without the change of the acceptors in it`;
      },
    },
    {
      name: 'replies-as-the-log-says',
      statement:
        'The reply to a command is what it has led to in the first slot in which it is chosen; the reply to a read shows all slots up to its index.',
      wrong({ event, sent, after: { state } }) {
        const read =
          event.type === 'receive' && event.message.type === 'read-index' ? event.message : undefined;
        for (const message of sent) {
          if (message.type !== 'reply') continue;
          const { number, reply } = message;
          const client = message.to.join();
          if (read && read.index > state.applied)
            return `${id} answers a read that is to show slot ${read.index}, and has applied slots up to ${state.applied}`;
          const due = read
            ? outcomeAt(state.applied).machine
            : outcomeAt(state.applied).replies[`${client} ${number}`];
          if (reply !== due)
            return `${id} answers ${client}, number ${number}, with ${text(reply)} instead of ${text(due)}`;
        }
        return undefined;
      },
    },
    {
      name: 'replica-answers',
      statement:
        'A replica answers the command that it applies, a retry as well, and each read for which it has applied enough; it sends to others what they lack.',
      wrong({ event, sent, before, after }) {
        const message = event.type === 'receive' ? event.message : undefined;
        const isReply = ({ type }: LogMessage) => type === 'reply';
        if (message?.type === 'read-index')
          return replies && message.index <= before.state.applied && !sent.some(isReply)
            ? `${id} has applied slots up to ${before.state.applied}, and does not answer a read that is to show slot ${message.index}`
            : undefined;
        if (message?.type === 'ask') {
          const next = message.after + 1;
          return before.history.known.includes(next) &&
            !sent.some(
              (each) =>
                (each.type === 'decision' && each.slot === next) ||
                (each.type === 'snapshot' && each.last >= next),
            )
            ? `${id} is asked for what comes after slot ${message.after}, and does not send slot ${next}`
            : undefined;
        }
        const [client, number] = message?.type === 'decision' ? message.value.split(':') : [];
        const isApplied = message?.type === 'decision' && message.slot === before.state.applied + 1;
        const isLast = isApplied && outcomeAt(message.slot).sessions[client ?? '']?.number === Number(number);
        return replies && isLast && after.state !== before.state && !sent.some(isReply)
          ? `${id} applies ${message.value}, and does not answer it`
          : undefined;
      },
    },
    {
      name: 'replica-announces',
      statement:
        'What a replica learns from votes, takes over in a snapshot or truncates, it announces to those who learn from it.',
      wrong({ event, sent, before, after }) {
        if (announcesTo.length === 0) return undefined;
        const reachesAll = (message: LogMessage) => announcesTo.every((other) => message.to.includes(other));
        const isAnnounced = (slot: Slot) =>
          sent.some(
            (message) =>
              reachesAll(message) &&
              ((message.type === 'decision' && message.slot === slot) ||
                (message.type === 'truncated' && message.last >= slot)),
          );
        const received =
          event.type === 'receive' && event.message.type === 'decision' ? event.message.slot : 0;
        const silent = after.history.known.find(
          (slot) => slot !== received && !before.history.known.includes(slot) && !isAnnounced(slot),
        );
        return silent === undefined
          ? undefined
          : `${id} finds out what is chosen in slot ${silent}, and does not announce it`;
      },
    },
  ];
}
