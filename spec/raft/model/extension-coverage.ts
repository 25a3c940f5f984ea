/** What each extension adds to a check: its bounds in words, its rules, and its coverage goals. */
import type { CoverageGoal } from '../../../model-check/index.ts';
import { plural } from '../../model/configuration.ts';
import { keepIdleReasons } from '../../model/coverage.ts';
import { newlySent } from '../../model/facts.ts';
import { notApplicableUnless } from '../../shared/clause.ts';
import type { RaftMessage } from '../message.ts';
import type { ServerEvent, ServerState } from '../states.ts';
import type { ExtensionName, RaftTopology } from './configuration.ts';
import { reasonForNoRivals } from './coverage.ts';

interface ExtensionCoverage {
  /** The sentence with which a report states the bounds of the extension. */
  readonly covers: string;
  /** The extension's rules, each with the reason why it need not fire, or false if it must fire. */
  readonly rules: Record<string, string | false>;
  readonly goals: readonly CoverageGoal<ServerState, RaftMessage, ServerEvent>[];
}

/**
 * The first goal of each extension has no `notApplicable` on purpose: if the bounds are too small to exercise
 * the extension, the check is reported as vacuous.
 */
const COVERAGE_BY_EXTENSION: Record<ExtensionName, (topology: RaftTopology) => ExtensionCoverage> = {
  memberships: ({ servers, campaigns, memberships }) => ({
    covers: `members: initially {${memberships[0]}}; leaders are asked to change to {${memberships.slice(1).join('} or {')}}, one server at a time`,
    rules: {
      change: false,
      resign:
        servers.every((id) => campaigns[id] === 0 || memberships.every((members) => members.includes(id))) &&
        'no leader is removed',
    },
    goals: [
      {
        name: 'change-committed',
        statement: 'a membership change is committed (it takes 2 entries, and adds or removes one server)',
        step: ({ before, after }) => newlySent(before, after, 'reply').some(({ entry }) => entry.members),
      },
    ],
  }),
  snapshots: ({ servers, crashes }) => ({
    covers: 'snapshots at any time, written atomically and sent in one message',
    rules: { compact: false, 'send-snapshot': false, 'install-snapshot': false },
    goals: [
      {
        name: 'snapshot-installed',
        statement: 'a follower installs a snapshot (2 entries are enough)',
        step: ({ rule, before, after }) =>
          rule === 'install-snapshot' && after.state.commit > before.state.commit,
      },
      {
        name: 'log-replaced',
        statement: 'a snapshot brings a follower entries that it does not have',
        notApplicable: notApplicableUnless(servers.length >= 3, 'at least 3 servers'),
        step: ({ rule, before, after }) =>
          rule === 'install-snapshot' && after.state.log.length > before.state.log.length,
      },
      {
        name: 'snapshot-restored',
        statement: 'a server restarts from its snapshot',
        notApplicable: notApplicableUnless(crashes >= 1, 'at least 1 crash'),
        step: ({ event, after }) => event.type === 'crash' && after.state.commit > 0,
      },
    ],
  }),
  preVote: () => ({
    covers: 'a pre-vote before each election; one that fails counts as an election',
    rules: { 'ask-pre-votes': false, 'pre-vote': false, 'count-pre-vote': false },
    goals: [
      {
        name: 'pre-vote-won',
        statement: 'a server starts an election with the pre-votes of a majority',
        step: ({ rule, after }) => rule === 'count-pre-vote' && after.state.role === 'candidate',
      },
    ],
  }),
  queries: (topology) => ({
    covers: `at most ${plural(topology.queries, 'read-only query')} to each server, one at a time`,
    rules: { query: false, pong: false, 'confirm-read': false, 'step-down': reasonForNoRivals(topology) },
    goals: [
      {
        name: 'query-answered',
        statement: 'a leader answers a query',
        step: ({ before, after }) => newlySent(before, after, 'result').length > 0,
      },
      {
        name: 'query-failed',
        statement: 'a leader with a pending query learns of a later term',
        notApplicable: reasonForNoRivals(topology) || undefined,
        step: ({ rule, before }) => rule === 'step-down' && before.state.read !== undefined,
      },
    ],
  }),
};

/** Combines the coverage of the enabled extensions. The rules of all other extensions are listed as idle. */
export function extensionCoverage(topology: RaftTopology) {
  const enabled = topology.extensions.map((name) => COVERAGE_BY_EXTENSION[name](topology));
  const rules = Object.fromEntries(enabled.flatMap((coverage) => Object.entries(coverage.rules)));
  const allRules = Object.values(COVERAGE_BY_EXTENSION).flatMap((coverageFor) =>
    Object.keys(coverageFor(topology).rules),
  );
  return {
    covers: enabled.map(({ covers }) => covers),
    goals: enabled.flatMap(({ goals }) => goals),
    idleRules: keepIdleReasons(
      Object.fromEntries(allRules.map((rule) => [rule, rules[rule] ?? 'its option is off'])),
    ),
  };
}
