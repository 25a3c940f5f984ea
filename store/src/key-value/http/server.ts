/**
 * The HTTP server of a node. `/health` and `/metrics` are open to anyone. `/members` and `/store` require the cluster's
 * key, and so does `/status` if the caller is on another machine.
 *
 * With `tls.peers`, `/store` and such a `/status` are served only over TLS, which a caller starts inside a CONNECT
 * tunnel. That needs no further port, and monitors keep reaching the other routes without a certificate.
 */

import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { describeThrownValue } from '../../../../src/support/input-error.ts';
import type { Log } from '../../node/contracts/interfaces.ts';
import { type PeerTls, toServerTls } from '../../node/net/connection.ts';
import { getConnectionLimits } from '../../node/net/descriptors.ts';
import { listen } from '../../node/net/listen.ts';
import { Listener } from '../../node/net/listener.ts';
import { isLoopback } from '../../node/net/loopback.ts';
import type { Address } from '../../node/net/transport.ts';
import { describeRefusal } from '../node/refusals.ts';
import { handleMembershipChange, MEMBERS_PATH } from './members.ts';
import { createMetricsRegistry } from './metrics.ts';
import { PermitVerifier, toStatusSecret, toStoreSecret } from './permit.ts';
import { collectNodeStatus, type NodeParts, type NodeStatus } from './status.ts';
import { handleBackupOrRestore, STORE_PATH } from './store.ts';

/**
 * Returns the status and the body of the response to `/health`. `serving` says whether the node knows a
 * leader and reaches a majority, and `refusals` lists its reasons to refuse commands nevertheless. A node
 * that refuses only some commands counts as healthy, because otherwise a load balancer would drop all nodes
 * of a full store. A node that is `catching-up` or `restoring` refuses all commands.
 */
export function healthResponse({
  leader,
  serving,
  refusals,
}: Pick<NodeStatus, 'leader' | 'serving' | 'refusals'>): [status: number, text: string] {
  const reasons = refusals.map((refusal) => `${describeRefusal(refusal)}\n`).join('');
  if (!serving) return [503, `${leader === null ? 'no leader' : 'no majority'}\n${reasons}`];
  return refusals.some(({ kind }) => kind !== 'full') ? [503, reasons] : [200, `ok\n${reasons}`];
}

/** No route has parameters, but a monitor may add some to get past a cache. */
const pathOf = ({ url = '' }: IncomingMessage): string => url.split('?', 1)[0]!;

/** Starts the HTTP server. Rejects if the server cannot listen on the address. */
export async function serveHttp(address: Address, parts: NodeParts, tls: PeerTls | undefined, warn?: Log) {
  const registry = createMetricsRegistry(parts);
  // A permit is an Authorization header that proves knowledge of the cluster's key.
  const storePermits = new PermitVerifier(toStoreSecret(parts.config));
  const statusPermits = new PermitVerifier(toStatusSecret(parts.config));
  const server = createServer((request, response) => {
    const { method } = request;
    const path = pathOf(request);
    const send = (status: number, text: string, type = 'text/plain') =>
      response.writeHead(status, { 'content-type': type }).end(text);
    const failWith = (status: number) => (error: Error) =>
      response.headersSent ? response.destroy() : send(status, `${describeThrownValue(error)}\n`);
    const sendStatus = () => send(200, `${JSON.stringify(collectNodeStatus(parts))}\n`, 'application/json');
    const isRemoteStatus = path === '/status' && !isLoopback(request.socket.remoteAddress ?? '');

    if ((path === STORE_PATH || isRemoteStatus) && tls && !(request.socket instanceof TLSSocket))
      send(403, 'this node has tls.peers, so this request needs TLS\n');
    else if (path === STORE_PATH)
      handleBackupOrRestore(parts, storePermits, request, response).catch(failWith(400));
    else if (method === 'POST' && path === MEMBERS_PATH)
      handleMembershipChange(parts, request).then(
        ([status, text]) => send(status, `${text}\n`),
        failWith(400),
      );
    else if (method !== 'GET' && method !== 'HEAD')
      response.writeHead(405, { allow: 'GET, HEAD' }).end('only GET and HEAD\n');
    else if (path === '/health') send(...healthResponse(collectNodeStatus(parts)));
    else if (isRemoteStatus)
      statusPermits
        .readAuthorizedBody(request, response, /* maxBytes */ 0)
        .then((body) => body !== undefined && sendStatus(), failWith(400));
    else if (path === '/status') sendStatus();
    else if (path === '/metrics')
      registry.metrics().then((text) => send(200, text, registry.contentType), failWith(500));
    else send(404, '/health, /status or /metrics\n');
  });
  const tunnels = tls && new Listener(toServerTls(tls), (socket) => server.emit('connection', socket));
  server.on('connect', (_request, socket: Socket) => {
    if (!tunnels) {
      socket.destroy();
      return;
    }
    socket.on('error', () => {}).write('HTTP/1.1 200 OK\r\n\r\n');
    tunnels.adopt(socket);
  });
  limitConnections(server, getConnectionLimits().http);
  await listen(server, address, warn);
  return {
    close: () =>
      new Promise<void>((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
        tunnels?.destroy();
      }),
  };
}

/** At the limit, closes the connection that has been idle for longest, so that idle connections cannot block `/health`. */
function limitConnections(server: Server, maxConnections: number): void {
  const idle = new Set<Socket>();
  const open = new Set<Socket>();
  const forget = (socket: Socket) => {
    idle.delete(socket);
    open.delete(socket);
  };
  server.on('connection', (socket: Socket) => {
    idle.add(socket);
    open.add(socket.on('close', () => forget(socket)));
    const [oldest = socket] = idle;
    if (open.size > maxConnections) forget(oldest.destroy());
  });
  // A tunnel is busy or idle with the connection inside it, which is counted too.
  server.on('connect', (_request, socket: Socket) => idle.delete(socket));
  server.on('request', (request, response) => {
    const { socket } = request;
    // Only a backup or a restore takes long. Any other request is answered at once, unless its client stalls.
    if (pathOf(request) === STORE_PATH) idle.delete(socket);
    response.on('close', () => {
      idle.delete(socket);
      if (open.has(socket)) idle.add(socket);
    });
  });
}
