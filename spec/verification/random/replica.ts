/**
 * The random environment of the log's replica, which learns a chosen log from votes, decisions and snapshots
 * in any order. The lemmas are in replica-lemmas.ts.
 */
import type { ActorId, Ballot } from '../../ballot.ts';
import type { Slot } from '../../multi-paxos/entry.ts';
import type { ReplicaEvent } from '../../multi-paxos/full/states.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import { Choices, CLIENT_NAMES, listLookalikes } from './choices.ts';
import { chooseLog, createCommandEntry } from './chosen-log.ts';
import { chooseBallotAbove, chooseBallotsBelow, isQuorum } from './definitions.ts';
import { REPLICA_LEMMAS, ReplicaJudge, type ReplicaLemma } from './replica-lemmas.ts';
import { type LogKind, playMoves, type RandomCheck, selectLogRoles, weightIfFull } from './run.ts';

export const createReplicaCheck = (kind: LogKind): RandomCheck<ReplicaLemma> => ({
  lemmas: REPLICA_LEMMAS,
  goals: [
    'more than 128 slots are applied in one step',
    ...(kind === 'full'
      ? [
          'waiting votes decide three slots at once',
          'a snapshot has more than 64 sessions',
          'a snapshot has nine changes',
        ]
      : []),
  ],
  play(run, scenario, subjects) {
    const { values, moves } = scenario;
    const setup = new Choices(scenario.setup);
    const log = chooseLog(setup, scenario, kind);
    const { electorate, changesAfter, skipped } = log.settings;
    const context = {
      id: 'r1',
      quorums: subjects.listQuorums(electorate),
      changesAfter,
      announcesTo: setup.oneIn(4) ? [] : ['p1', 'r2'],
      replies: !setup.oneIn(8),
      peers: ['r2', 'r3'],
      acceptors: electorate.acceptors,
    };
    run.settings.push(...log.describe());
    const replica = run.start(selectLogRoles(subjects, kind).replica, context);
    const judge = new ReplicaJudge(run, log, context);
    const { known } = judge;
    const to = [context.id];

    // Each slot's value is chosen in two ballots. In lower ballots, the votes fall short of a quorum.
    const winning = chooseBallotAbove(setup, setup.ballotNear(null));
    const winningBallots = [winning, chooseBallotAbove(setup, winning)];
    const losingBallots = [
      ...chooseBallotsBelow(setup, winning).filter(({ proposer }) => proposer !== winning.proposer),
      ...listLookalikes(winning.round).map((round) => ({ ...winning, round })),
    ];
    // With reconfiguration, a replica takes quadratic time in the number of votes that it holds.
    const maxVotedSlots = changesAfter === undefined ? 150 : 16;

    function take(event: ReplicaEvent): void {
      const sent = replica.take(event);
      judge.judge(event, sent, replica.state);
    }
    const receive = (message: LogMessage) => take({ type: 'receive', message });
    const chooseNextSlot = (choose: Choices) => Math.max(1, known.prefix + choose.pick([1, 1, 1, 2, 3, -2]));

    function voteForChosen(choose: Choices): void {
      const slots = choose.range(chooseNextSlot(choose), maxVotedSlots);
      const ballot = choose.pick(winningBallots);
      const votes = slots.flatMap((slot) =>
        choose
          .some(log.electorateOf(slot).acceptors)
          .map((from) => ({ from, slot, value: log.valueAt(slot) })),
      );
      for (const vote of choose.oneIn(3) ? choose.shuffle(votes) : votes)
        receive({ type: 'accepted', to, ballot, ...vote });
    }

    /** Returns the acceptors that vote in a losing ballot. One more of them would make a quorum. */
    function listLosingVoters(slot: Slot, ballot: Ballot): ActorId[] {
      const slotElectorate = log.electorateOf(slot);
      const { acceptors } = slotElectorate;
      const offset = losingBallots.indexOf(ballot) % acceptors.length;
      const rotated = [...acceptors.slice(offset), ...acceptors.slice(0, offset)];
      return rotated.filter(
        (_, index) => !isQuorum(slotElectorate, 'phase2', new Set(rotated.slice(0, index + 1))),
      );
    }

    function voteInVain(choose: Choices): void {
      const slot = chooseNextSlot(choose);
      for (const ballot of choose.some(losingBallots)) {
        const value = slot % 2 === 0 ? log.valueAt(slot) : (values[ballot.round % values.length] as string);
        for (const from of listLosingVoters(slot, ballot))
          receive({ type: 'accepted', from, to, ballot, slot, value });
      }
    }

    function announceDecisions(choose: Choices): void {
      for (const slot of choose.range(chooseNextSlot(choose), 300))
        receive({ type: 'decision', from: 'r2', to, slot, value: log.valueAt(slot) });
    }

    function sendSnapshot(last: Slot): void {
      const { machine, sessions } = log.outcomeAt(last);
      receive({ type: 'snapshot', from: 'r2', to, machine, sessions, ...log.summarizeUpTo(last) });
    }

    /** Returns a slot, or 0, that is close to the last applied one or far from it. */
    function chooseSlotAround(choose: Choices): number {
      if (choose.oneIn(5)) return choose.oneIn(2) ? choose.above(known.prefix) : choose.upTo(known.prefix);
      return Math.max(0, known.prefix + choose.pick([-1, -1, 1]) * (choose.count(300) - 1));
    }

    function read(choose: Choices): void {
      const [client, number] = [choose.pick(CLIENT_NAMES.slice(0, 9)), choose.above(0)];
      const [index, query] = [chooseSlotAround(choose), choose.pick(values)];
      receive({ type: 'read-index', from: 'p1', to, client, number, query, index });
    }

    function crash(): void {
      replica.crash();
      judge.judgeCrash(replica.state);
    }

    if (skipped > 0) sendSnapshot(skipped);
    playMoves(moves, [
      [4, announceDecisions],
      [6, voteForChosen],
      [2, voteInVain],
      [weightIfFull(kind, 2), (choose) => sendSnapshot(chooseNextSlot(choose) + choose.count(100) - 1)],
      [weightIfFull(kind, 2), () => take({ type: 'truncate' })],
      [weightIfFull(kind, 4), read],
      [4, (choose) => receive({ type: 'ask', from: 'r2', to, after: chooseSlotAround(choose) })],
      [1, () => take({ type: 'catch-up' })],
      [1, crash],
    ]);

    if (kind === 'plain') return;
    // The snapshot is beyond all votes and decisions, so that the replica applies nothing after it.
    const last = Math.max(known.prefix, ...known.beyondPrefix) + 1000;
    const sessions = Object.fromEntries(CLIENT_NAMES.map((client) => [client, { number: 1, reply: '' }]));
    replica.receive({ type: 'snapshot', from: 'r2', to, machine: '', sessions, ...log.summarizeUpTo(last) });
    // A new client must not displace the session of another, however many there are.
    const { value } = createCommandEntry({ client: 'newcomer', number: 1, operation: 'x' });
    replica.receive({ type: 'decision', from: 'r2', to, slot: replica.state.applied + 1, value });
    const forgotten = CLIENT_NAMES.filter((client) => !Object.hasOwn(replica.state.sessions, client));
    run.expectEqual('applies-the-log', 'forgotten sessions', forgotten, []);
  },
});
