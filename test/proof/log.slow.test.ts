/** The lemmas of the log's roles: kept by those that ship, and each broken by a mutant that no other lemma notices. */

import { describe, expect, test } from 'vitest';
import { logMutants, logRoles, logTopologyOf } from '../../spec/index.ts';
import {
  checkOpenActors,
  leaderDomains,
  openAcceptors,
  openLeaders,
  openReplicas,
} from '../../spec/verification/roles/log/domains.ts';
import { budget, everyNth } from '../budget.ts';

const open: Record<string, (roles?: typeof logRoles) => Parameters<typeof checkOpenActors>[0]> = {
  acceptor: openAcceptors,
  leader: openLeaders,
  replica: openReplicas,
};
const changed = (name: string) => {
  const mutant = logMutants.find((each) => each.name === name);
  return mutant!.roles!(logRoles, logTopologyOf(leaderDomains[0]!));
};

// `npm run check` covers all three roles in CI.
test.each(budget({ ci: ['acceptor'], night: Object.keys(open) }))(
  'the shipped %s keeps its lemmas',
  (role) => {
    const found = checkOpenActors(open[role]!());
    expect(found.broken).toBeUndefined();
    expect(found.states).toBeGreaterThan(500);
  },
);

/** What each broken role of the gallery breaks first. */
const broken = {
  acceptor: {
    'promise-reports-one-slot': 'promise-is-phase-1b',
    'promise-per-slot': 'vote-is-phase-2b',
    'log-promise-not-durable': 'vote-is-phase-2b',
    'confirms-whoever-asks': 'confirms-no-deposed-leader',
    'truncation-not-reported': 'promise-is-phase-1b',
    'truncation-not-durable': 'promise-is-phase-1b',
    'repetition-refused': 'refuses-lower-ballots-only',
  },
  leader: {
    'phase-1-skipped': 'proposal-is-phase-2a',
    'phase-1-for-one-slot': 'no-hole-left',
    'log-of-one-acceptor': 'proposal-is-phase-2a',
    'lowest-reported-in-each-slot': 'proposal-is-phase-2a',
    'leader-ballot-reused': 'ballot-is-new',
    'truncation-ignored': 'proposal-is-phase-2a',
    'read-not-confirmed': 'read-index-covers-decisions',
    'read-confirmed-by-one': 'read-index-covers-decisions',
    'read-confirmed-by-one-set-of-acceptors': 'read-index-covers-decisions',
    'read-nonce-reused': 'read-index-covers-decisions',
    'read-at-known-slot': 'read-index-covers-decisions',
    'read-before-reported-slots': 'read-index-covers-decisions',
    'window-exceeded': 'proposal-is-phase-2a',
    'leads-without-promises-of-new-acceptors': 'proposal-is-phase-2a',
    'removed-member-counted': 'proposal-is-phase-2a',
    'proposal-forgotten': 'asks-again',
  },
  replica: {
    'applied-twice': 'applies-the-log',
    'snapshot-without-sessions': 'applies-the-log',
    'votes-counted-too-early': 'learned-is-chosen',
    'votes-left-uncounted': 'knows-what-is-decided',
    'truncation-overstated': 'tells-the-truth',
    'snapshot-numbered-by-what-is-known': 'snapshot-is-complete',
    'retry-answered-anew': 'replies-as-the-log-says',
    'learned-in-silence': 'replica-announces',
    'last-truncated-slot-not-supplied': 'replica-answers',
  },
};

describe.each(Object.entries(broken))('a mutant of the %s', (role, mutants) => {
  test.each(everyNth(Object.entries(mutants), 4))('%s breaks %s', (mutant, lemma) => {
    expect(checkOpenActors(open[role]!(changed(mutant))).broken?.lemma).toBe(lemma);
  });
});

test('harmless mutants break no lemma', () => {
  for (const [role, mutant] of everyNth(
    [
      ['acceptor', 'accepts-truncated'],
      ['leader', 'hole-filled-with-commands'],
      ['leader', 'read-confirmed-by-phase-1-quorum'],
    ] as const,
    3,
  ))
    expect(checkOpenActors(open[role]!(changed(mutant))).broken, mutant).toBeUndefined();
});
