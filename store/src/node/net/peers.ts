/**
 * Keeps a record of each peer in a file of the node's data folder. The record has the peer's *folder id*, a random id
 * that its data folder received when it was created. The ids keep a peer that has lost its data, and thus its votes,
 * from rejoining under its old name.
 *
 * A *legacy* release is one that kept no such records, and a legacy folder is one that such a release
 * created.
 */
import { existsSync, readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { mapValues } from '../../../../src/support/collections.ts';
import { replaceFile } from '../../../../src/support/replace-file.ts';
import { toStorageError } from '../contracts/disk-error.ts';
import { NodeId, StorageError } from '../contracts/interfaces.ts';
import { Mark, type Marks } from '../contracts/marks.ts';
import { PROTOCOL } from '../contracts/node-protocol.ts';

/**
 * The id of a data folder. It starts with 0 if a legacy release, without peer records, created the folder.
 */
export const FolderId = z.string().regex(/^[0-9a-f]{32}$/);
export type FolderId = z.infer<typeof FolderId>;

/** The id recorded for a peer that took part before there were records. It matches any legacy folder. */
const ANY_LEGACY_FOLDER = '0'.repeat(32);
const isLegacyFolder = (folder: FolderId) => folder.startsWith('0');

/** Nodes of 0.12.0 require `protocol`, the version that the peer spoke last. */
const RecordsByPeer = z.record(NodeId, z.object({ protocol: z.int().min(1), folder: FolderId.optional() }));
type RecordsByPeer = z.infer<typeof RecordsByPeer>;

/** The marks travel inside the records. */
const MarksInRecords = z.record(NodeId, z.object({ mark: Mark.default({}) }));

export class PeerRecords {
  /** The id of this node's data folder. */
  readonly ownFolder: FolderId;
  private readonly file: string | null;
  private peers: RecordsByPeer = {};
  /**
   * True while this node has legacy data without records, and `initializeLegacyPeers` has not been called.
   */
  private isAwaitingMembers = false;

  /**
   * @param file the path of the records, or null to keep them in memory only
   * @param isNew whether this node has never taken part
   * @throws StorageError if the file is damaged, or cannot be written
   */
  constructor(ownFolder: FolderId, file: string | null, isNew = true) {
    this.ownFolder = ownFolder;
    this.file = file;
    if (file !== null && existsSync(file)) this.peers = readRecords(file);
    else if (isNew) this.save({});
    else this.isAwaitingMembers = true;
  }

  /**
   * Creates the first records of a node with legacy data, from the members in its replicated log. Without
   * records, each member must be assumed to have voted, so no member may return with a new folder. Does
   * nothing if this node is new or already has records.
   */
  initializeLegacyPeers(members: readonly NodeId[]): void {
    if (!this.isAwaitingMembers) return;
    this.save(Object.fromEntries(members.map((id) => [id, { protocol: 1, folder: ANY_LEGACY_FOLDER }])));
    this.isAwaitingMembers = false;
  }

  knowsFolderOf(peer: NodeId): boolean {
    return this.peers[peer]?.folder !== undefined;
  }

  /**
   * Returns the reason why a peer must not take part with this data folder, or null if the peer may.
   *
   * @throws Error if the records have not been initialized yet
   */
  rejectionReason(peer: NodeId, folder: FolderId): string | null {
    if (this.isAwaitingMembers) throw new Error('this node is starting');
    const recordedFolder = this.peers[peer]?.folder;
    if (recordedFolder === undefined || recordedFolder === folder) return null;
    if (recordedFolder === ANY_LEGACY_FOLDER && isLegacyFolder(folder)) return null;
    return `${peer} has already taken part with other data: a node that has lost its data, or a second process under its name, needs a new name`;
  }

  /**
   * Records the data folder of a peer. The record is on disk before this method returns, and
   * therefore before any message of the peer is handled.
   *
   * @throws Error if the peer has a different data folder than before
   */
  record(peer: NodeId, folder: FolderId): void {
    const reason = this.rejectionReason(peer, folder);
    if (reason) throw new Error(reason);
    this.update({ [peer]: { ...this.peers[peer], protocol: PROTOCOL, folder } });
  }

  /** Returns the records and the marks as the text that is sent to a peer. */
  encodeForPeer(marks: Marks): string {
    const entries = Object.entries(this.peers).map(([id, record]) => [id, { ...record, mark: marks[id] }]);
    return JSON.stringify(Object.fromEntries(entries));
  }

  /** Adds the records that a peer has sent, and returns its marks. Where both nodes have a value, this node's value wins. */
  mergeFromPeer(text: string): Marks {
    const sent = JSON.parse(text);
    const peerEntries = Object.entries(RecordsByPeer.parse(sent));
    this.update(Object.fromEntries(peerEntries.map(([id, peer]) => [id, { ...peer, ...this.peers[id] }])));
    return mapValues(MarksInRecords.parse(sent), ({ mark }) => mark);
  }

  /** Replaces the records of some peers, and saves the file if anything has changed. */
  private update(updates: RecordsByPeer): void {
    const peers = { ...this.peers, ...updates };
    if (!isDeepStrictEqual(peers, this.peers)) this.save(peers);
  }

  private save(peers: RecordsByPeer): void {
    try {
      if (this.file !== null) replaceFile(this.file, `${JSON.stringify(peers)}\n`);
    } catch (error) {
      throw toStorageError(this.file as string, error as Error);
    }
    this.peers = peers;
  }
}

function readRecords(file: string): RecordsByPeer {
  try {
    return RecordsByPeer.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    throw new StorageError(`${file}: damaged: expected the protocol and the data folder of each peer`);
  }
}
