// The shop forgets in a crash that it has shipped, and ships again. The fix is `restart: (state) => state`.
import orders, { customer } from './low-level.mjs';

const shop = {
  name: 'shop',
  role: 'shop',
  initial: { hasShipped: false },
  transition(state, event) {
    if (event.type !== 'receive' || state.hasShipped) return { rule: null, state, send: [] };
    return { rule: 'ship', state: { hasShipped: true }, send: [] };
  },
  restart: () => ({ hasShipped: false }),
};

const courier = {
  name: 'courier',
  initial: 0,
  // What the observer notices in a step, or undefined if the step is of no interest.
  label: ({ rule }) => (rule === 'ship' ? 'parcel' : undefined),
  // Gets the old record and the label, and returns the new record.
  observe: (count) => count + 1,
};

const parcels = { name: 'parcels', of: ['courier'], view: ({ state }) => state, combine: ([count]) => count };

export default {
  ...orders,
  covers: ['one order', 'one crash of the shop'],
  actors: [customer, shop],
  observers: [courier],
  crashes: { budget: 1 },
  properties: [
    {
      name: 'ships-once',
      kind: 'requirement',
      statement: 'An order is shipped at most once.',
      clauses: [{ facts: [parcels], check: (count) => (count > 1 ? `${count} parcels` : undefined) }],
    },
  ],
};
