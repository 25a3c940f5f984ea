/** `synod replay` for the report of a check of external programs. */
import { replayPrograms } from '../../conformance/frame.ts';
import type { ProgramKind, Replay, SavedViolation } from '../../conformance/index.ts';
import { sampleLogServers } from '../../conformance/kinds/log-servers.ts';
import { searchPaxosRoles } from '../../conformance/kinds/paxos-roles.ts';
import { sampleRaftServers } from '../../conformance/kinds/raft-servers.ts';
import type { PlaceFormatter } from '../../support/input-error.ts';
import { getExternalCallLimits } from '../request.ts';
import type { RunOptions } from '../run-options.ts';
import { selectRoles } from './external.ts';

function selectKind(system: string, run: RunOptions): ProgramKind {
  if (!run.server) return searchPaxosRoles(selectRoles(system, run));
  return (system === 'raft' ? sampleRaftServers : sampleLogServers)({ commands: run.server });
}

/** Gives the programs that the options name the steps of a report. */
export const replayReport = (
  saved: SavedViolation,
  run: RunOptions,
  locate: PlaceFormatter,
): Promise<Replay> =>
  replayPrograms(
    selectKind(saved.system, run),
    saved,
    getExternalCallLimits({ ...run, quiet: true }),
    locate,
  );
