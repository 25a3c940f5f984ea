import { design, protocol } from 'synod';

const { actor, always, sometimes, system } = protocol<{ type: 'order' }>();

export default design({
  parameters: { deduplicates: true },
  system({ deduplicates }) {
    const customer = actor('customer', {
      state: { hasOrdered: false },
      steps: {
        order(self, send) {
          if (!self.hasOrdered) send('shop', { type: 'order' });
          self.hasOrdered = true;
        },
      },
    });
    const shop = actor('shop', {
      state: { parcels: 0 },
      receive: {
        order(self) {
          if (!deduplicates || self.parcels === 0) self.parcels += 1;
        },
      },
    });
    return system('orders', {
      actors: [customer, shop],
      properties: [
        always('ships at most once', [shop], ({ parcels }) => parcels <= 1),
        sometimes('ships', [shop], ({ parcels }) => parcels === 1),
      ],
    });
  },
  variants: { careless: { parameters: { deduplicates: false }, violates: 'ships at most once' } },
});
