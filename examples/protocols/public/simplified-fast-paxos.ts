/**
 * Fast Paxos with one coordinator. In a fast ballot, each replica votes for a value of its own choice, and three equal
 * votes decide. If the votes collide, the coordinator picks a value and proposes it in a classic ballot. It must pick
 * the value that most of its quorum has voted for, because that value may already be decided.
 *
 * The behaviour is that of SimplifiedFastPaxos, by Lim Ngian Xin Terry and Gaurav Gandhi
 * (https://github.com/tlaplus/Examples/tree/master/specifications/SimplifiedFastPaxos).
 */
import { design, protocol } from 'synod';

/** The votes of each ballot have a type of their own, so that `gather` combines only the votes of one ballot. */
type Vote = { type: `vote${number}`; value: string };
type Message = Vote | { type: 'open'; ballot: number } | { type: 'accept'; ballot: number; value: string };
const { actor, choose, everyStep, sometimes, subsets, system } = protocol<Message>();

const names = ['r1', 'r2', 'r3', 'r4'];
const quorumSize = 3;

export default design({
  parameters: { values: ['x', 'y', 'z'], fastBallots: [1, 3], classicBallots: [2, 4], followsMajority: true },

  system: ({ values, fastBallots, classicBallots, followsMajority }) => {
    const replicas = names.map((name) =>
      actor(name, {
        state: { ballot: 0, value: null as string | null },
        receive: {
          open(self, { ballot }, send) {
            if (ballot <= self.ballot) return;
            self.ballot = ballot;
            self.value ??= choose(values);
            send(['coordinator', 'learner'], { type: `vote${ballot}`, value: self.value });
          },
          accept(self, { ballot, value }, send) {
            if (ballot < self.ballot) return;
            self.ballot = ballot;
            self.value = value;
            send('learner', { type: `vote${ballot}`, value });
          },
        },
      }),
    );

    type Coordinator = { value: string | null; usedBallots: number[] };
    const resolveCollision = (fastBallot: number) => ({
      from: subsets(names, quorumSize),
      handle(self: Coordinator, votes: readonly Vote[], send: (to: string[], message: Message) => void) {
        const voted = votes.map(({ value }) => value);
        if (voted.length < quorumSize || new Set(voted).size === 1) return;
        const majority = voted.find((value, index) => voted.indexOf(value) !== index);
        const value = followsMajority && majority ? majority : choose(voted);
        if (self.value !== null && self.value !== value) return;
        const ballot = choose(
          classicBallots.filter((later) => later > fastBallot && !self.usedBallots.includes(later)),
        );
        self.value = value;
        self.usedBallots = [...self.usedBallots, ballot].sort();
        send(names, { type: 'accept', ballot, value });
      },
    });
    const coordinator = actor('coordinator', {
      state: { value: null, usedBallots: [] } as Coordinator,
      steps: {
        open: (_, send) => send(names, { type: 'open', ballot: choose(fastBallots) }),
      },
      gather: Object.fromEntries(fastBallots.map((ballot) => [`vote${ballot}`, resolveCollision(ballot)])),
    });

    type Learner = { decision: string | null };
    const decide = {
      from: subsets(names, quorumSize),
      handle(self: Learner, votes: readonly Vote[]) {
        const [first] = votes;
        if (votes.length === quorumSize && votes.every(({ value }) => value === first?.value))
          self.decision = first?.value ?? null;
      },
    };
    const learner = actor('learner', {
      state: { decision: null } as Learner,
      gather: Object.fromEntries(
        [...fastBallots, ...classicBallots].map((ballot) => [`vote${ballot}`, decide]),
      ),
    });

    return system('simplified Fast Paxos', {
      actors: [coordinator, ...replicas, learner],
      interchangeable: names,
      properties: [
        everyStep('a decision stays', [learner], ([before]) => before.decision === null),
        sometimes(
          'a collision is resolved',
          [coordinator, learner],
          ({ value }, { decision }) => value !== null && decision !== null,
        ),
      ],
    });
  },

  variants: {
    'ignores-majority': { parameters: { followsMajority: false }, violates: 'a decision stays' },
  },
});
