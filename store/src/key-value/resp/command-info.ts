/** Builds the reply to the Redis command COMMAND, which describes the commands that the server supports. */
import type { KeyCommand } from './commands.ts';
import { unknownSubcommand } from './errors.ts';
import {
  encodeArray,
  encodeBulkString,
  encodeInteger,
  encodeMap,
  encodeNull,
  encodeSet,
  encodeSimpleString,
  type RespVersion,
} from './reply.ts';

type CommandDescription = Pick<KeyCommand, 'arity'> & Partial<Pick<KeyCommand, 'flags' | 'keys'>>;

type Descriptions = ReadonlyMap<string, string>;

/**
 * Creates the function that replies to `COMMAND [COUNT | DOCS | INFO name ...]`. The descriptions are encoded
 * only once, because a transaction may ask for them thousands of times.
 */
export function createCommandInfo(commands: Readonly<Record<string, CommandDescription>>) {
  const cache = new Map<RespVersion, Descriptions>();
  const describeAll = (protocol: RespVersion) =>
    new Map(
      Object.entries(commands).map(([name, command]) => [name, describeCommand(name, command, protocol)]),
    );
  return (protocol: RespVersion, args: readonly string[]): string =>
    selectDescriptions(cache.getOrInsertComputed(protocol, describeAll), protocol, args);
}

/** The reply to DOCS is always empty. */
function selectDescriptions(
  descriptions: Descriptions,
  protocol: RespVersion,
  [subcommand, ...names]: readonly string[],
): string {
  if (subcommand === undefined) return encodeArray([...descriptions.values()]);
  switch (subcommand.toLowerCase()) {
    case 'count':
      return encodeInteger(descriptions.size);
    case 'docs':
      return encodeMap(protocol, []);
    case 'info':
      return encodeArray(names.map((name) => descriptions.get(name.toLowerCase()) ?? encodeNull(protocol)));
    default:
      throw unknownSubcommand('COMMAND', subcommand);
  }
}

function describeCommand(name: string, command: CommandDescription, protocol: RespVersion): string {
  // `keys` holds the positions of the first and last key and the step between keys, or zeros for no keys.
  const { arity, flags = ['fast'], keys = [0, 0, 0] } = command;
  // Clients expect four more elements: ACL categories, tips, key specifications and subcommands. The store
  // has none of these.
  const emptyDetails = Array.from({ length: 4 }, () => encodeSet(protocol, []));
  return encodeArray([
    encodeBulkString(name),
    encodeInteger(arity),
    encodeSet(protocol, flags.map(encodeSimpleString)),
    ...keys.map(encodeInteger),
    ...emptyDetails,
  ]);
}
