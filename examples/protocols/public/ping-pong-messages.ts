/**
 * The game of ping-pong.ts on the built-in network, where a lost message is one that is never delivered. The game
 * reaches its end if the network is reliable, or if it loses only some messages and the players repeat theirs.
 *
 * The game is from the tests of Stateright, by Jonathan Nadal and contributors
 * (https://github.com/stateright/stateright). The retries are an addition.
 */
import { design, protocol } from 'synod';

type Message = { type: 'ping'; count: number } | { type: 'pong'; count: number };
const { actor, always, eventually, system } = protocol<Message>();

export default design({
  parameters: { max: 5, delivery: 'reliable' as 'reliable' | 'fair-loss' | 'lossy', retries: false },

  system: ({ max, delivery, retries }) => {
    const pinger = actor('pinger', {
      state: { count: 0, hasServed: false },
      steps: {
        ping(self, send) {
          if (self.hasServed && !retries) return;
          self.hasServed = true;
          send('ponger', { type: 'ping', count: self.count });
        },
      },
      receive: {
        pong(self, { count }, send) {
          if (count !== self.count) return;
          self.count++;
          send('ponger', { type: 'ping', count: self.count });
        },
      },
    });

    const ponger = actor('ponger', {
      state: { count: 0 },
      receive: {
        ping(self, { count }, send) {
          const isNew = count === self.count && count < max;
          if (isNew) self.count++;
          if (isNew || (retries && count === self.count - 1)) send('pinger', { type: 'pong', count });
        },
      },
    });

    return system('ping-pong with messages', {
      actors: [pinger, ponger],
      fairness: { weak: ['ping'], delivery },
      properties: [
        always(
          'the counts differ by at most 1',
          [pinger, ponger],
          (a, b) => Math.abs(a.count - b.count) <= 1,
        ),
        eventually('the maximum is reached', [pinger, ponger], (a, b) => a.count === max || b.count === max),
      ],
    });
  },

  variants: {
    lossy: { parameters: { delivery: 'lossy' }, violates: 'the maximum is reached' },
    'fair-loss': { parameters: { delivery: 'fair-loss' }, violates: 'the maximum is reached' },
    'fair-loss-with-retries': { parameters: { delivery: 'fair-loss', retries: true } },
  },
});
