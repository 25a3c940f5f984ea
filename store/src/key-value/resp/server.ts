/**
 * The server to which Redis clients connect. It accepts connections, gives each of them a `Connection` (I/O)
 * and a `Session` (protocol state), and holds what they share: the memory budget, the loaded scripts and the
 * counters.
 */

import type { Socket } from 'node:net';
import type { Log } from '../../node/contracts/interfaces.ts';
import type { Renewable } from '../../node/net/certificates.ts';
import { getConnectionLimits } from '../../node/net/descriptors.ts';
import { Listener } from '../../node/net/listener.ts';
import { isLoopback } from '../../node/net/loopback.ts';
import type { Address, TlsCredentials } from '../../node/net/transport.ts';
import { Connection, type ServerHooks } from './connection.ts';
import { MemoryBudget } from './memory.ts';
import { encodeError } from './reply.ts';
import { ScriptCache } from './scripts.ts';
import { Session, type SessionOptions } from './session.ts';

export interface ClientServerOptions extends SessionOptions, Pick<ServerHooks, 'execute' | 'replyLengths'> {
  readonly listen: Address;
  /** Whether clients on other machines are refused, as in the protected mode of Redis. */
  readonly isProtected?: boolean;
  readonly tls?: Pick<TlsCredentials, 'cert' | 'key'> & Renewable;
  /** The memory budget that all connections share, in bytes. */
  readonly maxMemoryBytes: number;
  /** The maximum number of open connections. The default is 10,000. */
  readonly maxConnections?: number;
  readonly warn?: Log;
}

export const PROTECTED_WARNING =
  'clients on other machines are refused: set "password" in the configuration, to false if none is needed';

/** The minimum time between two warnings with the same message. */
const WARNING_INTERVAL_MS = 60_000;

/**
 * TCP keep-alive probes start after this much silence. If they get no response, the connection ends ten
 * seconds later.
 */
const KEEP_ALIVE_DELAY_MS = 60_000;

const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;

/** When the server closes, connections get this long to send their last replies before they are destroyed. */
const SHUTDOWN_GRACE_MS = 1000;

/** Creates the server for clients and makes it listen. Rejects if it cannot listen on its address. */
export async function serveClients(options: ClientServerOptions): Promise<ClientServer> {
  const server = new ClientServer(options);
  await server.listen();
  return server;
}

export class ClientServer {
  /**
   * Totals for the node's status: accepted connections, requests, requests that were refused while they were
   * parsed, and connections that were closed to free memory (`released`).
   */
  readonly counts = { connections: 0, requests: 0, refused: 0, released: 0 };
  private readonly options: ClientServerOptions;
  private readonly listener: Listener;
  private readonly connections = new Map<Socket, Connection>();
  private readonly memory: MemoryBudget;
  private readonly scripts = new ScriptCache();
  private readonly maxConnections: number;
  private lastSessionId = 0;
  /** The time at which each warning was last logged, indexed by its message. */
  private readonly lastWarningTimes = new Map<string, number>();

  /** @internal Use `serveClients`. */
  constructor(options: ClientServerOptions) {
    this.options = options;
    this.memory = new MemoryBudget(options.maxMemoryBytes);
    const { tls, maxConnections = 10_000 } = options;
    const maxSockets = getConnectionLimits().clients;
    // A refused client needs a socket too, until it has its error.
    this.maxConnections = Math.min(maxConnections, Math.floor(0.9 * maxSockets));
    this.listener = new Listener(
      tls && { ...tls, handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS },
      (socket) => this.accept(socket),
      maxSockets,
    );
  }

  listen(): Promise<void> {
    return this.listener.listen(this.options.listen, (message, details) => this.warn(message, details));
  }

  /** The number of open connections. */
  get openConnections(): number {
    return this.connections.size;
  }

  /** Returns the names of the watches that open connections still need. */
  listWatchers(): Set<string> {
    return new Set([...this.connections.values()].flatMap((connection) => connection.listWatchers()));
  }

  /** Stops accepting connections, and ends each open connection once its buffered replies have been sent. */
  async close(): Promise<void> {
    const closed = this.listener.close();
    for (const socket of this.connections.keys()) socket.destroySoon();
    const graceTimer = setTimeout(() => this.listener.destroy(), SHUTDOWN_GRACE_MS);
    await closed;
    clearTimeout(graceTimer);
  }

  /** Returns the error for a client that must not connect. */
  private findRefusal({ remoteAddress }: Socket): string | undefined {
    if (this.connections.size >= this.maxConnections) return 'ERR max number of clients reached';
    if (!this.options.isProtected || isLoopback(remoteAddress ?? '')) return undefined;
    this.warn(PROTECTED_WARNING, { remoteAddress });
    return 'DENIED this node has no password, so it serves only clients on its own machine: set "password" in its configuration, to false if everybody who can reach the node may read and write the store';
  }

  private accept(socket: Socket): void {
    // A client may close its sending side and still read replies. This is set per socket, so that closing
    // before the TLS handshake is complete still ends the connection.
    socket.allowHalfOpen = true;
    const refusal = this.findRefusal(socket);
    if (refusal) {
      socket.on('error', () => {}).write(encodeError(refusal));
      socket.destroySoon();
      return;
    }
    this.counts.connections++;
    socket.on('close', () => this.connections.delete(socket));
    // These options are set per socket, because a TLS server ignores them in its own options.
    socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_DELAY_MS);

    const { execute, replyLengths } = this.options;
    const { remoteAddress, remotePort } = socket;
    const connection = new Connection(socket, new Session(this.options, ++this.lastSessionId, this.scripts), {
      execute,
      replyLengths,
      memory: this.memory,
      counts: this.counts,
      warn: (message, details) => this.warn(message, { remoteAddress, remotePort, ...details }),
    });
    this.connections.set(socket, connection);
  }

  /** Logs a warning, unless the same message was logged within the last `WARNING_INTERVAL_MS`. */
  private warn(message: string, details: Parameters<Log>[1]): void {
    const now = performance.now();
    if (now - (this.lastWarningTimes.get(message) ?? Number.NEGATIVE_INFINITY) < WARNING_INTERVAL_MS) return;
    this.lastWarningTimes.set(message, now);
    this.options.warn?.(message, details);
  }
}
