/** The bounds and options of a Raft check, and their expansion into the servers of a system. */
import { z } from 'zod';
import { countSchema, limitsSchema, numberedNames, plural } from '../../model/configuration.ts';
import { parse } from '../../parse.ts';

const EXTENSIONS = ['memberships', 'snapshots', 'preVote', 'queries'] as const;
export type ExtensionName = (typeof EXTENSIONS)[number];

/** Returns the names of the enabled options that go beyond Figure 2 of the Raft paper. */
export const extensionsOf = (configuration: { readonly [Name in ExtensionName]?: unknown }) =>
  EXTENSIONS.filter((name) => configuration[name]);

/** Parses `s1,s2/s1,s2,s3` into sorted lists of members. */
const parseMemberships = (memberships: string | undefined) =>
  memberships?.split('/').map((list) => list.split(',').sort());

/**
 * A bounded configuration of Raft: the number of servers, and the limits on elections, entries and crashes.
 */
export const RaftConfiguration = z
  .strictObject({
    servers: countSchema('server', 2, 9).default(3).describe('number of servers'),
    campaigns: limitsSchema('election', 'server', /* minInList */ 0)
      .default(1)
      .describe('elections that each server may start: one limit for all (1), or one for each (2,1,0)'),
    entries: countSchema('entry', 0, 9)
      .default(1)
      .describe('maximum length of a log; with the timely election, a leader appends only one entry'),
    election: z
      .enum(['asynchronous', 'timely'], { error: 'expected asynchronous or timely' })
      .default('asynchronous')
      .describe(
        'asynchronous: timeouts at any time; timely: only if no leader is alive, and also check that an entry is eventually committed',
      ),
    crashes: countSchema('crash', 0, 9).default(0).describe('crashes in one run, of any server'),
    memberships: z
      .string()
      .regex(/^s[1-9](,s[1-9])+(\/s[1-9](,s[1-9])+)+$/, {
        error: 'expected two or more lists of at least 2 servers, such as s1,s2/s1,s2,s3',
      })
      .optional()
      .describe('the initial members, then those that leaders are asked to change to: s1,s2/s1,s2,s3'),
    snapshots: z.boolean().optional().describe('servers take snapshots, and send them to lagging followers'),
    preVote: z.boolean().optional().describe('servers ask for pre-votes before they start an election'),
    queries: countSchema('query', 0, 9)
      .optional()
      .describe('read-only queries that each server may accept, and answer with a read index'),
  })
  .check(({ value, issues }) => {
    if (issues.length > 0) return;
    const { campaigns, servers, memberships, election } = value;
    const refuse = (option: keyof typeof value, message: string) =>
      issues.push({ code: 'custom', path: [option], input: value[option], message });
    if (Array.isArray(campaigns) && campaigns.length !== servers)
      refuse('campaigns', `expected one number for each of the ${plural(servers, 'server')}`);
    const ids = numberedNames('s', servers);
    if (
      parseMemberships(memberships)?.some(
        (list) => ids.filter((id) => list.includes(id)).length < list.length,
      )
    )
      refuse('memberships', `expected servers from s1 to s${servers}, each at most once in a list`);
    const [extension] = extensionsOf(value);
    if (extension && election === 'timely')
      refuse(extension, 'liveness is not checked with this option: expected the asynchronous election');
  });
export type RaftConfiguration = z.infer<typeof RaftConfiguration>;

/** A configuration expanded into server names and per-server limits. */
export type RaftTopology = Readonly<ReturnType<typeof raftTopologyOf>>;

/**
 * Validates and expands a configuration. The servers are named s1, s2, ..., and their clients submit the
 * commands x, y, ... respectively.
 */
export function raftTopologyOf(input: z.input<typeof RaftConfiguration>) {
  const configuration = parse(RaftConfiguration, input);
  const { servers, campaigns, entries, crashes, election, memberships, queries = 0 } = configuration;
  const ids = numberedNames('s', servers);
  const perServer = <T>(value: (index: number) => T) =>
    Object.fromEntries(ids.map((id, index) => [id, value(index)]));
  return {
    servers: ids,
    /** The number of elections that each server may start, keyed by server. */
    campaigns: perServer((index) =>
      typeof campaigns === 'number' ? campaigns : (campaigns[index] as number),
    ),
    /** The command that each server's clients submit, keyed by server. */
    asks: perServer((index) => 'xyzuvwabc'[index] as string),
    /** The maximum length of a log. */
    entries,
    crashes,
    /**
     * Whether time-outs are held back while there is a leader, or a candidate that can win. See timely.ts.
     */
    isTimely: election === 'timely',
    /** The initial members, followed by each list of members that leaders are asked to change to. */
    memberships: parseMemberships(memberships) ?? [ids],
    /** The number of read-only queries that each server may accept. */
    queries,
    extensions: extensionsOf(configuration),
  };
}
