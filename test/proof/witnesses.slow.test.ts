/** The proof takes one witness for each rule of the log. These tests take more, and show that a witness can fail. */
import { expect, test } from 'vitest';
import { DEFINE_ERA } from '../../scripts/proof/log/memberships.ts';
import { defineSlotAfter } from '../../scripts/proof/log/state-machine.ts';
import { buildObligations } from '../../scripts/proof/obligations.ts';
import { checkWitnesses } from '../../scripts/proof/prover.ts';
import { createScript } from '../../scripts/proof/script.ts';
import { checkWitness } from '../../scripts/proof/witnesses.ts';
import { everyNth } from '../budget.ts';
import { type Edit, findProof, inFullAcceptor, readEdited } from './edits.ts';
import { solve } from './solver.ts';

test.each([
  ['plainReplicaOf', 'replica'],
  ['leader', 'leader'],
  ['replicaOf', 'replica'],
])("the translation of %s allows Node's outcome throughout a run", async (name, roleName) => {
  const obligations = buildObligations(...findProof(name), readEdited());
  const steps = obligations.protocol
    .witnesses!.play()
    .filter(({ role, outcome }) => role === roleName && outcome.rule);
  expect(steps.length).toBeGreaterThanOrEqual(8);
  for (const step of everyNth(steps, 8))
    expect(await checkWitness(obligations, step, solve), JSON.stringify(step)).toBeUndefined();
});

test.each([
  ['the state machine', defineSlotAfter('s')],
  ['the eras', DEFINE_ERA],
])('a real run satisfies the recursive definition of %s', async (_name, definition) => {
  const obligations = buildObligations(...findProof('logAcceptor'), readEdited());
  const interpretation = obligations.protocol.witnesses!.play()[0]!.interpret();
  const script = createScript(obligations, [`(assert (exists ((s Int)) (not ${definition})))`], {
    interpretation,
  });
  expect((await solve(script, 'witness')).result).toBe('unsat');
});

// biome-ignore format: one fault on each line
test.each<[string, string[], Edit[], string]>([
  ['contradictory assumptions', ['(< frontier 0)'], [], "rule 1b\n  The proof's assumptions could not be shown"],
  ['assumptions that hold only at the start', ['(= frontier 0)'], [], "rule 1b\n  The proof's assumptions could not be shown"],
  ['a translation that differs from the code', [], [inFullAcceptor('to: tells', 'to: [id]')], 'rule 2b\n  No path of the translation'],
  ['a rule that never fires', [], [inFullAcceptor("rules: { '1b'", "rules: { idle: () => undefined, '1b'")], 'rule idle\n  The rule does not fire in the run of scripts/proof/log/witness-run.ts'],
])('the witnesses expose %s', async (_name, background, edits, failure) => {
  const [protocol, role] = findProof('logAcceptor');
  const obligations = buildObligations(protocol, { ...role, background }, readEdited(...edits));
  expect((await checkWitnesses(obligations, protocol.witnesses!, solve)).failure).toContain(failure);
});
