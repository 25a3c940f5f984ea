/**
 * The rules for configuration changes as etcd's Raft library makes them. Unlike in the Raft paper, a server
 * switches to a new configuration when it applies the committed entry, not when it appends the entry.
 */
import type { Refused } from '../explanation.ts';
import { addFounder } from './bootstrap.ts';
import {
  applyChanges,
  type Configuration,
  isSameConfiguration,
  isSameSet,
  showConfiguration,
  type VoterChange,
} from './configuration.ts';
import { appendConfiguration, type Log, truncateLog } from './log.ts';
import type { Server } from './server.ts';

/**
 * Lets a leader append a configuration change, unless its log might hold an earlier uncommitted change.
 * `lastChangeIndex` is the index of the last entry that might be a change.
 */
export function appendChange(server: Server, changes: readonly VoterChange[]): Refused | undefined {
  const { role, log, term, commit, lastChangeIndex, configuration } = server;
  if (role !== 'leader') return { because: 'it changes the configuration without being a leader' };
  if (lastChangeIndex > commit)
    return {
      because: `it changes the configuration while entry ${lastChangeIndex}, which may be another change, is not committed`,
      instead: `a change after entry ${lastChangeIndex} is committed`,
    };
  server.log = appendConfiguration(log, term, applyChanges(configuration, changes));
  server.lastChangeIndex = server.log.lastIndex;
  return undefined;
}

/**
 * Handles a server's announcement that it is about to switch to a set of voters. The set must be that of its
 * current configuration or of a committed entry, or possibly come from an entry that predates the trace.
 */
export function announceConfiguration(server: Server, servers: readonly string[]): Refused | undefined {
  // A server that is bootstrapping a new cluster adds the founding servers one at a time. `foundingEntries`
  // is positive until it has added them all.
  if (server.foundingEntries > 0) return addFounder(server, servers);
  const hasAnnouncedServers = ([voters = []]: Configuration) => isSameSet(voters, servers);
  server.announced = servers;
  if (
    hasAnnouncedServers(server.configuration) ||
    findCommittedLink(server, hasAnnouncedServers) ||
    mayPredateTrace(server)
  )
    return undefined;
  return refuseConfiguration(server, [servers]);
}

/**
 * Moves a server to the configuration that it reports. That must be the configuration of a committed entry,
 * and a server never returns to an earlier entry's configuration, except when it restarts.
 */
export function changeConfiguration(server: Server, reported: Configuration): Refused | undefined {
  const isReported = (configuration: Configuration) => isSameConfiguration(configuration, reported);
  if (isReported(server.configuration)) return undefined;

  const link = findCommittedLink(server, isReported);
  const isFromBeforeTrace = mayPredateTrace(server) && isSameSet(server.announced, reported[0] ?? []);
  if (!link && !isFromBeforeTrace) return refuseConfiguration(server, reported);

  server.configuration = reported;
  // A link that only starts a new term repeats the configuration before it, as far as that is known. Such a
  // link does not count as the origin if the configuration may as well come from before the trace. Otherwise
  // `configurationIndex`, the index of the entry from which the configuration comes, moves to the link's
  // first entry, or to 0 for the oldest link.
  const isChange = link?.previousLink !== undefined && link.configuration !== link.previousLink.configuration;
  if (link && (isChange || !isFromBeforeTrace))
    server.configurationIndex = 1 + (link.previousLink?.lastIndex ?? -1);
  return undefined;
}

/**
 * Returns the earliest committed link of the log whose configuration matches. Links before the entry of the
 * server's current configuration (`configurationIndex`) are not considered.
 */
function findCommittedLink(
  server: Server,
  matches: (configuration: Configuration) => boolean,
): Log | undefined {
  let found: Log | undefined;
  let link: Log | undefined = truncateLog(server.log, server.commit);
  for (; link && link.lastIndex >= server.configurationIndex; link = link.previousLink) {
    const [newServers = []] = link.configuration;
    // Even a change of a single server may go through a joint configuration, and the trace does not say
    // whether it does. So the joint variants match too.
    const jointVariants = [link.previousLink?.configuration, server.configuration].map((before) => [
      newServers,
      before?.[0] ?? [],
    ]);
    if ([link.configuration, ...jointVariants].some(matches)) found = link;
  }
  return found;
}

/**
 * Returns whether the server's next configuration may come from an entry that predates the trace. That is so
 * if the server has not reported any state yet (`isNew`), or if a link might hold unknown configuration
 * changes that the server has not moved past.
 */
function mayPredateTrace({ isNew, log, configurationIndex }: Server): boolean {
  for (
    let link: Log | undefined = log;
    link && link.lastIndex >= configurationIndex;
    link = link.previousLink
  )
    if (link.mayHideReconfigurations) return true;
  return isNew;
}

const refuseConfiguration = ({ configuration }: Server, reported: Configuration) => ({
  because: `its configuration becomes ${showConfiguration(reported)}`,
  instead: `${showConfiguration(configuration)}, or the configuration of a later committed entry`,
});
