/**
 * The errors that the server sends to Redis clients. Client libraries match the text of an error, above all its first
 * word, which is a code such as ERR or TRYAGAIN. No such text in this folder may therefore change. The errors that
 * result from executing a command are in store/src/key-value/machine/error-replies.ts.
 */
import { MAX_REPLY_BYTES } from '../machine/commands.ts';
import { computeHeapForOperation, computeHeapForStore, describeHeap } from '../node/memory-limits.ts';
import { formatMegabytes } from '../node/refusals.ts';
import type { RequestFailure } from '../node/request-failure.ts';

/** An error message quotes at most this many bytes of a word that the client has sent. */
const MAX_QUOTED_BYTES = 64;

export const REPLIES_TOO_LONG = `EXECABORT Transaction discarded because its replies take more than ${MAX_REPLY_BYTES} bytes`;

/** Thrown to refuse a request. The connection replies with the error's message and stays open. */
export class Refused extends Error {
  override name = 'Refused';
}

export const truncateWord = (word: string): string => word.slice(0, MAX_QUOTED_BYTES);

export const syntaxError = (): Refused => new Refused('ERR syntax error');

export const wrongArity = (command: string): Refused =>
  new Refused(`ERR wrong number of arguments for '${command}' command`);

export const invalidExpireTime = (command: string): Refused =>
  new Refused(`ERR invalid expire time in '${command}' command`);

export const unknownSubcommand = (command: string, subcommand: string): Refused =>
  new Refused(`ERR unknown subcommand '${truncateWord(subcommand)}' of ${command}: not supported`);

/** The text of each refusal of a node that has no parameters. */
const REFUSAL_TEXTS = {
  'queue-full': 'TRYAGAIN nothing was done: too many requests are waiting',
  'no-leader': 'TRYAGAIN nothing was done: there is no leader',
  'catching-up': 'TRYAGAIN nothing was done: the node catches up with the others',
  restoring: 'TRYAGAIN nothing was done: a restore from a backup has not finished',
  'reserved-key': 'ERR nothing was done: only a restore may write synod:generation and synod:restoring',
  stopping: 'TRYAGAIN nothing was done: stopping',
  'no-memory-for-reply': 'TRYAGAIN nothing was done: there is no memory for the reply',
};

/** Returns the error for a request that the node has refused, or whose outcome is unknown. */
export function describeFailure(failure: RequestFailure): string {
  if ('unknown' in failure) return 'UNKNOWN no answer in time; the command may have taken effect, or may yet';
  const { refused } = failure;
  switch (refused.kind) {
    case 'store-full':
      return `OOM the store takes ${formatMegabytes(refused.bytes)} of at most ${formatMegabytes(refused.maxBytes)}: delete keys, or give every node more memory, ${describeHeap(computeHeapForStore(refused.bytes))}`;
    case 'too-large':
      return `OOM nothing was done: the ${refused.part} takes ${formatMegabytes(refused.bytes)} of at most ${formatMegabytes(refused.maxBytes)} when its bytes are escaped: split the request, or give every node ${describeHeap(computeHeapForOperation(refused.bytes))}`;
    default:
      return REFUSAL_TEXTS[refused.kind];
  }
}
