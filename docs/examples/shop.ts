/**
 * A system in which a program in Python plays an actor. Run it:
 *   npm run -s synod -- check docs/examples/shop.ts
 *
 * The program speaks the protocol of docs/wrappers.md, whose fields have these contents:
 *
 *   self   {"role":"actor","id":"customer"}
 *   event  An internal step, which must be an object, or {"type":"receive","message":...}.
 *   state  The state that the properties and `internal` read.
 *   send   Messages in your own format. A message without `to` goes to the sender of the received message.
 *
 * The property `well-behaved` and the options `--timeout` and `--max-deliveries` work as they do for Paxos roles.
 * `program` works in a `protocol` too. Its `command` runs in your current folder, and its optional fields `budgets`
 * and `isLost` keep the state space small.
 */
import type { Actor, Fact, System } from 'synod';
import { program } from 'synod';

interface Message {
  readonly from: string;
  readonly to: readonly string[];
  readonly type: 'pay' | 'receipt';
  readonly order: number;
}
type TimeOut = { readonly type: 'time-out' };

/** The state of the customer is the order to be paid next; that of the shop, the orders that are paid. */
type State = number | readonly number[];

const shop: Actor<State, Message, TimeOut> = {
  name: 'shop',
  role: 'shop',
  initial: [],
  transition: (state, event) => {
    if (event.type !== 'receive') return { rule: null, state, send: [] };
    const { order } = event.message;
    const paid = [...new Set([...(state as readonly number[]), order])].sort();
    return {
      rule: 'receipt',
      state: paid,
      send: [{ from: 'shop', to: ['customer'], type: 'receipt', order }],
    };
  },
};

const next: Fact<State, Message> = {
  name: 'next',
  of: ['customer'],
  view: ({ state }) => state,
  combine: ([order]) => order,
};
const paid: Fact<State, Message> = {
  name: 'paid',
  of: ['shop'],
  view: ({ state }) => state,
  combine: ([orders]) => orders,
};

const system: System<State, Message, TimeOut> = {
  name: 'shop',
  covers: ['2 orders, 1 crash of the customer', 'every order, delay, duplication and loss of messages'],
  actors: [
    program({
      name: 'customer',
      role: 'customer',
      command: 'python3 docs/examples/customer.py',
      internal: () => [{ type: 'time-out' }],
    }),
    shop,
  ],
  crashes: { budget: 1 },
  properties: [
    {
      name: 'paid-once-done',
      kind: 'requirement',
      statement: 'An order that the customer is done with is paid.',
      clauses: [
        {
          facts: [next, paid],
          check: (order, orders) => {
            const done = (order as number) - 1;
            return done > (orders as readonly number[]).length
              ? `the customer is done with order ${done}, which is not paid`
              : undefined;
          },
        },
      ],
    },
    {
      name: 'payable',
      kind: 'requirement',
      statement: 'From every reachable state one can be reached in which both orders are paid.',
      alwaysReachable: { facts: [paid], holds: (orders) => (orders as readonly number[]).length === 2 },
    },
  ],
  describe: ({ actor, event }) => {
    if (event.type !== 'receive') return `${actor}: ${event.type}`;
    return `${actor} receives the ${event.message.type === 'pay' ? 'payment' : 'receipt'} of order ${event.message.order}`;
  },
};

export default system;
