/** The prover uses the formulas of theorem.ts, and a weaker description of the roles no longer proves them. */
import { expect, test } from 'vitest';
import { buildObligations } from '../../scripts/proof/obligations.ts';
import { getType, type Protocol, type RoleProof } from '../../scripts/proof/protocol.ts';
import { decide, findExample, proveRole } from '../../scripts/proof/prover.ts';
import type { Conclusion } from '../../spec/verification/proofs/statement.ts';
import { findProof, readEdited } from './edits.ts';
import { solve } from './solver.ts';

type Change = (protocol: Protocol, role: RoleProof) => [Protocol, RoleProof];

const withoutCoupling =
  (name: string): Change =>
  (protocol, role) => [
    protocol,
    { ...role, couple: (...args) => ({ ...role.couple(...args), [name]: 'true' }) },
  ];

const withAnyMessage =
  (type: string): Change =>
  (protocol, role) => [
    {
      ...protocol,
      isJustified: (message, paths) =>
        getType(message) === type ? 'true' : protocol.isJustified(message, paths),
    },
    role,
  ];

const withConclusion =
  (name: string, change: (conclusion: Conclusion) => Partial<Conclusion>): Change =>
  (protocol, role) => {
    const { theorem } = protocol;
    const changed = { ...theorem.conclusions[name]!, ...change(theorem.conclusions[name]!) };
    return [
      { ...protocol, theorem: { ...theorem, conclusions: { ...theorem.conclusions, [name]: changed } } },
      role,
    ];
  };

const withFormula = (name: string, before: string, after: string): Change =>
  withConclusion(name, ({ formula }) => ({ formula: formula.replace(before, after) }));

// biome-ignore format: one change on each line
test.each<[string, string, Change, string]>([
  ['a learner may learn anything', 'learner', withoutCoupling('only a chosen value is learned'), 'a learned value is chosen'],
  ['a decision may announce anything', 'learner', withAnyMessage('decision'), 'an announced value is chosen'],
  ['a vote need not count', 'acceptor', withAnyMessage('accepted'), 'each vote counts'],
  ['every proposer owns every ballot', 'proposer', (protocol, role) => [protocol, { ...role, owns: { 'Phase 2a': 'true' } }], 'only one actor takes the action'],
  ['the machine may have any state', 'plainReplicaOf', withoutCoupling('the machine results from the chosen commands, in order'), 'the state results from a chosen prefix'],
  ['a replica may learn anything', 'plainReplicaOf', withoutCoupling('only chosen values are learned'), 'a learned value is chosen'],
  ['a reply may say anything', 'plainAcceptor', withAnyMessage('reply'), 'a reply is right'],
  ['the theorem says that no command is ever new', 'plainAcceptor', withFormula('a command runs at most once', '(<= 1 j k)', '(<= 1 j (+ k 1))'), 'a command runs at most once'],
  ['the theorem says that a read sees a slot more', 'plainAcceptor', withFormula('a reply is right', '(<= 1 s (+ k 1))', '(<= 1 s k)'), 'a reply is right'],
])('the proof fails if %s', async (_name, role, change, claim) => {
  const obligations = buildObligations(...change(...findProof(role)), readEdited());
  const [obligation, ...others] = obligations.claims.filter((each) => each.claim === claim);
  expect(others).toEqual([]);
  const isRefuted = (await findExample(obligations, obligation!, solve)) !== undefined;
  expect(isRefuted || (await decide(obligations, obligation!, solve)) === 'sat').toBe(true);
});

test('a list that the proof takes for sorted must stay sorted', async () => {
  const read = readEdited([
    'spec/multi-paxos/full/snapshots.ts',
    'accepted, truncated }, send',
    'accepted: accepted.toSorted((a, b) => b.slot - a.slot), truncated }, send',
  ]);
  const obligations = buildObligations(...findProof('logAcceptor'), read);
  const claims = obligations.claims.filter(({ claim }) => claim === '`accepted` is sorted by slot');
  expect(claims.map(({ subject }) => subject)).toEqual(['rule forget, given truncated']);
  expect(await findExample(obligations, claims[0]!, solve)).toBeDefined();
});

test('a conclusion about a message that the code lacks is not skipped', async () => {
  const rename = withConclusion('an announced value is chosen', () => ({ sent: 'announcement' }));
  const { failure } = await proveRole(...rename(...findProof('learner')), readEdited(), solve);
  expect(failure).toContain('update spec/verification/proofs/theorem.ts');
});

test('a field of the theorem that the code lacks is named, with the file to update', async () => {
  const rename = withFormula('a learned value is chosen', 'state.learned', 'state.known');
  const { failure } = await proveRole(...rename(...findProof('learner')), readEdited(), solve);
  expect(failure).toMatch(/names state\.known.*update spec\/verification\/proofs\/theorem\.ts/s);
});

test('an axiom that is not proved names the file of the model', async () => {
  const [protocol, role] = findProof('learner');
  const theory = {
    ...protocol.theory,
    axioms: { 'any value is proposed': '(forall ((v Value)) (input v))' },
  };
  const { failure } = await proveRole({ ...protocol, theory }, role, readEdited(), solve);
  expect(failure).toMatch(/any value is proposed.*update spec\/verification\/proofs\/paxos\.ts/s);
});

const withCoupling =
  (formula: string): Change =>
  (protocol, role) => [protocol, { ...role, couple: (...args) => ({ ...role.couple(...args), formula }) }];

const withProtocol =
  (change: Partial<Protocol>): Change =>
  (protocol, role) => [{ ...protocol, ...change }, role];

// biome-ignore format: one change on each line
test.each<[string, string, Change]>([
  ['a coupling', 'frontier', withCoupling('(<= frontier 100000)')],
  ['a coupling', 'frontier', withCoupling('(<= |frontier| 100000)')],
  ['message', 'frontier', withProtocol({ isJustified: () => '(<= frontier 100000)' })],
  ['message', 'id', withProtocol({ isJustified: () => '(= id 1)' })],
  ['message', 'window', withProtocol({ isJustified: () => '(= window 1)' })],
  ['`alwaysHolds`', 'frontier', withProtocol({ alwaysHolds: '(<= frontier 100000)' })],
  ['a definition', 'frontier', withProtocol({ definitions: { last: '(define-fun last () Int frontier)' } })],
  ['a definition', 'truncated', withProtocol({ definitions: { lost: '(define-fun lost () Bool (truncated 1 1))' } })],
  ['`owns`', 'window', (protocol, role) => [{ ...protocol, roles: [{ ...role, owns: { Truncate: '(= A window)' } }] }, role]],
])('what must outlast a step is refused: %s with %s', async (subject, symbol, change) => {
  const { failure } = await proveRole(...change(...findProof('logAcceptor')), readEdited(), solve);
  expect(failure).toContain(`${subject} must not use \`${symbol}\``);
});
