/** The HTTP server of a node: health, state and metrics, and requests that take the key of the cluster. */

import { createServer, type Server } from 'node:http';
import { listen } from '../net/listen.ts';
import type { Address } from '../net/transport.ts';
import type { Log } from '../node/interfaces.ts';
import { change, MEMBERS } from './members.ts';
import { metricsOf } from './metrics.ts';
import { Permits } from './permit.ts';
import { type NodeParts, statusOf } from './status.ts';
import { backupOrRestore, STORE } from './store.ts';

/** Serves `/health` (200 if the node serves, else 503), `/status`, `/metrics`, `/members` and `/store`; rejects if it cannot listen. */
export async function serveHttp(address: Address, parts: NodeParts, warn?: Log) {
  const registry = metricsOf(parts);
  const permits = new Permits(parts.config);
  const server: Server = createServer((request, response) => {
    const send = (status: number, type: string, body: string) =>
      response.writeHead(status, { 'content-type': type }).end(body);
    const fail = (status: number) => (error: Error) => {
      if (response.headersSent) response.destroy();
      else send(status, 'text/plain', `${error.message}\n`);
    };
    if (request.url === STORE) {
      backupOrRestore(parts, permits, request, response).catch(fail(400));
      return response;
    }
    if (request.method === 'POST' && request.url === MEMBERS) {
      change(parts, request).then(([status, text]) => send(status, 'text/plain', `${text}\n`), fail(400));
      return response;
    }
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return response.writeHead(405, { allow: 'GET, HEAD' }).end('only GET and HEAD\n');
    switch (request.url) {
      case '/health': {
        const { leader, serving } = statusOf(parts);
        if (serving) return send(200, 'text/plain', 'ok\n');
        return send(503, 'text/plain', leader === null ? 'no leader\n' : 'no majority\n');
      }
      case '/status':
        return send(200, 'application/json', `${JSON.stringify(statusOf(parts))}\n`);
      case '/metrics':
        registry.metrics().then((text) => send(200, registry.contentType, text), fail(500));
        return response;
      default:
        return send(404, 'text/plain', '/health, /status or /metrics\n');
    }
  });
  await listen(server, address, warn);
  return {
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
