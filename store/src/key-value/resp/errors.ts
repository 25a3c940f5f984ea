/**
 * The errors that the server sends to Redis clients. The code passes them around as `RespError` values, and
 * this file turns them into text. Client libraries match that text, above all its first word, so it must not
 * change. The errors that result from executing a command are in store/src/key-value/machine/error-replies.ts.
 */

import type { UnknownOutcome } from '../../node/runtime/request.ts';
import { computeHeapForOperation, computeHeapForStore, describeHeap } from '../node/memory-limits.ts';
import { formatMegabytes } from '../node/refusals.ts';
import type { RequestFailure, RequestRefusal } from '../node/request-failure.ts';
import { encodeErrorText } from './reply.ts';

/** An error message quotes at most this many bytes of a word that the client has sent. */
const MAX_QUOTED_BYTES = 64;

/** The text of each error that has no parameters, indexed by the error's kind. */
const FIXED_TEXTS = {
  // The node could not serve the request.
  'queue-full': 'TRYAGAIN nothing was done: too many requests are waiting',
  'no-leader': 'TRYAGAIN nothing was done: there is no leader',
  'catching-up': 'TRYAGAIN nothing was done: the node catches up with the others',
  restoring: 'TRYAGAIN nothing was done: a restore from a backup has not finished',
  'reserved-key': 'ERR nothing was done: only a restore may write synod:generation and synod:restoring',
  stopping: 'TRYAGAIN nothing was done: stopping',
  'no-memory-for-reply': 'TRYAGAIN nothing was done: there is no memory for the reply',
  'no-response': 'UNKNOWN no answer in time; the command may have taken effect, or may yet',

  // Connections and authentication.
  'too-many-clients': 'ERR max number of clients reached',
  'protected-mode':
    'DENIED this node has no password, so it serves only clients on its own machine: set "password" in its configuration, to false if everybody who can reach the node may read and write the store',
  'not-authenticated': 'NOAUTH Authentication required.',
  'wrong-password': 'WRONGPASS invalid username-password pair or user is disabled.',
  'no-password-configured':
    'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
  'hello-not-authenticated':
    'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time',
  'hello-syntax': 'ERR Syntax error in HELLO option',
  'invalid-resp-version': 'ERR Protocol version is not an integer or out of range',
  'unsupported-resp-version': 'NOPROTO unsupported protocol version',
  'invalid-client-name': 'ERR Client names cannot contain spaces, newlines or special characters.',
  'unknown-database': 'ERR DB index is out of range: there is one, 0',

  // Invalid arguments.
  syntax: 'ERR syntax error',
  'not-an-integer': 'ERR value is not an integer or out of range',
  'decrement-overflow': 'ERR decrement would overflow',
  'invalid-cursor': 'ERR invalid cursor',
  'conflicting-expire-options': 'ERR NX and XX, GT or LT options at the same time are not compatible',

  // Transactions.
  'nested-multi': 'ERR MULTI calls can not be nested',
  'watch-inside-multi': 'ERR WATCH inside MULTI is not allowed',
  'transaction-aborted': 'EXECABORT Transaction discarded because of previous errors.',
  'exec-with-arguments':
    "EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command",

  // Scripts.
  'script-not-loaded': 'NOSCRIPT No matching script. Please use EVAL.',
  'script-arguments-missing': 'ERR the script needs a value and a duration',
  'unsupported-script':
    "ERR this script is not supported: the store runs no Lua, and knows only scripts of common lock libraries; 'DELEX key IFEQ value' releases a lock",
} as const;

/** An error for a client of the Redis protocol (RESP), with the values that its text mentions. */
export type RespError =
  | { readonly kind: keyof typeof FIXED_TEXTS }
  | RequestRefusal
  | UnknownOutcome
  | { readonly kind: 'protocol'; readonly detail: string }
  | { readonly kind: 'unknown-command'; readonly command: string }
  | { readonly kind: 'unknown-subcommand'; readonly command: string; readonly subcommand: string }
  | { readonly kind: 'wrong-arity'; readonly command: string }
  | { readonly kind: 'invalid-expire-time'; readonly command: string }
  | { readonly kind: 'unknown-option'; readonly option: string }
  | { readonly kind: 'unsupported-option'; readonly command: string; readonly option: string }
  | { readonly kind: 'unsupported-condition'; readonly option: string }
  | { readonly kind: 'key-too-long'; readonly bytes: number; readonly maxBytes: number }
  | { readonly kind: 'pattern-too-long'; readonly bytes: number; readonly maxBytes: number }
  | { readonly kind: 'script-key-count'; readonly count: string }
  | { readonly kind: 'without-multi'; readonly command: string }
  | {
      readonly kind: 'transaction-too-large';
      readonly limit: number;
      readonly unit: 'bytes' | 'commands' | 'SCAN commands';
    }
  | { readonly kind: 'transaction-replies-too-long'; readonly maxBytes: number };

/** Thrown to refuse a request. The connection replies with `reason` and stays open. */
export class Refused extends Error {
  override name = 'Refused';
  readonly reason: RespError;

  constructor(reason: RespError) {
    super(reason.kind);
    this.reason = reason;
  }
}

/**
 * Returns the text of an error. The first word of the text is the Redis error code, such as ERR or TRYAGAIN.
 */
export function formatError(error: RespError): string {
  switch (error.kind) {
    case 'store-full':
      return `OOM the store takes ${formatMegabytes(error.bytes)} of at most ${formatMegabytes(error.maxBytes)}: delete keys, or give every node more memory, ${describeHeap(computeHeapForStore(error.bytes))}`;
    case 'too-large':
      return `OOM nothing was done: the ${error.part} takes ${formatMegabytes(error.bytes)} of at most ${formatMegabytes(error.maxBytes)} when its bytes are escaped: split the request, or give every node ${describeHeap(computeHeapForOperation(error.bytes))}`;
    case 'protocol':
      return `ERR Protocol error: ${error.detail}`;
    case 'unknown-command':
      return `ERR unknown command '${truncate(error.command)}': not supported; COMMAND lists the supported ones`;
    case 'unknown-subcommand':
      return `ERR unknown subcommand '${truncate(error.subcommand)}' of ${error.command}: not supported`;
    case 'wrong-arity':
      return `ERR wrong number of arguments for '${error.command}' command`;
    case 'invalid-expire-time':
      return `ERR invalid expire time in '${error.command}' command`;
    case 'unknown-option':
      return `ERR Unsupported option ${truncate(error.option)}`;
    case 'unsupported-option':
      return `ERR the option ${error.option} of ${error.command} is not supported`;
    case 'unsupported-condition':
      return `ERR the option ${error.option} is not supported: use IFEQ or IFNE`;
    case 'key-too-long':
      return `ERR a key of ${error.bytes} bytes; at most ${error.maxBytes}`;
    case 'pattern-too-long':
      return `ERR a pattern of ${error.bytes} bytes; at most ${error.maxBytes}`;
    case 'script-key-count':
      return `ERR a script with ${error.count} keys: expected a lock of one key`;
    case 'without-multi':
      return `ERR ${error.command} without MULTI`;
    case 'transaction-too-large':
      return `ERR a transaction of more than ${error.limit} ${error.unit}`;
    case 'transaction-replies-too-long':
      return `EXECABORT Transaction discarded because its replies take more than ${error.maxBytes} bytes`;
    default:
      return FIXED_TEXTS[error.kind];
  }
}

/** Encodes an error as a reply of the Redis protocol. */
export function encodeError(error: RespError): string {
  return encodeErrorText(formatError(error));
}

/** Returns the error for a request that the node has refused, or whose outcome is unknown. */
export function toRespError(requestFailure: RequestFailure): RespError {
  return 'refused' in requestFailure ? requestFailure.refused : requestFailure.unknown;
}

function truncate(word: string): string {
  return word.slice(0, MAX_QUOTED_BYTES);
}
