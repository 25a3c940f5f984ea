/** The lemmas of the log's acceptor, with its random environment. In each slot they are Lamport's actions. */
import type { Ballot } from '../../ballot.ts';
import type { Slot, SlotProposal } from '../../multi-paxos/entry.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import { BATCH_CHARACTERS, Choices, CLIENT_NAMES } from './choices.ts';
import { isAbove, isAtLeast, isSameBallot } from './definitions.ts';
import { type LogKind, playMoves, type RandomCheck, selectLogRoles, weightIfFull } from './run.ts';

const PLAIN_LEMMAS = {
  'promise-is-phase-1b':
    'An acceptor promises a ballot exactly if it is above all that the acceptor has promised or voted in. It reports how far it has truncated the log, and its last vote in each later slot that it is asked about. It refuses a lower ballot.',
  'vote-is-phase-2b':
    'An acceptor votes for a proposal exactly if it has not truncated the slot, and has neither promised nor voted in a higher ballot in any slot. It refuses a lower ballot.',
};
const LEMMAS = {
  ...PLAIN_LEMMAS,
  'confirms-no-deposed-leader':
    'An acceptor confirms a leader for a read exactly if it has neither promised nor voted in a higher ballot. Otherwise it refuses the leader.',
};

/** A plain acceptor reports its votes in no particular order. */
function sortReports(message: LogMessage): LogMessage {
  if (message.type !== 'promise') return message;
  return { ...message, accepted: message.accepted.toSorted((a, b) => a.slot - b.slot) };
}

export const createLogAcceptorCheck = (kind: LogKind): RandomCheck<keyof typeof LEMMAS> => ({
  lemmas: kind === 'plain' ? PLAIN_LEMMAS : LEMMAS,
  goals: [
    'a promise reports more than 1024 slots',
    'a slot above 2^32 is reported',
    'a value larger than a batch is reported',
  ],
  play(run, { setup, values, moves }, subjects) {
    const nacks = !new Choices(setup).oneIn(4);
    const [id, replicas] = ['a1', ['r1', 'r2']];
    const acceptor = run.start(selectLogRoles(subjects, kind).acceptor, { id, tells: replicas, nacks });
    let promised: Ballot | null = null;
    let truncated = 0;
    const votes = new Map<Slot, SlotProposal>();
    let lastSlot = 0;

    const request = (ballot: Ballot) => ({ from: ballot.proposer, to: [id], ballot });
    const response = (ballot: Ballot) => ({ from: id, to: [ballot.proposer], ballot });
    const refusal = (ballot: Ballot) =>
      nacks && !isAtLeast(ballot, promised) ? [{ type: 'nack', ...response(ballot), promised }] : [];
    const chooseUsedSlot = (choose: Choices) =>
      choose.oneIn(2) ? choose.upTo(lastSlot + 1) : Math.max(1, lastSlot + 2 - choose.count(500));

    function prepare(choose: Choices): void {
      const first = choose.oneIn(2) ? chooseUsedSlot(choose) : 1;
      const ballot = choose.ballotNear(promised);
      const sent = acceptor.receive({ type: 'prepare', ...request(ballot), first });
      // An acceptor may repeat its promise, as the network may.
      const promises = isAbove(ballot, promised) || (isSameBallot(ballot, promised) && sent.length > 0);
      const accepted = [...votes.values()]
        .filter(({ slot }) => promises && slot >= first && slot > truncated)
        .sort((a, b) => a.slot - b.slot);
      const promise = { type: 'promise', ...response(ballot), first, accepted, truncated };
      run.expectEqual(
        'promise-is-phase-1b',
        'sent',
        kind === 'plain' ? sent.map(sortReports) : sent,
        promises ? [promise] : refusal(ballot),
      );
      if (promises) promised = ballot;
      run.reach('a promise reports more than 1024 slots', accepted.length > 1024);
      run.reach(
        'a value larger than a batch is reported',
        accepted.some(({ value }) => value.length > BATCH_CHARACTERS),
      );
      run.reach('a slot above 2^32 is reported', (accepted.at(-1)?.slot ?? 0) > 2 ** 32);
    }

    function accept(choose: Choices): void {
      const first = choose.oneIn(3) ? chooseUsedSlot(choose) : choose.above(lastSlot);
      const ballot = choose.ballotNear(promised);
      for (const slot of choose.range(first, isAtLeast(ballot, promised) ? 1200 : 2)) {
        const last = votes.get(slot);
        const value = last && isSameBallot(ballot, last.ballot) ? last.value : choose.pick(values);
        const sent = acceptor.receive({ type: 'accept', ...request(ballot), slot, value });
        const isAccepted = slot > truncated && isAtLeast(ballot, promised);
        const vote = { type: 'accepted', from: id, to: replicas, ballot, slot, value };
        run.expectEqual('vote-is-phase-2b', 'sent', sent, isAccepted ? [vote] : refusal(ballot));
        if (!isAccepted) continue;
        votes.set(slot, { slot, ballot, value });
        [promised, lastSlot] = [ballot, Math.max(lastSlot, slot)];
      }
    }

    function confirm(choose: Choices): void {
      const ballot = choose.ballotNear(promised);
      const read = { client: choose.pick(CLIENT_NAMES.slice(0, 9)), number: choose.above(0) };
      const sent = acceptor.receive({ type: 'confirm', ...request(ballot), ...read });
      const confirmed = { type: 'confirmed', ...response(ballot), ...read };
      const expected = isAtLeast(ballot, promised) ? [confirmed] : refusal(ballot);
      run.expectEqual('confirms-no-deposed-leader', 'sent', sent, expected);
    }

    function truncate(choose: Choices): void {
      const last = chooseUsedSlot(choose);
      acceptor.receive({ type: 'truncated', from: 'r1', to: [id], last });
      truncated = Math.max(truncated, last);
    }

    playMoves(moves, [
      [6, prepare],
      [4, accept],
      [weightIfFull(kind, 4), confirm],
      [weightIfFull(kind, 1), truncate],
      [1, acceptor.crash],
    ]);
  },
});
