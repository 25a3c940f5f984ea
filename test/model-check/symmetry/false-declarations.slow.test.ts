/** Random designs whose declared symmetry is sometimes false. A reduction must refuse them, or agree with the full search. */

import { afterEach, beforeAll, expect, test, vi } from 'vitest';
import type { Report, Send } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { SymmetricOffers } from '../../../model-check/symmetry/symmetric-offers.ts';
import { SymmetricSteps } from '../../../model-check/symmetry/symmetric-steps.ts';
import { Tabulation } from '../../../model-check/tables/tabulation.ts';
import { budget } from '../../budget.ts';
import { createPicker, expectReplay, range } from '../protocol/helpers.ts';
import {
  type Any,
  type AnySystem,
  type Holds,
  type Options,
  prototypeOf,
  untypedProtocol,
} from '../untyped.ts';

const NAMES = ['s1', 's2'];
const PLACES = [
  'nowhere',
  'initial state',
  'state',
  'send',
  'action',
  'list of actions',
  'send of an action',
  'crash',
  'property',
  'constraint',
];
const SEEDS = budget({ ci: 60, night: 1800 });

/** An admin appoints a server, which passes a note on. The server `odd` differs from the other server in `place`. */
function randomDesign(seed: number) {
  const pick = createPicker(seed);
  const place = PLACES[seed % PLACES.length];
  const odd = pick(NAMES);
  const isOdd = (name: string, at: string) => at === place && name === odd;
  const otherOf = (name: string) => NAMES.find((candidate) => candidate !== name)!;
  const { action, actor, always, choose, constraint, system } = untypedProtocol();
  const passesByAction = place === 'send of an action' || (place !== 'send' && pick([true, false]));
  const pass = (name: string, self: Any, send: Send<Any>, at: string) => {
    if (self.mode !== 1 || self.hasPassed) return;
    self.hasPassed = true;
    send(isOdd(name, at) ? name : otherOf(name), { type: 'note' });
  };

  const admin = actor('admin', {
    state: { isDone: false },
    steps: {
      appoint(self, send) {
        if (self.isDone) return;
        self.isDone = true;
        send(choose(NAMES), { type: 'lead' });
      },
    },
  });
  const servers = NAMES.map((name) =>
    actor(name, {
      state: { mode: 0, hasPassed: false, isMarked: isOdd(name, 'initial state') },
      receive: {
        lead(self, _, send) {
          if (self.mode === 0) self.mode = 1;
          if (isOdd(name, 'state')) self.isMarked = true;
          if (!passesByAction) pass(name, self, send, 'send');
        },
        note(self) {
          self.isMarked = true;
        },
      },
      crash(self) {
        if (self.mode === 1) self.isMarked ||= choose(isOdd(name, 'crash') ? [false, true] : [false]);
      },
    }),
  );
  const actions = servers.flatMap((server) => {
    const { name } = server;
    const other = servers.find((candidate) => candidate !== server)!;
    const retire = action(pick(['retire', `${name} retires`]), [server, other], (self) => {
      if (self.mode === 1 && isOdd(name, 'action')) self.isMarked = true;
      else if (self.mode === 1 && self.hasPassed) self.mode = 2;
    });
    const passOn = action('pass', [server, other], (self, _, send: Send<Any>) =>
      pass(name, self, send, 'send of an action'),
    );
    const extra = () => action('extra', [server], (self) => (self.isMarked ||= self.mode === 1));
    return [
      retire,
      ...(passesByAction ? [passOn] : []),
      ...(isOdd(name, 'list of actions') ? [extra()] : []),
    ];
  });
  const forAll =
    (holds: (state: Any, name: string) => boolean): Holds =>
    (...states) =>
      states.every((state, index) => holds(state, NAMES[index]!));
  const isSafe = (state: Any, name: string) =>
    !(state.mode === 1 && (state.isMarked || isOdd(name, 'property')));
  // Only one server passes the constraint, and that server violates the property.
  const isFalseInConstraint = place === 'constraint';
  return system(`${place} ${seed}`, {
    actors: pick([
      [admin, ...servers],
      [...servers, admin],
    ]),
    actions,
    ...pick<Options>([{}, {}, {}, { links: 'unordered' }]),
    crashes: place === 'crash' ? 1 : pick([0, 1]),
    interchangeable: NAMES,
    constraints: isFalseInConstraint
      ? [
          constraint(
            'odd leads',
            servers,
            forAll(({ mode }, name) => mode === 0 || name === odd),
          ),
        ]
      : [],
    properties: [always('safe', servers, forAll(isFalseInConstraint ? ({ mode }) => mode !== 2 : isSafe))],
  });
}

const samples: { design: AnySystem; full: Report; isSymmetric: boolean }[] = [];
beforeAll(async () => {
  for (const seed of range(SEEDS)) {
    const design = randomDesign(seed);
    samples.push({ design, full: await searchSystem(design), isSymmetric: seed % PLACES.length === 0 });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
});

async function expectSameVerdicts() {
  for (const { design, full, isSymmetric } of samples)
    for (const options of [{ reduce: true }, { symmetry: true }, { reduce: true, symmetry: true }]) {
      const report = await searchSystem(design, options).catch((error) => {
        expect([isSymmetric, options.symmetry, error.message], design.name).toEqual([
          false,
          true,
          expect.stringContaining('not symmetric'),
        ]);
      });
      if (!report) continue;
      expect([report.verdict, report.counterexample?.length], design.name).toEqual([
        full.verdict,
        full.counterexample?.length,
      ]);
      if (report.counterexample) expectReplay(design, report);
      if (isSymmetric) expect(report.symmetry?.order, design.name).toBe(2);
    }
}

test('every reduction refuses a false symmetry, or gives the verdict of the full search', async () => {
  expect(samples.map(({ full }) => full.verdict)).toEqual(
    samples.map(({ isSymmetric }) => (isSymmetric ? 'holds' : 'violated')),
  );
  await expectSameVerdicts();
});

test.each([
  [
    'the sends of a step are not compared',
    SymmetricSteps,
    'sendsRenamedMessages',
    () => true,
    /^send \d+: expected \[ 'holds'/,
  ],
  [
    'the sends of an action are not compared',
    Tabulation,
    'messagesSentBy',
    () => [],
    /^send of an action \d+: expected \[ 'holds'/,
  ],
  [
    'steps are not compared',
    SymmetricSteps,
    'verifyStep',
    () => {},
    /^state \d+: expected \[ (false, undefined|'holds')/,
  ],
])('planted fault is detected: %s', async (_, owner, method, fault, disagreement) => {
  vi.spyOn(prototypeOf(owner), method).mockImplementation(fault);
  await expect(expectSameVerdicts()).rejects.toThrow(disagreement);
});

test('planted fault is detected: the ways to crash are not compared', async () => {
  vi.spyOn(SymmetricOffers.prototype, 'findAsymmetry').mockReturnValue(undefined);
  await expect(expectSameVerdicts()).rejects.toThrow(/^crash \d+: expected \[ 'holds'/);
});
