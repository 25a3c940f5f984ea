/**
 * The rules for bootstrapping a cluster as etcd's Raft library does it. Each founding server starts in term 1
 * with one committed entry for each founder, and applies these entries one by one, without waiting for a
 * leader. Each of these *founding entries* adds one founder to the configuration, which has only one set of
 * servers during a bootstrap.
 */
import type { Refused } from '../explanation.ts';
import { isSameSet, showConfiguration } from './configuration.ts';
import type { State } from './facts.ts';
import { appendConfiguration, extendLog, truncateLog } from './log.ts';
import type { Server } from './server.ts';

/**
 * Returns whether a reported state shows that the server is bootstrapping: it has received nothing and has no
 * configuration, and yet it is a follower in term 1 whose whole log is committed.
 */
export const isBootstrapping = (
  { lastReceived: received, configuration }: Server,
  { role, term, log, commit }: State,
) => !received && configuration.length === 0 && role === 'follower' && term === 1 && commit === log;

/** Gives a bootstrapping server its term and its committed founding entries. */
export function startBootstrap(server: Server, { log: lastIndex }: State): void {
  server.term = 1;
  server.log = extendLog(server.log, /* term */ 1, lastIndex);
  server.commit = lastIndex;
  // The index of the entry that the configuration comes from. No entry has been applied yet.
  server.configurationIndex = 0;
  server.foundingEntries = lastIndex;
}

/**
 * Applies the next founding entry, whose set of `servers` must have one server more than the previous
 * configuration. Returns a refusal if not. After the last entry, checks that the founders agree on the
 * members of the cluster.
 */
export function addFounder(server: Server, servers: readonly string[]): Refused | undefined {
  const { configurationIndex, configuration, foundingEntries, cluster, log } = server;
  const index = configurationIndex + 1;
  const [previousServers = []] = configuration;
  if (servers.length !== index || !previousServers.every((founder) => servers.includes(founder)))
    return {
      because: `it bootstraps with the configuration ${showConfiguration([servers])}`,
      instead: `${showConfiguration(configuration)} plus one server`,
    };

  if (index === foundingEntries) {
    // This was the last founding entry, and 0 marks the bootstrap as finished.
    server.foundingEntries = 0;
    // `cluster.founders` is shared by all servers. It maps each founder to the list of founders in the first
    // completed bootstrap that included it.
    for (const founder of servers) {
      const agreedFounders = cluster.founders.get(founder) ?? servers;
      if (!isSameSet(agreedFounders, servers))
        return {
          because: `it bootstraps with the configuration ${showConfiguration([servers])}`,
          instead: `${showConfiguration([agreedFounders])}, the configuration with which ${founder} is bootstrapped`,
        };
      cluster.founders.set(founder, servers);
    }
  }

  server.configuration = [servers];
  server.configurationIndex = index;
  // Rebuild the log so that entry `index` carries the new configuration. The later founding entries follow
  // it, all in term 1.
  server.log = extendLog(
    appendConfiguration(truncateLog(log, configurationIndex), /* term */ 1, [servers]),
    /* term */ 1,
    foundingEntries,
  );
  return undefined;
}
