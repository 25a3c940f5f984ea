/**
 * The lock server that `synod new` writes, with its bug fixed: a client accepts `granted` only while it is
 * waiting. The tutorial docs/first-bug.md explains the model and the fix.
 */
import { design, protocol } from 'synod';

const { actor, always, sometimes, system } = protocol();

const server = (ignoresHolder) =>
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

const client = (name) =>
  actor(name, {
    state: { phase: 'idle' },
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
        if (self.phase === 'waiting') self.phase = 'holding';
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
