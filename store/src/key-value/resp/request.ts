/**
 * The form that a Redis request has after parsing, and the functions that get its store commands and build
 * its reply. session.ts creates parsed requests, and connection.ts executes them.
 */

import type { StoreCommand } from '../machine/commands.ts';
import { isError, type StoreReply } from '../machine/reply.ts';
import { encodeArray, encodeError } from './reply.ts';

/**
 * Encodes a reply of the store for the client. It is never called for an error, or for a command of a
 * transaction that the store skipped because a watched key had changed.
 */
export type ReplyEncoder = (reply: StoreReply) => string;

/**
 * The store command that a Redis request translates to. `encode` is absent if the default encoding applies.
 */
export interface Translation {
  readonly command: StoreCommand;
  readonly encode?: ReplyEncoder | undefined;
}

/**
 * A request in one of three forms: a reply that needs no store command, a single store command, or a
 * transaction.
 */
export type ParsedRequest =
  | {
      /** The encoded reply. */
      readonly reply: string;
      /** Set if the connection ends after this reply. */
      readonly quits?: true;
    }
  | {
      readonly command: StoreCommand;
      readonly encode: ReplyEncoder;
      /**
       * Called instead of `encode` if the store refuses the command, or if its outcome is unknown. Returns the reply to
       * send instead of an error, if the failure does not matter to the client.
       */
      readonly onFailure?: () => string | undefined;
    }
  | {
      /** The requests that were queued between MULTI and EXEC. */
      readonly transaction: readonly ParsedRequest[];
      /**
       * The `unwatch` command that precedes the transaction if the client watches keys. Its reply is 0 if a
       * watched key has changed, and the store then skips the transaction.
       */
      readonly guard?: StoreCommand;
      /** The reply to send if the store has skipped the transaction. */
      readonly abortedReply?: string;
    };

/** Returns the store commands of a request, in the order of their execution. */
export function getStoreCommands(request: ParsedRequest): readonly StoreCommand[] {
  if ('reply' in request) return [];
  if ('command' in request) return [request.command];
  const { guard, transaction } = request;
  return [...(guard ? [guard] : []), ...transaction.flatMap(getStoreCommands)];
}

/** Returns the size of the replies that a request already holds, because they need no store command. */
export function countFinishedReplyBytes(request: ParsedRequest): number {
  if ('reply' in request) return request.reply.length;
  if ('command' in request) return 0;
  return request.transaction.reduce((sum, part) => sum + countFinishedReplyBytes(part), 0);
}

/**
 * Builds the encoded reply to a request. It consumes one element of `replies` for each store command of the
 * request, so that successive calls can share the iterator.
 */
export function buildReply(request: ParsedRequest, replies: Iterator<StoreReply>): string {
  if ('reply' in request) return request.reply;
  if ('transaction' in request) {
    const { guard, abortedReply = '', transaction } = request;
    if (guard === undefined || replies.next().value !== 0)
      return encodeArray(transaction.map((part) => buildReply(part, replies)));
    // A watched key has changed. Discard the placeholder replies of the skipped commands.
    for (const _skipped of transaction.flatMap(getStoreCommands)) replies.next();
    return abortedReply;
  }
  const reply: StoreReply = replies.next().value ?? null;
  return isError(reply) ? encodeError(reply.error) : request.encode(reply);
}

/**
 * Builds the reply to a request whose commands the store has refused, or has not replied to in time. A
 * request without store commands is not affected, and gets its normal reply.
 */
export function failRequest(request: ParsedRequest, error: string): string {
  if ('reply' in request) return request.reply;
  if ('transaction' in request)
    return getStoreCommands(request).length === 0 ? buildReply(request, [].values()) : encodeError(error);
  return request.onFailure?.() ?? encodeError(error);
}

/**
 * Creates a request that runs an `unwatch` command and has a fixed reply. The session has already forgotten
 * the watches, so the client gets that reply even if the command fails.
 */
export function createUnwatchRequest(command: StoreCommand, reply: string): ParsedRequest {
  return { command, encode: () => reply, onFailure: () => reply };
}

/**
 * Replaces a request by one that only replies with an error. A rejected EXEC still has to end its watches, so
 * its `unwatch` command is kept, with `guards` (the number of following commands that a changed key would
 * cancel) set to 0.
 */
export function rejectRequest(request: ParsedRequest, error: string): ParsedRequest {
  if ('command' in request) return { reply: failRequest(request, error) };
  const guard = 'transaction' in request ? request.guard : undefined;
  if (guard?.op !== 'unwatch') return { reply: encodeError(error) };
  return createUnwatchRequest({ ...guard, guards: 0 }, encodeError(error));
}
