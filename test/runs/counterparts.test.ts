import { expect, test } from 'vitest';
import type { CounterexampleStep } from '../../model-check/index.ts';
import { Counterparts } from '../../src/runs/counterparts.ts';

const route = { from: 's2', to: ['s1'] };
const [promise, prepare] = [
  { ...route, k: '1b', ballot: 1 },
  { ...route, k: '1a', ballot: 2 },
];
const wrap = (message: object) => ({ ...route, body: JSON.stringify(message) });

test.each([
  ['the same messages', [promise, prepare], { message: promise, match: 'equal' }],
  [
    'wrapped messages in another order',
    [prepare, promise].map(wrap),
    { message: wrap(promise), match: 'guessed' },
  ],
  ['wrapped messages', [promise, prepare].map(wrap), { message: wrap(promise), match: 'by-position' }],
  ['one wrapped message instead of two', [wrap(promise)], { match: 'guessed' }],
  ['only the other message', [prepare], undefined],
])('the counterpart among %s', (_, current, expected) => {
  const counterparts = new Counterparts();
  counterparts.addStep({ sent: [promise, prepare] } as unknown as CounterexampleStep, current);
  expect({ found: counterparts.find(promise, 's1') }).toMatchObject({ found: expected });
});

test.each([
  ['renumbered messages', [0, 1], 'guessed'],
  ['messages of which only a later one has changed', [1, 3], 'equal'],
  ['reordered messages', [2, 1], 'equal'],
  ['one more message', [0, 1, 2], 'equal'],
])('a message that is still sent among %s', (_, numbers, match) => {
  const createWrite = (number: number) => ({ ...route, type: 'write', number });
  const counterparts = new Counterparts();
  counterparts.addStep(
    { sent: [1, 2].map(createWrite) } as unknown as CounterexampleStep,
    numbers.map(createWrite),
  );
  expect(counterparts.find(createWrite(1), 's1')).toMatchObject({ match });
});
