/** What a check of external Raft servers covers: its coverage goals, and the lines that describe its bounds. */
import type { CoverageGoal } from '../../../model-check/index.ts';
import { raftTopologyOf } from '../../../spec/raft/model/configuration.ts';
import { notApplicableUnless, predicate, viewsOf } from '../../../spec/shared/clause.ts';
import { memoize } from '../../support/collections.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { describeSkipped } from '../programs/skipped.ts';
import {
  type Cluster,
  type CompactedLog,
  type ExternalServerEvent,
  entryAt,
  findTermAt,
  lastIndexOf,
  listServersWith,
  majorityOf,
  type ServerLocalState,
  type ServerLocalStep,
  type ServerMessage,
} from './cluster.ts';
import { describeLinks } from './links.ts';
import { listLostKinds } from './lost-messages.ts';
import type { ServerScenario } from './scenarios.ts';

export const describeBounds = (scenario: ServerScenario, cluster: Cluster): string =>
  `${cluster.servers.length} servers; ${describeLimits(scenario, cluster)}`;

/** Describes what may happen in a run, with the bound of each capability that a server announces. */
export function describeLimits(scenario: ServerScenario, cluster: Cluster): string {
  const { servers, campaigns, entries, crashes: allowedCrashes } = raftTopologyOf(scenario.configuration);
  const crashing = servers.filter((server) => cluster.canRestart(server));
  const crashes = crashing.length > 0 ? allowedCrashes : 0;
  const isAnnounced = (capability: Parameters<typeof listServersWith>[1]) =>
    listServersWith(cluster, capability).length > 0;
  const describeBound = (capability: Parameters<typeof isAnnounced>[0], name: string, bound: number) =>
    isAnnounced(capability) && bound < Infinity ? [`${name} ${bound}`] : [];
  const bounds = [
    ...(scenario.isUnbounded ? [] : [`campaigns ${Object.values(campaigns).join(',')}, entries ${entries}`]),
    `crashes ${crashes}${crashes > 0 && crashing.length < servers.length ? ` (only of ${crashing.join(', ')})` : ''}`,
    ...describeBound('timers', 'timers', scenario.timers),
    ...describeBound('failingCalls', 'failed calls', scenario.failedCalls),
    ...describeBound('snapshots', 'compactions', scenario.compactions),
  ];
  return `at most: ${bounds.join(', ')}${scenario.sameCommands ? '; all leaders get the same command' : ''}`;
}

/** Returns the lines for the `covers` field of a report. Their wording is part of the report format. */
export function describeServerCoverage(scenario: ServerScenario, cluster: Cluster): string[] {
  const describeCapability = (
    capability: Parameters<typeof listServersWith>[1],
    name: string,
    text: string,
  ) => {
    const servers = listServersWith(cluster, capability);
    return servers.length === 0 ? [] : [`${name} of ${servers.join(', ')}: ${text}`];
  };
  const lostKinds = listLostKinds(scenario);
  const explainBound = (bound: number) =>
    bound === Infinity ? '' : '; the bound is for each server, and counts the steps that change its state';
  const timers = describeCapability(
    'timers',
    'timers',
    `a listed timer fires at any time${explainBound(scenario.timers)}`,
  );
  return [
    describeBounds(scenario, cluster),
    `${describeLinks(scenario, cluster)}; election timeouts at any time${timers.length > 0 ? '' : ', and no other timers'}`,
    ...(lostKinds.length === 0
      ? []
      : [`except that these messages are never delivered: ${lostKinds.map(({ name }) => name).join('; ')}`]),
    ...(scenario.configuration.entries > 0 && !scenario.sameCommands
      ? ['no two servers get the same command']
      : []),
    ...describeQuorums(cluster),
    `not checked: ${UNSENT_EVENTS}`,
    ...describeSkipped(scenario.skipped).map((text) => `not checked: ${text}`),
    ...timers,
    ...describeCapability(
      'failingCalls',
      'failed calls',
      `a pending call fails at any time${explainBound(scenario.failedCalls)}`,
    ),
    ...describeCapability(
      'snapshots',
      'snapshots',
      'a server compacts up to any committed index; the content of a snapshot is checked only if it lists its commands',
    ),
  ];
}

export const UNSENT_EVENTS = 'commands at a server that does not lead, and election timeouts at a leader';

/** Lists the quorums for all sizes of cluster, since one verdict may cover several sizes. */
const describeQuorums = ({ announcedQuorums }: Cluster): string[] =>
  Object.entries(announcedQuorums).map(
    ([servers, { election, commit }]) =>
      `the announced quorums of ${servers} servers: ${election} to elect a leader, and ${commit} to commit an entry`,
  );

/** Returns the term at each index, or 0 within the snapshot. The result is cached, because most steps keep the log. */
const listTerms = memoize(({ snapshot, entries }: CompactedLog) => [
  ...Array<number>(snapshot.index).fill(0),
  ...entries.map(({ term }) => term),
]);

/** The goals that each configuration must reach. Any other goal must be reached in one configuration. */
export const GOALS_OF_EVERY_CONFIGURATION: readonly string[] = ['elected', 'committed'];

/** What to look for if a goal is missed, by the goal's name. */
export const HINT_BY_GOAL: Readonly<Record<string, string>> = {
  'caught-up': 'does a leader retry after a refused append?',
  'follower-commits': 'does a follower take over the commit index of an append?',
  repaired: 'does a follower replace an entry that conflicts with an append?',
  'elected-ahead': 'does a server vote for a candidate whose log is longer than its own?',
  'majority-commits': 'does a leader wait for more than a majority?',
  compacted: 'does the state report the snapshot after the event compact?',
  installed: 'does a leader send its snapshot to a follower that lacks a compacted entry?',
};

/**
 * Returns the coverage goals, which keep servers that do nothing from satisfying the properties vacuously. A
 * goal with `notApplicable` need not be reached, for the reason given.
 */
export function createServerCoverageGoals(
  scenario: ServerScenario,
  cluster: Cluster,
): CoverageGoal<RaftServerState, ServerMessage, ExternalServerEvent>[] {
  const { servers, campaigns, entries, crashes } = raftTopologyOf(scenario.configuration);
  const hasRivals = servers.length > 2 && servers.filter((id) => campaigns[id] !== 0).length > 1;
  const logsOf = ({ actor, before, after }: ServerLocalStep) =>
    [cluster.logOf(actor, before.state), cluster.logOf(actor, after.state)] as const;
  // A leader campaigns again only after it has crashed, or has seen the later term of a rival.
  const canLeadTwice = Object.values(campaigns).some((limit) => limit > 1) && (hasRivals || crashes > 0);
  const logTerms = viewsOf('log terms', servers, ({ state }: ServerLocalState, server) =>
    listTerms(cluster.logOf(server, state)),
  );
  const ledTerms = viewsOf('led terms', servers, ({ state }: ServerLocalState) =>
    state.role === 'leader' ? state.term : 0,
  );
  const leads = viewsOf('leads', servers, ({ state }: ServerLocalState) => state.role === 'leader');
  const commits = viewsOf('commits', servers, ({ state }: ServerLocalState) => state.commit > 0);
  const snapshotServers = listServersWith(cluster, 'snapshots');

  const snapshotGoals = [
    {
      name: 'compacted',
      statement: 'A server compacts its log.',
      notApplicable: notApplicableUnless(
        entries > 0 && scenario.compactions > 0,
        'an entry and a compaction',
      ),
      step: (step: ServerLocalStep) => logsOf(step)[1].snapshot.index > 0,
    },
    {
      name: 'installed',
      statement: 'A follower installs a snapshot in place of entries that it lacks.',
      notApplicable: notApplicableUnless(
        servers.length > 2 &&
          snapshotServers.length === servers.length &&
          entries > 1 &&
          scenario.compactions > 0,
        '3 servers with snapshots, 2 entries and a compaction',
      ),
      step(step: ServerLocalStep) {
        const [oldLog, { snapshot }] = logsOf(step);
        return snapshot.index > oldLog.snapshot.index && findTermAt(oldLog, snapshot.index) !== snapshot.term;
      },
    },
  ];
  return [
    {
      name: 'elected',
      statement: 'A server is elected.',
      state: predicate([leads], (results) => results.includes(true)),
    },
    {
      name: 'committed',
      statement: 'An entry is committed.',
      notApplicable: notApplicableUnless(entries > 0, 'a command'),
      state: predicate([commits], (results) => results.includes(true)),
    },
    {
      name: 'majority-commits',
      statement: 'An entry is committed while only a majority of the servers has entries.',
      notApplicable: notApplicableUnless(servers.length > 2 && entries > 0, '3 servers and an entry'),
      state: predicate(
        [logTerms, commits],
        (logs, haveCommitted) =>
          haveCommitted.includes(true) &&
          logs.filter((terms) => terms.length > 0).length <=
            Math.max(majorityOf(servers.length), cluster.quorums.commit),
      ),
    },
    {
      name: 'follower-commits',
      statement: 'A follower learns that an entry is committed.',
      // Without a heartbeat, the append of the second entry is the first to announce a commit index.
      notApplicable: notApplicableUnless(entries > 1, '2 entries'),
      step: ({ event, before, after: { state } }) =>
        event.type !== 'crash' && state.role !== 'leader' && state.commit > before.state.commit,
    },
    {
      name: 'caught-up',
      statement: 'A follower with an empty log receives an entry from a later leader.',
      notApplicable: notApplicableUnless(hasRivals && entries > 1, '3 servers, 2 candidates and 2 entries'),
      step(step) {
        const [oldLog, log] = logsOf(step);
        return lastIndexOf(oldLog) === 0 && log.entries.some(({ term }) => term < step.after.state.term);
      },
    },
    {
      name: 'repaired',
      statement: 'A follower replaces an entry that conflicts with the log of the leader.',
      notApplicable:
        notApplicableUnless(hasRivals && entries > 0, '3 servers, 2 candidates and an entry') ??
        notApplicableUnless(
          cluster.quorums.election < servers.length,
          'one server outside the quorum of an election',
        ),
      step(step) {
        const [oldLog, log] = logsOf(step);
        if (log === oldLog) return false;
        // A server may remove the conflicting entry in one step, and receive the right entry in another.
        // An entry of the leader's own term cannot conflict, so its removal is a bug and not a repair.
        const isRemoved = (term: number, index: number) =>
          term < step.after.state.term && index > log.snapshot.index && entryAt(log, index)?.term !== term;
        return (
          step.event.type === 'receive' &&
          oldLog.entries.some(({ term }, position) => isRemoved(term, oldLog.snapshot.index + position + 1))
        );
      },
    },
    {
      name: 'elected-ahead',
      statement: 'A server is elected with an entry that its voters lack.',
      notApplicable: notApplicableUnless(
        canLeadTwice && entries > 0,
        'an entry, and a server that can lead twice',
      ),
      state: predicate([logTerms, ledTerms], (logs, led) => {
        const isOnlyCopy = (term: number, position: number) =>
          logs.filter((terms) => terms[position] === term).length === 1;
        return logs.some((terms, server) =>
          terms.some((term, position) => term > 0 && term < led[server]! && isOnlyCopy(term, position)),
        );
      }),
    },
    ...(snapshotServers.length > 0 ? snapshotGoals : []),
  ];
}
