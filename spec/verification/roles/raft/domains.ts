/**
 * The domains in which every step of a single server is checked against the lemmas. A domain is one choice of
 * bounds. To keep its search small, each domain is large in only a few dimensions.
 */

import { plural } from '../../../model/configuration.ts';
import { server } from '../../../raft/server.ts';
import type { ServerRole } from '../../../raft/states.ts';
import type { Domain } from './environment.ts';
import { type OpenServer, openServer } from './open-server.ts';

/** Reads `s1,s2/s1,s2,s3` as two lists of members. */
const parseMemberships = (text: string) => text.split('/').map((members) => members.split(','));

/** The small domains come first, so that most faults are found at once. The server under test is s2. */
export const serverDomains: readonly Domain[] = [
  // Majorities of even and odd clusters, for votes, pre-votes, acknowledgements and confirmations.
  ...[2, 3, 4, 5, 6, 7].map((servers) => ({ servers, terms: 1, entries: 1, preVote: true, queries: 1 })),
  // Snapshots that cover a part of a log, or conflict with it.
  { servers: 2, terms: 2, entries: 3, snapshots: true },
  // Majorities where the server under test, or some of its supporters, are not members.
  ...['s1,s2,s3/s1,s2,s3,s4/s1,s3', 's1,s3,s4/s1,s2,s3,s4'].map((memberships) => ({
    servers: 4,
    terms: 1,
    entries: 2,
    memberships: parseMemberships(memberships),
    preVote: true,
    queries: 1,
  })),
  // Followers that have acknowledged different indices.
  { servers: 5, terms: 1, entries: 2 },
  // A server that campaigns or leads again, while responses from its earlier attempts arrive.
  { servers: 4, terms: 3, entries: 1, preVote: true },
  { servers: 4, terms: 3, entries: 2, queries: 2 },
  // Logs of three terms that conflict.
  { servers: 2, terms: 3, entries: 3 },
  // Changes that follow each other, are overwritten, or replace a server.
  { servers: 3, terms: 1, entries: 4, memberships: parseMemberships('s1,s2,s3/s1,s3') },
  {
    servers: 4,
    terms: 2,
    entries: 2,
    memberships: parseMemberships('s1,s2,s3/s1,s3/s1,s2,s3,s4/s1,s2,s4/s1,s4'),
  },
  {
    servers: 3,
    terms: 1,
    entries: 3,
    memberships: parseMemberships('s1,s2/s1,s2,s3/s1,s3'),
    snapshots: true,
  },
];

/** Returns the server under test in the environment of each domain. */
export function openServers(role: ServerRole = server): OpenServer[] {
  return serverDomains.map((domain) => openServer(role, domain));
}

export function showDomain(domain: Domain): string {
  const { servers, terms, entries, memberships, snapshots, preVote, queries } = domain;
  return [
    plural(servers, 'server'),
    plural(terms, 'term'),
    `logs of ${entries}`,
    memberships && `members ${memberships.join('/')}`,
    snapshots && 'snapshots',
    preVote && 'pre-vote',
    queries && `queries ${queries}`,
  ]
    .filter(Boolean)
    .join(', ');
}
