import { assertHolds, program, protocol } from 'synod';

const { actor, always, system } = protocol<{ type: 'pay' | 'receipt'; order: number }>();

// The program's state is the number of the next order to pay.
const customer = program({
  name: 'customer',
  role: 'customer',
  command: 'python3 customer.py',
  internal: (_next: number) => [{ type: 'time-out' }],
});
const shop = actor('shop', {
  state: { paid: 0 },
  receive: {
    pay(self, { from, order }, send) {
      self.paid = Math.max(self.paid, order);
      send(from, { type: 'receipt', order });
    },
  },
});
const skipsNoOrder = always('skips no order', [customer, shop], (next, { paid }) => next <= paid + 1);

const report = await assertHolds(system('shop', { actors: [customer, shop], properties: [skipsNoOrder] }));
console.log(report.verdict, report.distinctStates);
