/**
 * A configuration in Raft's sense (not the bounds of a check), that is, the servers whose votes count:
 * normally one set of servers. A joint configuration has two sets, the new and then the old, and each needs
 * its own majority. The list is empty if no configuration is known.
 */
export type Configuration = readonly (readonly string[])[];

/** A server that a change adds to the voters, or removes from them. */
export interface VoterChange {
  readonly server: string;
  /** True if the server votes after the change, and false if it does not. */
  readonly votes: boolean;
}

/** Returns whether the servers that pass a test form a majority of every set in a configuration. */
export const isMajority = (configuration: Configuration, isIncluded: (server: string) => boolean): boolean =>
  configuration.length > 0 &&
  configuration.every((servers) => 2 * servers.filter(isIncluded).length > servers.length);

export const isSameSet = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((server) => b.includes(server));

export const isSameConfiguration = (a: Configuration, b: Configuration): boolean =>
  a.length === b.length && a.every((servers, index) => isSameSet(servers, b[index]!));

/** Returns the configuration after some changes. Several changes at once lead to a joint configuration. */
export function applyChanges([servers = []]: Configuration, changes: readonly VoterChange[]): Configuration {
  const newServers = new Set(servers);
  for (const { server, votes } of changes) {
    if (votes) newServers.add(server);
    else newServers.delete(server);
  }
  return changes.length > 1 ? [[...newServers], servers] : [[...newServers]];
}

/** Formats a configuration as `{s1, s2}`, or a joint configuration as `{s1, s2} and {s1, s3}`. */
export const showConfiguration = (configuration: Configuration): string =>
  configuration.map((servers) => `{${servers.join(', ')}}`).join(' and ') || '{}';

/** Lists the servers of a configuration that pass a test, or returns "nobody" if none does. */
export const showMatchingServers = (
  configuration: Configuration,
  isIncluded: (server: string) => boolean,
): string => [...new Set(configuration.flat())].filter(isIncluded).join(', ') || 'nobody';
