import { once } from 'node:events';
import { request } from 'node:http';
import { addAbortSignal, Readable } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';

export interface FetchOptions {
  readonly method?: 'GET' | 'HEAD' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  readonly signal?: AbortSignal;
  /** If set, the request travels over TLS, inside a tunnel (server.ts). */
  readonly tls?: ConnectionOptions | undefined;
}

/** A request fails after this time without any data. */
const IDLE_TIMEOUT_MS = 300_000;

/**
 * Sends an HTTP request to a node, like the global `fetch`. The global function cannot be used because it
 * refuses some ports, such as 6000 (https://fetch.spec.whatwg.org/#port-blocking).
 */
export async function fetchFromNode(
  url: string,
  { body, tls, ...options }: FetchOptions = {},
): Promise<Response> {
  const tunnel = tls && (await openTunnel(url, tls, options.signal));
  const connection = tunnel ? { createConnection: () => tunnel } : { agent: false };
  return await new Promise((resolve, reject) => {
    const outgoing = request(url, { ...options, ...connection, timeout: IDLE_TIMEOUT_MS }, (incoming) => {
      const { statusCode: status = 0, headers } = incoming;
      const stream = Readable.toWeb(incoming) as ReadableStream<Uint8Array>;
      resolve(new Response(stream, { status, headers: headers as Record<string, string> }));
    });
    outgoing
      .on('timeout', () => outgoing.destroy(new Error('no response')))
      // If a host name has several addresses and all of them fail, the error has a code but no message.
      .on('error', (error: NodeJS.ErrnoException) =>
        reject(error.message === '' ? new Error(error.code) : error),
      )
      .end(body);
  });
}

async function openTunnel(url: string, tls: ConnectionOptions, signal?: AbortSignal): Promise<TLSSocket> {
  const outgoing = request(url, {
    method: 'CONNECT',
    path: new URL(url).host,
    agent: false,
    timeout: IDLE_TIMEOUT_MS,
    signal,
  });
  outgoing.on('timeout', () => outgoing.destroy(new Error('no response'))).end();
  const [, socket] = await once(outgoing, 'connect');
  const secure = connect({ ...tls, socket });
  secure.setTimeout(IDLE_TIMEOUT_MS, () => secure.destroy(new Error('no response')));
  if (signal) addAbortSignal(signal, secure);
  await once(secure, 'secureConnect');
  return secure;
}
