/** Starts and stops the programs that play whole servers, of Raft or of Multi-Paxos. */
import { isSameJson } from '../../../model-check/internal.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import type { ProgramsUnderTest } from '../programs/plan/stage.ts';
import type { LineTransport } from '../programs/protocol-client.ts';
import { ExternalRole, type ProgramOptions } from '../programs/role.ts';
import { startProgram } from '../programs/startup.ts';
import { assignServers, refuseMixedLinks } from '../servers/assignment.ts';
import type { WalkedPrograms } from '../servers/walks.ts';
import { quorumsOf } from './cluster.ts';
import type { ServerScenario, WalkPlan } from './scenarios.ts';

export interface ServerPrograms
  extends ProgramsUnderTest<readonly string[]>,
    WalkedPrograms,
    Pick<ProgramOptions, 'adaptedProtocol'> {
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
   * Returns one started `ExternalRole` for each distinct command line. For walks by episodes, each stateful server
   * gets a process of its own, which then continues from step to step, instead of being reset for every call.
   *
   * @throws InputError if a server has no program. Synod's own server cannot stand in for it, because
   * external servers choose their own message format.
   */
  getRoles({ configuration, isUnbounded }: ServerScenario): readonly ExternalRole[] {
    const running = this.rolesBySize.get(configuration.servers);
    if (running) return running;

    const { walkCommands, callOptions, connect, adaptedProtocol } = this.programs;
    if (callOptions.createServer)
      throw new InputError(
        'the run of a search needs a server that is a program: expected a command instead of a function',
      );
    const commands = (isUnbounded && walkCommands) || this.programs.commands;
    const { servers } = raftTopologyOf(configuration);
    const serversByCommand = assignServers(commands, servers);

    const roles: ExternalRole[] = [];
    this.rolesBySize.set(configuration.servers, roles);
    const start = (command: string, ids: readonly string[]) => {
      const selves = ids.map((id) => ({ role: 'server' as const, id, servers }));
      const role = new ExternalRole(
        'server',
        selves,
        servers,
        { ...callOptions, command, ...(adaptedProtocol && { adaptedProtocol }) },
        connect?.(command),
      );
      roles.push(role);
      startProgram(role, /* origin, for errors */ '--server');
      return role;
    };
    for (const [command, ids] of serversByCommand) {
      const first = start(command, isUnbounded ? ids.slice(0, 1) : ids);
      const others = ids.slice(first.actors.length);
      if (first.kind === 'stateful') for (const id of others) start(command, [id]);
      else if (others.length > 0) start(command, others);
    }
    refuseMixedLinks(roles);
    const quorums = quorumsOf(roles[0], servers.length);
    const deviant = roles.find((role) => !isSameJson(quorumsOf(role, servers.length), quorums));
    if (deviant)
      throw new InputError(
        `--server: ${previewValue(deviant.options.command)}: expected the same quorums as the other servers, which are ${previewValue(quorums)}`,
      );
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
