/**
 * Challenge-response authentication of HTTP requests with the cluster's key.
 *
 * A *permit* is the value of an Authorization header. It is computed from the key, the node's current
 * *challenge* (a random nonce), the request's method and a digest of its body, and is valid only once. So an
 * eavesdropper can neither replay nor modify a request.
 */
import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { computeMac, createNonce, isSameProof } from '../../node/net/handshake.ts';
import { fetchFromNode } from './fetch.ts';

/** The name of a cluster, and the key that its nodes share. */
export interface ClusterSecret {
  readonly cluster: string;
  readonly key: string;
}

/** Matches "Synod <digest of the body> <MAC>", and captures the digest. */
const PERMIT_PATTERN = /^Synod ([0-9a-f]{64}) [0-9a-f]{64}$/;

/** Reads the body of a request. Rejects if the body is longer than `maxBytes`. */
export async function readRequestBody(request: IncomingMessage, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request) {
    length += chunk.length;
    if (length > maxBytes) throw new Error(`longer than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

const sha256Hex = (body: string) => createHash('sha256').update(body).digest('hex');

function createPermit(
  { cluster, key }: ClusterSecret,
  challenge: string,
  method: string,
  digest: string,
): string {
  return `Synod ${digest} ${computeMac(key, 'permit', cluster, challenge, method, digest)}`;
}

/** Issues a node's challenges, and verifies the permits of incoming requests. */
export class PermitVerifier {
  private readonly secret: ClusterSecret;
  private challenge = createNonce();

  constructor(secret: ClusterSecret) {
    this.secret = secret;
  }

  /**
   * Returns the body of a request that has a valid permit. Otherwise responds with 401 and the current
   * challenge, and returns undefined. The body is read only after the MAC has been verified.
   */
  async readAuthorizedBody(
    request: IncomingMessage,
    response: ServerResponse,
    maxBytes: number,
  ): Promise<string | undefined> {
    const { method = '', headers } = request;
    const authorization = headers.authorization ?? '';
    const [, digest = ''] = PERMIT_PATTERN.exec(authorization) ?? [];
    if (isSameProof(authorization, createPermit(this.secret, this.challenge, method, digest))) {
      this.challenge = createNonce();
      const body = await readRequestBody(request, maxBytes);
      if (sha256Hex(body) === digest) return body;
    }
    response.writeHead(401, { 'www-authenticate': `Synod ${this.challenge}` }).end();
    return undefined;
  }
}

/** The number of attempts at a request. An attempt fails if another request uses the challenge first. */
const MAX_ATTEMPTS = 5;

/**
 * Fetches a challenge from a node, and sends a request with the matching permit. The response has status 401
 * if the node has a different key.
 */
export async function fetchWithPermit(
  secret: ClusterSecret,
  url: string,
  method: 'GET' | 'POST',
  body?: string,
  tls?: ConnectionOptions,
): Promise<Response> {
  for (let attempt = 1; ; attempt++) {
    const challengeResponse = await fetchFromNode(url, { method: 'HEAD', tls });
    const [, challenge] = /^Synod (\w+)$/.exec(challengeResponse.headers.get('www-authenticate') ?? '') ?? [];
    if (challenge === undefined) return challengeResponse;
    const authorization = createPermit(secret, challenge, method, sha256Hex(body ?? ''));
    const response = await fetchFromNode(url, {
      method,
      tls,
      headers: { authorization },
      ...(body ? { body } : {}),
    });
    if (response.status !== 401 || attempt === MAX_ATTEMPTS) return response;
  }
}
