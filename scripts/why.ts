/**
 * npm run why: checks the reasons why Paxos works (refinement, the inductive invariant, the lemmas of each
 * role and liveness), and prints the bounds of each check. With --gallery, also lists the mutants that do not
 * refine Lamport's Paxos or that violate the invariant. Exits with 1 if an expected result does not hold.
 */
import { endless, eventually } from '../model-check/index.ts';
import { type Mutant, mutants, PaxosConfiguration, paxos, paxosRoles, topologyOf } from '../spec/index.ts';
import {
  chosenAndLearnedPredicate,
  isDue,
  withPatientProposers,
} from '../spec/model/distinguished-proposer.ts';
import { demonstration, withMutantQuorums } from '../spec/mutants/index.ts';
import { raiseRounds } from '../spec/verification/bounded/duel.ts';
import { formatEffort, formatViolation, type StatementVerdict } from '../src/suite/statement.ts';
import {
  checkInductiveInvariant,
  checkRefinesLamportPaxos,
  formatBounds,
  inductionBounds,
  statements,
} from '../src/suite/statements.ts';

const print = (line = '') => process.stdout.write(`${line}\n`);

/** Prints the verdict on one claim with its bounds, and sets exit status 1 unless the claim holds. */
function printResult(claim: string, bounds: readonly string[], result: StatementVerdict) {
  if (result.verdict !== 'holds') process.exitCode = 1;
  print(`${result.verdict === 'holds' ? '✓' : '✗'} ${claim} (${formatEffort(result)})`);
  for (const line of formatViolation(result)) print(line);
  for (const line of bounds) print(`    bounds: ${line}`);
}

function checkTermination() {
  const bounds = { acceptors: 2, proposers: 2, ballots: [2, 1], nacks: true };
  const result = eventually(
    withPatientProposers(paxos(bounds)),
    chosenAndLearnedPredicate(topologyOf(bounds)),
    isDue,
  );
  printResult(
    'with one distinguished proposer, every fair run chooses a value',
    [formatBounds(bounds)],
    result,
  );
}

/** Prints an endless run in which two proposers keep outbidding each other, so that no value is chosen. */
function printDuel() {
  const bounds = { acceptors: 1, proposers: 2, ballots: 5, nacks: true };
  const system = withPatientProposers(paxos(bounds), ['p1', 'p2']);
  const run = endless(system, chosenAndLearnedPredicate(topologyOf(bounds)), raiseRounds);
  if (!run) throw new Error('no duel found');
  print(`\nWith two proposers, a run that never chooses a value (${formatBounds(bounds)}):`);
  for (const step of run.steps) print(`  ${system.describe?.(step)}`);
  print(`and forever, each time ${run.by} rounds higher:`);
  for (const step of run.cycle) print(`  ${system.describe?.(step)}`);
}

/**
 * Returns the cells of a mutant's row: whether the mutant is harmless, the rule whose step does not refine
 * Lamport's Paxos, and the conjunct of the invariant that the mutant violates.
 */
function diagnoseMutant(mutant: Mutant): string[] {
  const step = checkRefinesLamportPaxos(mutant.smallest, demonstration(mutant)).counterexample?.at(-1)?.rule;
  const topology = topologyOf(withMutantQuorums(PaxosConfiguration.parse(inductionBounds), mutant));
  const { counterexample } = checkInductiveInvariant(topology, mutant.roles?.(paxosRoles, topology));
  return [mutant.harmless ? 'harmless' : '', step ?? '-', counterexample?.broken ?? '-'];
}

function printGallery() {
  const printRow = (name: string, [harmlessLabel = '', step = '', conjunct = '']: readonly string[]) =>
    print(`${name.padEnd(38)}${harmlessLabel.padEnd(10)}${step.padEnd(15)}${conjunct}`);
  print();
  print(`Each mutant in its smallest configuration; the invariant with ${formatBounds(inductionBounds)}:`);
  printRow('mutant', ['', 'wrong step', 'breaks']);
  for (const mutant of mutants) printRow(mutant.name, diagnoseMutant(mutant));
}

for (const { name, bounds, decide } of statements) printResult(name, bounds, await decide());
checkTermination();
printDuel();
if (process.argv.includes('--gallery')) printGallery();
