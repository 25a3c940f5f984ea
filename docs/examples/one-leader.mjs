import { protocol } from 'synod';

const { actor, always, system } = protocol();

const names = ['s1', 's2', 's3'];
const servers = names.map((name) =>
  actor(name, {
    state: { votedFor: null, voters: new Set() },
    steps: {
      campaign(self, send) {
        if (self.votedFor === null) send(names, { type: 'request' });
      },
    },
    receive: {
      request(self, { from }, send) {
        self.votedFor ??= from;
        if (self.votedFor === from) send(from, { type: 'vote' });
      },
      vote(self, { from }) {
        self.voters.add(from);
      },
    },
    crash(self) {
      self.voters.clear();
    },
  }),
);

const isLeader = ({ voters }) => voters.size >= 2;
export default system('election', {
  actors: servers,
  crashes: 1,
  properties: [always('one leader', servers, (...states) => states.filter(isLeader).length <= 1)],
});
