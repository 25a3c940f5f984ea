/**
 * Scripted runs of a single server. They check the lemmas in cases that are too large for an exhaustive
 * search: changes in clusters of many servers, and long logs.
 */

import { numberedNames } from '../../../model/configuration.ts';
import { server } from '../../../raft/server.ts';
import type { ServerRole } from '../../../raft/states.ts';
import { checkEach, type LemmaCheckResult } from '../open-actor.ts';
import { ScriptedRun } from '../scripted-run.ts';
import { playChanges } from './change-script.ts';
import { type Domain, range } from './environment.ts';
import { INITIAL_MEMBERS, playLongLog } from './long-log-script.ts';
import { clusterOf, openServer } from './open-server.ts';

const MAX_SERVERS = 9;

/** The larger first terms make the terms of a run cross the limits of 8 and 16 bits. */
const LONG_LOGS = [
  { batchLength: 20, firstTerm: 1 },
  { batchLength: 70, firstTerm: 253 },
  { batchLength: 300, firstTerm: 65_533 },
];

/** The bounds of the scripts, in words for reports. */
export const CHANGE_BOUNDS = `3 to ${MAX_SERVERS} servers, each number of members, a change to each set of servers`;
export const LONG_LOG_BOUNDS = `5 servers, batches of ${LONG_LOGS.map(({ batchLength }) => batchLength).join(', ')} entries, logs of 3 batches`;

/** A script chooses its own events, so it uses only the cluster of a domain and not the bounds. */
const NO_BOUNDS = { terms: 0, entries: 0 };

/**
 * Offers a leader every membership change, for each cluster size and each number of initial members. The
 * leader is s1 and the members are s1 to sN. That suffices, because any other set of members that includes
 * the leader results from renaming followers.
 */
export function offerEveryChange(role: ServerRole = server): LemmaCheckResult {
  const domains = range(3, MAX_SERVERS).flatMap((servers) =>
    range(2, servers).map(
      (size): Domain => ({ ...NO_BOUNDS, servers, memberships: [numberedNames('s', size)] }),
    ),
  );
  return checkEach(domains, (domain) => {
    const cluster = clusterOf(domain, 's1');
    return playChanges(new ScriptedRun(openServer(role, domain, cluster)), cluster);
  });
}

/** Plays the long-log script twice for each size: without snapshots and pre-votes, and with both. */
export function runLongLogs(role: ServerRole = server): LemmaCheckResult {
  const cases = LONG_LOGS.flatMap((sizes) => [false, true].map((compacts) => ({ ...sizes, compacts })));
  return checkEach(cases, (longLogCase) => {
    const domain: Domain = {
      ...NO_BOUNDS,
      servers: 5,
      memberships: [INITIAL_MEMBERS],
      preVote: longLogCase.compacts,
    };
    return playLongLog(new ScriptedRun(openServer(role, domain)), clusterOf(domain), longLogCase);
  });
}
