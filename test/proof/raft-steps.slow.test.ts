/** The formulas of the proof of Raft, compared with the shipped server on random walks. */
import { expect, test } from 'vitest';
import { recordedWalks } from '../../model-check/internal.ts';
import { type RaftMutant, type RaftSystem, raft, raftMutants, raftMutated } from '../../spec/index.ts';
import { raft as theory } from '../../spec/proof/raft.ts';
import { atNight, nightly, testEach } from '../budget.ts';
import { initialStructure, replayed } from './raft-correspondence.ts';
import { isTrue, parse } from './structure.ts';

const bounds = { campaigns: 2, entries: 3, crashes: 1 };
const serversOf = ({ actors }: RaftSystem) => actors.map(({ name }) => name);

function* runsOf(system: RaftSystem, count: number) {
  const walked = recordedWalks(system, 3);
  for (let walk = 0; walk < count; walk++)
    yield walked(walk, 80)
      .flat()
      .map(({ step }) => step);
}

testEach([3, ...atNight(4, 5)])('%i shipped servers take the actions of the proof, and no others', (size) => {
  const system = raft({ ...bounds, servers: size });
  const servers = serversOf(system);
  const seen = new Set<string>();
  for (const run of runsOf(system, nightly ? 200 : 20)) {
    const initial = initialStructure(servers, run);
    for (const [name, axiom] of Object.entries(theory.axioms))
      expect(isTrue(initial, parse(axiom)), name).toBe(true);
    if (seen.size === 0) expect(isTrue(initial, parse(theory.initially))).toBe(true);
    const actions = replayed(servers, run);
    expect(actions).toBeDefined();
    for (const action of actions ?? []) seen.add(action);
  }
  expect(seen).toEqual(new Set(theory.actions.map(({ name }) => name)));
});

const mistakes = [
  'late-append-truncates',
  'votes-twice',
  'votes-for-any-log',
  'log-not-durable',
  'old-entry-committed',
  'entries-not-compared',
  'applied-when-received',
];

test.each(mistakes)('%s takes other steps', (name) => {
  const system = raftMutated(bounds, raftMutants.find((each) => each.name === name) as RaftMutant);
  for (const run of runsOf(system, 400)) if (!replayed(serversOf(system), run)) return;
  expect.unreachable('the proof allows every run');
});
