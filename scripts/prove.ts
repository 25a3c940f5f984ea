/**
 * npm run prove: uses Z3 to prove that Paxos is safe for any number of acceptors, ballots and values, and
 * checks that the proof fails for deliberately broken variants (the negative controls). `npm run prove --
 * multi-paxos` does the same for the replicated log, and `-- raft` for Raft. Exits with 1 on an unexpected result.
 */

import type { Control } from '../spec/verification/proofs/control.ts';
import { multiPaxosControls } from '../spec/verification/proofs/multi-paxos-controls.ts';
import { multiPaxos } from '../spec/verification/proofs/multi-paxos-reads.ts';
import { paxos } from '../spec/verification/proofs/paxos.ts';
import { paxosControls } from '../spec/verification/proofs/paxos-controls.ts';
import { buildProofQueries, limitToSmallExamples, type Query } from '../spec/verification/proofs/queries.ts';
import { raft } from '../spec/verification/proofs/raft.ts';
import { raftControls } from '../spec/verification/proofs/raft-controls.ts';
import { formatCount } from '../src/words.ts';
import { startSolver } from './solver.ts';

const proofs = [
  { name: 'paxos', theory: paxos, controls: paxosControls, unbounded: 'acceptors, ballots and values' },
  {
    name: 'multi-paxos',
    theory: multiPaxos,
    controls: multiPaxosControls,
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
  const result = await solve(isLimited ? limitToSmallExamples(text) : text);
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

print(`Any number of ${proof.unbounded}; any quorums that intersect\n`);
await prove(buildProofQueries(proof.theory));
print('\nThe proof must fail with each of these deliberate mistakes:\n');
for (const control of proof.controls) await refute(control);
const requirements = Object.keys(proof.theory.requirements);
const theorem = `${requirements.slice(0, -1).join(', ')}, and ${requirements.at(-1)}`;
print(
  failureCount === 0
    ? `\n✓ proved: ${theorem}`
    : `\n✗ not proved: ${failureCount} results are not as expected`,
);
process.exit(failureCount === 0 ? 0 : 1);
