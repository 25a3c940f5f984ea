/**
 * Every claim that the verdict on a design can print, against every feature that a design can use.
 *
 * Each cell has two designs. The correct one must hold, and its verdict shows what the checker claims. The other one
 * has a bug that needs exactly the claimed behaviour. The bug must be found wherever the claim is made.
 */

import { describe, expect, test } from 'vitest';
import type { Delivery, Report, Send } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { budget } from '../../budget.ts';
import {
  type Any,
  type Claim,
  type Handler,
  type Holds,
  type MessageHandler,
  type Options,
  type Protocol,
  type ProtocolActor,
  untypedProtocol,
} from '../untyped.ts';

type CreateClaim = (p: Protocol, receiver: ProtocolActor, sender: ProtocolActor) => Claim;
type Cell = Record<'name' | 'kind' | 'network' | 'feature', string> & {
  createProperty: CreateClaim;
  links: Any;
};

/** What a design does differently from the plainest design. */
interface Variation {
  isBad?: (seen: number[]) => boolean;
  mayFinish?: Holds;
  onNote?: Holds;
  crash?: (self: Any) => void;
  steps?: Record<string, Handler>;
  options?: Options;
}

const NETWORKS = {
  default: undefined,
  ordered: 'ordered',
  unordered: 'unordered',
  'ordered and lossy': { lossy: true },
  'with a capacity': { ordered: false, capacity: 2 },
  breaking: { breaks: 1 },
};
const FEATURES = ['plain', 'gather', 'choose', 'action', 'constraint', 'reduce'];

const isDone = (state: Any) => state.outcome === 'done';
const isSound = (state: Any) => state.outcome !== 'bad' && !state.isDown;
const SAFETY: Record<string, CreateClaim> = {
  always: (p, receiver) => p.always('claim', [receiver], isSound),
  everyStep: (p, receiver) => p.everyStep('claim', [receiver], (_, [after]) => isSound(after)),
  'everyStep of two actors': (p, receiver, sender) =>
    p.everyStep('claim', [receiver, sender], (_, [after]) => isSound(after)),
  linearizable: (p, receiver) =>
    p.linearizable(
      'claim',
      [p.view(receiver, (state) => (isSound(state) ? [] : [{ input: 'read', output: 1 }]))],
      {
        state: {},
        apply: () => 0,
      },
    ),
};
const LIVENESS: Record<string, CreateClaim> = {
  eventually: (p, receiver) => p.eventually('claim', [receiver], isDone),
  leadsTo: (p, receiver) => p.leadsTo('claim', [receiver], (state) => !isDone(state), isDone),
  alwaysEventually: (p, receiver) => p.alwaysEventually('claim', [receiver], isDone),
  eventuallyAlways: (p, receiver) => p.eventuallyAlways('claim', [receiver], isDone),
};
const PROGRESS: Record<string, CreateClaim> = {
  deadlockFree: (p, receiver) => p.deadlockFree('claim', [receiver], isDone),
  ...LIVENESS,
};

/**
 * Checks a design in which a sender sends the notes 1 and 2, and a receiver ends as done or bad.
 *
 * @returns the report, or null if the combination is refused
 */
async function checkCell({ createProperty, links, feature }: Cell, variation: Variation) {
  const {
    isBad = () => false,
    mayFinish = () => true,
    onNote = () => true,
    crash,
    steps,
    options,
  } = variation;
  const p = untypedProtocol();
  const sendNext: Handler = (self, send) => {
    if (self.sent < 2) send('receiver', { type: 'note', id: ++self.sent });
  };
  const take = (self: Any, notes: readonly { id: number }[], seenBefore: number[]) => {
    if (self.outcome !== 'open' || !onNote(self)) return;
    self.seen = [...seenBefore, ...notes.map(({ id }) => id)].slice(0, 3);
    if (isBad(self.seen)) self.outcome = 'bad';
  };
  const receive: MessageHandler = (self, note) =>
    take(self, [feature === 'choose' ? p.choose([note, note]) : note], self.seen);
  const sender = p.actor('sender', {
    state: { sent: 0 },
    steps: feature === 'action' ? {} : { post: sendNext },
  });
  const receiver = p.actor('receiver', {
    state: { seen: [], outcome: 'open', isReady: false },
    steps: {
      finish(self) {
        if (self.outcome === 'open' && mayFinish(self)) self.outcome = 'done';
      },
      ...steps,
    },
    ...(feature === 'gather'
      ? { gather: { note: { from: [['sender']], handle: (self, notes) => take(self, notes, []) } } }
      : { receive: { note: receive } }),
    ...(crash && {
      crash: (self) => void ((feature !== 'choose' || p.choose([true, false])) && crash(self)),
    }),
  });
  try {
    const design = p.system('cell', {
      actors: [sender, receiver],
      actions:
        feature === 'action'
          ? [p.action('post', [sender, receiver], (self, _, send: Send<Any>) => sendNext(self, send))]
          : [],
      constraints: feature === 'constraint' ? [p.constraint('small', [sender], ({ sent }) => sent <= 2)] : [],
      fairness: { weak: ['*'] },
      links,
      properties: [createProperty(p, receiver, sender)],
      ...options,
    });
    return await searchSystem(design, { reduce: feature === 'reduce' });
  } catch (error) {
    expect((error as Error).message).toMatch(
      /uses gather|gather cannot|cannot be retransmitted|the links lose nothing/,
    );
    return null;
  }
}

/**
 * CI rotates through the features, so that each pair of a property, a network and a feature is still tried. Links
 * refuse gather, which would leave a network without a witness, so gather is always tried in addition.
 */
function selectFeatures(kind: string, networkIndex: number): string[] {
  const rotating = FEATURES.filter((feature) => feature !== 'gather');
  const turn = Object.keys({ ...SAFETY, ...PROGRESS }).indexOf(kind) + networkIndex;
  return budget({ ci: [rotating[turn % rotating.length]!, 'gather'], night: FEATURES });
}

const listCells = (properties: Record<string, CreateClaim>) =>
  Object.entries(properties).flatMap(([kind, createProperty]) =>
    Object.entries(NETWORKS).flatMap(([network, links], networkIndex) =>
      selectFeatures(kind, networkIndex).map((feature) => ({
        name: `${kind}, ${network}, ${feature}`,
        kind,
        network,
        createProperty,
        links,
        feature,
      })),
    ),
  );

const textOf = ({ covers, properties }: Report) =>
  [...covers, ...(properties[0]?.assumptions ?? [])].join('\n');
const hasBoth = ({ seen }: Any) => seen.includes(1) && seen.includes(2);
const isLossyLink = ({ links }: Cell) => links === 'unordered' || links?.lossy === true;
const turnBad = (self: Any) => {
  if (self.outcome === 'open') self.outcome = 'bad';
};

/** `isClaimed` says in which cells the verdict must make the claim, so that no claim can vanish unnoticed. */
const FAULTS: {
  fault: string;
  claim: RegExp;
  isClaimed: (cell: Cell) => boolean;
  correct?: Variation;
  bugFor: (cell: Cell) => Variation;
}[] = [
  {
    fault: 'loss',
    claim: /loss of messages/,
    isClaimed: (cell) => isLossyLink(cell) || (!cell.links && cell.kind in SAFETY),
    bugFor: ({ kind }) => (kind in SAFETY ? { isBad: ([first]) => first === 2 } : { mayFinish: hasBoth }),
  },
  {
    fault: 'duplication',
    claim: /every .*duplication/,
    isClaimed: ({ links, feature }) => !links && feature !== 'gather',
    bugFor: () => ({ isBad: (seen) => new Set(seen).size < seen.length }),
  },
  {
    fault: 'reordering',
    claim: /every order/,
    isClaimed: ({ links }) => !links || links === 'unordered' || links.ordered === false,
    bugFor: () => ({ isBad: (seen) => seen.join() === '2,1' }),
  },
  {
    fault: 'a break',
    claim: /breaks of each link/,
    isClaimed: ({ network }) => network === 'breaking',
    bugFor: () => ({ isBad: ([first]) => first === 2 }),
  },
  {
    fault: 'a crash that resets a link',
    claim: /a crash loses all messages in transit to the actor/,
    isClaimed: ({ links }) => links !== undefined && links !== 'unordered' && links.ordered !== false,
    correct: { crash() {}, options: { crashes: 1 } },
    bugFor: () => ({ isBad: ([first]) => first === 2 }),
  },
  {
    fault: 'a crash and restart',
    claim: /crashes in one run: at most 1\nevery crashed actor restarts/,
    isClaimed: () => true,
    correct: { crash() {}, options: { crashes: 1 } },
    bugFor: () => ({ crash: turnBad }),
  },
];

describe.each(FAULTS)('$fault', ({ claim, isClaimed, correct = {}, bugFor }) => {
  test.each(Object.entries({ ...SAFETY, ...PROGRESS }))(
    'is explored wherever the verdict on %s claims it',
    async (kind, create) => {
      let witnessCount = 0;
      for (const cell of listCells({ [kind]: create })) {
        const report = await checkCell(cell, correct);
        if (!report) continue;
        expect([report.verdict, claim.test(textOf(report))], cell.name).toEqual(['holds', isClaimed(cell)]);
        if (!isClaimed(cell)) continue;
        expect((await checkCell(cell, { ...correct, ...bugFor(cell) }))?.verdict, cell.name).toBe('violated');
        witnessCount++;
      }
      expect(witnessCount).toBeGreaterThanOrEqual(budget({ ci: 1, night: FEATURES.length - 1 }));
    },
  );
});

const becomeReady: Handler = (self) => {
  self.isReady = true;
};
const flicker: Handler = (self) => {
  if (self.outcome === 'open') self.isReady = !self.isReady;
};
const withDelivery = (delivery: Delivery) => ({ fairness: { weak: ['*'], delivery } });

/** Each design holds under the assumption `enough`, and is violated under `tooLittle`, which the verdict must name. */
const ASSUMPTIONS: {
  assumption: string;
  claim: RegExp;
  appliesTo?: (cell: Cell) => boolean;
  properties?: Record<string, CreateClaim>;
  behaviour?: Variation;
  enough: Options;
  tooLittle: Options;
}[] = [
  {
    assumption: 'no fairness',
    claim: /no fairness for steps/,
    enough: {},
    tooLittle: { fairness: {} },
  },
  {
    assumption: 'weak fairness',
    claim: /weak fairness for finish/,
    behaviour: { steps: { flicker }, mayFinish: ({ isReady }) => isReady },
    enough: { fairness: { weak: ['flicker'], strong: ['finish'] } },
    tooLittle: { fairness: { weak: ['finish', 'flicker'] } },
  },
  {
    assumption: 'strong fairness',
    claim: /strong fairness for finish/,
    behaviour: { steps: { becomeReady }, mayFinish: ({ isReady }) => isReady },
    enough: { fairness: { strong: ['finish', 'becomeReady'] } },
    tooLittle: { fairness: { strong: ['finish'] } },
  },
  {
    assumption: 'reliable delivery',
    claim: /at least once for each time/,
    // A gather handler keeps the messages that have arrived, so an early message is not wasted.
    appliesTo: ({ links, feature }) => !links && feature !== 'gather',
    behaviour: {
      steps: { becomeReady },
      onNote: ({ isReady }) => isReady,
      mayFinish: ({ seen }) => seen.length > 0,
    },
    enough: withDelivery('retransmitted'),
    tooLittle: withDelivery('reliable'),
  },
  ...(
    [
      ['fair-loss', /gets through if it is sent again/],
      ['lossy', /each message may be lost/],
    ] as const
  ).map(([delivery, claim]) => ({
    assumption: `${delivery} delivery`,
    claim,
    appliesTo: (cell: Cell) => !cell.links || isLossyLink(cell),
    behaviour: { mayFinish: ({ seen }: Any) => seen.length > 0 },
    enough: withDelivery('reliable'),
    tooLittle: withDelivery(delivery),
  })),
  ...(
    [
      ['sometimes', /restarts or stays down/],
      ['never', /every crashed actor stays down/],
    ] as const
  ).map(([restarts, claim]) => ({
    assumption: `restarts: ${restarts}`,
    claim,
    properties: { ...SAFETY, ...PROGRESS },
    behaviour: { crash() {} },
    enough: { crashes: 1 },
    tooLittle: { crashes: 1, restarts },
  })),
];

test.each(ASSUMPTIONS)('$assumption assumes no more than it says', async (row) => {
  const { claim, behaviour, enough, tooLittle, properties = LIVENESS, appliesTo = () => true } = row;
  let witnessCount = 0;
  for (const cell of listCells(properties).filter(appliesTo)) {
    const report = await checkCell(cell, { ...behaviour, options: tooLittle });
    if (!report) continue;
    expect([report.verdict, textOf(report)], cell.name).toEqual(['violated', expect.stringMatching(claim)]);
    expect((await checkCell(cell, { ...behaviour, options: enough }))?.verdict, cell.name).toBe('holds');
    witnessCount++;
  }
  expect(witnessCount).toBeGreaterThanOrEqual(budget({ ci: 4, night: 20 }));
});

test('a claim that covers only some properties names the others', async () => {
  const createProperty = (p: Protocol, receiver: ProtocolActor) => p.always('safe', [receiver], isSound);
  const p = untypedProtocol();
  const node = p.actor('node', {
    state: { outcome: 'open' },
    steps: { post: (_, send) => send('node', { type: 'note' }) },
    receive: { note: (self) => (self.outcome = 'done') },
  });
  const properties = [createProperty(p, node), p.deadlockFree('moves', [node], isDone)];
  const design = p.system('mixed', { actors: [node], properties });
  expect((await searchSystem(design)).covers.slice(1, -2)).toEqual([
    'every order, delay and duplication of messages',
    'lost messages too, but not for "moves"',
    'for "moves", no message is lost: each can always be delivered, even a second time',
  ]);
  expect((await searchSystem(design, { properties: ['safe'] })).covers.slice(1, -2)).toEqual([
    'every order, delay, duplication and loss of messages',
  ]);
});
