import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import type { Log } from '../contracts/interfaces.ts';
import type { Renewable } from './certificates.ts';
import type { Address } from './connection.ts';
import { listen } from './listen.ts';

/**
 * A TCP or TLS server that tracks its connections, so that it can close all of them. A node uses one listener
 * for its peers and one for its clients.
 */
export class Listener {
  private readonly server: Server;
  /**
   * The raw TCP sockets. With TLS, `onConnection` gets a different object that wraps the raw socket, and
   * never sees a connection that is still in the TLS handshake.
   */
  private readonly rawSockets = new Set<Socket>();

  /** @param maxSockets further connections are closed at once, even before a TLS handshake */
  constructor(
    tls: (TlsOptions & Renewable) | undefined,
    onConnection: (socket: Socket) => void,
    maxSockets = Infinity,
  ) {
    this.server = tls ? createRenewingServer(tls, onConnection) : createServer(onConnection);
    this.server.maxConnections = maxSockets;
    this.server
      .on('connection', (rawSocket: Socket) => {
        this.rawSockets.add(rawSocket);
        rawSocket.on('close', () => this.rawSockets.delete(rawSocket));
      })
      // Node.js reports a TLS handshake that fails or times out, but leaves the socket open.
      .on('tlsClientError', (_error: Error, socket: Socket) => socket.destroy());
  }

  listen(address: Address, warn?: Log): Promise<void> {
    return listen(this.server, address, warn);
  }

  /** Takes over a connection that another server has accepted. */
  adopt(socket: Socket): void {
    this.server.emit('connection', socket);
  }

  /** Stops accepting connections. The promise resolves when all open connections have ended. */
  close(): Promise<void> {
    return new Promise((resolve) => this.server.close(() => resolve()));
  }

  /** Destroys all open connections, including any that are still in the TLS handshake. */
  destroy(): void {
    for (const rawSocket of this.rawSockets) rawSocket.destroy();
  }
}

function createRenewingServer(
  { latest, ...options }: TlsOptions & Renewable,
  onConnection: (socket: Socket) => void,
): Server {
  const server = createTlsServer(options, onConnection);
  let inUse: object | undefined;
  // The server's own listener starts the handshake, so this listener must come first.
  return server.prependListener('connection', () => {
    const credentials = latest?.();
    if (credentials !== inUse) server.setSecureContext({ ...options, ...credentials });
    inUse = credentials;
  });
}
