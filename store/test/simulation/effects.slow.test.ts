/** Each kind of fault, injected alone, has its expected effects and changes the history that clients see. */
import { expect, test } from 'vitest';
import type { FaultEffect } from '../../src/simulation/effects.ts';
import { type Fault, generatePlan } from '../../src/simulation/plan.ts';
import { simulatePlan } from '../../src/simulation/simulate.ts';

/** Even seeds have no changes of members: three nodes. */
const PLAN = { ...generatePlan(2, { operations: 60 }), faults: [] as readonly Fault[] };

const during = { at: 300, lasts: 800 };
const cut = { type: 'partition', ...during, side: ['leader'], spared: null } as const;
const crash = await findCrashInWrite();

/** Which I/O operation is a part of a write depends on the timing of all messages. */
async function findCrashInWrite(io = 1): Promise<Extract<Fault, { type: 'crash' }>> {
  const fault = { type: 'crash', ...during, nodes: ['leader'], io, keeps: 0, damages: false } as const;
  const { effects } = await simulatePlan({ ...PLAN, faults: [fault] });
  return effects.unsynced > 0 || io === 20 ? fault : await findCrashInWrite(io + 1);
}

const FAULTS: readonly (readonly [what: string, fault: Fault, effects: readonly FaultEffect[]])[] = [
  ['a message lost', { type: 'loss', ...during, rate: 0.3 }, ['lost']],
  ['a message that comes twice', { type: 'duplication', ...during, rate: 0.5 }, ['duplicated']],
  ['a message delayed, and overtaken', { type: 'delay', ...during, most: 100 }, ['delayed']],
  ['a slow link', { type: 'slow-links', ...during, charsPerMs: 10 }, ['delayed']],
  ['a partition both ways', { ...cut, ways: 'both' }, ['cutOff']],
  ['a partition of one way, out', { ...cut, ways: 'out' }, ['cutOffOneWay']],
  ['a partition of one way, in', { ...cut, ways: 'in' }, ['cutOffOneWay']],
  ['a pause', { type: 'pause', ...during, node: 'leader' }, ['waited']],
  ['a crash of the node alone', { ...crash, keeps: 1 }, ['crashes']],
  ['a crash that loses what is not synced', crash, ['crashes', 'unsynced']],
  ['a crash that tears a write', { ...crash, keeps: 0.5 }, ['crashes', 'unsynced', 'torn']],
  ['a damaged disk', { ...crash, nodes: ['n3'], keeps: 1, damages: true }, ['crashes', 'refused']],
  ['a full disk', { type: 'disk-full', ...during, node: 'leader', fits: 0.5 }, ['full']],
  ['a slow disk', { type: 'slow-disk', ...during, node: 'leader', sync: 100 }, ['slow']],
  ['a clock that drifts', { type: 'drift', ...during, node: 'leader', rate: 0.3 }, ['drifted']],
];

const without = await simulatePlan(PLAN);

test.each(FAULTS)('%s has the expected effects and changes the history', async (_, fault, expected) => {
  const outcome = await simulatePlan({ ...PLAN, faults: [fault] });
  expect([without.failure, outcome.failure]).toEqual([null, null]);
  // Messages overtake one another all the time.
  const { overtaken, ...others } = outcome.effects;
  const met = (Object.keys(others) as (keyof typeof others)[]).filter((effect) => others[effect] > 0);
  expect(met.sort()).toEqual([...expected].sort());
  expect(overtaken).toBeGreaterThan('most' in fault ? 3 * without.effects.overtaken : 0);
  expect(outcome.history).not.toEqual(without.history);
});
