import { expect, test } from 'vitest';
import { OutboxWatch } from '../../../src/conformance/programs/outbox-watch.ts';

test.each<[string, boolean, (step: number) => unknown[]]>([
  ['ever more copies', true, (step) => Array(step).fill('ack')],
  ['a growing list of retransmissions', false, (step) => [...Array(step).keys()]],
  ['the same copies in every response', false, () => ['beat', 'beat']],
  ['a few copies at a time', false, (step) => Array(step % 5).fill('ack')],
])('a server that sends %s is suspected: %s', (_, expected, sendAt) => {
  const watch = new OutboxWatch();
  const listMessages = (step: number) => sendAt(step).map((body) => ({ to: 's2', body }));
  expect([...Array(50).keys()].some((step) => watch.isPilingUp(listMessages(step)))).toBe(expected);
});
