/** The diagrams of runs: no message touches an actor that it does not concern. */
import { describe, expect, test } from 'vitest';
import { answer } from '../../docs/.vitepress/site/answer.ts';
import { holdsOf, wiresOf, x, y } from '../../docs/.vitepress/site/wires.ts';
import type { Question } from '../../src/runs/question.ts';

const question: Question = {
  system: 'paxos',
  configuration: { acceptors: 3, ballots: 1, crashes: 1 },
  mutant: 'promise-not-durable',
};

const { broken: run } = await answer(question);
if (!run) throw new Error('nothing is broken');

describe('a message', () => {
  test('leaves along the row of its sender, and waits next to the line of its receiver', () => {
    const wires = wiresOf(run);
    const received = run.steps.filter((step) => step.received);
    expect([...wires.keys()]).toEqual(received.map(({ number }) => number));
    for (const { number, actor, received } of run.steps) {
      const path = wires.get(number)?.path;
      if (!path || !received) continue;
      const [, row, gutter] = path.match(/^M[\d.]+ ([\d.]+)H[\d.]+Q([\d.]+) /) ?? [];
      expect(Number(row)).toBe(y(received.sentAt));
      const distances = run.lanes.map((lane) => Math.abs(x(run, lane) - Number(gutter)));
      expect(Math.min(...distances)).toBeGreaterThan(8);
      expect(distances[run.lanes.indexOf(actor)]).toBe(Math.min(...distances));
    }
  });

  test('that waits next to another has a track of its own', () => {
    const gutters = [...wiresOf(run)].map(([number, { path }]) => ({
      from: run.steps[number - 1]?.received?.sentAt ?? 0,
      to: number,
      at: path.match(/Q([\d.]+) /)?.[1],
    }));
    const together = gutters.flatMap((a) =>
      gutters.filter((b) => a !== b && a.at === b.at && a.from < b.to && b.from < a.to),
    );
    expect(together).toEqual([]);
  });
});

test('an acceptor holds a promise until the next, or until it forgets it', () => {
  const holds = holdsOf(run).filter(({ actor }) => actor === 'a1');
  expect(holds.map(({ hue }) => hue)).toEqual(['of-p1', 'of-p2', 'of-none', 'of-p1', 'of-p2']);
  for (const [at, { to }] of holds.slice(0, -1).entries()) expect(holds[at + 1]?.from).toBe(to);
});
