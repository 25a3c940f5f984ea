/** `synod replay` for the report of a check of external programs. */

import { replayPrograms } from '../../conformance/frame.ts';
import type { ProgramKind, Replay, SavedViolation, Trace } from '../../conformance/index.ts';
import { searchDesignPrograms } from '../../conformance/kinds/design-programs.ts';
import { sampleLogServers } from '../../conformance/kinds/log-servers.ts';
import { searchPaxosRoles } from '../../conformance/kinds/paxos-roles.ts';
import { sampleRaftServers, traceServers } from '../../conformance/kinds/raft-servers.ts';
import type { PlaceFormatter } from '../../support/input-error.ts';
import type { AnySystem } from '../../systems/registry.ts';
import { getExternalCallLimits } from '../request.ts';
import type { RunOptions } from '../run-options.ts';
import { selectRoles } from './external.ts';

function selectKind(system: string, run: RunOptions): ProgramKind {
  if (!run.server) return searchPaxosRoles(selectRoles(system, run));
  return (system === 'raft' ? sampleRaftServers : sampleLogServers)({ commands: run.server });
}

/**
 * With `--verbose`, also returns what each server has done in each step.
 *
 * @param design the system that declares the programs, unless options name them
 */
export async function replayWithPrograms(
  saved: SavedViolation,
  run: RunOptions,
  locate: PlaceFormatter,
  design?: AnySystem,
): Promise<{ replay: Replay; trace?: Trace }> {
  const callOptions = getExternalCallLimits({ ...run, quiet: true });
  const kind = design ? searchDesignPrograms(design) : selectKind(saved.system, run);
  const replay = await replayPrograms(kind, saved, callOptions, locate);
  if (!run.server || !run.verbose) return { replay };
  const servers = replay.system.actors.map((actor) => actor.name);
  const { steps } = replay.replayed ?? replay;
  return { replay, trace: await traceServers({ commands: run.server, callOptions }, servers, steps) };
}
