/**
 * A lock server with two clients. It has a bug that lets both clients hold the lock, and `synod check` shows the
 * shortest run that does so. A message may arrive late, twice, or never.
 */
import { design, protocol } from 'synod';

type Message = { type: 'acquire' } | { type: 'granted' } | { type: 'release' };
const { actor, always, sometimes, system } = protocol<Message>();

const server = (ignoresHolder: boolean) =>
  actor('server', {
    state: { holder: '' },
    receive: {
      acquire(self, { from }, send) {
        if (self.holder !== '' && !ignoresHolder) return;
        self.holder = from;
        send(from, { type: 'granted' });
      },
      release(self, { from }) {
        if (self.holder === from) self.holder = '';
      },
    },
  });

const client = (name: string) =>
  actor(name, {
    state: { phase: 'idle' as 'idle' | 'waiting' | 'holding' | 'done' },
    steps: {
      acquire(self, send) {
        if (self.phase !== 'idle') return;
        self.phase = 'waiting';
        send('server', { type: 'acquire' });
      },
      release(self, send) {
        if (self.phase !== 'holding') return;
        self.phase = 'done';
        send('server', { type: 'release' });
      },
    },
    receive: {
      granted(self) {
        self.phase = 'holding';
      },
    },
  });
const [alice, bob] = [client('alice'), client('bob')];

const properties = [
  always('one client at a time', [alice, bob], (a, b) => a.phase !== 'holding' || b.phase !== 'holding'),
  sometimes('both have had the lock', [alice, bob], (a, b) => a.phase === 'done' && b.phase === 'done'),
];

export default design({
  parameters: { ignoresHolder: false },
  system: ({ ignoresHolder }) => system('lock', { actors: [server(ignoresHolder), alice, bob], properties }),
  // A variant with a deliberate bug shows that a property can fail. `synod check --variants` checks it too.
  variants: {
    'ignores-holder': { parameters: { ignoresHolder: true }, violates: 'one client at a time' },
  },
});
