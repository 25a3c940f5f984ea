/**
 * Routes the messages of a node's roles to local roles and to other nodes.
 *
 * The roles tolerate the loss or delay of any message. The router uses that freedom to save work: it drops
 * messages that are of no use, and delays messages that nobody is waiting for so that several of them travel
 * together.
 *
 * A proposal (`accept`) goes at once only to the *thrifty quorum*, the fastest nodes that suffice for a
 * quorum, and to the node of its client. A vote (`accepted`) goes at once only to the nodes that wait for it.
 */
import type { LogMessage } from '../../../../spec/multi-paxos/message.ts';
import { pushAll } from '../../../../src/support/collections.ts';
import type { NodeId, Random } from '../contracts/interfaces.ts';
import { type ClusterActors, nodeOf, recipientNodes } from './actors.ts';
import { ThriftyQuorum } from './thrifty-quorum.ts';

/** Sends messages to a node. */
type Send = (to: NodeId, messages: readonly LogMessage[]) => void;

export class MessageRouter {
  /** The messages that the runtime has yet to deliver to the roles of this node. */
  readonly inbox: LogMessage[] = [];
  /** The received messages that are not urgent, and that wait for `admitDeferred`. */
  private deferred: LogMessage[] = [];
  /** The actors of the known nodes. Messages to any other node are dropped. */
  actors: ClusterActors;
  /** The node that this node believes to be the leader, or null if no leader is known. */
  leader: NodeId | null = null;
  /**
   * Whether the leader delays nothing. A slow command blocks the leader, and the followers would start an election
   * unless they are applying the same command meanwhile.
   */
  isLeaderEager = false;
  private readonly send: Send;
  private readonly random: Random;
  private readonly thriftyQuorum: ThriftyQuorum;
  /** The messages that wait for `flush`, indexed by recipient, and whether any of them is urgent. */
  private readonly outbox = new Map<NodeId, { readonly messages: LogMessage[]; urgent: boolean }>();

  constructor(actors: ClusterActors, send: Send, random: Random) {
    this.actors = actors;
    this.send = send;
    this.random = random;
    this.thriftyQuorum = new ThriftyQuorum(actors.self);
  }

  /** Puts each message from this node's roles into the inbox, or into the outbox of each recipient node. */
  route(messages: readonly LogMessage[]): void {
    for (const message of messages) {
      for (const node of this.destinations(message)) {
        if (node === this.actors.self) this.inbox.push(message);
        else this.addToOutbox(node, message);
      }
    }
  }

  /** Accepts messages from other nodes. Urgent messages go into the inbox, and the others are deferred. */
  receive(messages: readonly LogMessage[]): void {
    for (const message of messages) {
      this.thriftyQuorum.recordVote(message);
      (this.isUrgent(message, this.actors.self) ? this.inbox : this.deferred).push(message);
    }
  }

  /** Moves the deferred messages into the inbox. Returns whether there were any. */
  admitDeferred(): boolean {
    const { deferred } = this;
    this.deferred = [];
    pushAll(this.inbox, deferred);
    return deferred.length > 0;
  }

  /**
   * Sends each outbox that holds an urgent message. With `includeNonUrgent`, sends all outboxes, and lets the
   * nodes compete anew for the places in the thrifty quorum.
   */
  flush(includeNonUrgent = false): void {
    if (includeNonUrgent) this.thriftyQuorum.restartRace();
    for (const [node, { messages, urgent }] of this.outbox) {
      if (!urgent && !includeNonUrgent) continue;
      this.outbox.delete(node);
      this.send(node, messages);
    }
  }

  /** Returns the nodes that need a message, which may be fewer than the nodes it is addressed to. */
  private destinations(message: LogMessage): Iterable<NodeId> {
    switch (message.type) {
      // These messages are addressed to all leaders, but only the active leader can handle them.
      case 'request':
      case 'read':
        return this.leader === null ? [] : [this.leader];
      // Each client gets its reply from the replica on its own node.
      case 'reply':
        return message.to.some((client) => nodeOf(client) === this.actors.self) ? [this.actors.self] : [];
      // The leader's permission to execute a read goes only to the replica on the node of the reading client.
      case 'read-index':
        return [nodeOf(message.client)].filter((node) => node !== null);
      // A request for missing decisions needs only one response.
      case 'ask':
        return this.pickCatchUpPeer([...recipientNodes(message)]);
      default:
        return recipientNodes(message);
    }
  }

  /**
   * Picks at most one node to ask for missing decisions. Half of the time that is the leader, which knows the
   * most. Otherwise it is a random node, because the leader may be unreachable.
   */
  private pickCatchUpPeer(nodes: readonly NodeId[]): NodeId[] {
    const { leader } = this;
    if (leader !== null && nodes.includes(leader) && this.random() < 0.5) return [leader];
    return nodes.slice(Math.floor(this.random() * nodes.length)).slice(0, 1);
  }

  private addToOutbox(node: NodeId, message: LogMessage): void {
    if (!this.actors.nodes.includes(node)) return;
    const pending = this.outbox.get(node) ?? { messages: [], urgent: false };
    pending.messages.push(message);
    pending.urgent ||=
      (this.isLeaderEager && this.leader === this.actors.self) ||
      (this.isUrgent(message, node) && !this.canDelayProposal(message, node));
    this.outbox.set(node, pending);
  }

  /**
   * Returns whether a node needs a message without delay. The leader and the node that hosts the command's
   * client wait for votes, but other nodes can get votes with later messages. All other messages count as
   * urgent here, although `canDelayProposal` may still delay the sending of a proposal.
   */
  private isUrgent(message: LogMessage, node: NodeId): boolean {
    return (
      message.type !== 'accepted' ||
      this.leader === null ||
      this.leader === node ||
      isFromClientOn(node, message.value)
    );
  }

  /**
   * Returns whether a message is a proposal that a node may receive late, since a quorum votes without it.
   */
  private canDelayProposal(message: LogMessage, node: NodeId): boolean {
    return (
      message.type === 'accept' &&
      !isFromClientOn(node, message.value) &&
      !this.thriftyQuorum.isNeeded(node, message)
    );
  }
}

/** Returns whether a command comes from a client on `node`. A command starts with its client's id and ":". */
const isFromClientOn = (node: NodeId, command: string) =>
  nodeOf(command.slice(0, command.indexOf(':'))) === node;
