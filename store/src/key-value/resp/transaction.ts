import { MAX_REPLY_BYTES } from '../machine/commands.ts';
import { estimateStringBytes } from '../machine/sizes.ts';
import { REPLIES_TOO_LONG, Refused } from './errors.ts';
import { REQUEST_LIMITS } from './reader.ts';
import { encodeError } from './reply.ts';
import { countFinishedReplyBytes, type ParsedRequest } from './request.ts';

/**
 * The maximum number of SCAN commands in one transaction. A SCAN is only a few bytes long but reads up to
 * 1,000 keys, and a node does nothing else while it executes a transaction.
 */
const MAX_SCANS = 256;

/** The approximate memory of a queued request apart from its words: its command and the closures around it. */
const REQUEST_OVERHEAD_BYTES = 256;

const tooLarge = (limit: number, unit: string) =>
  new Refused(`ERR a transaction of more than ${limit} ${unit}`);

/**
 * The requests that a client has queued since MULTI. EXEC executes them atomically, or not at all. As in
 * Redis, a request with an invalid argument fails on its own, and the others are still executed.
 */
export class Transaction {
  /** The function that completes the parsing of each queued request. */
  private queue: (() => ParsedRequest)[] = [];
  /** Whether a request was refused instead of being queued, so that EXEC must fail. */
  isAborted = false;
  /** The total size of the queued requests. */
  private queuedBytes = 0;
  /** The memory of the queued requests, which also counts those with empty words. */
  heldBytes = 0;
  private scanCount = 0;

  /**
   * Queues a request, unless the transaction is aborted. `words` are the command's name and its arguments.
   * `parse` is called only at EXEC, because its result may depend on the earlier requests.
   *
   * @throws Refused if the transaction would become too large
   */
  add(words: readonly string[], parse: () => ParsedRequest): void {
    if (this.isAborted) return;
    this.queuedBytes += words.reduce((sum, word) => sum + word.length, 0);
    if (this.queuedBytes > REQUEST_LIMITS.maxRequestBytes)
      throw tooLarge(REQUEST_LIMITS.maxRequestBytes, 'bytes');
    // The limit on the words of one request also serves as the limit on the commands of a transaction.
    if (this.queue.length === REQUEST_LIMITS.maxWords) throw tooLarge(REQUEST_LIMITS.maxWords, 'commands');
    if (words[0]?.toLowerCase() === 'scan' && ++this.scanCount > MAX_SCANS)
      throw tooLarge(MAX_SCANS, 'SCAN commands');
    this.queue.push(parse);
    this.heldBytes += estimateStringBytes(words) + REQUEST_OVERHEAD_BYTES;
  }

  /** Records a refused request, so that EXEC executes nothing. */
  abort(): void {
    this.isAborted = true;
    this.queue = [];
    this.heldBytes = 0;
  }

  /**
   * Parses all queued requests, in order. A request that is refused at this point becomes an error reply.
   *
   * @throws Refused if the replies that need no store command are too long, which fails the transaction
   */
  parseQueued(): ParsedRequest[] {
    let replyBytes = 0;
    return this.queue.map((parse) => {
      const request = parseOrReplyWithError(parse);
      replyBytes += countFinishedReplyBytes(request);
      if (replyBytes > MAX_REPLY_BYTES) throw new Refused(REPLIES_TOO_LONG);
      return request;
    });
  }
}

function parseOrReplyWithError(parse: () => ParsedRequest): ParsedRequest {
  try {
    return parse();
  } catch (error) {
    if (error instanceof Refused) return { reply: encodeError(error.message) };
    throw error;
  }
}
