/**
 * The handshake by which two nodes authenticate each other. The *caller* is the node that dials.
 *
 * 1. The caller sends `Hello`, with the names of both nodes, the cluster and a nonce.
 * 2. The called node sends `Welcome`, with its own nonce and a proof that it knows the cluster key.
 * 3. The caller sends `Proof`, to show that it knows the cluster key, too.
 *
 * The key itself is never sent. All further frames of the caller are authenticated with a session key that is
 * derived from both nonces, so that nobody can change, omit, repeat or add a frame. Frames are not encrypted
 * unless TLS is used as well.
 */
import { createHmac, createSecretKey, type KeyObject, randomBytes, timingSafeEqual } from 'node:crypto';
import { z } from 'zod';
import { NodeId } from '../contracts/interfaces.ts';
import type { FolderId } from './peers.ts';

const Hex32Bytes = z.string().regex(/^[0-9a-f]{64}$/);

/** The first frame of the handshake, which the caller sends. */
export const Hello = z.strictObject({
  protocol: z.int(),
  cluster: z.string(),
  from: NodeId,
  to: NodeId,
  nonce: Hex32Bytes,
});
export type Hello = z.infer<typeof Hello>;

/**
 * The second frame of the handshake: the called node either accepts the caller or gives its reason to refuse.
 * A refusal carries a proof only if the refusal is permanent, which makes the caller stop its node.
 */
export const Welcome = z.union([
  z.strictObject({ nonce: Hex32Bytes, proof: Hex32Bytes }),
  z.strictObject({ refused: z.string(), proof: Hex32Bytes.optional() }),
]);

/**
 * The refusal of a caller's protocol version. It reads like a sentence, but callers parse it to learn the version of the
 * called node, so it must not change.
 */
const UNSUPPORTED_PROTOCOL = /^protocol \d+; expected (\d+)$/;

/** Encodes the refusal of the version `offered` by a node that speaks versions up to `latest`. */
export function encodeUnsupportedProtocol(offered: number, latest: number): string {
  return `protocol ${offered}; expected ${latest}`;
}

/** Returns the latest version that the refusing node speaks, or null if the refusal has another reason. */
export function parseUnsupportedProtocol(refusal: string): number | null {
  const match = UNSUPPORTED_PROTOCOL.exec(refusal);
  return match ? Number(match[1]) : null;
}

/** The refusal of a node that cannot judge its callers yet. */
export const STARTING_REFUSAL = 'this node is starting';

/** The last frame of the handshake, which the caller sends. */
export const Proof = z.strictObject({ proof: Hex32Bytes });

/**
 * Creates a nonce of 32 bytes, in hexadecimal. The nonce starts with the id of this node's data folder, if
 * one is given, and the rest is random. The id travels in the nonce because nodes reject a `Hello` with
 * unknown fields.
 */
export const createNonce = (folder: FolderId | '' = ''): string =>
  folder + randomBytes(32 - folder.length / 2).toString('hex');

/** Returns the data folder id at the start of a nonce. */
export const getFolderIdFromNonce = (nonce: string): FolderId => nonce.slice(0, 32);

/**
 * The data that both sides have exchanged in a handshake. The proofs and the session key are derived from it.
 */
export interface HandshakeTranscript {
  readonly hello: Hello;
  /** The nonce of the called node. The caller's nonce is in `hello`. */
  readonly nonce: string;
}

/**
 * Computes the proof that one side knows the cluster key. The proof is valid only for that side and this
 * handshake, so it cannot be replayed or sent back.
 */
export function computeKeyProof(
  key: string,
  side: 'caller' | 'called',
  { hello, nonce: calledNonce }: HandshakeTranscript,
): string {
  return computeMac(
    key,
    side,
    JSON.stringify([hello.protocol, hello.cluster, hello.from, hello.to, hello.nonce, calledNonce]),
  );
}

/**
 * Computes the proof that a refusal of this `Hello`, with this reason, comes from a node that has the cluster
 * key.
 */
export function computeRefusalProof(key: string, { nonce }: Hello, reason: string): string {
  return computeMac(key, 'refused', nonce, reason);
}

/** Compares two proofs in constant time, so that the timing does not reveal the expected proof. */
export function isSameProof(a: string, b: string): boolean {
  return a.length === b.length && timingSafeEqual(Buffer.from(a), Buffer.from(b));
}

/** Computes the HMAC-SHA256 of a list of strings, in hexadecimal. A NUL byte terminates each string. */
export function computeMac(key: string, ...parts: readonly string[]): string {
  const hmac = createHmac('sha256', key);
  for (const part of parts) hmac.update(part).update('\0');
  return hmac.digest('hex');
}

/** The length of the authentication tag, a truncated HMAC, that precedes the body of a frame. */
const TAG_BYTES = 16;

/**
 * Authenticates the frames that travel in one direction of a connection. Sender and recipient each count the
 * frames, and a frame's tag covers that count, so a missing, repeated or reordered frame is detected.
 */
export class FrameAuthenticator {
  private readonly sessionKey: KeyObject;
  private frameCount = 0;

  constructor(key: string, transcript: HandshakeTranscript) {
    // The prefix makes the session key differ from the caller's proof, which is sent over the network.
    const secret = computeKeyProof(key, 'caller', { ...transcript, nonce: `session ${transcript.nonce}` });
    this.sessionKey = createSecretKey(secret, 'utf8');
  }

  /** Computes the tag of the next frame, and advances the frame count. */
  private nextTag(body: Buffer): Buffer {
    return createHmac('sha256', this.sessionKey)
      .update(`${this.frameCount++}\0`)
      .update(body)
      .digest()
      .subarray(0, TAG_BYTES);
  }

  /** Returns the body with its authentication tag in front. */
  sign(body: Buffer): Buffer {
    return Buffer.concat([this.nextTag(body), body]);
  }

  /** Returns the body of a signed frame, or null if the frame is not the sender's authentic next frame. */
  verify(signedFrame: Buffer): Buffer | null {
    const body = signedFrame.subarray(TAG_BYTES);
    const expectedTag = this.nextTag(body);
    return signedFrame.length >= TAG_BYTES && timingSafeEqual(expectedTag, signedFrame.subarray(0, TAG_BYTES))
      ? body
      : null;
  }
}
