/** Synod's exported roles as programs in this process. Their features come from the real probes. */
import * as spec from '../../../spec/index.ts';
import { journal } from '../../../spec/multi-paxos/model/journal.ts';
import { toFunctions } from '../../../src/conformance/paxos/copied-role.ts';
import { type FunctionsByRole, InProcessTransport } from '../../../src/conformance/paxos/in-process.ts';
import type { Cluster, ClusterOptions } from '../../../src/conformance/paxos/walks/cluster.ts';
import { probeProgram } from '../../../src/conformance/paxos/walks/features.ts';
import { Processes } from '../../../src/conformance/paxos/walks/processes.ts';
import { DEFAULT_CALL_LIMITS } from '../../../src/conformance/programs/limits.ts';
import type { BuiltInRoleName } from '../../../src/conformance/programs/protocol.ts';
import type { Any } from '../../model-check/untyped.ts';

const toLogFunctions = (acceptor: Any, leader: Any, replica: Any) => ({
  'log-acceptor': toFunctions(acceptor),
  leader: toFunctions(leader),
  replica: toFunctions(replica),
});
export const PLAIN_ROLES = toLogFunctions(spec.plainAcceptor, spec.plainLeader, spec.plainReplicaOf(journal));
export const FULL_ROLES = toLogFunctions(spec.logAcceptor, spec.leader, spec.replicaOf(journal));

export function createPlayers(roles: FunctionsByRole): Processes {
  const createTransport = (purpose: object) => new InProcessTransport(roles, purpose);
  return new Processes({ ...DEFAULT_CALL_LIMITS, createTransport }, { isSerial: false });
}

/** Returns the options of a run in which `players` play the roles with these names. */
export function withPrograms<Options extends ClusterOptions>(
  options: Options,
  players: Processes,
  names: readonly string[],
) {
  const probed = names.map((role) => probeProgram(role as BuiltInRoleName, role, options, players));
  const assignPrograms = ({ selves }: Cluster) =>
    new Map(
      selves.flatMap(({ id, role }) =>
        probed.filter((each) => each.role === role).map((each) => [id, each] as const),
      ),
    );
  return { ...options, properties: undefined, assignPrograms };
}
