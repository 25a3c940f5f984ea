/** Clients of nodes on this machine, and the history of what they ask and are answered. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { HistoryLine } from '../../../../src/histories/format.ts';
import { Chance } from '../../../../src/simulation/chance.ts';
import type { StoreCommand } from '../../../src/key-value/machine/commands.ts';
import { toHistoryCommand, toHistoryReply } from '../../../src/simulation/history.ts';
import { Line, saidBy, until } from './processes.ts';

/** A client's timeout, in milliseconds. */
const PATIENCE = 1000;
/** Milliseconds after which other keys are used, so that each key has a short history; not sooner, so that there are few of them. */
const EPOCH = 1000;

export class Recording {
  readonly history: HistoryLine[] = [];
  readonly addresses: readonly string[];
  private readonly seed: number;
  private readonly began = performance.now();
  private readonly clients: Promise<void>[] = [];
  private stopped = false;

  constructor(addresses: readonly string[], seed: number) {
    this.addresses = addresses;
    this.seed = seed;
  }

  private get time(): number {
    return performance.now() - this.began;
  }

  /** Clients begin to ask, each of its own node first, and of the next when that does not answer. */
  begin(clients: number): void {
    for (let at = 0; at < clients; at++)
      this.clients.push(this.run(`c${at + 1}`, at, new Chance(this.seed, at)));
  }

  /** They stop when they are answered. */
  async end(): Promise<void> {
    this.stopped = true;
    await Promise.all(this.clients);
  }

  /** Reads every key through every node: acknowledged writes must be there. */
  async readAll(): Promise<void> {
    const lastEpoch = Math.floor(this.time / EPOCH);
    for (const [node, address] of this.addresses.entries()) {
      let line = new Line(address);
      for (let epoch = 0; epoch <= lastEpoch; epoch++) {
        // A busy machine may miss the client's timeout, or hold an election.
        const isAnswered = async () => {
          const outcome = await this.ask(`reader of n${node + 1}`, line, { op: 'mget', keys: keysIn(epoch) });
          if (outcome === 'unknown') {
            line.end();
            line = new Line(address);
          }
          return outcome === 'return';
        };
        await until(isAnswered, () => `that n${node + 1} answers a read`);
      }
      line.end();
    }
  }

  /** Asks once, and says how that has ended. */
  async ask(client: string, line: Line, command: StoreCommand): Promise<HistoryLine['type']> {
    const note = (line: HistoryLine) => {
      this.history.push(line);
      return line.type;
    };
    note({ type: 'invoke', client, time: this.time, command: toHistoryCommand(command) });
    const patience = new AbortController();
    const text = await Promise.race([
      line.ask(wordsOf(command)),
      sleep(PATIENCE, undefined, { signal: patience.signal }).catch(() => undefined),
    ]);
    patience.abort();
    const { time } = this;
    if (text === undefined || text.startsWith('-UNKNOWN ')) return note({ type: 'unknown', client, time });
    if (text.startsWith('-TRYAGAIN ')) return note({ type: 'fail', client, time });
    return note({ type: 'return', client, time, reply: toHistoryReply(command, saidBy(text)) });
  }

  private async run(client: string, first: number, chance: Chance): Promise<void> {
    let at = first;
    let line: Line | null = null;
    for (let number = 0; !this.stopped; number++) {
      line ??= new Line(this.addresses[at % this.addresses.length] as string);
      const command = commandBy(chance, keysIn(Math.floor(this.time / EPOCH)), `${client}-${number}`);
      if (!(await line.connected()) || (await this.ask(client, line, command)) === 'unknown') {
        line.end();
        line = null;
        at += 1;
      }
      await sleep(chance.between(1, 30));
    }
    line?.end();
  }
}

type Keys = readonly [text: string, other: string, counter: string];
const keysIn = (epoch: number): Keys => [`${epoch}:x`, `${epoch}:y`, `${epoch}:n`];

/** Values are different, so that a read says who has written what it reads. */
function commandBy(chance: Chance, keys: Keys, value: string): StoreCommand {
  const [x, y, n] = keys;
  const key = chance.oneOf([x, y]);
  const kind = chance.nextIntBelow(8);
  if (kind < 2) return { op: 'mget', keys };
  if (kind < 3) return { op: 'get', key };
  if (kind < 4) return { op: 'set', key, value };
  if (kind < 5) return { op: 'set', key, value, if: chance.oneOf(['absent', 'present'] as const) };
  if (kind < 7) return { op: 'incr', key: n };
  return {
    op: 'mset',
    pairs: [
      [x, value],
      [y, value],
    ],
  };
}

/** A command as a line of the Redis protocol. */
function wordsOf(command: StoreCommand): string {
  switch (command.op) {
    case 'set': {
      const condition = command.if === undefined ? '' : command.if === 'absent' ? ' NX' : ' XX';
      return `SET ${command.key} ${command.value}${condition}`;
    }
    case 'mset':
      return `MSET ${command.pairs.flat().join(' ')}`;
    case 'get':
    case 'incr':
      return `${command.op} ${command.key}`;
    case 'add':
      return `INCRBY ${command.key} ${command.by}`;
    case 'size':
      return 'DBSIZE';
    case 'mget':
    case 'del':
    case 'exists':
      return `${command.op} ${command.keys.join(' ')}`;
    default:
      throw new TypeError(`${command.op}: not sent by these clients`);
  }
}
