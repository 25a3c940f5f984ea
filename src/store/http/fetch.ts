import { request } from 'node:http';
import { Readable } from 'node:stream';

interface Request {
  readonly method?: 'GET' | 'HEAD' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

/** Milliseconds without data after which a request fails. */
const SILENCE = 300_000;

/**
 * An HTTP request to a node, like the global `fetch`. That cannot be used because it refuses some ports, such as 6000
 * (https://fetch.spec.whatwg.org/#port-blocking).
 */
export function fetchFromNode(url: string, { body, ...options }: Request = {}): Promise<Response> {
  return new Promise((resolve, reject) => {
    const asked = request(url, { ...options, agent: false, timeout: SILENCE }, (answer) => {
      const { statusCode: status = 0, headers } = answer;
      const stream = Readable.toWeb(answer) as ReadableStream<Uint8Array>;
      resolve(new Response(stream, { status, headers: headers as Record<string, string> }));
    });
    asked
      .on('timeout', () => asked.destroy(new Error('no answer')))
      // If several addresses of a name fail, the error has no message.
      .on('error', (error: NodeJS.ErrnoException) =>
        reject(error.message === '' ? new Error(error.code) : error),
      )
      .end(body);
  });
}
