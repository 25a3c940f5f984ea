/** The clients and the operator of a simulated service. */
import { Chance } from '../simulation/chance.ts';
import type { EventOf } from './steps.ts';
import type { World } from './world.ts';

/** A client's patience grows by this factor with each attempt. */
const BACKOFF = 1.2;

type Request = EventOf<'request'>;

/** Returns the input for the next request. */
export type InputKind = () => string;

export interface Client {
  name: string;
  /** The server to ask next. */
  server: string;
  /** The server that has answered the latest request. */
  replier?: string;
  /** The request that waits for its reply. */
  open?: Request | undefined;
}

export class Clients {
  /** The requests of a service without sessions that may have changed the state, but have timed out. */
  unknownWrites = 0;
  private readonly world: World;
  private readonly retryMs: number;
  private readonly names: Set<string>;
  private nextOperation: number;
  private latestChange: number;
  private latestReplyAt: number;

  constructor(world: World, retryMs: number) {
    const { operations } = world.cluster;
    this.world = world;
    this.retryMs = retryMs;
    this.latestChange = world.cluster.change.id;
    this.latestReplyAt = world.now;
    this.names = new Set(operations.values().map(({ client }) => client));
    this.nextOperation = operations.keys().reduce((a, b) => Math.max(a, b), 0) + 1;
  }

  create(server: string): Client {
    let number = this.names.size + 1;
    while (this.names.has(`c${number}`)) number += 1;
    this.names.add(`c${number}`);
    return { name: `c${number}`, server };
  }

  /** Draws a kind of input. Each request of that kind has its own unique text. */
  drawInput(): InputKind {
    const { chance, cluster } = this.world;
    const seed = chance.nextIntBelow(2 ** 32);
    return () => cluster.subject.drawInput(new Chance(seed, /* stream */ 0), `v${this.nextOperation}`);
  }

  /** Draws a kind of input that probably changes the state. */
  drawWrite(): InputKind {
    let kind = this.drawInput();
    for (let tries = 0; tries < 10 && this.world.cluster.subject.reads.includes(kind()); tries++)
      kind = this.drawInput();
    return kind;
  }

  drawRead(): InputKind | undefined {
    const read = this.world.chance.pick(this.world.cluster.subject.reads);
    return read === undefined ? undefined : () => read;
  }

  /**
   * Sends a new request to the client's server, once. A client that still waits for a reply gives up, and takes a new
   * name, because a session has only one open request.
   */
  send(client: Client, input: InputKind, onEnd: (isRefused: boolean) => void = () => {}): void {
    if (client.open) client.name = this.create(client.server).name;
    const request: Request = {
      type: 'request',
      input: input(),
      client: client.name,
      operation: this.nextOperation++,
    };
    this.listen(client, request, onEnd);
    this.world.send(client.server, request);
  }

  /** Tries one server after another until the input has a reply. */
  call(client: Client, input: InputKind, onReply: () => void): void {
    if (!this.world.cluster.subject.sessions) {
      this.callWithoutSession(client, input, onReply, /* isServerKnown */ client.replier === client.server);
      return;
    }
    this.send(client, input, onReply);
    this.retry(client, client.open!, this.retryMs);
  }

  /** Continues a request that earlier steps have left without a reply. */
  resume(request: Request, server: string): Client {
    const client = { name: request.client, server };
    this.listen(client, request, () => {});
    this.retry(client, request, this.retryMs);
    return client;
  }

  /** Asks every server for new members until the change is done or replaced. Returns whether it is done by now. */
  changeMembers(members: readonly string[]): () => boolean {
    const { world } = this;
    const { cluster } = world;
    const id = ++this.latestChange;
    const event = { type: 'members' as const, change: id, members: [...members] };
    const isDone = () => cluster.change.id === id && cluster.change.isDone;
    const isOpen = () => this.latestChange === id && !isDone();
    const attempt = () => {
      if (!isOpen()) return;
      for (const machine of cluster.machines.values())
        world.after(world.chance.fraction(), () => isOpen() && world.enter(machine, event));
      world.after(Math.max(this.retryMs, world.toMs(0.25)), attempt);
    };
    attempt();
    return isDone;
  }

  private listen(client: Client, request: Request, onEnd: (isRefused: boolean) => void): void {
    const { world } = this;
    client.open = request;
    world.listeners.set(request.operation, (server) =>
      world.after(world.network.latency * world.chance.fraction(), () => {
        const isRefused = world.cluster.operations.get(request.operation)!.refusal !== undefined;
        if (!isRefused) this.latestReplyAt = world.now;
        if (client.open !== request) return;
        client.open = undefined;
        client.server = server;
        client.replier = server;
        onEnd(isRefused);
      }),
    );
  }

  private retry(client: Client, request: Request, patienceMs: number): void {
    this.world.after(patienceMs, () => {
      if (client.open !== request) return;
      this.moveOn(client);
      this.world.send(client.server, request);
      this.retry(client, request, Math.min(BACKOFF * patienceMs, this.maxPatienceMs));
    });
  }

  /** Each attempt is a new operation. To leave few outcomes unknown, the client looks for a server with reads. */
  private callWithoutSession(
    client: Client,
    input: InputKind,
    onReply: () => void,
    isServerKnown = false,
  ): void {
    const { world } = this;
    const { reads } = world.cluster.subject;
    const sent = isServerKnown ? input : (this.drawRead() ?? input);
    const tryNextServer = () => {
      this.moveOn(client);
      this.callWithoutSession(client, input, onReply);
    };
    this.send(client, sent, (isRefused) => {
      if (isRefused) world.after(this.retryMs, tryNextServer);
      else if (sent === input) onReply();
      else this.callWithoutSession(client, input, onReply, /* isServerKnown */ true);
    });
    const request = client.open!;
    const isRead = reads.includes(request.input);
    world.after(this.maxPatienceMs * (isRead ? 1 : 4), () => {
      if (client.open !== request) return;
      if (!isRead && world.cluster.operations.has(request.operation)) this.unknownWrites += 1;
      tryNextServer();
    });
  }

  /** In a long stall, clients slow down, so that their requests do not pile up in the servers. */
  private get maxPatienceMs(): number {
    return this.world.toMs(0.5) + (this.world.now - this.latestReplyAt) / 20;
  }

  private moveOn(client: Client): void {
    const ids = [...this.world.cluster.machines.keys()];
    client.server = ids[(ids.indexOf(client.server) + 1) % ids.length]!;
  }
}
