/** Random requests that are within the documented limits, and make a node hold as much memory as they can. */
import { Chance } from '../../../../src/simulation/chance.ts';
import { Client, type Reply, type Request } from '../resp/client.ts';

const MIB = 2 ** 20;
const range = <T>(length: number, create: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => create(index));
const transaction = (...requests: Request[]): Request[] => [['MULTI'], ...requests, ['EXEC']];

/** JSON escapes the first two: a zero byte takes six characters, and a quote doubles each time it is escaped. */
const FILLERS = ['\0', '"', 'x', String.fromCharCode(...range(256, (byte) => byte))];

export function connectTo(address: string): Client {
  const [host = '', port] = address.split(':');
  return new Client({ host, port: Number(port) });
}

export class HeavyLoad {
  /** How many replies began with each error code, or with `ok` if they were no error. */
  readonly outcomes = new Map<string, number>();
  private readonly chance: Chance;
  private shortKeys = 0;

  constructor(seed: number) {
    this.chance = new Chance(seed, 1);
  }

  private pick = <T>(...choices: T[]): T => this.chance.oneOf(choices);
  private text = (length: number) => ''.padEnd(length, this.pick(...FILLERS));
  // Node.js keeps a string of a whole MiB outside the heap, but not one of a million bytes.
  private value = () => this.text(this.pick(0, 30_000, 250_000, 1_000_000, MIB));
  private blob = () => `blob${this.pick(0, 1, 2, 3, 4, 5)}`;
  private longKey = () => `${this.chance.fraction()}`.padEnd(16_000, this.pick(...FILLERS));
  private newKey = () => `s${this.shortKeys++}`;
  private oldKey = () => `s${Math.floor(this.chance.fraction() * this.shortKeys)}`;

  /** Each function returns one pipeline. */
  private readonly kinds: (() => Request[])[] = [
    () => range(3, () => ['SET', this.blob(), this.value(), ...this.pick([], ['GET'], ['EX', '9999'])]),
    () => [['MSET', ...range(this.pick(1, 2, 4, 7), () => [this.blob(), this.value()]).flat()]],
    () => [['MSET', ...range(8000, () => [this.newKey(), '1']).flat()]],
    () => range(40, () => ['SET', this.longKey(), '1', ...this.pick([], ['EX', '9999'])]),
    () => transaction(...range(4000, () => ['EXPIRE', this.oldKey(), '9999'])),
    () => range(500, () => ['SET', this.oldKey(), '1', 'IFEQ', '1', 'EX', '9999']),
    () => [['DEL', this.blob(), this.blob(), ...range(8000, this.oldKey)]],
    () => [['MGET', ...range(15, this.blob)]],
    () => [['EXISTS', ...range(this.pick(50, 500), this.longKey)]],
    () => transaction(['MGET', ...range(this.pick(1, 4, 15), this.blob)], ['DEL', 'none']),
    // The reply is short when the request is sent, but another client may write the key first.
    () => transaction(...range(30, () => ['GET', 'contested']), ['DEL', 'contested']),
    () => [['SET', 'contested', this.value()]],
    () => range(5, () => ['WATCH', ...range(20, this.longKey)]),
    () => transaction(...range(20, () => ['MGET', ...range(16_000, () => '')])),
    () => transaction(...range(500, () => ['COMMAND'])),
    () => range(20, () => ['SCAN', '0', 'COUNT', '1000', 'MATCH', `*${'?'.repeat(1000)}y`]),
    () => [['CLIENT', 'SETNAME', 'n'.repeat(1_000_000)]],
  ];

  /** Sends random pipelines from concurrent clients. */
  async run(addresses: readonly string[], clients: number, pipelinesPerClient: number): Promise<void> {
    const runClient = async (index: number) => {
      const open = () => connectTo(addresses[index % addresses.length] as string);
      let client = open();
      for (let sent = 0; sent < pipelinesPerClient; sent++) {
        const replies = await client.pipeline(this.pick(...this.kinds)()).catch(() => undefined);
        this.count(replies?.at(-1) ?? '-closed');
        if (replies) continue;
        client.close();
        client = open();
      }
      client.close();
    };
    await Promise.all(range(clients, runClient));
  }

  /** Reads the longest reply of zero bytes, alone and in a transaction that writes. */
  async readZeroBytes(address: string): Promise<void> {
    const client = connectTo(address);
    const read = ['MGET', ...range(15, () => 'blob0')];
    await client.send('SET', 'blob0', '\0'.repeat(MIB));
    for (const requests of [[read], transaction(read, ['INCR', 'reads'])])
      this.count((await client.pipeline(requests)).at(-1) as Reply);
    client.close();
  }

  /** Adds short keys, which cost the most memory for their counted size, until the store is full. */
  async fill(address: string): Promise<void> {
    const client = connectTo(address);
    let reply: Reply;
    do reply = await client.send('MSET', ...range(8000, () => [this.newKey(), '1']).flat());
    while (!String(reply).startsWith('-OOM '));
    client.close();
  }

  private count(reply: Reply): void {
    const outcome = (typeof reply === 'string' && /^-(\w+)/.exec(reply)?.[1]) || 'ok';
    this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
  }
}
