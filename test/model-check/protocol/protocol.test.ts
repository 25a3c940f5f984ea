import { expect, test } from 'vitest';
import { exploreByReference, protocol, type System } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';

type Message = { type: 'ping'; n: number } | { type: 'pong' };
const { actor, always, eventually, sometimes, system, view } = protocol<Message>();

/** What the engine finds, compared with the reference checker. */
async function states(of: System) {
  const { distinctStates, transitions, verdict } = await searchSystem(of);
  const reference = exploreByReference(of);
  // A violation ends the search.
  if (verdict === 'holds')
    expect([distinctStates, transitions]).toEqual([reference.distinctStates, reference.transitions]);
  return { distinctStates, verdict };
}

const pinger = actor('pinger', {
  state: { sent: 0, pongs: 0, old: 0 },
  steps: {
    ping(self, send) {
      if (self.sent === 2) return;
      self.sent += 1;
      send('ponger', { type: 'ping', n: self.sent });
    },
  },
  receive: {
    pong(self) {
      if (self.pongs < 2) self.pongs += 1;
    },
  },
  crash(self) {
    self.pongs = 0;
  },
});
const ponger = actor('ponger', {
  state: { last: 0, order: [] as number[] },
  receive: {
    ping(self, { n, from }, send) {
      if (self.order.length === 2) return;
      self.order.push(n);
      send(from, { type: 'pong' });
    },
  },
});
const order = view(ponger, (state) => state.order);
const inOrder = always('pings arrive in order', [order], (all) => all.every((n, at) => n === at + 1));

test('messages arrive in any order and repeatedly, and over ordered links in order and once', async () => {
  const parts = { actors: [pinger, ponger], properties: [inOrder] };
  expect((await states(system('set', parts) as never)).verdict).toBe('violated');
  expect((await states(system('links', { ...parts, links: 'ordered' }) as never)).verdict).toBe('holds');
});

test('a crash resets what is not on disk', async () => {
  const forgets = sometimes('pongs are lost', [pinger], ({ sent, pongs }) => sent === 2 && pongs === 0);
  const found = await searchSystem(
    system('crash', {
      actors: [pinger, ponger],
      properties: [forgets, always('x', [pinger], () => true)],
      crashes: 1,
    }),
  );
  expect(found.verdict).toBe('holds');
  expect(found.covers).toContain('crashes in one run: at most 1');
});

test('a property may read an actor in several ways', async () => {
  const sent = view(pinger, (state) => state.sent);
  const pongs = view(pinger, (state) => state.pongs);
  const few = always('few pongs', [sent, order, pongs], (s, o, p) => {
    expect([typeof s, Array.isArray(o), typeof p]).toEqual(['number', true, 'number']);
    return p <= s || `${p} pongs to ${s} pings`;
  });
  const { counterexample } = await searchSystem(
    system('views', { actors: [pinger, ponger], properties: [few] }),
  );
  expect(counterexample?.facts).toBe('2 pongs to 1 pings');
  expect(JSON.stringify(counterexample)).toContain(
    JSON.stringify('ponger receives ping from pinger: {"n":1}'),
  );
});

test('an "eventually" property holds if its goal is true from the start', async () => {
  const properties = [eventually('nothing is sent', [pinger], ({ sent }) => sent === 0)];
  expect((await searchSystem(system('start', { actors: [pinger, ponger], properties }))).verdict).toBe(
    'holds',
  );
});

test('a fair run delivers every message, but may postpone a step that is not declared fair', async () => {
  const checkWithFairSteps = (fair: readonly string[]) => {
    const properties = [eventually('a pong arrives', [pinger], ({ pongs }) => pongs > 0, fair)];
    return searchSystem(system('pong', { actors: [pinger, ponger], properties }));
  };
  expect(await checkWithFairSteps([])).toMatchObject({
    verdict: 'violated',
    counterexample: { length: 0, facts: expect.stringMatching(/Fairness does not force .*pinger: ping$/) },
  });
  expect((await checkWithFairSteps(['ping'])).verdict).toBe('holds');
});

test('actions on shared variables, and two initial states: Peterson’s mutual exclusion', async () => {
  const { action, actor: variable, always: invariant, system: make, view: read } = protocol();
  const peterson = (yields: boolean) => {
    const processes = ['p0', 'p1'].map((name) =>
      variable(name, { state: { phase: 'idle' as 'idle' | 'waiting' | 'critical' } }),
    );
    const turn = variable('turn', { state: { of: 0 }, initials: [{ of: 0 }, { of: 1 }] });
    const actions = processes.flatMap((mine, me) => {
      const other = processes[1 - me] as typeof mine;
      return [
        action(`p${me} tries`, [mine, turn], (self, at) => {
          if (self.phase !== 'idle') return;
          self.phase = 'waiting';
          if (yields) at.of = 1 - me;
        }),
        action(`p${me} enters`, [mine, other, turn], (self, theirs, at) => {
          if (self.phase === 'waiting' && (theirs.phase === 'idle' || at.of === me)) self.phase = 'critical';
        }),
        action(`p${me} leaves`, [mine], (self) => {
          if (self.phase === 'critical') self.phase = 'idle';
        }),
      ];
    });
    const phases = processes.map((each) => read(each, ({ phase }) => phase));
    const exclusion = invariant('one at a time', phases, (...all) => all.some((each) => each !== 'critical'));
    return make('Peterson', { actors: [...processes, turn], actions, properties: [exclusion] });
  };
  expect(await states(peterson(true) as never)).toEqual({ distinctStates: 10, verdict: 'holds' });
  expect((await searchSystem(peterson(false))).verdict).toBe('violated');
});
