import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import type { Log } from '../node/interfaces.ts';
import type { Address } from './connection.ts';
import { listen } from './listen.ts';

/** A TCP server, with TLS if it has certificates. */
export class Listener {
  private readonly server: Server;
  /** The TCP sockets: with TLS they are different objects, and some are still in the handshake. */
  private readonly streams = new Set<Socket>();

  constructor(tls: TlsOptions | undefined, accept: (socket: Socket) => void) {
    this.server = tls ? createTlsServer(tls, accept) : createServer(accept);
    this.server
      .on('connection', (stream: Socket) => {
        this.streams.add(stream);
        stream.on('close', () => this.streams.delete(stream));
      })
      // Node reports a handshake that fails or takes too long, and leaves the socket open.
      .on('tlsClientError', (_error: Error, socket: Socket) => socket.destroy());
  }

  listen(address: Address, warn?: Log): Promise<void> {
    return listen(this.server, address, warn);
  }

  /** Accepts no more connections; resolves when the open ones have ended. */
  close(): Promise<void> {
    return new Promise((resolve) => this.server.close(() => resolve()));
  }

  /** Ends the open connections, also those in a handshake. */
  destroy(): void {
    for (const stream of this.streams) stream.destroy();
  }
}
