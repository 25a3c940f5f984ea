/** Compares the liveness verdicts of `check` on random designs with the independent search in lasso-search.ts. */

import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { Fairness } from '../../../model-check/eventually/fairness.ts';
import { RunGraph } from '../../../model-check/eventually/run-graph.ts';
import { ViolationSearch } from '../../../model-check/eventually/violations.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { replayCounterexample } from '../../../src/runs/confirm.ts';
import { budget } from '../../budget.ts';
import type { Delivery, DesignData } from './design-data.ts';
import { decide } from './lasso-search.ts';
import { buildSystem, randomDesign } from './random-design.ts';

const CANDIDATE_COUNT = budget({ ci: 1_000, night: 12_000 });
const PLAIN_COUNT = budget({ ci: 120, night: 4_000 });
const PAIRS_PER_CONTRAST = budget({ ci: 8, night: 100 });
/** The least number of pairs for each contrast, and of designs for each feature and verdict. */
const MIN_COUNT = budget({ ci: 2, night: 25 });

interface Case {
  readonly design: DesignData;
  readonly verdict: 'holds' | 'violated';
}

/** Returns two variants of a design, of which the first is more likely to hold, or null if there are none. */
type Contrast = (design: DesignData) => readonly [DesignData, DesignData] | null;

function withSteps(design: DesignData, strength: 'weak' | 'strong' | 'none'): DesignData {
  const { weak, strong } = design.fairness;
  const entriesFor = (list: typeof strength) => (list === strength ? [...weak, ...strong] : []);
  return {
    ...design,
    fairness: { ...design.fairness, weak: entriesFor('weak'), strong: entriesFor('strong') },
  };
}

function contrastDelivery(network: 'default' | 'lossy links', first: Delivery, second: Delivery): Contrast {
  return (design) => {
    if (network === 'default' ? design.links : !design.links?.lossy) return null;
    const withDelivery = (delivery: Delivery) => ({ ...design, fairness: { ...design.fairness, delivery } });
    return [withDelivery(first), withDelivery(second)];
  };
}

/** A single definition rarely decides the verdict of a random design, so the oracle selects pairs in which it does. */
const CONTRASTS = {
  'strong or weak': (design) => [withSteps(design, 'strong'), withSteps(design, 'weak')],
  'weak or unfair': (design) => [withSteps(design, 'weak'), withSteps(design, 'none')],
  'retransmitted or reliable': contrastDelivery('default', 'retransmitted', 'reliable'),
  'reliable or fair-loss': contrastDelivery('default', 'reliable', 'fair-loss'),
  'fair-loss or lossy': contrastDelivery('default', 'fair-loss', 'lossy'),
  'reliable or lossy links': contrastDelivery('lossy links', 'reliable', 'lossy'),
  'fair-loss or lossy links': contrastDelivery('lossy links', 'fair-loss', 'lossy'),
  'with or without a condition': (design) => [
    { ...design, kind: 'leadsTo' },
    { ...design, kind: 'alwaysEventually' },
  ],
  'again and again or forever': (design) => [
    { ...design, kind: 'alwaysEventually' },
    { ...design, kind: 'eventuallyAlways' },
  ],
} satisfies Record<string, Contrast>;

const candidates = await fc.sample(randomDesign, { seed: 49, numRuns: CANDIDATE_COUNT });

function findPairs(contrast: Contrast): Case[] {
  const found: Case[] = [];
  for (const candidate of candidates) {
    const pair = contrast(candidate);
    if (!pair || decide(pair[0]) !== 'holds' || decide(pair[1]) !== 'violated') continue;
    found.push({ design: pair[0], verdict: 'holds' }, { design: pair[1], verdict: 'violated' });
    if (found.length === 2 * PAIRS_PER_CONTRAST) break;
  }
  return found;
}

const plainCases = candidates.slice(0, PLAIN_COUNT).flatMap((design): Case[] => {
  const verdict = decide(design);
  return verdict === 'holds' || verdict === 'violated' ? [{ design, verdict }] : [];
});
const casesByContrast = new Map(
  Object.entries(CONTRASTS).map(([name, contrast]) => [name, findPairs(contrast)]),
);
const cases = [...plainCases, ...[...casesByContrast.values()].flat()];

function listFeatures({ kind, links, crashes, actions, fairness: { delivery } }: DesignData): string[] {
  return [
    kind,
    links
      ? `${links.ordered ? 'ordered' : 'unordered'} ${links.lossy ? 'lossy ' : ''}links`
      : 'default network',
    typeof delivery === 'object' ? 'delivery per type' : (delivery ?? 'default delivery'),
    ...(crashes > 0 ? ['crashes'] : []),
    ...(actions.length > 0 ? ['actions'] : []),
  ];
}

afterEach(() => {
  vi.restoreAllMocks();
});

test('the oracle decides most designs', () => {
  expect(plainCases.length).toBeGreaterThan(0.75 * PLAIN_COUNT);
});

test.each([
  'eventually',
  'leadsTo',
  'alwaysEventually',
  'eventuallyAlways',
  'default network',
  'ordered links',
  'ordered lossy links',
  'unordered links',
  'unordered lossy links',
  'default delivery',
  'reliable',
  'retransmitted',
  'fair-loss',
  'lossy',
  'delivery per type',
  'crashes',
  'actions',
])('the compared designs have both verdicts with %s', (feature) => {
  const matching = cases.filter(({ design }) => listFeatures(design).includes(feature));
  for (const expected of ['holds', 'violated'])
    expect(matching.filter(({ verdict }) => verdict === expected).length, expected).toBeGreaterThanOrEqual(
      MIN_COUNT,
    );
});

test.each(Object.keys(CONTRASTS))('some compared designs differ in their verdict and only in: %s', (name) => {
  expect(casesByContrast.get(name)?.length).toBeGreaterThanOrEqual(2 * MIN_COUNT);
});

test('every verdict agrees with the oracle, and every counterexample replays', async () => {
  const mismatches: string[] = [];
  for (const { design, verdict } of cases) {
    try {
      const system = buildSystem(design);
      const { verdict: actual, counterexample } = await searchSystem(system);
      expect(actual).toBe(verdict);
      expect(counterexample !== undefined).toBe(verdict === 'violated');
      if (counterexample)
        expect(replayCounterexample(system, counterexample, (path) => path.join('.'))).toEqual(
          counterexample,
        );
    } catch (error) {
      mismatches.push(`${error}\n${JSON.stringify(design)}`);
    }
  }
  const shortest = mismatches.toSorted((a, b) => a.length - b.length).slice(0, 5);
  expect(mismatches.length, shortest.join('\n\n')).toBe(0);
});

// biome-ignore lint/suspicious/noExplicitAny: the faults reach into private members
type Private = any;

/** Replaces a method until the end of the test. `replacement` gets the instance, the original and the arguments. */
function replaceMethod(
  prototype: object,
  name: string,
  replacement: (self: Private, original: (...args: Private[]) => Private, ...args: Private[]) => unknown,
): void {
  const methods = prototype as Record<string, (...args: Private[]) => Private>;
  const original = methods[name] as (...args: Private[]) => Private;
  vi.spyOn(methods, name).mockImplementation(function (this: Private, ...args: Private[]) {
    return replacement(this, original.bind(this), ...args);
  });
}

const flipStrength = (declared: 'weak' | 'strong') => () =>
  replaceMethod(Fairness.prototype, 'conditionOf', (_self, original, key, isStrong) =>
    original(key, key.startsWith(declared) ? !isStrong : isStrong),
  );

const confuseDelivery = (network: 'default' | 'links', declared: Delivery, used: Delivery) => () =>
  replaceMethod(Fairness.prototype, 'routeOf', (_self, original, recipient, message) => {
    const route = original(recipient, message);
    if ((route.link ? 'links' : 'default') === network && route.delivery === declared) route.delivery = used;
    return route;
  });

const ignoreRequests = () =>
  replaceMethod(RunGraph.prototype, 'labelOf', (_self, original, edge) => ({
    ...original(edge),
    requests: [],
  }));

/** Each fault has the contrast whose designs are tried first, which only saves time. */
const FAULTS: [name: string, contrast: keyof typeof CONTRASTS, plant: () => void][] = [
  ['weak fairness is strong', 'strong or weak', flipStrength('weak')],
  ['strong fairness is weak', 'strong or weak', flipStrength('strong')],
  ['no step is fair', 'weak or unfair', () => replaceMethod(Fairness.prototype, 'listConditions', () => [])],
  [
    'a reliable message is redelivered endlessly',
    'retransmitted or reliable',
    confuseDelivery('default', 'reliable', 'retransmitted'),
  ],
  [
    'a retransmitted message is owed one delivery',
    'retransmitted or reliable',
    confuseDelivery('default', 'retransmitted', 'reliable'),
  ],
  ['a send owes nothing', 'reliable or fair-loss', confuseDelivery('default', 'reliable', 'lossy')],
  ['fair loss loses nothing', 'reliable or fair-loss', confuseDelivery('default', 'fair-loss', 'reliable')],
  ['the requests of fair loss are ignored', 'fair-loss or lossy', ignoreRequests],
  ['a lossy link loses nothing', 'reliable or lossy links', confuseDelivery('links', 'lossy', 'reliable')],
  ['a link ignores fair loss', 'fair-loss or lossy links', confuseDelivery('links', 'fair-loss', 'lossy')],
  [
    'an ignored delivery does not count',
    'retransmitted or reliable',
    () => replaceMethod(Fairness.prototype, 'isInsistent', () => true),
  ],
  [
    'the condition of leads-to is ignored',
    'with or without a condition',
    () =>
      replaceMethod(ViolationSearch.prototype, 'visitPositions', (self, original) => {
        self.isTrigger.fill(true);
        return original();
      }),
  ],
  [
    'eventually-always is treated as always-eventually',
    'again and again or forever',
    () =>
      replaceMethod(ViolationSearch.prototype, 'findLasso', (self, original) => {
        if (self.claim.recurrence) self.claim = { ...self.claim, recurrence: 'always-eventually' };
        return original();
      }),
  ],
];

test.each(FAULTS)('the comparison notices a planted fault: %s', async (_name, contrast, plant) => {
  plant();
  // Only the opposite verdict counts, because an exception or `incomplete` would be noticed without an oracle.
  const findWrongVerdict = async () => {
    for (const { design, verdict } of [...(casesByContrast.get(contrast) ?? []), ...cases]) {
      const report = await searchSystem(buildSystem(design));
      if (report.verdict === (verdict === 'holds' ? 'violated' : 'holds')) return design;
    }
    return undefined;
  };
  expect(await findWrongVerdict()).toBeDefined();
});
