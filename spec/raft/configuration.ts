import { z } from 'zod';
import { count, names, plural } from '../configuration.ts';

const EXTENSIONS = ['memberships', 'snapshots', 'preVote', 'queries'] as const;
export type ExtensionName = (typeof EXTENSIONS)[number];

/** The options of a configuration that go beyond Figure 2. */
export const extensionsOf = (configuration: { readonly [Name in ExtensionName]?: unknown }) =>
  EXTENSIONS.filter((name) => configuration[name]);

const listsIn = (memberships: string | undefined) =>
  memberships?.split('/').map((list) => list.split(',').sort());

/** A bounded configuration of Raft: how many servers, and what may happen. */
export const RaftConfiguration = z
  .strictObject({
    servers: count('server', 2, 9).default(3).describe('number of servers'),
    campaigns: z
      .union([count('election', 1, 99), z.array(count('election', 0, 99))], {
        error: 'expected a whole number of elections, or one for each server',
      })
      .default(1)
      .describe('elections that each server may begin: one limit for all (1), or one for each (2,1,0)'),
    entries: count('entry', 0, 9)
      .default(1)
      .describe('length of a log: leaders accept commands as long as there is room'),
    election: z
      .enum(['asynchronous', 'timely'], { error: 'expected asynchronous or timely' })
      .default('asynchronous')
      .describe(
        'time-outs at any time, or only if no leader is alive; then it is also checked that an entry is committed eventually',
      ),
    crashes: count('crash', 0, 9).default(0).describe('crashes in one run, of any server'),
    memberships: z
      .string()
      .regex(/^s[1-9](,s[1-9])+(\/s[1-9](,s[1-9])+)+$/, {
        error: 'expected two or more lists of at least 2 servers, such as s1,s2/s1,s2,s3',
      })
      .optional()
      .describe('the initial members, then those that leaders are asked to change to: s1,s2/s1,s2,s3'),
    snapshots: z.boolean().optional().describe('servers take snapshots, and send them to lagging followers'),
    preVote: z.boolean().optional().describe('servers ask for pre-votes before they begin an election'),
    queries: count('query', 0, 9)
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
    const ids = names('s', servers);
    if (listsIn(memberships)?.some((list) => ids.filter((id) => list.includes(id)).length < list.length))
      refuse('memberships', `expected servers from s1 to s${servers}, each at most once in a list`);
    const [extension] = extensionsOf(value);
    if (extension && election === 'timely')
      refuse(extension, 'liveness is not checked with this option: expected the asynchronous election');
  });
export type RaftConfiguration = z.infer<typeof RaftConfiguration>;

/** A configuration in explicit form. */
export type RaftTopology = Readonly<ReturnType<typeof raftTopologyOf>>;

/** The servers of a configuration: s1, s2, ..., whose clients ask for x, y, ... */
export function raftTopologyOf(given: z.input<typeof RaftConfiguration>) {
  const configuration = RaftConfiguration.parse(given);
  const { servers, campaigns, entries, crashes, election, memberships, queries = 0 } = configuration;
  const ids = names('s', servers);
  const each = <T>(value: (at: number) => T) => Object.fromEntries(ids.map((id, at) => [id, value(at)]));
  return {
    servers: ids,
    /** By server: the number of elections that it may begin, and the command that its clients ask for. */
    campaigns: each((at) => (typeof campaigns === 'number' ? campaigns : (campaigns[at] as number))),
    asks: each((at) => 'xyzuvwabc'[at] as string),
    /** The length of a log, at most. */
    entries,
    crashes,
    /** Whether time-outs wait for elections, and for leaders to fail. */
    isTimely: election === 'timely',
    /** The initial members, then those that leaders are asked to change to. */
    memberships: listsIn(memberships) ?? [ids],
    /** The number of read-only queries that each server may accept. */
    queries,
    extensions: extensionsOf(configuration),
  };
}
