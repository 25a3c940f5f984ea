/** A strict client of the Redis protocol: it keeps the types of replies apart, and rejects malformed ones. */
import { connect, type NetConnectOpts, type Socket } from 'node:net';

export type Request = readonly string[];

/** A list, or else the reply as it was sent: `+OK`, `-ERR ...`, `:1`, `$value`, and `nil$`, `nil*` or `nil_`. */
export type Reply = string | readonly Reply[];

export const isErrorReply = (reply: Reply): reply is string => typeof reply === 'string' && reply[0] === '-';

/**
 * Parses one reply; undefined if it is incomplete. Maps and sets become lists.
 *
 * @throws Error if it is not valid RESP
 */
export function parseReply(text: string, start = 0): { reply: Reply; end: number } | undefined {
  const lineEnd = text.indexOf('\r\n', start);
  if (lineEnd < 0) return undefined;
  const line = text.slice(start, lineEnd);
  let end = lineEnd + 2;
  if (/^(\+[^\r\n]*|-[A-Z]+ [^\r\n]+|:(0|-?[1-9]\d{0,18}))$/.test(line)) return { reply: line, end };
  if (line === '$-1' || line === '*-1' || line === '_') return { reply: `nil${line[0]}`, end };
  if (!/^[$*~%](0|[1-9]\d*)$/.test(line)) throw new Error(`invalid RESP: ${JSON.stringify(line)}`);
  const length = Number(line.slice(1));
  if (line[0] === '$') {
    if (text.length < end + length + 2) return undefined;
    if (!text.startsWith('\r\n', end + length)) throw new Error('invalid RESP: wrong length of a string');
    return { reply: `$${text.slice(end, end + length)}`, end: end + length + 2 };
  }
  const items: Reply[] = [];
  while (items.length < (line[0] === '%' ? 2 * length : length)) {
    const item = parseReply(text, end);
    if (!item) return undefined;
    items.push(item.reply);
    end = item.end;
  }
  return { reply: items, end };
}

export class Client {
  private readonly socket: Socket;
  private readonly waiting: { resolve(reply: Reply): void; reject(error: Error): void }[] = [];
  private received = '';
  private failure: Error | undefined;

  constructor(address: NetConnectOpts) {
    this.socket = connect(address).setNoDelay().setEncoding('latin1');
    this.socket
      .on('data', (chunk: string) => this.receive(chunk))
      .on('error', (error) => this.fail(error))
      .on('close', () => this.fail(new Error('the connection is closed')));
  }

  async send(...words: string[]): Promise<Reply> {
    return (await this.pipeline([words]))[0] as Reply;
  }

  /** Sends requests in one piece. */
  pipeline(requests: readonly Request[]): Promise<Reply[]> {
    if (this.failure) return Promise.reject(this.failure);
    const encode = (words: Request) =>
      `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
    this.socket.write(requests.map(encode).join(''), 'latin1');
    return Promise.all(
      requests.map(() => new Promise<Reply>((resolve, reject) => this.waiting.push({ resolve, reject }))),
    );
  }

  /** The keys of a whole iteration of SCAN, sorted; or its error. */
  async scanAll(...options: string[]): Promise<Reply> {
    const keys: Reply[] = [];
    let cursor = '0';
    do {
      const reply = await this.send('SCAN', cursor, ...options);
      if (typeof reply === 'string') return reply;
      cursor = (reply[0] as string).slice(1);
      keys.push(...(reply[1] as readonly Reply[]));
    } while (cursor !== '0');
    return keys.sort();
  }

  close(): void {
    this.socket.destroy();
  }

  private receive(chunk: string): void {
    this.received += chunk;
    // Parsing copies all that was received, so wait while more of a long reply is certain to come.
    if (!chunk.endsWith('\n') && this.received.length > 2 ** 20 && this.waiting.length > 0) return;
    try {
      for (let next = parseReply(this.received); next; next = parseReply(this.received)) {
        this.received = this.received.slice(next.end);
        const request = this.waiting.shift();
        if (!request) throw new Error(`a reply without a request: ${JSON.stringify(next.reply)}`);
        request.resolve(next.reply);
      }
    } catch (error) {
      this.fail(error as Error);
    }
  }

  private fail(error: Error): void {
    this.failure ??= error;
    for (const { reject } of this.waiting.splice(0)) reject(this.failure);
  }
}
