/** Tests of "eventually" properties that are declared in a system. */
import { expect, test } from 'vitest';
import { check, type Report, SystemError, simulate } from '../../model-check/index.ts';
import { paxos, paxosRoles } from '../../spec/index.ts';
import { replayCounterexample } from '../../src/runs/confirm.ts';
import type { AnySystem, IsDue } from './untyped.ts';

const place = (path: readonly PropertyKey[]) => path.join('.');
const bounds = { acceptors: 1, learners: 1, ballots: [2, 1], nacks: true, distinguishedProposer: true };
const rowOf = ({ properties }: Report, name = 'eventually-chosen') =>
  properties.find((row) => row.name === name)!;

/** Two lamps, of which the first can be switched on and off; both are switched on when the first notifies the second. */
const lamps = (isDue?: IsDue, tells = true): AnySystem => ({
  name: 'lamps',
  covers: ['two lamps'],
  actors: [
    {
      ...{ name: 'a', role: 'lamp', initial: { on: false } },
      internal: () => [{ type: 'switch' }],
      transition: ({ on }, { type }) =>
        type === 'switch'
          ? { rule: 'switch', state: { on: !on }, send: tells && !on ? [{ from: 'a', to: ['b'] }] : [] }
          : { rule: null, state: { on }, send: [] },
    },
    {
      ...{ name: 'b', role: 'lamp', initial: { on: false } },
      transition: (state, { type }) =>
        type === 'receive'
          ? { rule: 'follow', state: { on: true }, send: [] }
          : { rule: null, state, send: [] },
    },
  ],
  properties: [
    {
      name: 'second-lamp-on',
      kind: 'requirement',
      statement: 'The second lamp goes on.',
      eventually: {
        facts: [{ name: 'b', of: ['b'], view: ({ state }) => state.on, combine: ([on]) => on }],
        holds: (on: boolean) => on,
        ...(isDue ? { isDue } : {}),
      },
    },
  ],
});

test('an "eventually" property is reported like any other and can be checked alone', async () => {
  const report = await check(paxos(bounds));
  expect(report).toMatchObject({ verdict: 'holds', stopped: null });
  expect(rowOf(report)).toMatchObject({ verdict: 'holds', kind: 'requirement' });
  const alone = await check(paxos(bounds), { properties: ['eventually-chosen'] });
  expect(alone.properties.map(({ name, verdict }) => [name, verdict])).toEqual([
    ['eventually-chosen', 'holds'],
  ]);
});

test('an "eventually" property is undecided with too small bounds, after another violation, or at a limit', async () => {
  for (const small of [{ ballots: 2 }, { nacks: false }, { crashes: 1 }])
    expect(rowOf(await check(paxos({ ...bounds, ...small }))).notApplicable).toMatch(/^needs /);
  const forgets: typeof paxosRoles.acceptor = {
    ...paxosRoles.acceptor,
    rules: {
      ...paxosRoles.acceptor.rules,
      '2b': (_, state, { message }) =>
        message.type === 'accept'
          ? {
              state,
              send: [
                { type: 'accepted', from: 'a1', to: ['l1'], ballot: message.ballot, value: message.value },
              ],
            }
          : undefined,
    },
  };
  const wrong = await check(paxos(bounds, { ...paxosRoles, acceptor: forgets }));
  expect([wrong.verdict, rowOf(wrong).verdict]).toEqual(['violated', 'incomplete']);
  const cut = await check(paxos({ ...bounds, acceptors: 2 }), { maxStates: 50 });
  expect([cut.verdict, rowOf(cut).verdict]).toEqual(['incomplete', 'incomplete']);
});

test('a proposer that ignores a refusal violates eventually-chosen, and the counterexample replays', async () => {
  const { preempted: _, ...rules } = paxosRoles.proposer.rules;
  const system = paxos(bounds, { ...paxosRoles, proposer: { ...paxosRoles.proposer, rules } });
  const report = await check(system, { properties: ['eventually-chosen'] });
  expect(report).toMatchObject({ verdict: 'violated', counterexample: { repeated: 0 } });
  const counterexample = report.counterexample!;
  expect(rowOf(report).length).toBe(counterexample.length);
  expect(replayCounterexample(system, counterexample, place)).toEqual(counterexample);
  const { steps } = counterexample;
  const shorter = { ...counterexample, length: steps.length - 1, steps: steps.slice(0, -1) };
  expect(() => replayCounterexample(system, shorter, place)).toThrow(/is not violated/);
});

test('a cycle that never reaches the goal violates an "eventually" property', async () => {
  expect(await check(lamps(({ event }) => event.type !== 'crash'))).toMatchObject({ verdict: 'holds' });
  const system = lamps(({ event }) => event.type === 'switch', false);
  const { counterexample, verdict } = await check(system);
  expect(verdict).toBe('violated');
  expect(counterexample).toMatchObject({
    length: 2,
    repeated: 2,
    facts: expect.stringMatching(/last 2 steps repeat forever/),
  });
  expect(replayCounterexample(system, counterexample!, place)).toEqual(counterexample);
  expect(() => replayCounterexample(system, { ...counterexample!, repeated: 1 }, place)).toThrow(
    /is not violated/,
  );
});

test('a replay does not confirm a run that reaches the goal before its cycle', async () => {
  const { counterexample } = await check(lamps(({ event }) => event.type === 'switch', false));
  // The first lamp goes on and off again. No step is due, so the run may end there.
  const onAndOff = { ...counterexample!, repeated: 0 };
  const system = lamps(undefined, false);
  expect(replayCounterexample(system, onAndOff, place)).toMatchObject({ length: 2, repeated: 0 });

  const property = system.properties[0]!;
  const facts = [{ ...property.eventually!.facts[0]!, of: ['a'] }];
  const firstLampOn = { ...property, eventually: { ...property.eventually!, facts } };
  expect(() => replayCounterexample({ ...system, properties: [firstLampOn] }, onAndOff, place)).toThrow(
    /is not violated/,
  );
});

test('a replay does not confirm a cycle that is longer than the run', async () => {
  const system = lamps(({ event }) => event.type === 'switch', false);
  const { counterexample } = await check(system);
  expect(() => replayCounterexample(system, { ...counterexample!, repeated: 3 }, place)).toThrow(
    /is not violated/,
  );
});

test('the counterexample names the steps that may be postponed forever or have no effect', async () => {
  const { counterexample } = await check(lamps());
  expect(counterexample?.facts).toBe(
    'the goal has not been reached, and the run may end here, because fairness requires no further step. Fairness does not force these steps: lamp a: switch on {"type":"switch"}',
  );
  const system = lamps(({ event }) => event.type !== 'crash');
  const [a, b] = system.actors;
  const deaf = { ...b!, transition: (state: unknown) => ({ rule: null, state, send: [] }) };
  const observers = [
    { name: 'steps', initial: 0, label: () => 1, observe: (count: number) => (count + 1) % 3 },
  ];
  const wrong = { ...system, actors: [a!, deaf], observers };
  const report = await check(wrong);
  expect(report.counterexample?.facts).toMatch(
    /the last 2 steps repeat forever\. Enabled but without effect: lamp b: no rule on \{"message":[^;]*\}$/,
  );
  expect(replayCounterexample(wrong, report.counterexample!, place)).toEqual(report.counterexample);
});

test('an "eventually" property is not decided by random walks, and is rejected without facts', async () => {
  const walked = await simulate(lamps(), { walks: 5, steps: 10 });
  expect(walked.properties).toMatchObject([{ name: 'second-lamp-on' }]);
  expect(walked.verdict).not.toBe('holds');
  const property = lamps().properties[0]!;
  const empty = { ...property, eventually: { facts: [], holds: () => true } };
  await expect(check({ ...lamps(), properties: [empty] })).rejects.toThrow(SystemError);
});
