/**
 * Challenge-response authentication of HTTP requests with the cluster's key.
 *
 * A *permit* is the value of an Authorization header. It is computed from the key, the node's current
 * *challenge* (a random nonce), the request's method and a digest of its body, and in clear text is valid only once. So an
 * eavesdropper can neither replay nor modify a request.
 */
import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { computeMac, createNonce, isSameProof } from '../../node/net/handshake.ts';
import { type FetchOptions, fetchFromNode } from './fetch.ts';

/** The cluster's key, and the *scope* that keeps a permit for one route from opening another. */
export interface PermitSecret {
  readonly key: string;
  readonly scope: readonly string[];
}

export const toStoreSecret = ({ key, cluster }: { key: string; cluster: string }): PermitSecret => ({
  key,
  scope: ['permit', cluster],
});

/** This scope omits the cluster's name, so that a command can tell another name from another key. */
export const toStatusSecret = ({ key }: { key: string }): PermitSecret => ({ key, scope: ['status'] });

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
  { key, scope }: PermitSecret,
  challenge: string,
  method: string,
  digest: string,
): string {
  return `Synod ${digest} ${computeMac(key, ...scope, challenge, method, digest)}`;
}

/** Issues a node's challenges, and verifies the permits of incoming requests. */
export class PermitVerifier {
  private readonly secret: PermitSecret;
  private challenge = createNonce();

  constructor(secret: PermitSecret) {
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
      // Nobody can record a permit inside TLS, and a retry with a new challenge would cost another handshake.
      if (!(request.socket instanceof TLSSocket)) this.challenge = createNonce();
      const body = await readRequestBody(request, maxBytes);
      if (sha256Hex(body) === digest) return body;
    }
    response.writeHead(401, { 'www-authenticate': `Synod ${this.challenge}` }).end();
    return undefined;
  }
}

/** The number of attempts at a request. An attempt fails if another request uses the challenge first. */
const MAX_ATTEMPTS = 100;

/**
 * Sends a request, and answers the node's challenge if there is one. The response has status 401 if the node has a
 * different key.
 *
 * @param options a request with a body is a POST, and any other is a GET
 */
export async function fetchWithPermit(
  secret: PermitSecret,
  url: string,
  { body, ...options }: Pick<FetchOptions, 'body' | 'tls' | 'signal'> = {},
): Promise<Response> {
  const method = body === undefined ? 'GET' : 'POST';
  let response = await fetchFromNode(url, { ...options, method: body === undefined ? 'GET' : 'HEAD' });
  let answered: string | undefined;
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const [, challenge] = /^Synod (\w+)$/.exec(response.headers.get('www-authenticate') ?? '') ?? [];
    // If the challenge is still the same, no other request has come first, so the node has refused the key.
    if (challenge === undefined || challenge === answered) break;
    answered = challenge;
    const authorization = createPermit(secret, challenge, method, sha256Hex(body ?? ''));
    response = await fetchFromNode(url, { ...options, method, body, headers: { authorization } });
  }
  return response;
}
