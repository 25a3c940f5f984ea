/**
 * Lamport's mutual exclusion (Time, Clocks, and the Ordering of Events, 1978): a process enters the critical section when its
 * request is the oldest and all others have acknowledged it. The example shows what an acknowledgement proves: its sender has no
 * older request on the way, but only if messages arrive in order.
 */
import { design, protocol } from 'synod';

type Message = { type: 'request'; clock: number } | { type: 'acknowledgement' } | { type: 'release' };
const { actor, always, sometimes, system, view } = protocol<Message>();

const names = ['p1', 'p2', 'p3'];
/** Bounds the state space: a process does not receive a request that would advance its clock further. */
const LAST_CLOCK = 6;

const processes = names.map((name) => {
  const others = names.filter((other) => other !== name);
  return actor(name, {
    state: {
      clock: 1,
      /** By process: the clock of its request. */
      requests: {} as Record<string, number>,
      acknowledged: {} as Record<string, true>,
      isInside: false,
    },
    steps: {
      request(self, send) {
        if (self.requests[name] !== undefined) return;
        self.requests[name] = self.clock;
        send(others, { type: 'request', clock: self.clock });
      },
      enter(self) {
        const own = self.requests[name];
        if (own === undefined || Object.keys(self.acknowledged).length < others.length) return;
        self.isInside = others.every((other) => {
          const clock = self.requests[other] ?? Number.POSITIVE_INFINITY;
          return own < clock || (own === clock && name < other);
        });
      },
      exit(self, send) {
        if (!self.isInside) return;
        self.isInside = false;
        self.acknowledged = {};
        delete self.requests[name];
        send(others, { type: 'release' });
      },
    },
    accepts: ({ clock }, message) =>
      message.type !== 'request' || Math.max(clock, message.clock) < LAST_CLOCK,
    receive: {
      request(self, { from, clock }, send) {
        self.clock = Math.max(self.clock, clock) + 1;
        self.requests[from] = clock;
        send(from, { type: 'acknowledgement' });
      },
      acknowledgement(self, { from }) {
        self.acknowledged[from] = true;
      },
      release(self, { from }) {
        delete self.requests[from];
      },
    },
  });
});

const inside = processes.map((each) => view(each, ({ isInside }) => isInside));
const parts = {
  actors: processes,
  properties: [
    always('one at a time', inside, (...all) => all.filter(Boolean).length <= 1),
    sometimes('the last process is inside', inside, (_, __, last) => last === true),
  ],
};

export default design({
  parameters: { isOrdered: true },
  system: ({ isOrdered }) => system('Lamport mutex', { ...parts, links: { ordered: isOrdered } }),
  variants: {
    // Messages may overtake one another.
    mutant: { parameters: { isOrdered: false }, violates: 'one at a time' },
  },
});
