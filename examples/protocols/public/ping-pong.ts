/**
 * Two players count up by exchanging pings and pongs. Nobody sends a message twice, so one lost message ends the game.
 *
 * This is a rewrite of the ping-pong model in the tests of Stateright, by Jonathan Nadal and contributors
 * (https://github.com/stateright/stateright), without its optional history. In Stateright, losing a message is a step
 * that changes the state. To get the same states, the network is an actor here. ping-pong-messages.ts has the same game
 * on the built-in network.
 */
import { design, protocol } from 'synod';

const { action, actor, always, choose, eventually, sometimes, system } = protocol();

export default design({
  parameters: { max: 5, isLossy: false, isDuplicating: false, isFair: true, mustExceedMax: false },

  system: ({ max, isLossy, isDuplicating, isFair, mustExceedMax }) => {
    const pinger = actor('pinger', { state: { count: 0 } });
    const ponger = actor('ponger', { state: { count: 0 } });
    // The numbers of the messages in transit. Each list is ascending, because the numbers are sent in that order.
    const network = actor('network', { state: { pings: [0], pongs: [] as number[] } });

    /** Returns whether the expected message is in transit, and if so delivers the message. */
    const receive = (messages: number[], expected: number) => {
      const index = messages.indexOf(expected);
      if (index !== -1 && !isDuplicating) messages.splice(index, 1);
      return index !== -1;
    };
    const deliveries = [
      action('deliver a ping', [ponger, network], (self, { pings, pongs }) => {
        if (self.count === max || !receive(pings, self.count)) return;
        pongs.push(self.count);
        self.count++;
      }),
      action('deliver a pong', [pinger, network], (self, { pings, pongs }) => {
        if (!receive(pongs, self.count)) return;
        self.count++;
        pings.push(self.count);
      }),
    ];
    const createLoss = () =>
      action('lose a message', [network], (self) => {
        const messages = self[choose(['pings', 'pongs'] as const)];
        messages.splice(messages.indexOf(choose(messages)), 1);
      });
    const actions = isLossy ? [...deliveries, createLoss()] : deliveries;

    const players = [pinger, ponger] as const;
    const reaches = (count: number) => (a: { count: number }, b: { count: number }) =>
      a.count === count || b.count === count;

    return system('ping-pong', {
      actors: [pinger, ponger, network],
      actions,
      // Stateright assumes that a run goes on as long as any step is possible.
      fairness: { weak: isFair ? [actions.map(({ name }) => name)] : [] },
      properties: [
        always('the counts differ by at most 1', players, (a, b) => Math.abs(a.count - b.count) <= 1),
        sometimes('the maximum can be reached', players, reaches(max)),
        eventually('the maximum is reached', players, reaches(max)),
        ...(mustExceedMax ? [eventually('the maximum is exceeded', players, reaches(max + 1))] : []),
      ],
    });
  },

  variants: {
    duplicating: { parameters: { isDuplicating: true } },
    lossy: { parameters: { isLossy: true, isDuplicating: true }, violates: 'the maximum is reached' },
    unfair: { parameters: { isFair: false }, violates: 'the maximum is reached' },
    'beyond-max': { parameters: { mustExceedMax: true }, violates: 'the maximum is exceeded' },
  },
});
