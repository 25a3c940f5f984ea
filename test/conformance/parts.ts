/** Runs single parts of the checks of programs, with scenarios and plans that a test has chosen. */

import type { SimulationOptions } from '../../model-check/internal.ts';
import { checkPrograms } from '../../src/conformance/frame.ts';
import { searchDesignPrograms } from '../../src/conformance/kinds/design-programs.ts';
import { sampleLogServers as createKind } from '../../src/conformance/kinds/log-servers.ts';
import type { LogServerPrograms } from '../../src/conformance/log-servers/walks.ts';
import { createPaxosPart } from '../../src/conformance/paxos/suite.ts';
import type { CallOptions, ExternalCheckOptions } from '../../src/conformance/programs/limits.ts';
import { searchPart } from '../../src/conformance/programs/plan/run.ts';
import { createRaftPart } from '../../src/conformance/raft/check.ts';
import type { AnySystem } from '../../src/systems/registry.ts';

export const checkPlan = (...part: Parameters<typeof createPaxosPart>) =>
  searchPart(createPaxosPart(...part));

export const checkServers = (...part: Parameters<typeof createRaftPart>) =>
  searchPart(createRaftPart(...part));

export const sampleLogServers = (
  { callOptions, ...programs }: LogServerPrograms,
  options: SimulationOptions,
  servers?: number,
) => checkPrograms(createKind({ ...programs, servers }), { options, callOptions });

export async function checkUserSystem(
  system: AnySystem,
  callOptions: CallOptions,
  options: ExternalCheckOptions,
) {
  const plan = searchDesignPrograms(system).plan({
    options,
    callOptions,
    skipped: undefined,
    policy: {},
  });
  return (await searchPart([...plan.parts][0]!)).report;
}
