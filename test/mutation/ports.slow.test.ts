/**
 * Gives the mechanical edits of the six plain roles and the state machine to the check of programs. An edit may pass
 * only if it is harmless, or if ports-passing.ts says why it breaks no safety that the protocol can show.
 */
import { describe, expect, test } from 'vitest';
import { assertRoles } from '../../src/index.ts';
import { everyNth, withoutSlow } from '../budget.ts';
import type { Any } from '../model-check/untyped.ts';
import { editsOf, nameOfEdit } from './edits.ts';
import { harmlessReasonFor } from './harmless.ts';
import { editedModule } from './load.ts';
import { PASSING_EDITS } from './ports-passing.ts';
import { compiling } from './types.ts';

const STATE_MACHINE = 'spec/multi-paxos/state-machine.ts';
const ROLES = [
  ['spec/acceptor.ts', 'paxos', 'acceptor', 'acceptor'],
  ['spec/proposer.ts', 'paxos', 'proposer', 'proposer'],
  ['spec/learner.ts', 'paxos', 'learner', 'learner'],
  ['spec/multi-paxos/plain/acceptor.ts', 'multi-paxos', 'acceptor', 'plainAcceptor'],
  ['spec/multi-paxos/plain/leader.ts', 'multi-paxos', 'leader', 'plainLeader'],
  ['spec/multi-paxos/plain/replica.ts', 'multi-paxos', 'replica', 'plainReplicaOf'],
  [STATE_MACHINE, 'multi-paxos', 'replica', 'plainReplicaOf'],
] as const;

const REFUSAL = /^✗ violated|unbounded state growth|expected a first ballot with round 1|when initialized/m;

const mayPass = (name: string) => PASSING_EDITS.includes(name) || harmlessReasonFor(name) !== undefined;
const allEdits = editsOf(ROLES.map(([file]) => file));
const sample = everyNth(
  allEdits.filter((edit) => !mayPass(nameOfEdit(edit))),
  16,
);
/** Most of these edits show only after the largest searches. The edits of the state machine test the replica in CI. */
const SLOW_EDITS = /plain\/replica\.ts|leader\.ts (decided|propose|proposeReported):|applyAtMostOnce:/;
const tried = compiling(withoutSlow(sample, (edit) => SLOW_EDITS.test(nameOfEdit(edit))));
const triedRoles = ROLES.filter(([file]) => tried.some((edit) => edit.file === file));

describe.each(triedRoles)('%s', (file, system, role, exported) => {
  const edits = tried.filter((edit) => edit.file === file);

  test.each(edits.map((edit) => [nameOfEdit(edit), edit] as const))(
    'fails with the edit %s',
    async (_, edit) => {
      const edited = Reflect.get(
        editedModule(file === STATE_MACHINE ? 'spec/multi-paxos/plain/replica.ts' : file, edit),
        exported,
      );
      await expect((assertRoles as Any)(system, { [role]: edited })).rejects.toThrow(REFUSAL);
    },
  );
});

test('every listed edit exists, and the others are tried', () => {
  expect(allEdits.map(nameOfEdit)).toEqual(expect.arrayContaining([...PASSING_EDITS]));
  expect(tried.length).toBeGreaterThan(8);
  expect(new Set(triedRoles.map(([, , , exported]) => exported)).size).toBe(6);
});
