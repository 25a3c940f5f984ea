/**
 * npm run prove: uses Z3 to prove a model of Paxos safe for any number of acceptors, ballots and values, checks
 * that the proof fails for deliberately broken models (the negative controls), and proves that the code of the
 * roles refines the model. `npm run prove -- multi-paxos` does the same for the replicated log, and `-- raft`
 * proves only a model of Raft. Exits with 1 on an unexpected result.
 */
import { fileURLToPath } from 'node:url';
import type { Control } from '../spec/verification/proofs/control.ts';
import { multiPaxosControls } from '../spec/verification/proofs/multi-paxos-controls.ts';
import { multiPaxos } from '../spec/verification/proofs/multi-paxos-reads.ts';
import { paxos } from '../spec/verification/proofs/paxos.ts';
import { paxosControls } from '../spec/verification/proofs/paxos-controls.ts';
import { buildProofQueries, limitToSmallExamples, type Query } from '../spec/verification/proofs/queries.ts';
import { raft } from '../spec/verification/proofs/raft.ts';
import { raftControls } from '../spec/verification/proofs/raft-controls.ts';
import { formatCount } from '../src/support/words.ts';
import { fullLogProtocol, plainLogProtocol } from './proof/multi-paxos.ts';
import { paxosProtocol } from './proof/paxos.ts';
import type { Protocol } from './proof/protocol.ts';
import { proveRole } from './proof/prover.ts';
import { createReader } from './proof/translator/source.ts';
import { startSolver } from './solver.ts';

const proofs = [
  {
    name: 'paxos',
    theory: paxos,
    controls: paxosControls,
    protocols: [paxosProtocol],
    unbounded: 'acceptors, ballots and values',
  },
  {
    name: 'multi-paxos',
    theory: multiPaxos,
    controls: multiPaxosControls,
    protocols: [plainLogProtocol, fullLogProtocol],
    unbounded: 'acceptors, replicas, ballots, slots, reads and membership changes',
  },
  { name: 'raft', theory: raft, controls: raftControls, unbounded: 'servers, terms and entries' },
];
const requestedName = process.argv.slice(2).join(' ') || 'paxos';
const proof = proofs.find(({ name }) => name === requestedName.toLowerCase());
if (!proof) {
  process.stderr.write(`npm run prove: ${requestedName}: expected paxos, multi-paxos or raft\n`);
  process.exit(2);
}

const solve = await startSolver();
const print = (line: string) => process.stdout.write(`${line}\n`);
let failureCount = 0;

/** Solves a query and returns whether the result is the expected one. Prints and counts any other result. */
async function checkQuery({ from, claim, text }: Query, expected: Query['expected']): Promise<boolean> {
  const isLimited = expected === 'sat' && proof?.theory.hasSmallExamples;
  const { result } = await solve(isLimited ? limitToSmallExamples(text) : text, 'model');
  if (result === expected) return true;
  failureCount += 1;
  print(`✗ ${from}: ${claim}: expected ${expected}, got ${result}`);
  return false;
}

/**
 * Solves all queries, and prints how many claims were proved in each group. `unsat` means that a claim holds.
 */
async function prove(queries: readonly Query[]) {
  for (const from of new Set(queries.map((query) => query.from))) {
    const proved: string[] = [];
    for (const query of queries.filter((candidate) => candidate.from === from))
      if ((await checkQuery(query, query.expected)) && query.expected === 'unsat') proved.push(query.claim);
    print(`${from}: ${formatCount(proved.length, 'claim')} proved`);
  }
}

/** Checks that the solver finds a counterexample to the claim that a negative control breaks. */
async function refute({ broken, theory, from, claim }: Control) {
  const query = buildProofQueries(theory).find(
    (candidate) => candidate.from === from && candidate.claim === claim,
  );
  if (!query) throw new Error(`no query about "${claim}" in ${from}`);
  if (await checkQuery(query, 'sat'))
    print(`${broken}\n  The proof fails in "${from}", at the claim "${claim}".`);
}

async function proveCode(protocol: Protocol) {
  const read = createReader(fileURLToPath(new URL('..', import.meta.url)));
  for (const role of protocol.roles) {
    const { summary, failure } = await proveRole(protocol, role, read, solve);
    print(failure ? `✗ ${failure}` : `✓ ${role.file}: ${summary}`);
    if (failure) failureCount += 1;
  }
}

const joinWithAnd = (items: readonly string[]) => `${items.slice(0, -1).join(', ')}, and ${items.at(-1)}`;

print(`The model, for any number of ${proof.unbounded}, and any quorums that intersect:\n`);
await prove(buildProofQueries(proof.theory));
print('\nThe proof must fail with each of these deliberate mistakes:\n');
for (const control of proof.controls) await refute(control);
if (proof.protocols) {
  print('\nThe code takes only steps of the model, from any state and for any event:\n');
  for (const protocol of proof.protocols) await proveCode(protocol);
}
if (failureCount > 0) {
  print(`\n✗ not proved: ${formatCount(failureCount, 'failure')}`);
  process.exit(1);
}
print(`\n✓ proved of the model: ${joinWithAnd(Object.keys(proof.theory.requirements))}`);
const theorem = new Set(proof.protocols?.flatMap((protocol) => protocol.theorem));
if (theorem.size > 0) print(`✓ proved of the code: ${joinWithAnd([...theorem])}`);
process.exit(0);
