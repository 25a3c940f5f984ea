/** The servers whose votes count. In a joint configuration there are two sets, and each needs its own majority. */
export type Configuration = readonly (readonly string[])[];

/** A server that a change adds to the voters, or removes from them. */
export interface Change {
  readonly server: string;
  readonly votes: boolean;
}

export const isMajority = (configuration: Configuration, has: (server: string) => boolean) =>
  configuration.length > 0 &&
  configuration.every((servers) => 2 * servers.filter(has).length > servers.length);

export const isSameSet = (a: readonly string[], b: readonly string[]) =>
  a.length === b.length && a.every((server) => b.includes(server));

export const isSame = (a: Configuration, b: Configuration) =>
  a.length === b.length && a.every((servers, at) => isSameSet(servers, b[at] as readonly string[]));

/** The configuration after some changes: several at a time need a joint one. */
export function changed([servers = []]: Configuration, changes: readonly Change[]): Configuration {
  const after = new Set(servers);
  for (const { server, votes } of changes) {
    if (votes) after.add(server);
    else after.delete(server);
  }
  return changes.length > 1 ? [[...after], servers] : [[...after]];
}

export const showConfiguration = (configuration: Configuration) =>
  configuration.map((servers) => `{${servers.join(', ')}}`).join(' and ') || '{}';

/** Those of its servers of which something is known. */
export const showThose = (configuration: Configuration, has: (server: string) => boolean) =>
  [...new Set(configuration.flat())].filter(has).join(', ') || 'nobody';
