/**
 * npm run prove: proves that Paxos is safe for any number of acceptors, ballots and values, and that the negative controls
 * fail. With `-- raft`, the same for Raft. Exits with 1 on an unexpected result.
 */
import type { Control } from '../spec/proof/control.ts';
import { paxos } from '../spec/proof/paxos.ts';
import { paxosControls } from '../spec/proof/paxos-controls.ts';
import { type Query, queriesOf } from '../spec/proof/queries.ts';
import { raft } from '../spec/proof/raft.ts';
import { raftControls } from '../spec/proof/raft-controls.ts';
import { startSolver } from './solver.ts';

const proofs = [
  { name: 'paxos', theory: paxos, controls: paxosControls, of: 'acceptors, ballots and values' },
  { name: 'raft', theory: raft, controls: raftControls, of: 'servers, terms and entries' },
];
const wanted = process.argv.slice(2).join(' ') || 'paxos';
const proof = proofs.find(({ name }) => name === wanted.toLowerCase());
if (!proof) {
  process.stderr.write(`npm run prove: ${wanted}: expected paxos or raft\n`);
  process.exit(2);
}

const solve = await startSolver();
const print = (line: string) => process.stdout.write(`${line}\n`);
let failures = 0;

/** Solves a query, and reports an unexpected result. */
async function hasResult({ from, claim, text }: Query, expected: Query['expected']): Promise<boolean> {
  const result = await solve(text);
  if (result === expected) return true;
  failures += 1;
  print(`✗ ${from}: ${claim}: expected ${expected}, got ${result}`);
  return false;
}

async function prove(queries: readonly Query[]) {
  for (const from of new Set(queries.map((query) => query.from))) {
    const proved: string[] = [];
    for (const query of queries.filter((each) => each.from === from))
      if ((await hasResult(query, query.expected)) && query.expected === 'unsat') proved.push(query.claim);
    print(`${from}: ${proved.length} proved`);
  }
}

async function refute({ broken, theory, from, claim }: Control) {
  const query = queriesOf(theory).find((each) => each.from === from && each.claim === claim);
  if (!query) throw new Error(`no query about "${claim}" in ${from}`);
  if (await hasResult(query, 'sat')) print(`${broken}\n  ${from}: not "${claim}"`);
}

print(`Any number of ${proof.of}; any quorums that meet\n`);
await prove(queriesOf(proof.theory));
print('\nMutants, each with a counterexample:\n');
for (const control of proof.controls) await refute(control);
const requirements = Object.keys(proof.theory.requirements);
const theorem = `${requirements.slice(0, -1).join(', ')}, and ${requirements.at(-1)}`;
print(failures === 0 ? `\n✓ proved: ${theorem}` : `\n✗ not proved: ${failures} results are not as expected`);
process.exit(failures === 0 ? 0 : 1);
