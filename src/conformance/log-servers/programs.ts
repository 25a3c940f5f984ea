import { ChildProgram } from '../programs/child.ts';
import type { ExternalRole } from '../programs/role.ts';
import { type ServerPrograms, withRunningServers } from '../raft/programs.ts';
import { createUnboundedScenario } from '../raft/scenarios.ts';
import { ServerAdapter, toProtocolEvent } from './adapter.ts';

export interface LogServerPrograms extends Pick<ServerPrograms, 'commands' | 'callOptions' | 'walkThreads'> {
  /** Set if no server may crash, as for a library without a disk. */
  readonly crashes?: 0 | undefined;
}

/** Starts the programs of a cluster, calls `use`, and stops the programs. */
export function withCluster<T>(
  size: number,
  { commands, callOptions, trustsState = false }: LogServerPrograms & { readonly trustsState?: boolean },
  use: (roles: readonly ExternalRole[]) => Promise<T>,
): Promise<T> {
  const programs: ServerPrograms = {
    commands,
    callOptions,
    checkOptions: {},
    adaptedProtocol: { page: 'multi-paxos-server.md', translateInput: toProtocolEvent },
    connect: (command) =>
      new ServerAdapter(new ChildProgram(command, callOptions.timeout, callOptions.onStderr), trustsState),
  };
  return withRunningServers(programs, (servers) => use(servers.getRoles(createUnboundedScenario(size))));
}
