/** `synod replay` for the report of a check of external programs. */

import { replayPrograms } from '../../conformance/frame.ts';
import type { CallOptions, ProgramKind, Replay, SavedViolation, Trace } from '../../conformance/index.ts';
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

const getCallOptions = (run: RunOptions): CallOptions => getExternalCallLimits({ ...run, quiet: true });

export const replayGivenPrograms = (
  saved: SavedViolation,
  run: RunOptions,
  locate: PlaceFormatter,
): Promise<Replay> => replayPrograms(selectKind(saved.system, run), saved, getCallOptions(run), locate);

export const replayDesignPrograms = (
  design: AnySystem,
  saved: SavedViolation,
  run: RunOptions,
  locate: PlaceFormatter,
): Promise<Replay> => replayPrograms(searchDesignPrograms(design), saved, getCallOptions(run), locate);

export function traceGivenServers({ system, replayed, steps }: Replay, run: RunOptions): Promise<Trace> {
  const programs = { commands: run.server ?? [], callOptions: getCallOptions(run) };
  const servers = system.actors.map((actor) => actor.name);
  return traceServers(programs, servers, replayed?.steps ?? steps);
}
