/**
 * A replicated register (Attiya, Bar-Noy and Dolev, 1995): a write stores a new version on a majority of the replicas, and a
 * read returns the latest version that a majority knows. The example shows why a read may have to write: where the replicas
 * disagree, the next read may ask others and find an older version, unless this one first stores the latest on a majority.
 */
import { design, protocol } from 'synod';

type Message =
  | { type: 'read'; number: number }
  | { type: 'version'; version: number; number: number }
  | { type: 'write'; version: number }
  | { type: 'stored'; version: number };
const { actor, always, sometimes, system } = protocol<Message>();

const names = ['r1', 'r2', 'r3'];
const majority = 2;

const replicas = names.map((name) =>
  actor(name, {
    state: { version: 0 },
    receive: {
      read(self, { from, number }, send) {
        send(from, { type: 'version', version: self.version, number });
      },
      write(self, { from, version }, send) {
        self.version = Math.max(self.version, version);
        send(from, { type: 'stored', version });
      },
    },
  }),
);

const writer = actor('writer', {
  state: { version: 0 },
  steps: {
    write(self, send) {
      if (self.version === 1) return;
      self.version = 1;
      send(names, { type: 'write', version: 1 });
    },
  },
  receive: {
    // The writer writes only once, so it need not wait for a majority.
    stored() {},
  },
});

/** Reads twice. */
const reader = (writesBack: boolean) =>
  actor('reader', {
    state: {
      at: 'idle' as 'idle' | 'reading' | 'storing',
      /** By replica: the version that it has. */
      answers: {} as Record<string, number>,
      latest: 0,
      results: [] as number[],
    },
    steps: {
      read(self, send) {
        if (self.at !== 'idle' || self.results.length === 2) return;
        self.at = 'reading';
        send(names, { type: 'read', number: self.results.length });
      },
    },
    receive: {
      version(self, { from, version, number }, send) {
        if (self.at !== 'reading' || number !== self.results.length) return;
        self.answers[from] = version;
        const versions = Object.values(self.answers);
        if (versions.length < majority) return;
        self.answers = {};
        self.latest = Math.max(...versions);
        if (writesBack && versions.some((version) => version < self.latest)) {
          self.at = 'storing';
          send(names, { type: 'write', version: self.latest });
        } else {
          self.at = 'idle';
          self.results.push(self.latest);
        }
      },
      stored(self, { from, version }) {
        if (self.at !== 'storing' || version !== self.latest) return;
        self.answers[from] = version;
        if (Object.keys(self.answers).length < majority) return;
        self.at = 'idle';
        self.answers = {};
        self.results.push(version);
      },
    },
  });

const register = (writesBack: boolean) => {
  const client = reader(writesBack);
  return system('replicated register', {
    actors: [writer, client, ...replicas],
    properties: [
      always('no read returns an older version than the one before', [client], ({ results }) => {
        const [first = 0, second = first] = results;
        return first <= second;
      }),
      sometimes('a write between two reads', [client], ({ results }) => results.join() === '0,1'),
    ],
  });
};

export default design({
  parameters: { writesBack: true },
  system: ({ writesBack }) => register(writesBack),
  variants: {
    // A read returns the latest version without storing it.
    mutant: {
      parameters: { writesBack: false },
      violates: 'no read returns an older version than the one before',
    },
  },
});
