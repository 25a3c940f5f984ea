import { expect, test } from 'vitest';
import {
  type ConformanceStopReason,
  describeConformanceStop,
} from '../../../src/conformance/programs/stop-reason.ts';

test.each<[ConformanceStopReason, string]>([
  [{ kind: 'interrupt' }, 'an interrupt'],
  [{ kind: 'state-growth', finding: 'a1 grows' }, 'unbounded state growth: a1 grows'],
  [{ kind: 'misbehaving-program', finding: 'a1 hangs' }, 'a program that is not well-behaved: a1 hangs'],
  [
    { kind: 'delivery-limit', maxDeliveries: 3, actors: ['a1', 'a2'] },
    'the bound of 3 deliveries to each of a1, a2, whose program does not report its state',
  ],
  [
    { kind: 'calls-not-repeated', cause: { kind: 'interrupt' } },
    'an interrupt, before all calls were repeated',
  ],
  [
    { kind: 'vacuous', gap: { kind: 'unfired-rule', name: 'vote' }, hint: undefined },
    'servers that make no progress: rule "vote" never fires',
  ],
  [
    { kind: 'vacuous', gap: { kind: 'unreached-goal', name: 'caught-up' }, hint: 'why?' },
    'servers that make no progress: coverage goal "caught-up" is not reached (why?)',
  ],
  [
    { kind: 'unfinished-stages', stages: 'further searches', cause: { kind: 'time-limit', seconds: 2 } },
    'the time limit of 2 s, before the further searches were finished',
  ],
])('renders %j as the published text', (reason, text) => {
  expect(describeConformanceStop(reason)).toBe(text);
});
