/** Compares the solver's model with the shipped functions in small systems. */
import { describe, expect, test } from 'vitest';
import { paxos } from '../../spec/index.ts';
import { findMutant, type Mutant, mutated } from '../../spec/mutants/index.ts';
import { multiPaxosControls } from '../../spec/verification/proofs/multi-paxos-controls.ts';
import { multiPaxos } from '../../spec/verification/proofs/multi-paxos-reads.ts';
import { paxos as theory } from '../../spec/verification/proofs/paxos.ts';
import { paxosControls } from '../../spec/verification/proofs/paxos-controls.ts';
import { buildProofQueries } from '../../spec/verification/proofs/queries.ts';
import { raft } from '../../spec/verification/proofs/raft.ts';
import { raftControls } from '../../spec/verification/proofs/raft-controls.ts';
import { budget } from '../budget.ts';
import { isAction, stepsOf, text } from './correspondence.ts';
import { isTrue, parse } from './structure.ts';

const small = [
  { acceptors: 1, proposers: 2, ballots: budget<number | number[]>({ ci: [2, 1], night: 2 }) },
  { acceptors: 2, proposers: 2, ballots: 1, crashes: 1 },
];

describe.each(small)('the shipped roles, with %o', (configuration) => {
  const steps = stepsOf(configuration, paxos(configuration));

  test('take only steps that the proved model allows', () => {
    expect(steps.length).toBeGreaterThan(100);
    expect(steps.filter((step) => !isAction(step))).toEqual([]);
  });

  test('satisfy the axioms, the invariant and the requirements of the model in every state', () => {
    const states = new Map(steps.map(({ after }) => [text(after), after]));
    const claims = { ...theory.axioms, ...theory.invariant, ...theory.requirements };
    for (const [name, formula] of Object.entries(claims)) {
      const parsed = parse(formula);
      expect(
        [...states.values()].find((state) => !isTrue(state, parsed)),
        name,
      ).toBeUndefined();
    }
  });
});

test.each(['own-value', 'accepts-lower', 'promise-not-durable'])(
  'the mutant %s takes a step that the model does not allow',
  (name) => {
    const configuration = { acceptors: 1, proposers: 2, ballots: 1, crashes: 1 };
    const steps = stepsOf(configuration, mutated(configuration, findMutant(name) as Mutant));
    expect(steps.every(isAction)).toBe(false);
  },
);

test.each([
  ['Paxos', theory, paxosControls],
  ['the log', multiPaxos, multiPaxosControls],
  ['Raft', raft, raftControls],
])(
  '%s: each conjunct is dropped by some control, and no control repeats a proved query',
  (_, theory, controls) => {
    for (const name of Object.keys(theory.invariant))
      expect(
        controls.some(({ theory: { invariant } }) => !(name in invariant)),
        name,
      ).toBe(true);
    const asked = controls.map(({ theory: broken, from, claim }) =>
      buildProofQueries(broken).find((query) => query.from === from && query.claim === claim),
    );
    const proved = new Set(buildProofQueries(theory).map(({ text }) => text));
    for (const query of asked) expect(query && proved.has(query.text)).toBe(false);
  },
);
