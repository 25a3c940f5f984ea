/** Starts and stops the programs that play Raft servers in a search. */
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { InputError } from '../../support/input-error.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import type { LineTransport } from '../programs/protocol-client.ts';
import { ExternalRole } from '../programs/role.ts';
import { startProgram } from '../programs/startup.ts';
import { assignServers, refuseMixedLinks } from '../servers/assignment.ts';
import type { WalkedPrograms } from '../servers/walks.ts';
import type { ServerScenario, WalkPlan } from './scenarios.ts';

export interface ServerPrograms extends ProgramsUnderTest<readonly string[]>, WalkedPrograms {
  /** Returns the connection to a program. By default, the command is run as a child process. */
  readonly connect?: (command: string) => LineTransport;
  /** A scenario with more states than this is searched with reductions, unless the option `reduce` is given. */
  readonly maxFullStates?: number;
  /** The walks that follow the cheap scenarios. By default there are none. */
  readonly walks?: readonly WalkPlan[];
  /**
   * The command lines for walks by episodes, if a wrapper has another mode for them. That mode is the last resort for
   * code that the wrapper cannot make deterministic, so only its counterexamples are repeated.
   */
  readonly walkCommands?: readonly string[] | undefined;
  /** Called with a line of text for each finished part of the check. */
  readonly onFinished?: (line: string) => void;
  /** Called with a line of text now and then during a long part of the check. */
  readonly onStillRunning?: (line: string) => void;
}

/**
 * The programs of one check. A response depends on the size of the cluster but not on the other bounds, so
 * all scenarios with the same number of servers share their programs and the recorded responses.
 */
export class RunningServers {
  private readonly programs: ServerPrograms;
  private readonly rolesBySize = new Map<number, ExternalRole[]>();

  constructor(programs: ServerPrograms) {
    this.programs = programs;
  }

  /** The programs that have been started, with one list for each size of cluster. */
  get started(): ExternalRole[][] {
    return [...this.rolesBySize.values()];
  }

  /**
   * Returns one started `ExternalRole` for each distinct command line.
   *
   * @throws InputError if a server has no program. Synod's own server cannot stand in for it, because
   * external servers choose their own message format.
   */
  getRoles({ configuration }: ServerScenario): readonly ExternalRole[] {
    const running = this.rolesBySize.get(configuration.servers);
    if (running) return running;

    const { commands, callOptions, connect } = this.programs;
    if (callOptions.createServer)
      throw new InputError(
        'the run of a search needs a server that is a program: expected a command instead of a function',
      );
    const { servers } = raftTopologyOf(configuration);
    const serversByCommand = assignServers(commands, servers, '--server');

    const roles: ExternalRole[] = [];
    this.rolesBySize.set(configuration.servers, roles);
    for (const [command, ids] of serversByCommand) {
      const selves = ids.map((id) => ({ role: 'server' as const, id, servers }));
      const role = new ExternalRole(
        'server',
        selves,
        servers,
        { ...callOptions, command },
        connect?.(command),
      );
      roles.push(role);
      startProgram(role, /* origin, for errors */ '--server');
    }
    refuseMixedLinks(roles);
    return roles;
  }
}

/** Calls `use`, and then stops all programs that it has started. */
export async function withRunningServers<T>(
  programs: ServerPrograms,
  use: (servers: RunningServers) => Promise<T>,
): Promise<T> {
  const servers = new RunningServers(programs);
  try {
    return await use(servers);
  } finally {
    await Promise.all(servers.started.flat().map((role) => role.stop()));
  }
}
