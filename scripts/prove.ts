/**
 * npm run prove: uses Z3 to prove a model safe for any size, checks that the proof fails for deliberately broken models
 * (the negative controls), and proves that the code of the roles refines the model. Exits with 1 on an unexpected result.
 *
 *   paxos, multi-paxos  prove that theorem of docs/theorem.md; the default is paxos
 *   raft                prove only a model of Raft
 *   FILE                prove only the role in this file, such as spec/multi-paxos/full/leader.ts
 *   --controls          print where the proof of each negative control fails
 */
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Control } from '../spec/verification/proofs/control.ts';
import { multiPaxosControls } from '../spec/verification/proofs/multi-paxos-controls.ts';
import { multiPaxos } from '../spec/verification/proofs/multi-paxos-reads.ts';
import { paxos } from '../spec/verification/proofs/paxos.ts';
import { paxosControls } from '../spec/verification/proofs/paxos-controls.ts';
import { buildProofQueries, limitToSmallExamples, type Query } from '../spec/verification/proofs/queries.ts';
import { raft } from '../spec/verification/proofs/raft.ts';
import { raftControls } from '../spec/verification/proofs/raft-controls.ts';
import type { Theorem } from '../spec/verification/proofs/statement.ts';
import { logTheorem, paxosTheorem } from '../spec/verification/proofs/theorem.ts';
import type { Theory } from '../spec/verification/proofs/theory.ts';
import { formatCount } from '../src/support/words.ts';
import { fullLogProtocol, plainLogProtocol } from './proof/multi-paxos.ts';
import { paxosProtocol } from './proof/paxos.ts';
import { proveRole } from './proof/prover.ts';
import { createReader } from './proof/translator/source.ts';
import { startSolver } from './solver.ts';

interface Proof {
  /** The argument that selects the proof, and the name of its model's file. */
  readonly name: string;
  readonly theory: Theory;
  readonly controls: readonly Control[];
  readonly theorem?: Theorem;
  readonly unbounded: string;
}

const PROOFS: readonly Proof[] = [
  {
    name: 'paxos',
    theory: paxos,
    controls: paxosControls,
    theorem: paxosTheorem,
    unbounded: 'acceptors, ballots and values',
  },
  {
    name: 'multi-paxos',
    theory: multiPaxos,
    controls: multiPaxosControls,
    theorem: logTheorem,
    unbounded: 'acceptors, replicas, ballots, slots, reads and membership changes',
  },
  { name: 'raft', theory: raft, controls: raftControls, unbounded: 'servers, terms and entries' },
];

const args = process.argv.slice(2);
const printsControls = args.includes('--controls');
const target = args.filter((argument) => argument !== '--controls').join(' ') || 'paxos';
const root = fileURLToPath(new URL('..', import.meta.url));
const roleFile = relative(root, target).replaceAll(sep, '/');
const wholeProof = PROOFS.find(({ name }) => name === target.toLowerCase());
const selected = wholeProof ?? PROOFS.find(({ theorem }) => theorem?.files.includes(roleFile));
if (!selected) {
  const files = PROOFS.flatMap(({ theorem }) => theorem?.files ?? []).join('\n  ');
  process.stderr.write(
    `npm run prove: ${target}: expected paxos, multi-paxos or raft, or the file of a role:\n  ${files}\n`,
  );
  process.exit(2);
}
const proof = selected;

const solve = await startSolver();
const read = createReader(root);
const print = (line: string) => process.stdout.write(`${line}\n`);
const joinWithAnd = (items: readonly string[]) => `${items.slice(0, -1).join(', ')}, and ${items.at(-1)}`;
let failureCount = 0;

function fail(failure: string): void {
  failureCount += 1;
  print(`✗ ${failure}`);
}

/** Solves a query, and returns whether the result is the expected one. `file` is the file to update otherwise. */
async function checkQuery({ from, claim, text, expected }: Query, file: string): Promise<boolean> {
  const isLimited = expected === 'sat' && proof.theory.hasSmallExamples;
  const { result } = await solve(isLimited ? limitToSmallExamples(text) : text, 'model');
  const advice = `A safe model can fail the proof too. If yours is safe, update spec/verification/proofs/${file}.`;
  if (result !== expected) fail(`${from}: ${claim}: expected ${expected}, got ${result}\n  ${advice}`);
  return result === expected;
}

/** Prints how many claims were proved from each premise. `unsat` means that a claim holds. */
async function proveModel(): Promise<void> {
  const queries = buildProofQueries(proof.theory);
  for (const from of new Set(queries.map((query) => query.from))) {
    let provedCount = 0;
    for (const query of queries.filter((candidate) => candidate.from === from))
      if ((await checkQuery(query, `${proof.name}.ts`)) && query.expected === 'unsat') provedCount += 1;
    print(`${from}: ${formatCount(provedCount, 'claim')} proved`);
  }
}

/** Checks that the solver finds a counterexample to the claim that each negative control breaks. */
async function refuteControls(): Promise<void> {
  let refutedCount = 0;
  for (const { broken, theory, from, claim } of proof.controls) {
    const query = buildProofQueries(theory).find((each) => each.from === from && each.claim === claim);
    if (!query) throw new Error(`no query about "${claim}" in ${from}`);
    const control: Query = { ...query, from: `${broken}: ${from}`, expected: 'sat' };
    if (!(await checkQuery(control, `${proof.name}-controls.ts`))) continue;
    refutedCount += 1;
    if (printsControls) print(`${broken}\n  The proof fails in "${from}", at the claim "${claim}".`);
  }
  const hint = printsControls ? '' : ' (--controls lists them)';
  print(`The proof notices ${formatCount(refutedCount, 'deliberate mistake')}${hint}.`);
}

async function proveCode(file: string): Promise<void> {
  const [described] = [paxosProtocol, plainLogProtocol, fullLogProtocol].flatMap((protocol) =>
    protocol.roles.filter((role) => role.file === file).map((role) => [protocol, role] as const),
  );
  if (!described) throw new Error(`${file}: expected a description of this role in scripts/proof`);
  const { summary, failure } = await proveRole(...described, read, solve);
  if (failure) fail(failure);
  else print(`✓ ${file}: ${summary}`);
}

if (wholeProof) {
  print(`The model, for any number of ${proof.unbounded}, and any quorums that intersect:\n`);
  await proveModel();
  print('');
  await refuteControls();
  if (proof.theorem) print('\nThe code takes only steps of the model, from any state and for any event:\n');
  for (const file of proof.theorem?.files ?? []) await proveCode(file);
} else await proveCode(roleFile);

if (failureCount > 0) {
  print(`\n✗ not proved: ${formatCount(failureCount, 'failure')}`);
  process.exit(1);
}
if (wholeProof) {
  print(`\n✓ proved of the model: ${joinWithAnd(Object.keys(proof.theory.requirements))}`);
  if (proof.theorem) {
    print(`✓ proved of the code: ${proof.theorem.summary.join('; ')}`);
    print(`  if ${proof.theorem.conditions}; docs/theorem.md has all assumptions`);
  }
} else print(`\nOnly this role is proved. The theorem needs: npm run prove -- ${proof.name}`);
process.exit(0);
