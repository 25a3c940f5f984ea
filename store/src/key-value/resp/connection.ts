import type { Socket } from 'node:net';
import type { Log } from '../../node/contracts/interfaces.ts';
import { MAX_REPLY_BYTES, type StoreCommand } from '../machine/commands.ts';
import { estimateStringBytes } from '../machine/sizes.ts';
import type { PartialRefusal, RequestRefusal, RequestResult } from '../node/request-failure.ts';
import { describeFailure, REPLIES_TOO_LONG, Refused } from './errors.ts';
import type { MemoryBudget, MemoryHolder } from './memory.ts';
import { nextPortion } from './portion.ts';
import { HttpRequestError, ProtocolError, RequestReader } from './reader.ts';
import { encodeError } from './reply.ts';
import {
  buildReply,
  countFinishedReplyBytes,
  failRequest,
  getStoreCommands,
  type ParsedRequest,
  rejectRequest,
} from './request.ts';
import type { Session } from './session.ts';

/** What a connection needs from its server. */
export interface ServerHooks {
  /**
   * Submits commands to the store, and calls `done` with their replies or with the reason why there are none.
   * `replyBytes` is the expected size of the replies.
   */
  readonly execute: (
    commands: readonly StoreCommand[],
    done: (result: RequestResult) => void,
    replyBytes?: number,
  ) => void;
  /** Estimates the size of the reply to each command, in bytes. */
  readonly replyLengths: (commands: readonly StoreCommand[]) => readonly number[];
  /** The memory budget that all connections share. */
  readonly memory: MemoryBudget;
  /** The server's counters: see `ClientServer.counts`. */
  readonly counts: { requests: number; refused: number; released: number };
  /** Logs a problem, together with the client's address. */
  readonly warn: Log;
}

/** A connection stops parsing ahead once its pending requests reach one of these two limits. */
const MAX_PENDING_REQUESTS = 256;
const MAX_PENDING_BYTES = 2 ** 20;
/**
 * Replies are written in chunks of this size, so that 'drain' events show whether the client is still
 * reading.
 */
const WRITE_CHUNK_BYTES = 64 * 1024;
/** A request waits up to a minute for memory for its reply, and is then refused. */
const MAX_MEMORY_RETRIES = 3000;
const MEMORY_RETRY_DELAY_MS = 20;
/**
 * How long a client may keep sending after the server has ended the connection. Closing the socket at once
 * could keep the client from reading the last reply, which may be the reason for the end.
 */
const LINGER_MS = 1000;
const REPLIES_TOO_LONG_ERROR = encodeError(REPLIES_TOO_LONG);

const HTTP_REQUEST_WARNING =
  'closed a connection that sent an HTTP request to the client port: a web page may have tried to send commands';
const EVICTION_WARNING =
  'clients hold more memory than they may (settings.clientBytes, or less with a small heap): a stalled connection is closed';
const DEFECT_WARNING = 'closed a client connection because of a defect in Synod: please report it';

/**
 * The connection of one Redis client. It parses the client's requests, submits them to the store in order,
 * and writes the replies.
 *
 * Pipelined requests are submitted a portion at a time (portion.ts). The next portion starts only when the
 * client has read the replies to the previous portion, and the socket is paused if more data arrives
 * meanwhile. A slow client therefore cannot make the server buffer without bound.
 */
export class Connection implements MemoryHolder {
  private readonly socket: Socket;
  private readonly session: Session;
  private readonly server: ServerHooks;
  private readonly reader = new RequestReader();
  /** The parsed requests that have no reply yet, oldest first. */
  private pending: ParsedRequest[] = [];
  /**
   * The total size of the requests that were last parsed into `pending`. It is reset when all have a reply.
   */
  private pendingBytes = 0;
  /** The encoded replies that have not been handed to the socket yet. */
  private unwrittenOutput = '';
  /**
   * The memory that is counted for replies: an estimate while a portion executes, and then their actual size.
   */
  private replyBytes = 0;
  private memoryRetries = 0;
  /** Whether a portion is waiting for the store, or for memory. */
  private isBusy = false;
  /**
   * Whether a request was completed, or a reply was produced or partly read, since the last `updateMemory`.
   */
  private hasProgressed = false;
  /** Whether further requests are ignored, because the client has sent QUIT or has violated the protocol. */
  private ignoresInput = false;
  /** Whether the client has closed its sending side. It still gets the replies to its earlier requests. */
  private hasClientEnded = false;

  constructor(socket: Socket, session: Session, server: ServerHooks) {
    this.socket = socket;
    this.session = session;
    this.server = server;
    socket
      .on('error', () => {})
      .on('data', (chunk: Buffer) => {
        if (this.ignoresInput) return;
        this.reader.push(chunk);
        if (this.isReady) this.proceed();
        else {
          socket.pause();
          this.updateMemory();
        }
      })
      .on('end', () => {
        this.hasClientEnded = true;
        this.proceed();
      })
      .on('drain', () => {
        this.hasProgressed = true;
        this.flush();
        this.proceed();
      })
      .on('close', () => {
        server.memory.update(this, /* bytes */ 0, /* hasProgressed */ true);
        // If this command fails, the watches remain until they are swept (../node/watch-sweeper.ts).
        const unwatch = session.unwatch();
        if (unwatch) server.execute([unwatch], () => {});
      });
  }

  /** Closes the connection to free its `bytes` of memory, unless it is busy. Returns whether it closed. */
  release(bytes: number): boolean {
    // A client that is waiting for the server is not to blame for the delay.
    if (this.isBusy) return false;
    this.socket.destroy();
    this.server.counts.released++;
    this.server.warn(EVICTION_WARNING, { bytes });
    return true;
  }

  /** Returns the names of the watches that the session or a pending request still needs. */
  listWatchers(): string[] {
    const commands = this.pending.flatMap(getStoreCommands);
    const names = commands.flatMap((command) => ('client' in command ? [command.client] : []));
    return [...names, ...(this.session.watcher ? [this.session.watcher] : [])];
  }

  /** Whether the next portion can start: none is in progress, and the client keeps up with the replies. */
  private get isReady(): boolean {
    const { socket } = this;
    return !this.isBusy && this.unwrittenOutput === '' && !socket.writableNeedDrain && !socket.destroyed;
  }

  /**
   * Closes this connection if `action` throws. The callers are the socket and the node's event loop, where an
   * exception would end the process, and a client that then sent the same request to the other nodes would
   * end their processes, too.
   */
  private closeOnException(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.socket.destroy();
      this.server.warn(DEFECT_WARNING, { error: error instanceof Error ? error.stack : String(error) });
    }
  }

  /**
   * Continues with the next requests, if possible. Every event that may unblock the connection calls this.
   */
  private proceed(): void {
    this.closeOnException(() => this.executePending());
  }

  /**
   * Executes requests until none is left, or until the connection has to wait for the store or for the
   * client.
   */
  private executePending(): void {
    const { socket } = this;
    while (this.isReady) {
      if (this.pending.length === 0) this.parseRequests();
      if (this.pending.length === 0) break;
      this.executePortion();
    }
    this.updateMemory();
    if (!this.isReady) return;
    if (this.ignoresInput || this.hasClientEnded) this.endConnection();
    // The socket is paused only if data arrived while the connection was not ready.
    else if (socket.isPaused()) socket.resume();
  }

  /** Reports this connection's memory use and progress to the shared budget. */
  private updateMemory(): void {
    const { reader, session, pendingBytes, replyBytes, socket, hasProgressed } = this;
    this.hasProgressed = false;
    if (!socket.destroyed)
      this.server.memory.update(
        this,
        reader.heldBytes + session.heldBytes + pendingBytes + replyBytes,
        hasProgressed,
      );
  }

  /**
   * Parses the complete requests that have arrived into `pending`, up to the limits. `pending` must be empty.
   */
  private parseRequests(): void {
    this.pendingBytes = 0;
    while (
      this.pending.length < MAX_PENDING_REQUESTS &&
      this.pendingBytes < MAX_PENDING_BYTES &&
      !this.ignoresInput
    ) {
      try {
        // The words of a request are the command's name and its arguments.
        const words = this.reader.read();
        if (words === undefined) break;
        this.hasProgressed = true;
        this.pendingBytes += estimateStringBytes(words);
        // EXEC moves the memory of a transaction and its watches from the session to the pending requests.
        const sessionBytes = this.session.heldBytes;
        const request = this.session.parse(words);
        this.pendingBytes += Math.max(0, sessionBytes - this.session.heldBytes);
        this.pendingBytes += countFinishedReplyBytes(request);
        this.pending.push(request);
        // Only the request for QUIT has the field `quits`.
        this.ignoresInput = 'quits' in request;
      } catch (error) {
        if (!(error instanceof Refused || error instanceof ProtocolError)) throw error;
        this.server.counts.refused++;
        this.pending.push({ reply: this.handleParseError(error) });
      }
    }
    this.server.counts.requests += this.pending.length;
  }

  /**
   * Returns the error reply to a request that could not be parsed. A protocol error also ends the connection.
   * An HTTP request gets no reply at all.
   */
  private handleParseError(error: Refused | ProtocolError): string {
    if (error instanceof Refused) return encodeError(error.message);
    this.ignoresInput = true;
    if (!(error instanceof HttpRequestError)) return encodeError(`ERR Protocol error: ${error.message}`);
    this.server.warn(HTTP_REQUEST_WARNING, {});
    return '';
  }

  /**
   * Submits the next portion of the pending requests to the store, or replies at once if that is possible.
   */
  private executePortion(): void {
    const { execute, replyLengths, memory } = this.server;
    const commandsByRequest = this.pending.map(getStoreCommands);
    const { count, replyBytes, isLongWrite } = nextPortion(commandsByRequest, replyLengths);
    const portion = commandsByRequest.slice(0, count);
    const commands = portion.flat();

    if (commands.length === 0) this.replyToPortion(portion, { replies: [] });
    else if (isLongWrite && replyBytes > MAX_REPLY_BYTES) this.sendReplies([REPLIES_TOO_LONG_ERROR]);
    else if (!memory.hasRoom(replyBytes)) this.waitForMemory(portion);
    else {
      this.isBusy = true;
      this.memoryRetries = 0;
      this.replyBytes = replyBytes;
      const done = (result: RequestResult) => {
        this.isBusy = false;
        this.closeOnException(() => this.replyToPortion(portion, result));
        this.proceed();
      };
      execute(commands, done, replyBytes);
    }
  }

  /**
   * Schedules another attempt at a portion whose replies do not fit into memory yet, or gives up on the
   * portion.
   */
  private waitForMemory(portion: readonly (readonly StoreCommand[])[]): void {
    if (this.memoryRetries++ === MAX_MEMORY_RETRIES) {
      this.memoryRetries = 0;
      this.replyToPortion(portion, { refused: { kind: 'no-memory-for-reply' } });
      return;
    }
    this.isBusy = true;
    setTimeout(() => {
      this.isBusy = false;
      this.proceed();
    }, MEMORY_RETRY_DELAY_MS);
  }

  /**
   * Replies to the requests of a portion. The store may have cut a query short because of the size of its
   * replies. The requests that lack replies then remain pending, and are submitted again.
   */
  private replyToPortion(portion: readonly (readonly StoreCommand[])[], result: RequestResult): void {
    if ('refused' in result && 'causes' in result.refused) this.rejectCauses(result.refused);
    else if ('replies' in result) {
      const replies = result.replies[Symbol.iterator]();
      const encodedReplies: string[] = [];
      let remainingReplies = result.replies.length;
      for (const [index, { length }] of portion.entries()) {
        remainingReplies -= length;
        if (remainingReplies < 0) break;
        encodedReplies.push(buildReply(this.pending[index]!, replies));
      }
      // If not even the first request is complete, it is a transaction whose replies exceed the size limit.
      this.sendReplies(encodedReplies.length > 0 ? encodedReplies : [REPLIES_TOO_LONG_ERROR]);
    } else {
      const error = describeFailure(result);
      this.sendReplies(this.pending.slice(0, portion.length).map((request) => failRequest(request, error)));
    }
  }

  /**
   * The store refuses a whole portion even if only one command is the cause, so this method rejects only the
   * requests with such commands. The other requests remain pending, and are submitted again.
   */
  private rejectCauses(refused: RequestRefusal & PartialRefusal): void {
    this.replyBytes = 0;
    const causes = new Set(refused.causes);
    const error = describeFailure({ refused });
    this.pending = this.pending.map((request) =>
      getStoreCommands(request).some((command) => causes.has(command))
        ? rejectRequest(request, error)
        : request,
    );
  }

  /** Sends the replies to the oldest pending requests, and removes those requests from `pending`. */
  private sendReplies(replies: readonly string[]): void {
    this.pending = this.pending.slice(replies.length);
    if (this.pending.length === 0) this.pendingBytes = 0;
    this.hasProgressed = true;
    this.unwrittenOutput = this.socket.writable ? replies.join('') : '';
    this.replyBytes = this.unwrittenOutput.length;
    this.flush();
  }

  /** Hands output to the socket until the socket's buffer is full. The 'drain' event continues from there. */
  private flush(): void {
    const { socket } = this;
    while (this.unwrittenOutput !== '' && !socket.writableNeedDrain) {
      socket.write(this.unwrittenOutput.slice(0, WRITE_CHUNK_BYTES), 'latin1');
      this.unwrittenOutput = this.unwrittenOutput.slice(WRITE_CHUNK_BYTES);
    }
    if (this.isReady) this.replyBytes = 0;
  }

  /**
   * Closes the sending side, and discards further input until the client closes its side or `LINGER_MS` is
   * over.
   */
  private endConnection(): void {
    const { socket } = this;
    this.ignoresInput = true;
    if (socket.writableEnded) return;
    socket.end();
    socket.resume();
    const lingerTimer = setTimeout(() => socket.destroy(), LINGER_MS);
    socket.on('close', () => clearTimeout(lingerTimer));
  }
}
