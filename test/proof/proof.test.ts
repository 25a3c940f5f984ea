/** The controls of each model are complete. solver.slow.test.ts runs them. */
import { expect, test } from 'vitest';
import { readGeneratedFile } from '../../scripts/generated.ts';
import { computeFingerprint, renderTheoremPart } from '../../scripts/pages/theorem.ts';
import { fullLogProtocol, plainLogProtocol } from '../../scripts/proof/multi-paxos.ts';
import { paxosProtocol } from '../../scripts/proof/paxos.ts';
import * as spec from '../../spec/index.ts';
import { multiPaxosControls } from '../../spec/verification/proofs/multi-paxos-controls.ts';
import { multiPaxos } from '../../spec/verification/proofs/multi-paxos-reads.ts';
import { paxos as theory } from '../../spec/verification/proofs/paxos.ts';
import { paxosControls } from '../../spec/verification/proofs/paxos-controls.ts';
import { buildProofQueries, prime } from '../../spec/verification/proofs/queries.ts';
import { raft } from '../../spec/verification/proofs/raft.ts';
import { raftControls } from '../../spec/verification/proofs/raft-controls.ts';
import { listRequirements, type Theorem } from '../../spec/verification/proofs/statement.ts';
import { logTheorem, paxosTheorem } from '../../spec/verification/proofs/theorem.ts';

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

test.each([paxosProtocol, plainLogProtocol, fullLogProtocol].flatMap(({ roles }) => roles))(
  'the package exports the $name that the proof reads',
  async ({ file, name }) => {
    const path = new URL(`../../${file}`, import.meta.url).href;
    expect(spec).toHaveProperty(name);
    expect({ ...spec }[name]).toBe((await import(path))[name]);
  },
);

test.each([
  ['Paxos', paxosTheorem, [paxosProtocol]],
  ['the log', logTheorem, [plainLogProtocol, fullLogProtocol]],
])(
  '%s: the prover gets the formulas of the theorem, for the files that the theorem names',
  (_, theorem: Theorem, protocols) => {
    expect(protocols.flatMap(({ roles }) => roles.map(({ file }) => file))).toEqual(theorem.files);
    for (const { stateOf = [] } of Object.values(theorem.conclusions))
      expect(theorem.files).toEqual(expect.arrayContaining([...stateOf]));
    for (const protocol of protocols) {
      expect(protocol.theorem).toBe(theorem);
      expect(protocol.theory.requirements).toMatchObject(listRequirements(theorem));
    }
  },
);

// An unprimed relation would keep its old value, so a claim about it would survive every step.
test.each([
  ['(accept n v)', '(accept+ n v)'],
  ['(accept\n  n v)', '(accept+\n  n v)'],
  ['( accept(f n) v)', '( accept+(f n) v)'],
  ['(|accept| n v)', '(|accept+| n v)'],
  ['(acceptors-of v)', '(acceptors-of v)'],
])('a relation is primed however it is spaced: %j', (formula, primed) => {
  expect(prime(theory, formula)).toBe(primed);
});

test("the theorem's page has the fingerprint of the proof; `npm run pages -- docs/theorem.md` updates it", () => {
  expect(readGeneratedFile('docs/theorem.md')).toContain(computeFingerprint());
});

test('the fingerprint covers the prover, the descriptions of the roles and the models', () => {
  const files: string[] = [];
  const original = computeFingerprint((file) => {
    files.push(file);
    return 'const initially = true;';
  });
  const model = 'spec/verification/proofs/paxos.ts';
  expect(files).toEqual(
    expect.arrayContaining([
      model,
      'spec/verification/proofs/multi-paxos-reads.ts',
      'scripts/prove.ts',
      'scripts/proof/paxos.ts',
      'scripts/proof/log/acceptors.ts',
      'scripts/proof/translator/evaluate.ts',
    ]),
  );
  expect(computeFingerprint((file) => `const initially = ${file !== model};`)).not.toBe(original);
});

test("the theorem's page says which states and messages a formula is about", () => {
  const page = renderTheoremPart('log');
  expect(page).toContain('; for each state of plain/replica.ts and full/replica.ts\n(and (chosen-up-to');
  expect(page).toContain('; for each `decision` message that is sent\n(chosen message.slot');
  expect(page).toContain('; for each `request` that an actor gets\n(submitted');
  expect(page).toContain('; for each k from 0, by induction');
});
