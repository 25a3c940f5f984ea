/**
 * Challenge-response authentication of HTTP requests with the cluster key. A permit answers one challenge of the node,
 * covers one body, and is valid once, so that an observed request cannot be replayed or modified.
 */
import { createHash } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { mac, nonce, sameProof } from '../net/handshake.ts';
import { fetchFromNode } from './fetch.ts';

/** The cluster, and the key that its nodes share. */
export interface Secret {
  readonly cluster: string;
  readonly key: string;
}

const PERMIT = /^Synod ([0-9a-f]{64}) [0-9a-f]{64}$/;

/** The body of a request; rejects if it is too long. */
export async function bodyOf(request: IncomingMessage, longest: number): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of request) {
    length += chunk.length;
    if (length > longest) throw new Error(`longer than ${longest} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

const digestOf = (body: string) => createHash('sha256').update(body).digest('hex');

function permitFor({ cluster, key }: Secret, challenge: string, method: string, digest: string): string {
  return `Synod ${digest} ${mac(key, 'permit', cluster, challenge, method, digest)}`;
}

/** The permits that a node accepts. */
export class Permits {
  private readonly secret: Secret;
  private challenge = nonce();

  constructor(secret: Secret) {
    this.secret = secret;
  }

  /** The body of a request with a permit. A request without one is answered with the next challenge, and its body is not read. */
  async bodyOf(
    request: IncomingMessage,
    response: ServerResponse,
    longest: number,
  ): Promise<string | undefined> {
    const { method = '', headers } = request;
    const given = headers.authorization ?? '';
    const [, digest = ''] = PERMIT.exec(given) ?? [];
    if (sameProof(given, permitFor(this.secret, this.challenge, method, digest))) {
      this.challenge = nonce();
      const body = await bodyOf(request, longest);
      if (digestOf(body) === digest) return body;
    }
    response.writeHead(401, { 'www-authenticate': `Synod ${this.challenge}` }).end();
    return undefined;
  }
}

/** Attempts in which another request may have used the challenge first. */
const ATTEMPTS = 5;

/** Sends a request with a permit. The answer has status 401 if the node has another key. */
export async function fetchPermitted(
  secret: Secret,
  url: string,
  method: 'GET' | 'POST',
  body?: string,
): Promise<Response> {
  for (let attempt = 1; ; attempt++) {
    const challenged = await fetchFromNode(url, { method: 'HEAD' });
    const [, challenge] = /^Synod (\w+)$/.exec(challenged.headers.get('www-authenticate') ?? '') ?? [];
    if (challenge === undefined) return challenged;
    const authorization = permitFor(secret, challenge, method, digestOf(body ?? ''));
    const answer = await fetchFromNode(url, {
      method,
      headers: { authorization },
      ...(body ? { body } : {}),
    });
    if (answer.status !== 401 || attempt === ATTEMPTS) return answer;
  }
}
