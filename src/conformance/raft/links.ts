/**
 * The network of servers that announce `orderedLinks`. A connection delivers messages once and in order. It can
 * break at any time, which loses messages in transit, and is reopened without telling the servers. Any number of
 * breaks can lose any message, so the connections are modelled as lossy links, which need no count of breaks.
 */
import type { Break, Link } from '../../../model-check/internal.ts';
import type { AnyMessage, OpaqueActor, OpaqueSystem } from '../programs/local-state.ts';
import { type Cluster, listServersWith, type ServerMessage } from './cluster.ts';
import { recordVotes } from './properties.ts';
import type { ServerScenario } from './scenarios.ts';
import { showMessage } from './show.ts';

/** The bound of a search on the messages in transit on one link. Heartbeats would fill a link without end. */
const MAX_MESSAGES_IN_TRANSIT = 2;

const hasOrderedLinks = (cluster: Cluster) => listServersWith(cluster, 'orderedLinks').length > 0;

export const createLossyLinks = (servers: readonly string[]): Link[] =>
  servers.flatMap((from) => servers.map((to) => ({ from, to, lossy: true })));

/** Connects the servers of a search by ordered links, if they have announced them. */
export function withLinks(system: OpaqueSystem, cluster: Cluster): OpaqueSystem {
  if (!hasOrderedLinks(cluster)) return system;
  const { servers } = cluster;
  const capacity = MAX_MESSAGES_IN_TRANSIT;
  const links = createLossyLinks(servers).map((link) => ({ ...link, capacity }));
  const withFittingSends = (actor: OpaqueActor): OpaqueActor => ({
    ...actor,
    transition(state, event) {
      const { send, ...outcome } = actor.transition(state, event);
      // A step that sends more than an empty link holds would never be enabled. A break loses the excess instead.
      const fitting = servers.flatMap((server) =>
        send.filter(({ to }) => to[0] === server).slice(0, capacity),
      );
      return { ...outcome, send: [...fitting, ...(recordVotes(send) as AnyMessage[])] };
    },
  });
  return { ...system, links, actors: system.actors.map(withFittingSends) };
}

/** Describes the network, for the `covers` field of a report. */
export function describeLinks({ isUnbounded }: ServerScenario, cluster: Cluster): string {
  if (!hasOrderedLinks(cluster)) return 'every order, delay, duplication and loss of messages';
  const bound = isUnbounded ? '' : `, each with at most ${MAX_MESSAGES_IN_TRANSIT} messages in transit`;
  return `ordered links that break at any time${bound}`;
}

export function describeBreak(sender: string, { to, dropped }: Break): string {
  const lost = dropped ? showMessage(dropped as ServerMessage) : 'what is in transit';
  return `the connection from ${sender} to ${to} breaks, and loses ${lost}`;
}
