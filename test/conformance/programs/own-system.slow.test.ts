/**
 * External programs as actors of a user-defined system: they match an equivalent function, and their failures
 * are findings.
 */

import { describe, expect, onTestFinished, test } from 'vitest';
import shop from '../../../docs/examples/shop.ts';
import { type CheckOptions, check, type Fact, type Report } from '../../../model-check/index.ts';
import { checkWithStartedRoles } from '../../../src/conformance/designs/check.ts';
import { ChildProgram } from '../../../src/conformance/programs/child.ts';
import { inferRule } from '../../../src/conformance/programs/infer-rule.ts';
import { program } from '../../../src/conformance/programs/program.ts';
import { ExternalRole } from '../../../src/conformance/programs/role.ts';
import { finishConformanceReport } from '../../../src/conformance/programs/stop-reason.ts';
import { InputError } from '../../../src/support/input-error.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { refused } from '../../cli/words.ts';
import { needsTool } from '../../needs.ts';
import { checkUserSystem } from '../parts.ts';
import { type Program, transportOf } from './in-process.ts';

const how = { timeout: 60, maxDeliveries: 4 };
const [customer, ...others] = shop.actors;

/** The customer of the example, in TypeScript. */
function step(order: number, event: object, isCareless: boolean) {
  const { type, message } = event as { type: string; message?: { order: number } };
  if (type === 'time-out' && order <= 2)
    return { state: order, send: [{ to: ['shop'], type: 'pay', order }] };
  if (message && (message.order === order || isCareless)) return { state: order + 1, send: [] };
  return { state: order, send: [] };
}

/** The shop with this customer, and the requirement that the customer eventually finishes. */
const shopOf = (actor: object): AnySystem => ({
  ...shop,
  properties: [
    ...shop.properties,
    {
      name: 'done',
      kind: 'requirement',
      statement: 'Both orders are paid in the end, if no step is postponed forever.',
      eventually: {
        facts: [{ name: 'next', of: ['customer'], view: ({ state }) => state, combine: ([next]) => next }],
        holds: (next) => next === 3,
        isDue: () => true,
      },
    },
  ],
  actors: [{ ...customer, ...actor } as (typeof shop.actors)[number], ...others],
});

const withFunction = (isCareless: boolean) =>
  shopOf({
    initial: 1,
    restart: (order: number) => order,
    transition: (order: number, event: never) => {
      const { state, send } = step(order, event, isCareless);
      // A liveness verdict names the rules that it assumes to be fair, and a program's rules are inferred.
      const rule = inferRule(send as never, state !== order);
      return { rule, state, send: send.map((message) => ({ ...message, from: 'customer' })) };
    },
  });

/** Checks the shop with a function that speaks the protocol. */
const checked = (program: Program, options: CheckOptions = {}, kind?: string): Promise<Report> =>
  checkFunction(program, shopOf({}), options, kind);

async function checkFunction(
  program: Program,
  system: AnySystem,
  options: CheckOptions = {},
  kind?: string,
): Promise<Report> {
  const role = new ExternalRole(
    'actor',
    [{ role: 'actor', id: 'customer' }],
    shop.actors.map(({ name }) => name),
    { ...how, command: 'a function' },
    transportOf(program, kind),
  );
  role.start();
  return finishConformanceReport(await checkWithStartedRoles([role], system, options));
}

const answering =
  (isCareless: boolean): Program =>
  (call) => {
    if (call.type === 'init' || call.type === 'reset') return { state: 1 };
    if (call.type === 'restart') return { state: call.state };
    return step(call.state as number, call.event, isCareless);
  };

const figures = ({ verdict, distinctStates, transitions, diameter, properties }: Report) => ({
  ...{ verdict, distinctStates, transitions, diameter },
  properties: properties.filter(({ name }) => name !== 'well-behaved'),
});

describe.each([
  ['right', false, 'holds'],
  ['careless', true, 'violated'],
])('a customer that is %s', (kind, isCareless, verdict) => {
  test('gives the same result in process and through the protocol', async () => {
    const expected = figures(await check(withFunction(isCareless)));
    expect(expected.verdict).toBe(verdict);
    expect(figures(await checked(answering(isCareless)))).toEqual(expected);
  });

  test('gives the same result in process and as a Python program', needsTool('python3'), async () => {
    const command = `python3 docs/examples/customer.py ${kind}`;
    const report = await checkUserSystem(shopOf({ command }), how, {});
    expect(figures(report)).toEqual(figures(await check(withFunction(isCareless))));
    expect(report.foreign).toMatchObject([{ actors: ['customer'], findings: [] }]);
    expect(report.counterexample?.length).toBe(isCareless ? 4 : undefined);
  });
});

const right = answering(false);
/** The correct customer, with its response to a timeout replaced. */
const onTimeOut =
  (answer: (order: number) => object): Program =>
  (call) =>
    call.type === 'step' && call.event.type === 'time-out' ? answer(call.state as number) : right(call);
const sending = (message: unknown) => onTimeOut((state) => ({ state, send: [message] }));
let answers = 0;

test.each<[string, Program, string, RegExp]>([
  ['what is no message', sending('pay'), 'malformed', /send\.0: "pay": expected an object/],
  ['to a stranger', sending({ to: 'bank' }), 'malformed', /to: "bank": expected actors among customer, shop/],
  ['to nobody', sending({ type: 'pay' }), 'malformed', /to: missing: expected the recipients/],
  [
    'as somebody else',
    sending({ from: 'shop', to: 'shop' }),
    'malformed',
    /from: "shop": expected "customer"/,
  ],
  [
    'something else each time',
    onTimeOut(() => ({ state: ++answers })),
    'differs',
    /responds with state \d+: expected \d+,/,
  ],
])('a program that sends %s is a finding', async (_, program, kind, text) => {
  const report = await checked(program);
  expect(report.foreign?.[0]?.findings).toMatchObject([{ kind, text: expect.stringMatching(text) }]);
  expect(report.counterexample).toMatchObject({ property: 'well-behaved', length: 1 });
  expect(report.verdict).toBe('violated');
  // Reachability cannot be judged after a failed call.
  const payable = report.properties.find(({ name }) => name === 'payable');
  expect(payable?.notApplicable).toMatch(/successors of a failed call/);
});

test.each([
  ['dies', 'process.exit(3)', 'death'],
  ['hangs', 'return', 'hang'],
  ['says what is no JSON', "return console.log('paid')", 'garbage'],
])('a program that %s is a finding', async (_, instead, kind) => {
  const source = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { id, type } = JSON.parse(line);
    if (type === 'step') ${instead};
    console.log(JSON.stringify({ id, ...(type === 'hello' ? { protocol: 1, kind: 'stateless' } : { state: 1 }) }));
  })`;
  const command = `'${process.execPath}' -e "${source.replaceAll('\n', ' ')}"`;
  const timeout = kind === 'hang' ? 2 : 60;
  const report = await checkUserSystem(shopOf({ command }), { ...how, timeout }, {});
  expect(report.foreign?.[0]?.findings[0]?.kind).toBe(kind);
  expect(report).toMatchObject({ verdict: 'violated', counterexample: { property: 'well-behaved' } });
});

test('the response timeout does not apply while a program starts', () => {
  const child = new ChildProgram('sleep 0.3; cat', 0.05);
  onTestFinished(() => child.stop());
  expect(child.exchange(['hello']).lines).toEqual([{ number: 1, text: 'hello' }]);
});

test('messages that resemble those of Paxos are not validated as Paxos messages', async () => {
  const report = await checked(
    onTimeOut((order) => ({
      state: order,
      send: order > 2 ? [] : [{ to: 'shop', type: 'promise', first: 1, accepted: 'all', order }],
    })),
  );
  expect(report.foreign?.[0]?.findings).toEqual([]);
  expect(report.distinctStates).toBe((await check(withFunction(false))).distinctStates);
});

test('a program that does not report its state gets a bounded number of calls', async () => {
  const keeping = (isCareless: boolean): Program => {
    let order = 1;
    return (call) => {
      if (call.type === 'reset') order = 1;
      if (call.type !== 'step') return {};
      const { state, send } = step(order, call.event, isCareless);
      order = state;
      return { send };
    };
  };
  const report = await checked(keeping(false), {}, 'stateful');
  expect(report).toMatchObject({ verdict: 'incomplete', stopped: expect.stringMatching(/^the bound of 4/) });
  expect(report.properties.filter(({ verdict }) => verdict === 'violated')).toEqual([]);
});

test('an interrupted check reports every property as incomplete', async () => {
  const report = await checked(right, { signal: AbortSignal.abort() });
  expect(report).toMatchObject({ verdict: 'incomplete', stopped: 'an interrupt' });
  expect(report.properties.every(({ verdict }) => verdict === 'incomplete')).toBe(true);
});

test('refuses a program that does not start, and unsupported options', async () => {
  await expect(checkUserSystem(shopOf({ command: 'exit 3' }), how, {})).rejects.toThrow(InputError);
  await expect(check(shop)).rejects.toThrow(/customer is an external program, .* use assertHolds/);
  await refused(
    ['check', 'docs/examples/shop.ts', '--symmetry', 'on'],
    ['--symmetry', 'cannot be combined with the program customer'],
  );
  await refused(
    ['check', 'docs/examples/two-phase-commit.ts', '--timeout', '1s'],
    ['--timeout', 'requires an actor that is an external program'],
  );
});

describe('budgets', () => {
  /** A customer who pays for one more order on each timeout. */
  const paying: Program = (call) => {
    if (call.type !== 'step') return { state: { orders: 0 } };
    const { orders } = call.state as { orders: number };
    if (call.event.type !== 'time-out') return { state: { orders } };
    return { state: { orders: orders + 1 }, send: [{ to: 'shop', type: 'pay', order: orders + 1 }] };
  };
  const state: Fact<{ orders: number; taken: Record<string, number> }, never> = {
    name: 'state',
    of: ['customer'],
    view: (local) => local.state,
    combine: ([only]) => only,
  };
  const limited = async (given: object, most: number) => {
    const system = {
      ...shopOf({ budgets: { 'time-out': 2 }, ...given }),
      properties: [
        {
          name: 'few',
          kind: 'requirement',
          statement: `The customer pays ${most} times at most.`,
          clauses: [
            {
              facts: [state],
              check: ({ taken: { 'time-out': times = 0 } }: { taken: Record<string, number> }) =>
                times > most ? `${times} times` : undefined,
            },
          ],
        },
      ],
    } as AnySystem;
    return await checkFunction(paying, system);
  };

  test('limit the steps of a program even across crashes that reset its state', async () => {
    const report = await limited({}, 2);
    expect(report.verdict).toBe('holds');
    expect(await limited({}, 1)).toMatchObject({ verdict: 'violated', counterexample: { length: 2 } });
  });

  test('must name each internal step', async () => {
    await expect(limited({ budgets: { timeout: 2 } }, 2)).rejects.toThrow(
      /budgets: \["timeout"\]: expected a budget for each type of internal step, including "time-out"/,
    );
    expect(() => program({ name: 'a', role: 'a', command: 'a', budgets: { 'time-out': -1 } })).toThrow(
      /a: budgets: time-out: -1: expected a whole number, at least 0/,
    );
  });

  test('messages that match isLost are never delivered', async () => {
    const all = await limited({}, 2);
    const none = await limited({ isLost: ({ type }: { type: string }) => type === 'pay' }, 2);
    // What remains are the time-outs before and after the crash.
    expect([none.verdict, none.transitions < all.transitions]).toEqual(['holds', true]);
    expect(none.properties).toEqual(all.properties);
  });
});
