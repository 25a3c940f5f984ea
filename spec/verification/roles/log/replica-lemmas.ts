/**
 * The lemmas that every step of a replica must satisfy, and the history on which they rely. replica.ts
 * supplies the environment.
 */
import type { Crash, Outcome as StepOutcome } from '../../../../model-check/index.ts';
import { type ActorId, showBallot } from '../../../ballot.ts';
import type { Decided, Slot } from '../../../log/entry.ts';
import type { LogMessage } from '../../../log/message.ts';
import type { LogTopology } from '../../../log/model/configuration.ts';
import { reconfigurationDelayOf } from '../../../log/model/contexts.ts';
import { quorumsOf } from '../../../log/model/facts.ts';
import { changesIn } from '../../../log/reconfiguration.ts';
import { isDecided } from '../../../log/state-machine.ts';
import type { ReplicaContext, ReplicaEvent, ReplicaState } from '../../../log/states.ts';
import { includesQuorum } from '../../../quorum.ts';
import type { Lemma, OpenState } from './open-actor.ts';
import { acceptorsOfSlot, applyLogUpTo } from './outcome.ts';

/** The history of a replica: what it should know about the log, given the messages that it has received. */
export interface ReplicaHistory {
  /** The slots whose decision the replica should know. */
  readonly known: readonly Slot[];
  /**
   * The acceptors that have voted for the chosen value in a slot that is not known yet, keyed by slot and
   * ballot ("2 1.p1"). A crash clears the votes.
   */
  readonly votes: Readonly<Record<string, readonly ActorId[]>>;
}

type ReplicaLemma = Lemma<ReplicaState, ReplicaHistory, ReplicaEvent>;

/** Returns the last slot before the first gap, or 0 if slot 1 is not known. */
function prefixLength(known: readonly Slot[]): number {
  let last = 0;
  while (known.includes(last + 1)) last += 1;
  return last;
}

const slotOfVoteKey = (key: string): Slot => Number(key.split(' ')[0]);

/** Creates the function that computes a replica's history after a step, given the chosen log. */
export function createReplicaHistoryUpdater(topology: LogTopology, log: readonly Decided[]) {
  const slots = log.map(({ slot }) => slot);
  const delaySlots = reconfigurationDelayOf(topology) ?? Number.POSITIVE_INFINITY;
  const quorums = new Map(
    slots.map((slot) => [slot, quorumsOf(topology, acceptorsOfSlot(topology, log, slot)).phase2] as const),
  );

  /**
   * Marks each slot as known in which a quorum has voted, provided that the replica can know the slot's
   * acceptors. Learning one slot may reveal the acceptors of another, so the function repeats until nothing
   * changes.
   */
  function countVotes(history: ReplicaHistory): ReplicaHistory {
    const { known, votes } = history;
    const decidedSlot = slots.find(
      (slot) =>
        !known.includes(slot) &&
        slot <= prefixLength(known) + delaySlots &&
        Object.entries(votes).some(
          ([key, voters]) => slotOfVoteKey(key) === slot && includesQuorum(quorums.get(slot) ?? [], voters),
        ),
    );
    return decidedSlot ? countVotes(withKnown(history, [decidedSlot])) : history;
  }

  return (
    { history }: OpenState<ReplicaState, ReplicaHistory>,
    event: ReplicaEvent | Crash,
    _outcome: StepOutcome<ReplicaState, LogMessage>,
  ): ReplicaHistory => {
    if (event.type === 'crash') return { known: history.known, votes: {} };
    const message = event.type === 'receive' ? event.message : undefined;
    if (message?.type === 'decision') return countVotes(withKnown(history, [message.slot]));
    if (message?.type === 'snapshot')
      return countVotes(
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
    return countVotes({ ...history, votes: { ...history.votes, [key]: [...voters, from].sort() } });
  };
}

/** Marks these slots as known, and drops their votes. */
function withKnown(history: ReplicaHistory, slots: readonly Slot[]): ReplicaHistory {
  if (slots.every((slot) => history.known.includes(slot))) return history;
  const known = [...new Set([...history.known, ...slots])].sort((a, b) => a - b);
  const votes = Object.entries(history.votes).filter(([key]) => !known.includes(slotOfVoteKey(key)));
  return { known, votes: Object.fromEntries(votes) };
}

const toCanonicalJson = (value: unknown) => JSON.stringify(value, (_key, nested) => sortKeys(nested));
const sortKeys = (value: unknown) =>
  value !== null && typeof value === 'object' && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/**
 * Compares two values as JSON. The first comparison avoids sorting when the keys are already in the same
 * order.
 */
const isDeepEqual = (left: unknown, right: unknown) =>
  JSON.stringify(left) === JSON.stringify(right) || toCanonicalJson(left) === toCanonicalJson(right);

/** Returns the lemmas of a replica, given the chosen log. */
export function replicaLemmas(
  topology: LogTopology,
  log: readonly Decided[],
  { id, replies, announcesTo }: ReplicaContext,
): ReplicaLemma[] {
  const outcomes = [0, ...topology.slots].map((last) => applyLogUpTo(log, last));
  const outcomeAt = (last: number) => outcomes[last] ?? applyLogUpTo(log, last);
  const changes = changesIn(log);
  const hasCorrectChanges = (message: { changes?: unknown; last: number }) =>
    isDeepEqual(
      message.changes ?? [],
      changes.filter(({ slot }) => slot <= message.last),
    );

  return [
    {
      name: 'learned-is-chosen',
      statement:
        'Every value that a replica records as chosen in a slot is the value that is chosen in that slot.',
      wrong({ before, after: { state } }) {
        if (state.decided === before.state.decided) return undefined;
        const wrongEntry = state.decided.find(({ slot, value }) => log[slot - 1]?.value !== value);
        return (
          wrongEntry &&
          `${id} records ${wrongEntry.value} as chosen in slot ${wrongEntry.slot}, but the chosen value is ${log[wrongEntry.slot - 1]?.value}`
        );
      },
    },
    {
      name: 'applies-the-log',
      statement:
        "A replica's state machine and its sessions (the last command of each client, with the reply) are the result of applying a prefix of the chosen log.",
      wrong({ before, after: { state } }) {
        if (state === before.state) return undefined;
        const { applied, machine, sessions } = state;
        const expected = outcomeAt(applied);
        if (machine !== expected.machine)
          return `${id} has applied slots 1 to ${applied}, and its state is ${toCanonicalJson(machine)} instead of ${toCanonicalJson(expected.machine)}`;
        return isDeepEqual(sessions, expected.sessions)
          ? undefined
          : `${id} has applied slots 1 to ${applied}, and its sessions are ${toCanonicalJson(sessions)} instead of ${toCanonicalJson(expected.sessions)}`;
      },
    },
    {
      name: 'knows-what-is-decided',
      statement:
        'A replica has applied all slots before the first slot whose decision it does not know. It remembers the decisions of later slots, even across crashes.',
      wrong({ after: { state, history } }) {
        const expected = prefixLength(history.known);
        if (state.applied !== expected)
          return `${id} knows what is chosen in slots ${history.known.join(', ') || 'none'}, but has applied slots up to ${state.applied}`;
        const lost = history.known.find((slot) => !isDecided(state, slot));
        return lost === undefined ? undefined : `${id} has forgotten what is chosen in slot ${lost}`;
      },
    },
    {
      name: 'tells-the-truth',
      statement:
        'A replica announces only values that are chosen, and truncates only slots that it has applied.',
      wrong({ sent, after: { state } }) {
        for (const message of sent) {
          if (message.type === 'decision' && log[message.slot - 1]?.value !== message.value)
            return `${id} says that ${message.value} is chosen in slot ${message.slot}, but the chosen value is ${log[message.slot - 1]?.value}`;
          if (message.type === 'truncated' && message.last > state.applied)
            return `${id} has applied slots up to ${state.applied}, but announces a truncation up to slot ${message.last}`;
          if (message.type === 'truncated' && !hasCorrectChanges(message))
            return `${id} announces a truncation up to slot ${message.last} without the correct list of reconfigurations in those slots`;
        }
        return undefined;
      },
    },
    {
      name: 'snapshot-is-complete',
      statement:
        "A snapshot contains the whole result of the slots that it covers: the state of the state machine, every client's session, and every reconfiguration.",
      wrong({ sent }) {
        const snapshot = sent.find((message) => message.type === 'snapshot');
        if (!snapshot) return undefined;
        const { last, machine, sessions } = snapshot;
        const expected = outcomeAt(last);
        const lost = Object.keys(expected.sessions).find(
          (client) => !isDeepEqual(sessions[client], expected.sessions[client]),
        );
        if (lost)
          return `${id} sends a snapshot of the slots up to ${last} without the session of ${lost}: a replica that installs the snapshot may apply a command of ${lost} again`;
        if (machine !== expected.machine)
          return `${id} sends a snapshot of the slots up to ${last} with the state ${toCanonicalJson(machine)} instead of ${toCanonicalJson(expected.machine)}`;
        return hasCorrectChanges(snapshot)
          ? undefined
          : `${id} sends a snapshot of the slots up to ${last} without the correct list of reconfigurations in those slots`;
      },
    },
    {
      name: 'replies-as-the-log-says',
      statement:
        "The reply to a command is the command's result in the first slot in which it is chosen. The reply to a read reflects all slots up to the read index.",
      wrong({ event, sent, after: { state } }) {
        const read =
          event.type === 'receive' && event.message.type === 'read-index' ? event.message : undefined;
        for (const message of sent) {
          if (message.type !== 'reply') continue;
          const { number, reply } = message;
          const client = message.to.join();
          if (read && read.index > state.applied)
            return `${id} replies to a read with index ${read.index}, but has only applied slots up to ${state.applied}`;
          const expected = read
            ? outcomeAt(state.applied).machine
            : outcomeAt(state.applied).replies[`${client} ${number}`];
          if (reply !== expected)
            return `${id} replies to request ${number} of ${client} with ${toCanonicalJson(reply)} instead of ${toCanonicalJson(expected)}`;
        }
        return undefined;
      },
    },
    {
      name: 'replica-answers',
      statement:
        'A replica replies to each command that it applies, including a retry, and to each read whose index it has applied. It sends other replicas the slots that they are missing.',
      wrong({ event, sent, before, after }) {
        const message = event.type === 'receive' ? event.message : undefined;
        const isReply = ({ type }: LogMessage) => type === 'reply';
        if (message?.type === 'read-index')
          return replies && message.index <= before.state.applied && !sent.some(isReply)
            ? `${id} has applied slots up to ${before.state.applied}, but does not reply to a read with index ${message.index}`
            : undefined;

        if (message?.type === 'ask') {
          const next = message.after + 1;
          return before.history.known.includes(next) &&
            !sent.some(
              (response) =>
                (response.type === 'decision' && response.slot === next) ||
                (response.type === 'snapshot' && response.last >= next),
            )
            ? `${id} is asked for the slots after slot ${message.after}, but does not send slot ${next}`
            : undefined;
        }

        const [client, number] = message?.type === 'decision' ? message.value.split(':') : [];
        const isApplied = message?.type === 'decision' && message.slot === before.state.applied + 1;
        const isLatestOfClient =
          isApplied && outcomeAt(message.slot).sessions[client ?? '']?.number === Number(number);
        return replies && isLatestOfClient && after.state !== before.state && !sent.some(isReply)
          ? `${id} applies ${message.value}, but does not reply to the client`
          : undefined;
      },
    },
    {
      name: 'replica-announces',
      statement:
        'A replica announces the slots that it learns from votes or from a snapshot, and the slots that it truncates, to the actors that learn from it. A vote in a decided slot makes it announce that slot again.',
      wrong({ event, sent, before, after }) {
        if (announcesTo.length === 0) return undefined;
        const reachesAll = (message: LogMessage) =>
          announcesTo.every((recipient) => message.to.includes(recipient));
        const isAnnounced = (slot: Slot) =>
          sent.some(
            (message) =>
              reachesAll(message) &&
              ((message.type === 'decision' && message.slot === slot) ||
                (message.type === 'truncated' && message.last >= slot)),
          );
        const vote =
          event.type === 'receive' && event.message.type === 'accepted' ? event.message : undefined;
        if (vote && before.history.known.includes(vote.slot) && !isAnnounced(vote.slot))
          return `${id} receives a vote in the decided slot ${vote.slot}, but does not announce that slot again`;
        // A decision that the replica has itself received need not be passed on.
        const receivedSlot =
          event.type === 'receive' && event.message.type === 'decision' ? event.message.slot : 0;
        const unannouncedSlot = after.history.known.find(
          (slot) => slot !== receivedSlot && !before.history.known.includes(slot) && !isAnnounced(slot),
        );
        return unannouncedSlot === undefined
          ? undefined
          : `${id} learns the decision in slot ${unannouncedSlot}, but does not announce it`;
      },
    },
  ];
}
