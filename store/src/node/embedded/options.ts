import { hash } from 'node:crypto';
import { resolve } from 'node:path';
import { z } from 'zod';
import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';
import {
  describeValueType,
  InputError,
  parseInput,
  previewValue,
} from '../../../../src/support/input-error.ts';
import { HostAndPort, NodeId, parseHostAndPort } from '../contracts/interfaces.ts';
import { EXPANDED_SECRET, isUnexpanded } from '../contracts/secret.ts';
import { findRemoteAddress, isLoopback } from '../net/loopback.ts';
import { Settings } from '../runtime/settings.ts';
import { findJsonProblems } from './state-guards.ts';

/** A state machine with its identity. A folder or a peer with another name, version or initial state is refused. */
export interface Machine<State> extends StateMachine<State> {
  readonly name?: string;
  /** The default is 1. */
  readonly version?: number | string;
}

/** The options of `startNode`. A single node needs only `machine` and `folder`. */
export interface NodeOptions<State> {
  readonly machine: Machine<State>;
  /** The node's data folder, which is created if it is missing. */
  readonly folder: string;
  /** The name of this node: n1, n2 and so on. */
  readonly id?: string;
  /** The address of every node by its name, including this node, as `host:port`. */
  readonly peers?: Readonly<Record<string, string>>;
  /** The secret with which peers authenticate each other, of at least 16 characters. */
  readonly key?: string;
  /** Must be true when a node with peers starts for the first time, and never afterwards. */
  readonly firstStart?: boolean;
  /** The nodes with which the cluster began. The default is all of `peers`. */
  readonly first?: readonly string[];
  /** The address on which the node listens, if that is not its address in `peers`. */
  readonly listen?: string;
  /** The paths of PEM files that encrypt the connections between peers. Off loopback, only `false` allows clear text. */
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string } | false;
  /** Timeouts and limits, as for a node of the store. */
  readonly settings?: Partial<Settings>;
  /** Lets the node run although a stored command now gets another reply. The command's effect must be the same. */
  readonly allowChangedReplies?: boolean;
  /** Receives the node's problems. By default, they are written to standard error. */
  readonly onWarning?: (message: string, details: Readonly<Record<string, unknown>>) => void;
}

/** An earlier manual ran its example on one machine with this key, so everybody knows it. */
const PUBLISHED_KEY = 'a-secret-of-16-characters-or-more';

const AnyFunction = z.custom((value) => typeof value === 'function', { error: 'expected a function' });

const Options = z.strictObject({
  machine: z.object({
    name: z.string().max(100).optional(),
    version: z.union([z.number(), z.string().max(100)]).optional(),
    apply: AnyFunction,
    query: AnyFunction.optional(),
  }),
  folder: z.string().min(1),
  id: NodeId.optional(),
  peers: z.record(NodeId, HostAndPort).optional(),
  key: z
    .string()
    .min(16, { error: 'expected at least 16 characters' })
    .refine((text) => !isUnexpanded(text), EXPANDED_SECRET)
    .optional(),
  firstStart: z.boolean().optional(),
  first: z.array(NodeId).min(1).optional(),
  listen: HostAndPort.optional(),
  tls: z.strictObject({ cert: z.string(), key: z.string(), ca: z.string() }).or(z.literal(false)).optional(),
  settings: Settings.prefault({}),
  allowChangedReplies: z.boolean().optional(),
  onWarning: AnyFunction.optional(),
});

type ParsedOptions = Pick<z.infer<typeof Options>, 'folder' | 'peers' | 'firstStart' | 'tls' | 'settings'> &
  Required<Pick<NodeOptions<unknown>, 'id' | 'key' | 'first'>>;

/** @throws InputError if an option is invalid */
export function parseOptions<State>(given: NodeOptions<State>, caller = 'startNode'): ParsedOptions {
  const options = parseInput(
    Options,
    given,
    (path) => [caller, ...path.map(String)].join(': '),
    (value, path) =>
      path.includes('key') || Object(value) === value ? describeValueType(value) : previewValue(value),
  );
  const conflict =
    findConflict(options) ?? findJsonProblems(given.machine.initial, 'machine.initial').notJson;
  if (conflict) throw new InputError(`${caller}: ${conflict}`);

  const { id = 'n1', key = '', peers, folder, tls, settings } = options;
  const { first = peers ? Object.keys(peers) : [id], firstStart = peers && false } = options;
  return {
    id,
    key,
    peers,
    folder: resolve(folder),
    tls,
    settings,
    firstStart,
    first: [...new Set(first)].sort(),
  };
}

function findConflict(options: z.infer<typeof Options>): string | undefined {
  const { id, peers, key } = options;
  if (!peers) {
    // Three nodes whose `peers` is undefined by mistake would each run a cluster of their own.
    const option = (['key', 'first', 'listen', 'tls'] as const).find((name) => options[name] !== undefined);
    return option && `peers: missing: expected the addresses of all nodes, since ${option} is given`;
  }
  if (id === undefined || !Object.hasOwn(peers, id))
    return `id: ${id ?? 'missing'}: expected one of the names in peers, which includes this node`;
  if (new Set(Object.values(peers)).size < Object.keys(peers).length)
    return 'peers: two nodes have the same address';
  if (key === PUBLISHED_KEY && !isLoopback(parseHostAndPort(options.listen ?? peers[id]!).host))
    return 'key: expected a secret of your own, such as the output of `openssl rand -hex 32`';
  if (key === undefined) return 'key: missing: expected the secret that the peers share';
  const remote =
    options.tls === undefined &&
    findRemoteAddress(Object.values({ ...peers, [id]: options.listen ?? peers[id] }));
  return remote
    ? `tls: missing: expected the files for TLS, or false to allow clear text, because ${remote} is not a loopback address`
    : undefined;
}

/** Names a machine in the identity of its cluster. Folders store this text, so it must not change. */
export function describeMachine(
  { name = '', version = 1 }: Pick<Machine<unknown>, 'name' | 'version'>,
  initialJson: string,
): string {
  return `(machine ${JSON.stringify(name)}, version ${version}, initial state ${hash('sha256', initialJson).slice(0, 8)})`;
}
