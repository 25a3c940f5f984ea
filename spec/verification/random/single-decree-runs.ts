/** Random walks of all roles of single-decree Paxos, in which the requirements of section 2.1 are checked. */
import { type ActorId, showBallot } from '../../ballot.ts';
import type { Message } from '../../message.ts';
import type { Value } from '../../proposal.ts';
import { Choices, PROPOSER_NAMES } from './choices.ts';
import { chooseAcceptors, chooseStoredBallot, isQuorum } from './definitions.ts';
import { Network } from './network.ts';
import { playMoves, type RandomCheck, selectByType } from './run.ts';
import { showData, showElectorate } from './text.ts';

const REQUIREMENTS = {
  validity: 'Only a value that has been proposed may be chosen.',
  agreement: 'Only a single value is chosen.',
  'learned-is-chosen': 'A process never learns that a value has been chosen unless it actually has been.',
  'eventually-chosen':
    'Once the faults end and a single proposer keeps trying, every learner learns a value.',
};

export const paxosRunsCheck: RandomCheck<keyof typeof REQUIREMENTS> = {
  lemmas: REQUIREMENTS,
  goals: ['a value is chosen after two other values got votes', 'a value is chosen in three ballots'],
  play(run, scenario, { paxos, listQuorums }) {
    const setup = new Choices(scenario.setup);
    const { electorate } = chooseAcceptors(setup, scenario);
    const quorums = listQuorums(electorate);
    run.settings.push(showElectorate(electorate));

    const proposed = new Set<Value>();
    const votersByProposal = new Map<string, Set<ActorId>>();
    const votedValues = new Set<Value>();
    const chosenIn = new Set<string>();
    let chosen: Value | undefined;

    const network = new Network<Message>((_actor, _received, sent) => {
      for (const { from, ballot, value } of selectByType(sent, 'accepted')) {
        const key = `${showBallot(ballot)} ${value}`;
        const voters = votersByProposal.getOrInsert(key, new Set()).add(from);
        votedValues.add(value);
        if (!isQuorum(electorate, 'phase2', voters)) continue;
        if (!proposed.has(value))
          run.fail('validity', `${showData(value)} is chosen, but nobody proposed it`);
        run.reach('a value is chosen after two other values got votes', votedValues.size > 2);
        run.reach('a value is chosen in three ballots', chosenIn.add(key).size >= 3);
        chosen ??= value;
        if (value !== chosen)
          run.fail('agreement', `${showData(chosen)} and ${showData(value)} are both chosen`);
      }
      for (const { id, state } of learners)
        if (state.learned !== null && state.learned !== chosen)
          run.fail(
            'learned-is-chosen',
            `${id} has learned ${showData(state.learned)}, but ${showData(chosen)} is chosen`,
          );
    });

    const acceptors = electorate.acceptors.map((id) =>
      network.add(run.start(paxos.acceptor, { id, tells: ['l1', 'l2'], nacks: true })),
    );
    // l3 gets no votes, and relies on the announcements.
    const learners = ['l1', 'l2', 'l3'].map((id) =>
      network.add(run.start(paxos.learner, { id, quorums, announcesTo: id === 'l3' ? [] : ['l3'] })),
    );
    const { round } = chooseStoredBallot(setup, '') ?? {};
    const proposers = setup
      .shuffle(PROPOSER_NAMES)
      .slice(0, 3)
      .map((id) => {
        const context = { id, acceptors: electorate.acceptors, quorums };
        return network.add(run.start(paxos.proposer, context, round ? { round, proposer: id } : null));
      });
    type Proposer = (typeof proposers)[number];

    function start(proposer: Proposer, value: Value): void {
      proposed.add(value);
      network.trigger(proposer, { type: 'start', value });
    }

    /** Runs a ballot with a bare majority. In phase 2, it often reaches fewer acceptors, or none. */
    function runBallot(choose: Choices): void {
      const proposer = choose.pick(proposers);
      const value = choose.oneIn(2) ? `v${proposed.size + 1}` : choose.pick(scenario.values);
      const order = choose.shuffle(electorate.acceptors);
      const majority = Math.ceil(order.length / 2);
      network.partition(order.slice(choose.oneIn(4) ? order.length : majority));
      for (let attempt = 0; attempt < 2 && (attempt === 0 || proposer.state.phase === 'idle'); attempt++) {
        start(proposer, value);
        network.flush(choose, () => proposer.state.phase !== 'prepare');
      }
      network.partition(order.slice(choose.pick([majority, majority, 0, 1, 1, 2])));
      network.flush(choose);
    }

    playMoves(scenario.moves, [
      [12, runBallot],
      ...network.listFaults([...acceptors, ...proposers, ...learners]),
    ]);

    const isLearned = () => learners.every(({ state }) => state.learned !== null);
    network.partition([]);
    network.flush();
    // Each refusal raises the proposer above the promise of at least one more acceptor.
    for (let attempt = 0; attempt <= acceptors.length && !isLearned(); attempt++) {
      start(proposers[0] as Proposer, 'v1');
      network.flush();
    }
    if (!isLearned()) run.fail('eventually-chosen', 'all messages arrive, but a learner learns nothing');
  },
};
