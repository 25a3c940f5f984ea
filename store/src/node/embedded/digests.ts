/**
 * Notices replicas that differ. Paxos gives all replicas the same commands, but a user's code may differ between nodes,
 * or may not be deterministic. So each node tells its peers the digests of its latest slots.
 */
import { createHash, type Hash, hash } from 'node:crypto';
import { z } from 'zod';
import type { ReplicaState } from '../../../../spec/multi-paxos/full/states.ts';
import type { NodeId } from '../contracts/interfaces.ts';
import type { MachineReply } from './machine-calls.ts';
import type { SavedState } from './saved-state.ts';
import type { Warnings } from './warnings.ts';

const KEPT_SLOTS = 4096;
/** A message has the latest slots, and a sample of the earlier ones, so that busy peers have some slots in common. */
const LATEST_SLOTS_PER_MESSAGE = 64;
const SAMPLED_SLOT_INTERVAL = 7;
const DIGEST_CHARS = 12;

/** Begins the state digest of a node with `allowChangedReplies`. That digest omits the replies, which a deploy rewords. */
const WITHOUT_REPLIES = '~';

export const areComparable = (digest: string, other: string): boolean =>
  digest.startsWith(WITHOUT_REPLIES) === other.startsWith(WITHOUT_REPLIES);

/** `replies` is null if the node has applied several slots in one step, or has not applied this slot itself. */
const SlotDigest = z.strictObject({
  slot: z.int().min(0),
  state: z.string(),
  replies: z.string().nullable(),
});
type SlotDigest = z.infer<typeof SlotDigest>;

export const Digests = z.strictObject({ type: z.literal('digests'), slots: z.array(SlotDigest).readonly() });
export type Digests = z.infer<typeof Digests>;

declare module '../contracts/interfaces.ts' {
  interface ServiceMessages {
    digests: Digests;
  }
}

type Applied = Pick<ReplicaState, 'applied' | 'machine' | 'sessions'>;

export class DigestHistory {
  private readonly warnings: Warnings;
  private readonly omitsReplies: boolean;
  private readonly bySlot = new Map<number, SlotDigest>();
  private unsent: SlotDigest[] = [];
  private previous: Applied | undefined;
  /** The saved state that was hashed last. A later state with the same base only adds commands. */
  private hashed: { readonly saved: SavedState; readonly hash: Hash } | undefined;
  /** The latest slot at which each peer's state was compared. */
  private readonly comparedUpTo = new Map<NodeId, number>();

  constructor(warnings: Warnings, omitsReplies = false) {
    this.warnings = warnings;
    this.omitsReplies = omitsReplies;
  }

  record(replica: Applied): SlotDigest {
    const { previous } = this;
    this.previous = replica;
    const digest = {
      slot: replica.applied,
      state: this.digestState(replica.machine as unknown as SavedState),
      replies: previous?.applied === replica.applied - 1 ? digestNewReplies(previous, replica) : null,
    };
    this.bySlot.set(digest.slot, digest);
    if (this.bySlot.size >= 2 * KEPT_SLOTS)
      for (const slot of [...this.bySlot.keys()].slice(0, KEPT_SLOTS)) this.bySlot.delete(slot);
    this.unsent.push(digest);
    return digest;
  }

  /**
   * Returns the digests since the last message. The latest digest is repeated, for peers that were behind or down. A digest
   * waits until its slot is on disk, because `replace` takes the digest as proof that this node has the state.
   */
  createMessage(storedSlot: number): Digests {
    const stored = this.unsent.filter(({ slot }) => slot <= storedSlot);
    const latestFrom = stored.length - LATEST_SLOTS_PER_MESSAGE;
    const slots = stored.filter(
      ({ slot }, index) => index >= latestFrom || slot % SAMPLED_SLOT_INTERVAL === 0,
    );
    this.unsent = [...slots.slice(-1), ...this.unsent.slice(stored.length)];
    return { type: 'digests', slots };
  }

  compare(self: NodeId, peer: NodeId, { slots }: Digests): void {
    for (const { slot, state, replies } of slots) {
      const own = this.bySlot.get(slot);
      if (!own || slot < (this.comparedUpTo.get(peer) ?? 0)) continue;
      this.comparedUpTo.set(peer, slot);
      if (!areComparable(own.state, state)) {
        this.warnings.add(
          `option of ${peer}`,
          `the states of ${peer} and ${self} are not compared until both nodes or neither have allowChangedReplies`,
        );
        continue;
      }
      this.warnings.delete(`option of ${peer}`);
      const cause = 'the nodes run different code, or the machine is not deterministic';
      if (own.state !== state) {
        this.warnings.add(
          `state of ${peer}`,
          `the state of ${peer} differs from that of ${self} at slot ${slot}: ${cause}`,
        );
        continue;
      }
      this.warnings.delete(`state of ${peer}`);
      if (own.replies !== null && replies !== null && own.replies !== replies)
        this.warnings.add(
          `replies of ${peer}`,
          `a reply of ${peer} differs from that of ${self} at slot ${slot}: ${cause}`,
        );
    }
  }

  /** Drops the warnings about nodes that have left the cluster. */
  forgetPeers(hasLeft: (peer: NodeId) => boolean): void {
    for (const peer of [...this.comparedUpTo.keys()].filter(hasLeft))
      for (const subject of ['option', 'state', 'replies']) this.warnings.delete(`${subject} of ${peer}`);
  }

  /** All replicas renew the base at the same command, so equal replicas have equal saved states. */
  private digestState(saved: SavedState): string {
    const known = this.hashed?.saved.base === saved.base ? this.hashed : undefined;
    const running = known?.hash ?? saved.base.reduce((sum, piece) => sum.update(piece), createHash('sha256'));
    for (const row of saved.commands.slice(known?.saved.count ?? 0, saved.count))
      running.update(this.omitsReplies ? JSON.stringify(JSON.parse(row)[0]) : row);
    this.hashed = { saved, hash: running };
    const digest = running.copy().digest('base64').slice(0, DIGEST_CHARS);
    return this.omitsReplies ? WITHOUT_REPLIES + digest : digest;
  }
}

function digestNewReplies(before: Applied, after: Applied): string | null {
  const sessions = Object.entries(after.sessions).filter(
    ([client, { number }]) => number !== before.sessions[client]?.number,
  );
  const reply = sessions[0]?.[1].reply;
  if (reply === undefined) return null;
  // The text of an error may depend on the version of Node.js, or name a path.
  const withoutErrors = (replies: MachineReply[]) =>
    replies.map((each) => (typeof each === 'string' ? each : null));
  const text = reply.includes('{"reason":') ? JSON.stringify(withoutErrors(JSON.parse(reply))) : reply;
  return hash('sha256', text, 'base64').slice(0, DIGEST_CHARS);
}
