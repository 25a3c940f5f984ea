/**
 * What a node remembers of its peers, in a file of its data folder: the protocol that each spoke last, and the data folder that it has. So
 * a restarted node knows which commands all members execute, also if one of them is down; and a peer that has lost its data, and with them
 * its votes, cannot return under its name.
 */
import { existsSync, readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { replaceFile } from '../storage/replace-file.ts';
import { diskError } from './disk-error.ts';
import { NodeId, StorageError } from './interfaces.ts';

/** The identity of a data folder. It begins with 0 if a version without these records has created the folder. */
export const FolderId = z.string().regex(/^[0-9a-f]{32}$/);
export type FolderId = z.infer<typeof FolderId>;

/** The data folder of a peer that took part before there were records: any that a version without them has created. */
const EARLIER = '0'.repeat(32);
const isEarlier = (folder: FolderId) => folder.startsWith('0');

const Peers = z.record(NodeId, z.object({ protocol: z.int().min(1), folder: FolderId.optional() }));
type Peers = z.infer<typeof Peers>;

export class PeerRecords {
  /** The data folder of this node. */
  readonly own: FolderId;
  private readonly file: string | null;
  private peers: Peers = {};
  /** Whether the data of this node are of a version without records, and its peers are not known yet. */
  private waits = false;

  /**
   * @param file null to remember nothing after a restart
   * @param isNew whether this node has never taken part
   * @throws StorageError if the file is damaged, or cannot be written
   */
  constructor(own: FolderId, file: string | null, isNew = true) {
    this.own = own;
    this.file = file;
    if (file !== null && existsSync(file)) this.peers = recordsIn(file);
    else if (isNew) this.save({});
    else this.waits = true;
  }

  /** Called with the members in the log. Without records, each of them has to be taken for one that has voted. */
  begin(members: readonly NodeId[]): void {
    if (!this.waits) return;
    this.save(Object.fromEntries(members.map((id) => [id, { protocol: 1, folder: EARLIER }])));
    this.waits = false;
  }

  /**
   * Why a peer must not take part with a data folder; null if it may.
   *
   * @throws Error if that is not known yet
   */
  replaced(peer: NodeId, folder: FolderId | undefined): string | null {
    if (this.waits) throw new Error('this node is starting');
    const known = this.peers[peer]?.folder;
    if (known === undefined || folder === undefined || known === folder) return null;
    if (known === EARLIER && isEarlier(folder)) return null;
    return `${peer} has already taken part with other data: a node that has lost its data, or a second process under its name, needs a new name`;
  }

  /**
   * Records the protocol and the data folder of a peer. They are on disk before this returns, and so before any message of the peer is taken.
   *
   * @throws Error if the peer has another data folder than before
   */
  note(peer: NodeId, protocol: number, folder: FolderId | undefined): void {
    const replaced = this.replaced(peer, folder);
    if (replaced) throw new Error(replaced);
    this.keep({ [peer]: { ...this.peers[peer], protocol, ...(folder ? { folder } : {}) } });
  }

  /** The records, as JSON for a peer. */
  toJSON(): Peers {
    return this.peers;
  }

  /** Adds what a peer knows of nodes that this one has not been connected to. */
  learn(text: string): void {
    const theirs = Object.entries(Peers.parse(JSON.parse(text)));
    this.keep(Object.fromEntries(theirs.map(([id, peer]) => [id, { ...peer, ...this.peers[id] }])));
  }

  private keep(news: Peers): void {
    const peers = { ...this.peers, ...news };
    if (!isDeepStrictEqual(peers, this.peers)) this.save(peers);
  }

  private save(peers: Peers): void {
    try {
      if (this.file !== null) replaceFile(this.file, `${JSON.stringify(peers)}\n`);
    } catch (error) {
      throw diskError(this.file as string, error as Error);
    }
    this.peers = peers;
  }

  /** The protocol that a peer spoke last; undefined if it has never been connected. */
  protocolOf(peer: NodeId): number | undefined {
    return this.peers[peer]?.protocol;
  }
}

function recordsIn(file: string): Peers {
  try {
    return Peers.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    throw new StorageError(`${file}: damaged: expected the protocol and the data folder of each peer`);
  }
}
