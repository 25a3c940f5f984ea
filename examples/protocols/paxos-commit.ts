/**
 * Paxos Commit (Gray and Lamport, 2006): two-phase commit that does not block when the coordinator fails. Each participant's vote is
 * an instance of Paxos, stored by a majority of the acceptors, and a backup can end an instance in which nothing happens by an
 * abort. The example shows why the backup must first ask a majority: it has to repeat a vote that may already count.
 */
import { design, protocol } from 'synod';

type Vote = 'prepared' | 'aborted';
type Message =
  | { type: 'ask'; participant: string }
  | { type: 'promise'; accepted: Vote | null }
  | { type: 'propose'; participant: string; ballot: number; vote: Vote }
  | { type: 'accepted'; participant: string; ballot: number; vote: Vote }
  | { type: 'commit' }
  | { type: 'abort' };
const { actor, always, sometimes, system, view } = protocol<Message>();

const names = ['r1', 'r2'];
const acceptorNames = ['a1', 'a2', 'a3'];
const majority = 2;
const majorities = [
  ['a1', 'a2'],
  ['a1', 'a3'],
  ['a2', 'a3'],
];

/** Ballot 0 belongs to the participant itself, which needs no promises. */
const participants = names.map((name) =>
  actor(name, {
    state: { at: 'working' as 'working' | 'prepared' | 'committed' | 'aborted' },
    steps: {
      prepare(self, send) {
        if (self.at !== 'working') return;
        self.at = 'prepared';
        send(acceptorNames, { type: 'propose', participant: name, ballot: 0, vote: 'prepared' });
      },
      abort(self, send) {
        if (self.at !== 'working') return;
        self.at = 'aborted';
        send(acceptorNames, { type: 'propose', participant: name, ballot: 0, vote: 'aborted' });
      },
    },
    receive: {
      commit(self) {
        self.at = 'committed';
      },
      abort(self) {
        self.at = 'aborted';
      },
    },
  }),
);

const states = participants.map((each) => view(each, ({ at }) => at));

const acceptors = acceptorNames.map((name) =>
  actor(name, {
    /** By participant. */
    state: Object.fromEntries(names.map((each) => [each, { promised: 0, accepted: null as Vote | null }])),
    receive: {
      ask(self, { from, participant }, send) {
        const instance = self[participant];
        if (!instance || instance.promised === 1) return;
        instance.promised = 1;
        send(from, { type: 'promise', accepted: instance.accepted });
      },
      propose(self, { participant, ballot, vote }, send) {
        const instance = self[participant];
        if (!instance || ballot < instance.promised) return;
        self[participant] = { promised: ballot, accepted: vote };
        send('coordinator', { type: 'accepted', participant, ballot, vote });
      },
    },
  }),
);

/** Ballot 1 of a participant's instance belongs to its backup. */
const backup = (participant: string, repeatsVote: boolean) =>
  actor(`backup of ${participant}`, {
    state: { hasProposed: false },
    steps: {
      ask: (_, send) => send(acceptorNames, { type: 'ask', participant }),
    },
    gather: {
      promise: {
        from: majorities,
        handle(self, promises, send) {
          if (self.hasProposed || promises.length < majority) return;
          self.hasProposed = true;
          const accepted = promises.find((promise) => promise.accepted !== null)?.accepted;
          const vote = repeatsVote && accepted ? accepted : 'aborted';
          send(acceptorNames, { type: 'propose', participant, ballot: 1, vote });
        },
      },
    },
  });

const coordinator = actor('coordinator', {
  state: {},
  gather: {
    accepted: {
      from: [acceptorNames],
      handle(_, messages, send) {
        const isChosen = (participant: string, vote: Vote) =>
          [0, 1].some((ballot) => {
            const isSuch = (each: (typeof messages)[0]) =>
              each.participant === participant && each.ballot === ballot && each.vote === vote;
            return messages.filter(isSuch).length >= majority;
          });
        if (names.every((name) => isChosen(name, 'prepared'))) send(names, { type: 'commit' });
        if (names.some((name) => isChosen(name, 'aborted'))) send(names, { type: 'abort' });
      },
    },
  },
});

const paxosCommit = (repeatsVote: boolean) =>
  system('Paxos Commit', {
    actors: [coordinator, ...names.map((name) => backup(name, repeatsVote)), ...acceptors, ...participants],
    properties: [
      always(
        'all commit or none',
        states,
        (...all) => !(all.includes('committed') && all.includes('aborted')),
      ),
      sometimes('all have committed', states, (...all) => all.every((state) => state === 'committed')),
    ],
  });

export default design({
  parameters: { repeatsVote: true },
  system: ({ repeatsVote }) => paxosCommit(repeatsVote),
  variants: {
    // A backup always proposes to abort.
    mutant: { parameters: { repeatsVote: false }, violates: 'all commit or none' },
  },
});
