/** Whatever a node has been through, its state and its replies are those of a plain fold of the commands. */

import { types } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { budget } from '../../../test/budget.ts';
import type { MachineRequest } from '../../src/node/embedded/runtime.ts';
import type { Machine } from '../../src/node/index.ts';
import { startCluster } from './simulated-cluster.ts';

interface Bank {
  account: { balance: number };
  bookings: number[];
  /** The size of the state decides how many commands a node repeats after a failure or a restart. */
  readonly padding: string;
}

/** A way to write `apply`. A command may throw at any call of `mayThrow`. */
type Style = (bank: Bank, amount: number, mayThrow: () => void) => Bank;

const inPlace: Style = (bank, amount, mayThrow) => {
  bank.bookings.push(amount);
  mayThrow();
  bank.account.balance += amount;
  return bank;
};

const styles: Record<string, Style> = {
  'changes its state in place': inPlace,
  'returns frozen states'(bank, amount, mayThrow) {
    const account = Object.freeze({ balance: bank.account.balance + amount });
    mayThrow();
    return Object.freeze({ ...bank, account, bookings: [...bank.bookings, amount] });
  },
  'changes a shallow copy': (bank, ...rest) => inPlace({ ...bank }, ...rest),
  'copies with v8': (bank, ...rest) => inPlace(deserialize(serialize(bank)), ...rest),
  'clones a part, and wraps its errors'(bank, ...rest) {
    try {
      bank.account = structuredClone(bank.account);
      return inPlace(bank, ...rest);
    } catch (cause) {
      throw new Error('cannot book', { cause });
    }
  },
  'refuses a proxy'(bank, ...rest) {
    if (types.isProxy(bank)) throw new TypeError('expected a plain object');
    return inPlace(bank, ...rest);
  },
  'holds a Set, which is not JSON'(bank, ...rest) {
    return inPlace(Object.assign(bank, { seen: new Set(bank.bookings) }), ...rest);
  },
};

const describeBank = ({ account, bookings }: Bank) => `${account.balance} after ${bookings}`;

function createMachine(style: Style, paddingChars: number): Machine<Bank> {
  return {
    initial: { account: { balance: 0 }, bookings: [], padding: 'x'.repeat(paddingChars) },
    apply(bank, command) {
      const { amount, throwsAt } = JSON.parse(command);
      let point = 0;
      const mayThrow = () => {
        if (point++ === throwsAt) throw new Error('refused');
      };
      mayThrow();
      const state = style(bank, amount, mayThrow);
      mayThrow();
      return { state, reply: describeBank(state) };
    },
    query: describeBank,
  };
}

function fold(machine: Machine<Bank>, commands: readonly string[]) {
  let state = machine.initial;
  const replies = commands.map((command) => {
    try {
      const result = machine.apply(structuredClone(state), command);
      state = result.state;
      return result.reply;
    } catch {
      return 'machine-failed';
    }
  });
  return { replies, states: Array(3).fill(describeBank(state)) };
}

const command = fc
  .record({ amount: fc.nat(99), throwsAt: fc.constantFrom(null, null, null, 0, 1, 2) })
  .map((fields) => JSON.stringify(fields));
/** A node that is down during a batch restarts afterwards, and needs a snapshot if the others have truncated. */
const step = fc.record({
  batch: fc.array(command, { minLength: 1, maxLength: 4 }),
  down: fc.constantFrom(null, 0, 1, 2),
  through: fc.nat(5),
});
const plans = fc.record({
  steps: fc.array(step, { minLength: 4, maxLength: 10 }),
  keptSlots: fc.constantFrom(1, 2, 5),
  paddingChars: fc.constantFrom(0, 1000, 20_000),
});
type Plan = typeof plans extends fc.Arbitrary<infer Value> ? Value : never;

async function replicate(machine: Machine<Bank>, { steps, keptSlots }: Plan) {
  const cluster = await startCluster({ machine, settings: { keptSlots }, onWarning() {} });
  const { hosts, settle, start } = cluster;
  const execute = (host: (typeof hosts)[number], kind: MachineRequest['kind'], texts: readonly string[]) =>
    new Promise<unknown[]>((resolve) => {
      const requests = texts.map((text) => ({ kind, text }));
      host.runtime?.execute(requests, (result) =>
        resolve('replies' in result ? [...result.replies] : [result]),
      );
    });

  const replies: unknown[] = [];
  for (const { batch, down, through } of steps) {
    const crashed = hosts[down ?? -1];
    crashed?.crash(0);
    const running = hosts.filter((host) => host !== crashed);
    const outcomes = await settle(execute(running[through % running.length]!, 'command', batch));
    replies.push(...outcomes.flat().map((reply) => Object(reply).reason ?? reply));
    if (crashed) await start(crashed);
  }
  const states = await settle(...hosts.map((host) => execute(host, 'query', [''])));
  return { outcome: { replies, states: states.flat() }, pieceCount: cluster.countPieces() };
}

test.each(Object.entries(styles))('every node equals the fold, with a machine that %s', async (_, style) => {
  let totalPieceCount = 0;
  const property = fc.property(plans, async (plan) => {
    const machine = createMachine(style, plan.paddingChars);
    const { outcome, pieceCount } = await replicate(machine, plan);
    const commands = plan.steps.flatMap(({ batch }) => batch);
    expect(outcome).toEqual(fold(machine, commands));
    totalPieceCount += pieceCount;
  });
  await fc.assert(property, { numRuns: budget({ ci: 8, night: 150 }) });
  expect(totalPieceCount).toBeGreaterThan(0);
});
