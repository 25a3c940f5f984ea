/**
 * Two-phase commit: a coordinator commits a transaction when all participants have prepared, and aborts it otherwise. The
 * example shows what a vote is worth: a participant that has not prepared may still abort on its own, so a majority of votes,
 * which is enough to elect a leader, is not enough to commit.
 */
import { design, protocol } from 'synod';

type Message = { type: 'prepared' } | { type: 'commit' } | { type: 'abort' };
const { actor, always, eventually, sometimes, system, view } = protocol<Message>();

const names = ['r1', 'r2', 'r3'];
const participants = names.map((name) =>
  actor(name, {
    state: { at: 'working' as 'working' | 'prepared' | 'committed' | 'aborted' },
    steps: {
      prepare(self, send) {
        if (self.at !== 'working') return;
        self.at = 'prepared';
        send('coordinator', { type: 'prepared' });
      },
      abort(self) {
        if (self.at === 'working') self.at = 'aborted';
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

const coordinator = (votesNeeded: number) =>
  actor('coordinator', {
    state: { outcome: null as 'commit' | 'abort' | null, prepared: {} as Record<string, true> },
    receive: {
      prepared(self, { from }) {
        if (self.outcome === null) self.prepared[from] = true;
      },
    },
    steps: {
      commit(self, send) {
        if (self.outcome !== null || Object.keys(self.prepared).length < votesNeeded) return;
        self.outcome = 'commit';
        send(names, { type: 'commit' });
      },
      abort(self, send) {
        if (self.outcome !== null) return;
        self.outcome = 'abort';
        send(names, { type: 'abort' });
      },
    },
  });

const twoPhaseCommit = (votesNeeded: number) =>
  system('two-phase commit', {
    actors: [coordinator(votesNeeded), ...participants],
    fairness: { weak: ['prepare', 'commit', 'abort'] },
    properties: [
      always(
        'all commit or none',
        states,
        (...all) => !(all.includes('committed') && all.includes('aborted')),
      ),
      eventually('all learn the outcome', states, (...all) =>
        all.every((state) => state === 'committed' || state === 'aborted'),
      ),
      sometimes('all have committed', states, (...all) => all.every((state) => state === 'committed')),
    ],
  });

export default design({
  parameters: { votesNeeded: names.length },
  system: ({ votesNeeded }) => twoPhaseCommit(votesNeeded),
  variants: {
    // The coordinator commits with the votes of a majority.
    mutant: { parameters: { votesNeeded: 2 }, violates: 'all commit or none' },
  },
});
