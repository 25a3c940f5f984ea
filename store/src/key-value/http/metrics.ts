/** The metrics of a node, for Prometheus. Most are fields of its status (status.ts, ../node/runtime.ts). */
import { Counter, collectDefaultMetrics, Gauge, Registry } from '@prometheus-io/client';
import { collectNodeStatus, type NodeParts, type NodeStatus } from './status.ts';

/** A metric: its name without the prefix `synod_`, its help text, and a function that reads its value. */
type Metric = readonly [name: string, help: string, read: (status: NodeStatus) => number];

/**
 * By the convention of Prometheus, a metric whose name ends in `_total` is a counter. The rest are gauges.
 */
const METRICS: readonly Metric[] = [
  ['leads', '1 if this node is the leader', ({ leads }) => Number(leads)],
  ['knows_leader', '1 if a leader is known', ({ leader }) => Number(leader !== null)],
  ['serving', '1 if a leader is known and a majority is reachable', ({ serving }) => Number(serving)],
  [
    'refusing',
    '1 if some commands are refused; /health says why',
    ({ refusals }) => Number(refusals.length > 0),
  ],
  ['applied_slots', 'Slots applied by the replica', ({ applied }) => applied],
  ['truncated_slots', 'Slots truncated from the log', ({ truncated }) => truncated],
  ['stored_slots', 'Applied slots that are on disk', ({ stored }) => stored],
  ['votes', '1 if this node is a voter', ({ part }) => Number(part === 'votes')],
  ['voting_nodes', 'Voters, including a pending change', ({ members }) => members.voters.length],
  ['keys', 'Keys in the store', ({ keys }) => keys],
  ['store_bytes', 'Memory used by keys and values', ({ bytes }) => bytes],
  [
    'store_room_bytes',
    'Memory limit of the store, above which writes are refused',
    ({ maxBytes }) => maxBytes,
  ],
  ['waiting_commands', 'Pending client commands', ({ waiting }) => waiting.commands],
  ['waiting_bytes', 'Size of pending client commands', ({ waiting }) => waiting.bytes],
  ['connected_peers', 'Connected peers', ({ connected }) => connected.length],
  ['client_connections', 'Open client connections', ({ clients }) => clients.open],
  ['ballots_total', 'Ballots started by this node', ({ ballots }) => ballots],
  [
    'leader_changes_total',
    'Leader changes seen, including losses of the leader',
    ({ leaderChanges }) => leaderChanges,
  ],
  ['writes_total', 'Synced writes to disk', ({ writes }) => writes],
  ['messages_sent_total', 'Messages sent to peers', ({ messages }) => messages.sent],
  ['messages_received_total', 'Messages received from peers', ({ messages }) => messages.received],
  ['messages_lost_total', 'Messages to peers that could not be sent', ({ messages }) => messages.lost],
  ['requests_total', 'Client requests', ({ clients }) => clients.requests],
  ['requests_refused_total', 'Refused client requests', ({ clients }) => clients.refused],
];

/** Creates a registry with the node's metrics and the default metrics of a Node.js process. */
export function createMetricsRegistry(parts: NodeParts): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  for (const [name, help, read] of METRICS)
    new (name.endsWith('_total') ? Counter : Gauge)({
      name: `synod_${name}`,
      help,
      registers: [registry],
      collect(this: Counter | Gauge) {
        // A counter cannot be set, so both kinds of metric are reset and then incremented to the value.
        this.reset();
        this.inc(read(collectNodeStatus(parts)));
      },
    });
  return registry;
}
