/**
 * What a check of Raft covers: its bounds in words, the rules that need not fire, and the coverage goals. The
 * additions for the extensions are in extension-coverage.ts.
 */
import type { CoverageGoal } from '../../../model-check/index.ts';
import { plural } from '../../model/configuration.ts';
import { describeCrashCoverage, keepIdleReasons, NETWORK_COVERAGE } from '../../model/coverage.ts';
import { notApplicableUnless, predicate } from '../../shared/clause.ts';
import type { RaftMessage } from '../message.ts';
import type { ServerEvent, ServerState } from '../states.ts';
import type { RaftTopology } from './configuration.ts';
import type { RaftFacts } from './properties.ts';

/** Returns the sentences with which a report states the bounds and assumptions of the verdict "holds". */
export function describeRaftCoverage({
  servers,
  campaigns,
  entries,
  crashes,
  isTimely,
}: RaftTopology): string[] {
  const limits = servers
    .map((id) =>
      campaigns[id]
        ? `${id} starts at most ${plural(campaigns[id], 'election')}`
        : `${id} starts no election`,
    )
    .join(', ');
  return [
    `${plural(servers.length, 'server')}; ${limits}; logs of at most ${plural(entries, 'entry')}`,
    NETWORK_COVERAGE,
    'a server does not respond when it refuses a vote or gets a request of an older term; a leader sends heartbeats after its election, and to find where logs match',
    describeCrashCoverage(crashes, 'any server'),
    isTimely ? 'no time-out while there is a leader, or a candidate that can win' : 'time-outs at any time',
  ];
}

/** Returns the reason why no server ever campaigns against a leader, or false if a server may do so. */
export function reasonForNoRivals({ servers, campaigns, isTimely, crashes }: RaftTopology): string | false {
  const rivals = servers.filter((id) => (campaigns[id] as number) > 0);
  return (
    (rivals.length < 2 && 'only one server stands for election') ||
    (isTimely && crashes === 0 && 'nobody stands for election against a leader')
  );
}

/** Returns the rules that cannot fire in a configuration, each with the reason. */
export function raftIdleRules(topology: RaftTopology): Record<string, string> {
  const { servers, campaigns, entries, crashes, extensions } = topology;
  // Each `no...` constant holds the reason why something cannot happen, or false if it can happen.
  const noEntries = entries === 0 && 'no room in the log';
  const noRivals = reasonForNoRivals(topology);
  const campaignsAtMostOnce = servers.every((id) => (campaigns[id] as number) < 2);
  const noLogRepair =
    noEntries || noRivals || (servers.length < 3 && campaignsAtMostOnce && 'no second leader is elected');
  return keepIdleReasons({
    'count-vote': servers.length <= 3 && 'one other vote makes a majority',
    campaign: extensions.includes('preVote') && 'count-pre-vote begins the elections',
    'learn-term': noEntries || noRivals,
    command: noEntries,
    append: noEntries,
    commit: noEntries,
    'back-up': noLogRepair,
    'catch-up': noLogRepair,
    crash: crashes === 0 && 'no crashes',
  });
}

/** Returns the states and steps that some run must reach, so that the verdict "holds" is not vacuous. */
export function raftCoverageGoals(
  topology: RaftTopology,
  facts: RaftFacts,
): CoverageGoal<ServerState, RaftMessage, ServerEvent>[] {
  const { memberships, entries, crashes, isTimely } = topology;
  const [members = []] = memberships;
  // The reason why the goals that need competing leaders do not apply, if there is one.
  const noSecondLeader =
    (members.length < 3 && 'needs at least 3 servers') ||
    (entries < 1 && 'needs at least 1 entry') ||
    (isTimely && 'needs the asynchronous election') ||
    reasonForNoRivals(topology) ||
    undefined;
  return [
    {
      name: 'elected',
      statement: 'a server is elected',
      state: predicate([facts.led], (led) => led.flat().length > 0),
    },
    {
      name: 'committed',
      statement: 'an entry is committed',
      notApplicable: notApplicableUnless(entries >= 1, 'at least 1 entry'),
      state: predicate([facts.committed], (committed) => committed.flat().length > 0),
    },
    {
      name: 'leaders-of-two-terms',
      statement: 'two servers are leaders at the same time, in different terms',
      notApplicable: noSecondLeader,
      state: predicate([facts.leaders], (leaders) => leaders.filter(Boolean).length > 1),
    },
    {
      name: 'entry-overwritten',
      statement: 'a follower deletes an entry that conflicts with those of the leader',
      notApplicable: noSecondLeader,
      step: ({ rule, before, after }) =>
        rule === 'append' &&
        before.state.log.some(({ term }, offset) => term !== after.state.log[offset]?.term),
    },
    {
      name: 'applied-by-follower',
      statement: 'a follower learns that an entry is committed, and applies it',
      notApplicable: notApplicableUnless(
        entries >= 2 && !isTimely,
        'at least 2 entries, and the asynchronous election',
      ),
      step: ({ rule, before, after }) => rule === 'append' && after.state.commit > before.state.commit,
    },
    {
      name: 'voter-came-back',
      statement: 'a server that has voted crashes, and comes back',
      notApplicable: notApplicableUnless(crashes >= 1, 'at least 1 crash'),
      step: ({ event, before }) => event.type === 'crash' && before.state.vote !== null,
    },
  ];
}
