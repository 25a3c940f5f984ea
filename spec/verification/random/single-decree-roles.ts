/**
 * The lemmas of the three roles of single-decree Paxos, each with its random environment. The lemmas restate
 * the actions Phase1b, Phase2a and Phase2b of Lamport's TLA+ module, and sections 2.2 to 2.5 of the paper.
 */
import { type ActorId, type Ballot, showBallot } from '../../ballot.ts';
import type { Message } from '../../message.ts';
import type { Proposal, Value } from '../../proposal.ts';
import { Choices, listLookalikes, PROPOSER_NAMES } from './choices.ts';
import {
  chooseAcceptors,
  chooseBallotAbove,
  chooseBallotsBelow,
  chooseStoredBallot,
  findHighest,
  isAbove,
  isAtLeast,
  isQuorum,
  isSameBallot,
} from './definitions.ts';
import type { RandomCheck } from './run.ts';
import { playMoves } from './run.ts';
import { showElectorate } from './text.ts';

const ACCEPTOR_LEMMAS = {
  'promise-is-phase-1b':
    'An acceptor promises a ballot exactly if it is above all that the acceptor has promised or voted in, and reports its last vote. It refuses a lower ballot.',
  'vote-is-phase-2b':
    'An acceptor votes for a proposal exactly if it has neither promised nor voted in a higher ballot. Otherwise it refuses the proposal.',
};

export const acceptorCheck: RandomCheck<keyof typeof ACCEPTOR_LEMMAS> = {
  lemmas: ACCEPTOR_LEMMAS,
  goals: ['the empty value is reported', 'a round above 2^32 is promised'],
  play(run, { setup, values, moves }, { paxos }) {
    const nacks = !new Choices(setup).oneIn(4);
    const [id, learners] = ['a1', ['l1', 'l2']];
    const acceptor = run.start(paxos.acceptor, { id, tells: learners, nacks });
    // These are `maxBal`, and `maxVBal` with `maxVal`, in Lamport's module.
    let promised: Ballot | null = null;
    let accepted: Proposal | null = null;
    const refusal = (ballot: Ballot) =>
      nacks && !isAtLeast(ballot, promised)
        ? [{ type: 'nack', from: id, to: [ballot.proposer], ballot, promised }]
        : [];

    function prepare(choose: Choices): void {
      const ballot = choose.ballotNear(promised);
      const sent = acceptor.receive({ type: 'prepare', from: ballot.proposer, to: [id], ballot });
      // An acceptor may repeat its promise, as the network may.
      const promises = isAbove(ballot, promised) || (isSameBallot(ballot, promised) && sent.length > 0);
      const promise = { type: 'promise', from: id, to: [ballot.proposer], ballot, accepted };
      run.expectEqual('promise-is-phase-1b', 'sent', sent, promises ? [promise] : refusal(ballot));
      if (promises) promised = ballot;
      run.reach('the empty value is reported', promises && accepted?.value === '');
      run.reach('a round above 2^32 is promised', promises && ballot.round > 2 ** 32);
    }

    function accept(choose: Choices): void {
      const ballot = choose.ballotNear(promised);
      const value = accepted && isSameBallot(ballot, accepted.ballot) ? accepted.value : choose.pick(values);
      const sent = acceptor.receive({ type: 'accept', from: ballot.proposer, to: [id], ballot, value });
      const votes = isAtLeast(ballot, promised);
      const vote = { type: 'accepted', from: id, to: learners, ballot, value };
      run.expectEqual('vote-is-phase-2b', 'sent', sent, votes ? [vote] : refusal(ballot));
      if (votes) [promised, accepted] = [ballot, { ballot, value }];
    }

    playMoves(moves, [
      [4, prepare],
      [4, accept],
      [1, acceptor.crash],
    ]);
  },
};

const PROPOSER_LEMMAS = {
  'ballot-is-new':
    'A proposer asks all acceptors to promise a ballot of its own. The ballot is above all that it has started, even before a crash, and above the ballot for which it was refused.',
  'proposal-is-phase-2a':
    'A proposer proposes once in a ballot, as soon as a quorum has promised that ballot, unless it was refused. The value is that of the highest-numbered reported proposal, or its own value if none is reported.',
};

export const proposerCheck: RandomCheck<keyof typeof PROPOSER_LEMMAS> = {
  lemmas: PROPOSER_LEMMAS,
  goals: ['the empty value is adopted', 'five proposals are reported'],
  play(run, scenario, { paxos, listQuorums }) {
    const { values, moves } = scenario;
    const setup = new Choices(scenario.setup);
    const { electorate } = chooseAcceptors(setup, scenario);
    const { acceptors } = electorate;
    const id = setup.pick(PROPOSER_NAMES);
    let highestStarted = chooseStoredBallot(setup, id);
    run.settings.push(showElectorate(electorate));
    const proposer = run.start(
      paxos.proposer,
      { id, acceptors, quorums: listQuorums(electorate) },
      highestStarted,
    );

    /** Each ballot so far, with what each acceptor reports if it promises that ballot. */
    const started: { ballot: Ballot; reports: Map<ActorId, Proposal | null> }[] = [];
    /** The proposer's own value and the promises received, while its last ballot is in phase 1. */
    let waiting: { value: Value; promises: Map<ActorId, Proposal | null> } | undefined;
    /** Whether the last ballot has been neither refused nor lost in a crash. */
    let isActive = false;
    let refusedFor: Ballot | null = null;

    function start(choose: Choices): void {
      const value = choose.pick(values);
      const sent = proposer.take({ type: 'start', value });
      const ballot = { round: sent[0]?.type === 'prepare' ? sent[0].ballot.round : 1, proposer: id };
      run.expectEqual('ballot-is-new', 'sent', sent, [{ type: 'prepare', from: id, to: acceptors, ballot }]);
      for (const earlier of [highestStarted, refusedFor])
        if (!isAbove(ballot, earlier))
          run.fail('ballot-is-new', `${showBallot(ballot)} is not above ${showBallot(earlier)}`);

      const proposals = chooseBallotsBelow(choose, ballot).map((lower) => ({
        ballot: lower,
        value: choose.pick(values),
      }));
      const reportable = [null, ...proposals, ...(choose.oneIn(3) ? acceptors.map(() => null) : [])];
      started.push({ ballot, reports: new Map(acceptors.map((from) => [from, choose.pick(reportable)])) });
      [highestStarted, waiting, isActive] = [ballot, { value, promises: new Map() }, true];
    }

    function promise(from: ActorId, ballot: Ballot, accepted: Proposal | null): void {
      const sent = proposer.receive({ type: 'promise', from, to: [id], ballot, accepted });
      const expected: Message[] = [];
      if (waiting && isSameBallot(ballot, highestStarted)) {
        waiting.promises.set(from, accepted);
        if (isQuorum(electorate, 'phase1', waiting.promises)) {
          const reports = [...waiting.promises.values()];
          const highest = findHighest(reports);
          const { value } = highest ?? waiting;
          expected.push({ type: 'accept', from: id, to: acceptors, ballot, value });
          run.reach('the empty value is adopted', highest?.value === '' && waiting.value !== '');
          run.reach('five proposals are reported', reports.filter(Boolean).length >= 5);
          waiting = undefined;
        }
      }
      run.expectEqual('proposal-is-phase-2a', 'sent', sent, expected);
    }

    function promises(choose: Choices): void {
      const { ballot, reports } = choose.pickRecent(started) ?? {};
      if (!ballot || !reports) return;
      for (const [from, report] of choose.some([...reports])) promise(from, ballot, report);
    }

    /** These rounds may have been used before the run began. */
    function sendStalePromises(): void {
      const isUnused = (round: number) => !started.some(({ ballot }) => ballot.round === round);
      for (const round of listLookalikes(highestStarted?.round ?? 0).filter(isUnused))
        for (const from of acceptors) promise(from, { round, proposer: id }, null);
    }

    function refuse(choose: Choices): void {
      const { ballot } = choose.pickRecent(started) ?? {};
      if (!ballot) return;
      const promised = chooseBallotAbove(choose, ballot);
      const sent = proposer.receive({
        type: 'nack',
        from: choose.pick(acceptors),
        to: [id],
        ballot,
        promised,
      });
      run.expectEqual('proposal-is-phase-2a', 'sent', sent, []);
      if (isActive && isSameBallot(ballot, highestStarted))
        [refusedFor, waiting, isActive] = [promised, undefined, false];
    }

    function crash(): void {
      proposer.crash();
      [refusedFor, waiting, isActive] = [null, undefined, false];
    }

    playMoves(moves, [
      [4, start],
      [7, promises],
      [1, sendStalePromises],
      [2, refuse],
      [1, crash],
    ]);
  },
};

const LEARNER_LEMMAS = {
  'learns-what-is-chosen':
    'A learner learns a value as soon as a quorum has voted for it in one ballot, or another learner announces it, and not before. It never changes or forgets the value.',
  'learner-announces':
    'A distinguished learner announces the value when it learns the value from votes, and again after each later vote.',
};

export const learnerCheck: RandomCheck<keyof typeof LEARNER_LEMMAS> = {
  lemmas: LEARNER_LEMMAS,
  goals: ['the empty value is learned', 'a value is learned after twenty votes'],
  play(run, scenario, { paxos, listQuorums }) {
    const { values, moves } = scenario;
    const setup = new Choices(scenario.setup);
    const { electorate } = chooseAcceptors(setup, scenario);
    const [id, announcesTo] = ['l1', setup.oneIn(4) ? [] : ['l2', 'l3']];
    run.settings.push(showElectorate(electorate));
    const learner = run.start(paxos.learner, { id, quorums: listQuorums(electorate), announcesTo });

    /** Each proposal so far, with the acceptors whose votes have arrived since the last crash. */
    const proposals: (Proposal & { voters: Set<ActorId> })[] = [];
    let learned: Value | null = null;

    function expectLearned(sent: readonly Message[], isAnnounced: boolean): void {
      run.expectEqual('learns-what-is-chosen', 'learned', learner.state.learned, learned);
      const decision = { type: 'decision', from: id, to: announcesTo, value: learned };
      run.expectEqual('learner-announces', 'sent', sent, isAnnounced ? [decision] : []);
      run.reach('the empty value is learned', learned === '');
    }

    function votes(choose: Choices): void {
      const ballot = choose.ballotNear(choose.pickRecent(proposals)?.ballot ?? null);
      let proposal = proposals.find((known) => isSameBallot(ballot, known.ballot));
      if (!proposal) {
        proposal = { ballot, value: choose.pick(values), voters: new Set() };
        proposals.push(proposal);
      }
      const { value, voters } = proposal;
      for (const from of choose.shuffle(electorate.acceptors).slice(0, choose.count(5))) {
        const sent = learner.receive({ type: 'accepted', from, to: [id], ballot, value });
        const learns = learned === null && isQuorum(electorate, 'phase2', voters.add(from));
        if (learns) learned = value;
        expectLearned(sent, learned !== null && announcesTo.length > 0);
        run.reach('a value is learned after twenty votes', learns && run.steps.length > 20);
      }
    }

    function announce(choose: Choices): void {
      learned ??= choose.pick(values);
      expectLearned(learner.receive({ type: 'decision', from: 'l2', to: [id], value: learned }), false);
    }

    function crash(): void {
      learner.crash();
      for (const { voters } of proposals) voters.clear();
      expectLearned([], false);
    }

    /** One acceptor votes in many ballots that choose nothing, which a learner must hold without a bound. */
    function voteAlone(choose: Choices): void {
      const from = choose.pick(electorate.acceptors);
      if (isQuorum(electorate, 'phase2', new Set([from]))) return;
      let round = Math.max(0, ...proposals.map(({ ballot }) => ballot.round));
      for (let count = choose.count(200); count > 0; count--) {
        const proposal = { ballot: { round: ++round, proposer: 'p1' }, value: choose.pick(values) };
        proposals.push({ ...proposal, voters: new Set([from]) });
        expectLearned(
          learner.receive({ type: 'accepted', from, to: [id], ...proposal }),
          learned !== null && announcesTo.length > 0,
        );
      }
    }

    playMoves(moves, [
      [30, votes],
      [1, voteAlone],
      [1, announce],
      [1, crash],
    ]);
  },
};
