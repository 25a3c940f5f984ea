/**
 * A lease with fencing tokens: a client that holds the lease reads a list from a storage, and writes it back with an entry of
 * its own. The lease may expire while its holder is paused, so each new lease has a higher token, and the storage refuses
 * tokens lower than the highest it has seen. The example shows that it must do so for reads, too, and not only for writes.
 */
import { design, protocol } from 'synod';

type Message =
  | { type: 'acquire' }
  | { type: 'lease'; token: number }
  | { type: 'read'; token: number }
  | { type: 'list'; list: string[] }
  | { type: 'write'; token: number; list: string[] }
  | { type: 'written' };
const { actor, always, sometimes, system } = protocol<Message>();

/** Any lease may have expired when the next client asks, whatever its holder believes. */
const lockService = actor('lock service', {
  state: { holders: [] as string[] },
  receive: {
    acquire(self, { from }, send) {
      if (self.holders.includes(from)) return;
      self.holders.push(from);
      send(from, { type: 'lease', token: self.holders.length });
    },
  },
});

const storage = (fencesReads: boolean) =>
  actor('storage', {
    state: { list: [] as string[], highest: 0 },
    receive: {
      read(self, { from, token }, send) {
        if (token < self.highest) return;
        if (fencesReads) self.highest = token;
        send(from, { type: 'list', list: self.list });
      },
      write(self, { from, token, list }, send) {
        if (token < self.highest) return;
        self.highest = token;
        self.list = list;
        send(from, { type: 'written' });
      },
    },
  });

const client = (name: string) =>
  actor(name, {
    state: { at: 'idle' as 'idle' | 'waiting' | 'reading' | 'writing' | 'done', token: 0 },
    steps: {
      acquire(self, send) {
        if (self.at !== 'idle') return;
        self.at = 'waiting';
        send('lock service', { type: 'acquire' });
      },
    },
    receive: {
      lease(self, { token }, send) {
        if (self.at !== 'waiting') return;
        self.at = 'reading';
        self.token = token;
        send('storage', { type: 'read', token });
      },
      list(self, { list }, send) {
        if (self.at !== 'reading') return;
        self.at = 'writing';
        send('storage', { type: 'write', token: self.token, list: [...list, name] });
      },
      written(self) {
        self.at = 'done';
      },
    },
  });
const [alice, bob] = [client('alice'), client('bob')];

const lease = (fencesReads: boolean) => {
  const store = storage(fencesReads);
  return system('lease with fencing tokens', {
    actors: [lockService, store, alice, bob],
    properties: [
      always(
        'no entry is lost',
        [store, alice, bob],
        ({ list }, a, b) =>
          (a.at !== 'done' || list.includes('alice')) && (b.at !== 'done' || list.includes('bob')),
      ),
      sometimes('both have written', [alice, bob], (a, b) => a.at === 'done' && b.at === 'done'),
    ],
  });
};

export default design({
  parameters: { fencesReads: true },
  system: ({ fencesReads }) => lease(fencesReads),
  variants: {
    // The storage checks the tokens of writes only.
    mutant: { parameters: { fencesReads: false }, violates: 'no entry is lost' },
  },
});
