import { dirname, isAbsolute, resolve } from 'node:path';
import { z } from 'zod';
import { mapValues } from '../../../../src/support/collections.ts';
import {
  describeValueType,
  InputError,
  parseInput,
  previewValue,
} from '../../../../src/support/input-error.ts';
import { readJson } from '../../../../src/support/read-input.ts';
import { Addresses, NodeId } from '../../node/contracts/interfaces.ts';
import { EXPANDED_SECRET, isUnexpanded } from '../../node/contracts/secret.ts';
import { findRemoteAddress } from '../../node/net/loopback.ts';
import { Settings } from '../../node/runtime/settings.ts';

/** Earlier manuals had these texts in place of secrets, so everybody knows them. */
const PUBLISHED_SECRETS = ['the output of `openssl rand -hex 32`, the same on all three', 'for clients'];
const isPublished = (value: unknown) => PUBLISHED_SECRETS.some((text) => text === value);
const OWN_SECRET = { error: 'expected a secret of your own, such as the output of `openssl rand -hex 32`' };

const PemFiles = z.strictObject({ cert: z.string(), key: z.string() });
const Tls = z.strictObject({
  /** PEM files for connections between nodes, each with a certificate signed by `ca`. */
  peers: PemFiles.extend({ ca: z.string() }).or(z.literal(false)).optional(),
  /** PEM files for connections from clients. */
  clients: PemFiles.or(z.literal(false)).optional(),
});

/** The configuration of a node, in the file of `synod node --config`. Paths are relative to the file. */
export const NodeConfig = z
  .strictObject({
    cluster: z.string().min(1).max(200),
    node: NodeId,
    /** The node's data folder. */
    data: z.string().min(1),
    /** The secret that the nodes of the cluster share. */
    key: z
      .string()
      .min(16, { error: 'expected at least 16 characters' })
      .max(4096)
      .refine((text) => !isPublished(text), OWN_SECRET)
      .refine((text) => !isUnexpanded(text), EXPANDED_SECRET),
    /** The addresses of all known nodes of the cluster, this one included. */
    nodes: z.record(NodeId, Addresses),
    /** The initial nodes of the cluster. The default is all of `nodes`. */
    first: z.array(NodeId).min(1).optional(),
    /** The addresses on which the node listens, where they differ from its addresses in `nodes`. */
    listen: Addresses.partial().default({}),
    /** The password that clients must send with AUTH. Without one, only this machine is served, unless this is false. */
    password: z
      .custom<string | false>((value) => value === false || typeof value === 'string', {
        error: 'expected a string or false',
      })
      .refine((value) => value !== '' && !isPublished(value), OWN_SECRET)
      .refine((value) => !isUnexpanded(value), EXPANDED_SECRET)
      .optional(),
    /** False allows clear text between machines: for peers, for clients, or for both. */
    tls: z
      .preprocess((value) => (value === false ? { peers: false, clients: false } : value), Tls)
      .default({}),
    settings: Settings.prefault({}),
  })
  .check(({ value, issues }) => {
    if (issues.length > 0) return;
    const { node, nodes, first = [] } = value;
    const addIssue = (path: (string | number)[], input: unknown, message: string) =>
      issues.push({ code: 'custom', path, input, message });
    if (!Object.hasOwn(nodes, node))
      addIssue(['node'], node, `expected one of ${Object.keys(nodes).join(', ') || 'the nodes'}`);
    if (new Set(first).size < first.length) addIssue(['first'], first, 'expected each node once');
  });
export type NodeConfig = z.infer<typeof NodeConfig>;

/** The top-level fields whose values may appear in error messages. Any other field may hold a secret. */
const NON_SECRET_FIELDS: readonly unknown[] = [
  'cluster',
  'node',
  'data',
  'nodes',
  'first',
  'listen',
  'tls',
  'settings',
];

/** Describes an invalid value for an error message. Only the type of an object or a secret is shown. */
const describeValue = (value: unknown, [field]: readonly PropertyKey[]) =>
  NON_SECRET_FIELDS.includes(field) && Object(value) !== value
    ? previewValue(value)
    : describeValueType(value);

/** Returns the initial nodes of the cluster, sorted by name. */
export function initialNodesOf({ first, nodes }: Pick<NodeConfig, 'first' | 'nodes'>): NodeId[] {
  return [...(first ?? Object.keys(nodes))].sort();
}

/** Returns the addresses on which a node listens. */
export const listenAddressesOf = ({ node, nodes, listen }: NodeConfig): Addresses =>
  ({ ...nodes[node], ...listen }) as Addresses;

/**
 * The commands do not check this, because they must also work with the configuration of the previous release.
 *
 * @throws InputError if the node could send clear text to another machine, although the operator has not chosen that
 */
export function checkClearText(config: NodeConfig): void {
  const { peer, client, http } = listenAddressesOf(config);
  const dialed = Object.entries(config.nodes).flatMap(([id, other]) =>
    id === config.node ? [] : other.peer,
  );
  for (const [field, addresses] of [
    ['peers', [peer, http, ...dialed]],
    ['clients', [client]],
  ] as const) {
    const remote = findRemoteAddress(addresses);
    if (remote && config.tls[field] === undefined)
      throw new InputError(
        `tls: ${field}: missing: expected the files for TLS, because ${remote} is not a loopback address; to allow clear text, set "${field}" or all of "tls" to false`,
      );
  }
}

/**
 * Reads a configuration file, and makes the paths in the configuration absolute.
 *
 * @throws InputError if the file cannot be read or is invalid
 */
export function readConfig(file: string): NodeConfig {
  const input = readJson(file, 'the configuration of a node', /* isSecret */ true);
  const config = parseInput(
    NodeConfig,
    input,
    (path) => [file, ...path.map(String)].join(': '),
    describeValue,
  );

  const toAbsolute = (path: string) => (isAbsolute(path) ? path : resolve(dirname(file), path));
  const { data, tls } = config;
  const absoluteTls = mapValues(tls, (files) => files && mapValues(files, toAbsolute)) as NodeConfig['tls'];
  return { ...config, data: toAbsolute(data), tls: absoluteTls };
}
