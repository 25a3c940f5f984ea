import { dirname, isAbsolute, resolve } from 'node:path';
import { z } from 'zod';
import { mapValues } from '../../collections.ts';
import { inputError, kindOf, preview } from '../../input-error.ts';
import { readJson } from '../../read-input.ts';
import { Addresses, NodeId } from './interfaces.ts';
import { Settings } from './settings.ts';

/** The configuration of a node, in the file of `synod node --config`. Paths are relative to the file. */
export const NodeConfig = z
  .strictObject({
    cluster: z.string().min(1).max(200),
    node: NodeId,
    /** The folder of its data. */
    data: z.string().min(1),
    /** The secret that the nodes of the cluster share. */
    key: z.string().min(16, { error: 'expected at least 16 characters' }).max(4096),
    /** The addresses of all known nodes of the cluster, this one included. */
    nodes: z.record(NodeId, Addresses),
    /** The initial nodes of the cluster; all of them if absent. */
    first: z.array(NodeId).min(1).optional(),
    /** The addresses on which it listens, if they are not those for others. */
    listen: Addresses.partial().default({}),
    /** The password of clients, for AUTH. */
    password: z.string().min(1).optional(),
    tls: z
      .strictObject({
        /** PEM files for connections between nodes, each with a certificate signed by `ca`. */
        peers: z.strictObject({ cert: z.string(), key: z.string(), ca: z.string() }).optional(),
        clients: z.strictObject({ cert: z.string(), key: z.string() }).optional(),
      })
      .default({}),
    settings: Settings.prefault({}),
  })
  .check(({ value, issues }) => {
    if (issues.length > 0) return;
    const { node, nodes, first = [], settings } = value;
    const blame = (path: (string | number)[], input: unknown, message: string) =>
      issues.push({ code: 'custom', path, input, message });
    if (!Object.hasOwn(nodes, node))
      blame(['node'], node, `expected one of ${Object.keys(nodes).join(', ') || 'the nodes'}`);
    if (settings.window > settings.changesAfter)
      blame(
        ['settings', 'window'],
        settings.window,
        `expected changesAfter at most (${settings.changesAfter})`,
      );
    if (new Set(first).size < first.length) blame(['first'], first, 'expected each node once');
  });
export type NodeConfig = z.infer<typeof NodeConfig>;

/** The parts of a configuration whose values errors may show. Any other part may be secret. */
const PUBLIC: readonly unknown[] = ['cluster', 'node', 'data', 'nodes', 'first', 'listen', 'tls', 'settings'];
const shown = (value: unknown, [part]: readonly PropertyKey[]) =>
  PUBLIC.includes(part) && Object(value) !== value ? preview(value) : kindOf(value);

/** The initial nodes of the cluster. */
export function firstNodes({ first, nodes }: Pick<NodeConfig, 'first' | 'nodes'>): NodeId[] {
  return [...(first ?? Object.keys(nodes))].sort();
}

/**
 * Reads a configuration, and makes its paths absolute.
 *
 * @throws InputError if it cannot be read, or is invalid
 */
export function readConfig(file: string): NodeConfig {
  const input = readJson(file, 'the configuration of a node', true);
  const parsed = NodeConfig.safeParse(input);
  if (!parsed.success)
    throw inputError(parsed.error, input, (path) => [file, ...path.map(String)].join(': '), shown);
  const absolute = (path: string) => (isAbsolute(path) ? path : resolve(dirname(file), path));
  const { data, tls } = parsed.data;
  const resolved = mapValues(tls, (files) => files && mapValues(files, absolute)) as NodeConfig['tls'];
  return { ...parsed.data, data: absolute(data), tls: resolved };
}
