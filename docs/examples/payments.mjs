import { design, protocol } from 'synod';

const { actor, always, choose, everyStep, leadsTo, sometimes, system } = protocol();

function payments({ amounts, retries, deduplicates, refunds }) {
  const client = actor('client', {
    state: { phase: 'idle', amount: 0 },
    steps: {
      pay(self, send) {
        if (self.phase !== 'idle') return;
        self.phase = 'waiting';
        self.amount = choose(amounts);
        send('bank', { type: 'charge', amount: self.amount });
      },
      retry(self, send) {
        if (retries && self.phase === 'waiting') send('bank', { type: 'charge', amount: self.amount });
      },
    },
    receive: {
      receipt(self) {
        self.phase = 'paid';
      },
    },
  });

  const bank = actor('bank', {
    state: { charged: 0 },
    receive: {
      charge(self, { from, amount }, send) {
        if (!deduplicates || self.charged === 0) self.charged += amount;
        else if (refunds) self.charged -= amount;
        send(from, { type: 'receipt' });
      },
    },
  });

  const isWaiting = ({ phase }) => phase === 'waiting';
  const isPaid = ({ phase }) => phase === 'paid';
  return system('payments', {
    actors: [client, bank],
    fairness: { weak: ['retry'], delivery: 'fair-loss' },
    properties: [
      always('charged at most once', [client, bank], (c, b) => b.charged <= c.amount),
      everyStep('no refunds', [bank], ([before], [after]) => after.charged >= before.charged),
      leadsTo('every payment ends', [client], isWaiting, isPaid),
      sometimes('the client has paid', [client], isPaid),
    ],
  });
}

export default design({
  parameters: { amounts: [5, 10], retries: true, deduplicates: true, refunds: false },
  system: payments,
  variants: {
    'no-deduplication': { parameters: { deduplicates: false }, violates: 'charged at most once' },
    'refunds-duplicates': { parameters: { refunds: true }, violates: 'no refunds' },
    'no-retries': { parameters: { retries: false }, violates: 'every payment ends' },
  },
});
