/**
 * The random environment of the log's leader. Acceptors report any votes of lower ballots, replicas announce
 * the chosen log in any order, and clients send commands and reads. The lemmas are in leader-lemmas.ts.
 */
import type { ActorId } from '../../ballot.ts';
import type { SlotProposal } from '../../multi-paxos/entry.ts';
import type { LeaderEvent } from '../../multi-paxos/full/states.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import type { Value } from '../../proposal.ts';
import { Choices, CLIENT_NAMES, listLookalikes, PROPOSER_NAMES } from './choices.ts';
import { type ChosenLog, chooseLog } from './chosen-log.ts';
import { chooseBallotAbove, chooseBallotsBelow, chooseStoredBallot } from './definitions.ts';
import { LEADER_LEMMAS, LeaderJudge, type LeaderLemma, PLAIN_LEADER_LEMMAS } from './leader-lemmas.ts';
import {
  type LogKind,
  playMoves,
  type RandomCheck,
  selectByType,
  selectLogRoles,
  weightIfFull,
} from './run.ts';

type Prepare = Extract<LogMessage, { type: 'prepare' }>;

/** Returns the promise that each recipient of a prepare request may send. */
function choosePromises(
  choose: Choices,
  { from: leader, to: asked, ballot, first }: Prepare,
  log: ChosenLog,
  values: readonly Value[],
): LogMessage[] {
  const isLong = choose.oneIn(30);
  const slotCount = isLong ? 300 + choose.below(300) : choose.count(200) - 1;
  const gapOdds = isLong ? 0 : choose.count(20);
  const ballots = chooseBallotsBelow(choose, ballot);
  const isTruncated = choose.oneIn(4);
  const { skipped } = log.settings;
  return asked.map((from) => {
    const truncated = Math.max(skipped, isTruncated && choose.oneIn(3) ? first - 2 + choose.count(100) : 0);
    const accepted: SlotProposal[] = [];
    const end = Math.max(first, skipped + 1) + slotCount;
    for (let slot = Math.max(first, truncated + 1); slot < end && ballots.length > 0; slot++) {
      if (!log.electorateOf(slot).acceptors.includes(from) || choose.below(gapOdds + 1) > 0) continue;
      // All acceptors that voted in one ballot and slot report the same value.
      const index = choose.below(ballots.length);
      const value = values[(slot + index) % (values.length + 1)] ?? log.valueAt(slot);
      accepted.push({ slot, ballot: ballots[index] as Prepare['ballot'], value });
    }
    return { type: 'promise', from, to: [leader], ballot, first, accepted, truncated };
  });
}

export const createLeaderCheck = (kind: LogKind): RandomCheck<LeaderLemma> => ({
  lemmas: kind === 'plain' ? PLAIN_LEADER_LEMMAS : LEADER_LEMMAS,
  goals: [
    'a leader proposes in more than 256 slots',
    ...(kind === 'full'
      ? [
          'a leader proposes after five changes',
          'more than 128 proposals are resent',
          'phase 1 spans three sets of acceptors',
          'a read is forwarded after five confirmations',
        ]
      : []),
  ],
  play(run, scenario, subjects) {
    const { values, moves } = scenario;
    const setup = new Choices(scenario.setup);
    const log = chooseLog(setup, scenario, kind);
    const { electorate, window, changesAfter, skipped } = log.settings;
    const id = setup.pick(PROPOSER_NAMES);
    const peers = PROPOSER_NAMES.filter((name) => name !== id).sort();
    const context = {
      id,
      acceptors: electorate.acceptors,
      quorums: subjects.listQuorums(electorate),
      replicas: ['r1', 'r2'],
      window,
      changesAfter,
      election: setup.oneIn(8) ? undefined : { peers, backOff: setup.count(40) - 1 },
    };
    const stored = chooseStoredBallot(setup, id);
    run.settings.push(...log.describe());
    const leader = run.start(selectLogRoles(subjects, kind).leader, context, stored);
    const judge = new LeaderJudge(run, log, context, stored, kind);

    const prepares: { prepare: Prepare; promises?: LogMessage[] }[] = [];
    const confirms: Extract<LogMessage, { type: 'confirm' }>[] = [];
    const lastReadNumbers = new Map<ActorId, number>();
    const to = [id];

    function take(event: LeaderEvent): void {
      const sent = leader.take(event);
      judge.judge(event, sent, leader.state);
      if (kind === 'full') judge.judgeTimeout(subjects.electionTimeoutFactor(leader.state));
      if (event.type === 'time-out') prepares.push({ prepare: selectByType(sent, 'prepare')[0] as Prepare });
      confirms.push(...selectByType(sent, 'confirm'));
    }
    const receive = (message: LogMessage) => take({ type: 'receive', message });
    const decide = (slot: number) =>
      receive({ type: 'decision', from: 'r1', to, slot, value: log.valueAt(slot) });
    const truncateUpTo = (last: number) =>
      receive({ type: 'truncated', from: 'r1', to, ...log.summarizeUpTo(last) });

    function promise(choose: Choices, asked = choose.pickRecent(prepares)): void {
      if (!asked) return;
      asked.promises ??= choosePromises(choose, asked.prepare, log, values);
      for (const message of choose.some(asked.promises)) receive(message);
    }

    function campaign(choose: Choices): void {
      if (judge.known.prefix < skipped && !choose.oneIn(4)) truncateUpTo(skipped);
      take({ type: 'time-out' });
      if (choose.oneIn(8)) sendStaleResponses();
      promise(choose, prepares.at(-1));
    }

    function request(choose: Choices): void {
      const count = choose.count(300);
      const isDecidedAtOnce = choose.oneIn(2);
      for (let index = 0; index < (judge.term?.isElected ? count : 1); index++) {
        const value = choose.pick([...values, log.valueAt(judge.known.prefix + 1)]);
        if (choose.oneIn(2)) receive({ type: 'request', from: 'c1', to, value });
        else take({ type: 'request', value });
        if (isDecidedAtOnce) decide(judge.known.prefix + 1);
      }
    }

    function announceDecisions(choose: Choices): void {
      const first = Math.max(1, judge.known.prefix + choose.pick([1, 1, 1, 2, 3, -2]));
      for (const slot of choose.range(first, 200)) decide(slot);
    }

    function announceApplied(choose: Choices): void {
      receive({
        type: 'ask',
        from: choose.pick(['r1', 'r1', choose.pick(context.acceptors)]),
        to: choose.pick([to, to, ['r2']]),
        after: Math.max(0, judge.known.prefix - 3 + choose.count(100)),
      });
    }

    /** Stopping right after a change makes the next ballot span several sets of acceptors. */
    function truncate(choose: Choices): void {
      const changeSlots = log.changes.map(({ slot }) => slot);
      truncateUpTo(choose.pick([Math.max(1, judge.known.prefix - 3 + choose.count(100)), ...changeSlots]));
    }

    function confirm(choose: Choices, asked = choose.pickRecent(confirms)): void {
      if (!asked) return;
      for (const from of choose.some(asked.to)) receive({ ...asked, type: 'confirmed', from, to });
    }

    function read(choose: Choices): void {
      const isCrowd = choose.oneIn(8);
      const clients = isCrowd
        ? CLIENT_NAMES.slice(0, choose.count(300))
        : [choose.pick(CLIENT_NAMES.slice(0, 6))];
      const earlierCount = confirms.length;
      for (const from of clients) {
        const last = lastReadNumbers.get(from) ?? choose.pick([0, 0, 300, 2 ** 32]);
        const number = choose.oneIn(5) ? choose.upTo(last) : choose.above(last);
        lastReadNumbers.set(from, Math.max(last, number));
        // A read that is sent again has the same query.
        receive({ type: 'read', from, to, number, query: values[number % values.length] as Value });
      }
      if (choose.oneIn(4) && confirms.length > earlierCount) sendStaleResponses();
      if (!choose.oneIn(4)) confirm(choose, confirms[earlierCount]);
    }

    /** Sends responses to requests that look like the current ones, and that were made long ago. */
    function sendStaleResponses(): void {
      const { prepare } = judge.term ?? {};
      if (!prepare) return;
      const lastConfirm = confirms.at(-1);
      for (const from of prepare.to) {
        // This promise has the current ballot, but leaves out the first slot.
        receive({
          ...prepare,
          type: 'promise',
          from,
          to,
          first: prepare.first + 1,
          accepted: [],
          truncated: 0,
        });
        for (const round of listLookalikes(prepare.ballot.round)) {
          const ballot = { round, proposer: id };
          receive({ type: 'promise', from, to, ballot, first: 1, accepted: [], truncated: 0 });
          if (lastConfirm) receive({ ...lastConfirm, type: 'confirmed', from, to, ballot });
        }
        if (lastConfirm)
          for (const number of listLookalikes(lastConfirm.number))
            receive({ ...lastConfirm, type: 'confirmed', from, to, number });
      }
    }

    function refuse(choose: Choices): void {
      const { ballot, to: asked } = choose.pickRecent(prepares)?.prepare ?? {};
      if (ballot && asked)
        receive({
          type: 'nack',
          from: choose.pick(asked),
          to,
          ballot,
          promised: chooseBallotAbove(choose, ballot),
        });
    }

    function sendHeartbeats(choose: Choices): void {
      let ballot = judge.highestStarted;
      for (let count = choose.count(3); count > 0; count--) {
        ballot = choose.ballotNear(ballot);
        if (ballot.proposer !== id) receive({ type: 'heartbeat', from: ballot.proposer, to, ballot });
      }
    }

    function timeOut(choose: Choices): void {
      for (let count = choose.count(40); count > 0; count--) take({ type: 'time-out' });
    }

    function crash(): void {
      leader.crash();
      judge.crash();
    }

    playMoves(moves, [
      [7, campaign],
      [5, promise],
      [5, request],
      [4, announceDecisions],
      [kind === 'plain' ? 2 : 0, announceApplied],
      [weightIfFull(kind, 2), truncate],
      [weightIfFull(kind, 10), read],
      [weightIfFull(kind, 6), confirm],
      [weightIfFull(kind, 3), () => take({ type: 'resend' })],
      [weightIfFull(kind, 1), () => take({ type: 'beat' })],

      [2, refuse],
      [weightIfFull(kind, 2), sendHeartbeats],
      [1, timeOut],
      [1, crash],
    ]);
  },
});
