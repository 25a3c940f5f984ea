import { InputError, previewValue } from '../../support/input-error.ts';
import { assignActors } from '../../systems/assignment.ts';
import type { CallOptions } from '../programs/limits.ts';
import type { StartedProgram } from '../programs/no-restart.ts';

/** Names the option or the argument that has given the server, for errors. */
export const nameServerOption = ({ flag = '--server' }: Pick<CallOptions, 'flag'>): string => flag;

/**
 * Returns the servers that each command line plays.
 *
 * @throws InputError if a server has no program
 */
export function assignServers(
  commands: readonly string[],
  servers: readonly string[],
  option: string,
): Map<string, string[]> {
  const serversByCommand = assignActors(option, commands, servers);
  const unassigned = servers.filter((id) => ![...serversByCommand.values()].flat().includes(id));
  if (unassigned.length > 0)
    throw new InputError(
      `${option}: ${previewValue(commands[0])}: expected a program for ${unassigned.join(', ')}, too: the built-in server cannot stand in, because your servers use their own message format`,
    );
  return serversByCommand;
}

/** @throws InputError if only some of the programs rely on ordered links */
export function refuseMixedLinks(programs: readonly StartedProgram[]): void {
  const unordered = programs.find(({ hello }) => !hello.orderedLinks);
  if (unordered && programs.some(({ hello }) => hello.orderedLinks))
    throw new InputError(
      `--server: ${previewValue(unordered.options.command)}: expected "orderedLinks":true in the response to hello, since the other servers announce it`,
    );
}
