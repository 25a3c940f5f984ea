/** Ties the proof of Raft to the shipped server: each transition that an exhaustive search tabulates is a step of the proved model. */
import { expect, test } from 'vitest';
import { check } from '../../model-check/index.ts';
import { type RaftSystem, raft, raftMutants } from '../../spec/index.ts';
import { extensionsOf } from '../../spec/raft/model/configuration.ts';
import { raftDemonstration, restrictRaftDeliveries } from '../../spec/raft/mutants/mutant.ts';
import { server } from '../../spec/raft/server.ts';
import { raft as theory } from '../../spec/verification/proofs/raft.ts';
import { budget, everyNth } from '../budget.ts';
import { createStepMatcher, structureOf } from './raft-correspondence.ts';
import { claimsOfState, exactFactsOf, withSenderLogs } from './raft-mapping.ts';
import { isTrue, parse } from './structure.ts';

/** Explores a system with "is a step of the model" as its only property, so that no other property can take the credit. */
async function checkAgainstModel(system: RaftSystem) {
  const actionsOf = createStepMatcher(system.actors.map(({ name }) => name));
  const actionsSeen = new Set<string>();
  const { name, covers, actors, jointSteps = [], crashes = { budget: 0 } } = withSenderLogs(system);
  const report = await check({
    name,
    covers,
    actors,
    jointSteps,
    crashes,
    // The property notes the actions that it sees, which changes no result.
    acceptedWarnings: ['not-isolated'],
    properties: [
      {
        name: 'step-of-the-model',
        kind: 'requirement',
        statement: 'Each step of a server is a step of the proved model.',
        step(step) {
          const actions = actionsOf(step);
          for (const action of actions ?? []) actionsSeen.add(action);
          return actions ? undefined : `the model does not allow this step of ${step.actor}`;
        },
      },
    ],
  });
  return { verdict: report.verdict, actionsSeen };
}

test.each([
  { servers: 2, campaigns: [2, 1], entries: 2, crashes: 1 },
  { campaigns: [1, 0, 0], entries: 2, crashes: 1 },
  { campaigns: [2, 1, 0], crashes: 1 },
  { servers: 4, campaigns: [1, 1, 0, 0] },
  { servers: 5, campaigns: [1, 0, 0, 0, 0], crashes: 1 },
  ...budget<object[]>({ ci: [], night: [{ campaigns: [2, 1, 1], crashes: 1 }] }),
])('the shipped server takes all actions of the model, and no other steps: %j', async (configuration) => {
  const { verdict, actionsSeen } = await checkAgainstModel(raft(configuration));
  expect(verdict).toBe('holds');
  expect(actionsSeen).toEqual(new Set(theory.actions.map(({ name }) => name)));
});

test.each([2, 3, 4, 5])(
  '%i initial servers satisfy the axioms and the initial condition of the model',
  (size) => {
    const servers = raft({ servers: size }).actors.map(({ name }) => name);
    const facts = servers.flatMap((id) => [
      ...exactFactsOf(id, { state: server.initial, sent: [] }),
      ...claimsOfState(id, server.initial).map(({ fact }) => fact),
    ]);
    const x1 = { command: 'x', term: 1 };
    const y2 = { command: 'y', term: 2 };
    const structure = structureOf(
      servers,
      2,
      [[x1, x1], [x1, y2], [y2]],
      [...facts, ['had', 'zero', 'empty']],
    );
    for (const [name, formula] of Object.entries({ ...theory.axioms, initially: theory.initially }))
      expect(isTrue(structure, parse(formula)), name).toBe(true);
  },
);

/** This mutant is safe: it only fails to make progress, which the model says nothing about. */
const SAFE_MUTANT = 'refusal-ignored';
const coreMutants = raftMutants.filter(({ smallest }) => extensionsOf(smallest).length === 0);

test('the gallery has at least 19 mutants of Raft without extensions', () => {
  expect(coreMutants.length).toBeGreaterThanOrEqual(19);
});

const unsafeMutants = coreMutants.filter(({ name }) => name !== SAFE_MUTANT);

test.each(unsafeMutants)('the model rejects $name', async (mutant) => {
  expect((await checkAgainstModel(raftDemonstration(mutant))).verdict).toBe('violated');
});

test.each(everyNth(unsafeMutants, 4))(
  'the model accepts the shipped server in the runs that expose $name',
  async (mutant) => {
    const system = restrictRaftDeliveries(raft(mutant.smallest), mutant.hears);
    expect((await checkAgainstModel(system)).verdict).toBe('holds');
  },
);

test(`the model accepts ${SAFE_MUTANT}`, async () => {
  const [mutant] = coreMutants.filter(({ name }) => name === SAFE_MUTANT);
  expect(mutant && (await checkAgainstModel(raftDemonstration(mutant))).verdict).toBe('holds');
});
