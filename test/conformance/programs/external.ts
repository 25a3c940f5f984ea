/** Ways to check other programs in tests. */

import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'rolldown';
import type { CheckOptions, Report } from '../../../model-check/index.ts';
import { type MultiPaxosConfiguration, PaxosConfiguration, type PaxosSystem } from '../../../spec/index.ts';
import { logTopologyOf } from '../../../spec/multi-paxos/model/configuration.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import type { LogMutant } from '../../../spec/multi-paxos/mutants/index.ts';
import { type Mutant, restrictToDemonstration, withMutantQuorums } from '../../../spec/mutants/index.ts';
import { checkPaxosPrograms } from '../../../src/conformance/paxos/check.ts';
import { listMutatedRoles } from '../../../src/conformance/paxos/known-mistakes.ts';
import { createPaxosSetup, type Setup } from '../../../src/conformance/paxos/setup/setup.ts';
import { type RoleCommands, withStartedRoles } from '../../../src/conformance/paxos/startup.ts';
import type { OpaqueSystem } from '../../../src/conformance/programs/local-state.ts';
import { finishConformanceReport } from '../../../src/conformance/programs/stop-reason.ts';
import { withPrograms } from '../../../src/conformance/programs/system.ts';
import { root } from '../../cli/run.ts';

export type Kind = 'stateless' | 'stateful' | 'history';

/** Checks programs in a configuration. */
export async function checked(
  of: PaxosConfiguration | Setup,
  commands: RoleCommands,
  options: CheckOptions & { timeout?: number; maxDeliveries?: number; maxAlternativePaths?: number } = {},
  restrict: (system: OpaqueSystem) => OpaqueSystem = (system) => system,
): Promise<Report> {
  const setup = 'system' in of ? of : createPaxosSetup(of);
  const { timeout = 60, maxDeliveries = 4, ...rest } = options;
  return await withStartedRoles(setup, commands, { timeout, maxDeliveries }, (roles) =>
    checkPaxosPrograms(setup, roles, { ...rest, system: restrict(withPrograms(setup, roles)) }).then(
      finishConformanceReport,
    ),
  );
}

/** Our roles as a program in one file, which starts four times as fast as its sources do: they are started a hundred times. */
const program = join(mkdtempSync(join(tmpdir(), 'synod-ours-')), 'ours.mjs');
await build({
  input: join(root, 'test/conformance/programs/ours.ts'),
  platform: 'node',
  output: { file: program, format: 'esm' },
  logLevel: 'silent',
});

/** The command line of our roles, or of a mutant's, as another program. */
export function ours(
  mutant: string,
  kind: Kind,
  configuration: PaxosConfiguration | MultiPaxosConfiguration,
): string {
  const words = [process.execPath, program, mutant, kind, JSON.stringify(configuration)];
  return words.map((word) => `'${word}'`).join(' ');
}

/** The roles of the log that a mutant changes, as commands. */
export function logCommands(
  mutant: LogMutant,
  kind: Kind,
  configuration: MultiPaxosConfiguration,
): RoleCommands {
  const changed = mutant.roles(logRoles, logTopologyOf(configuration));
  const named = { acceptor: 'log-acceptor', leader: 'leader', replica: 'replica' } as const;
  const names = (['acceptor', 'leader', 'replica'] as const).filter(
    (name) => changed[name] !== logRoles[name],
  );
  return Object.fromEntries(names.map((name) => [named[name], ours(mutant.name, kind, configuration)]));
}

/** What is found of a mutant that another program plays. */
export async function externalMutant(
  mutant: Mutant,
  kind: Kind,
  options: CheckOptions = {},
): Promise<Report> {
  const configuration = withMutantQuorums(PaxosConfiguration.parse(mutant.smallest), mutant);
  const names = listMutatedRoles(mutant).filter((name) => name !== 'learner' || configuration.learners > 0);
  const commands = Object.fromEntries(names.map((name) => [name, ours(mutant.name, kind, configuration)]));
  return await checked(
    configuration,
    commands,
    { maxAlternativePaths: 100, ...options },
    (system) => restrictToDemonstration(system as unknown as PaxosSystem, mutant) as unknown as OpaqueSystem,
  );
}
