/** The types of `assertService`. docs/your-own-service.md explains them. */

/** The network, clock, disk and random numbers of one server, from its start to its crash. */
export interface ServiceHost<Message = unknown> {
  readonly id: string;
  /** The members with which the cluster began. A server that may be added later is not among them. */
  readonly members: readonly string[];
  /** The message travels as JSON, and may be lost, delayed or duplicated, even on its way to this server. */
  send(to: string, message: Message): void;
  /** The milliseconds of a monotonic clock, whose origin differs for each server and each start. */
  now(): number;
  /** Returns a function that cancels the timer. Reports show the name. */
  setTimeout(run: () => unknown, ms: number, name?: string): () => void;
  /** Returns a seeded random number that is at least 0 and less than 1. */
  random(): number;
  /** Records that this run has reached a situation, such as `installed a snapshot`. */
  reached(label: string): void;
  readonly disk: ServiceDisk;
}

/** One file of text. A crash loses any suffix of the writes that are not synced, and may keep a part of an append. */
export interface ServiceDisk {
  read(): string;
  append(text: string): void;
  /** Replaces the whole file atomically. */
  replace(text: string): void;
  /** Resolves, and calls `done`, when all earlier writes are durable. */
  sync(done?: () => unknown): Promise<void>;
}

/** A client numbers its requests from 1, and sends the next one only when it has the reply. */
export interface ServiceRequest<Input = unknown> {
  readonly client: string;
  readonly seq: number;
  readonly input: Input;
}

/** The handlers of a running server. Each may be async. */
export interface ServiceServer<Input = unknown, Message = unknown> {
  receive(from: string, message: Message): unknown;
  /**
   * The server may ignore the request, and the client then tries another server. A service without sessions calls
   * `refuse` to say that the request has had no effect, and never will.
   */
  request(request: ServiceRequest<Input>, reply: (output?: unknown) => void, refuse: () => void): unknown;
  /** Is repeated at every server until one calls `done`, to say that these members no longer need any other server. */
  changeMembers?(members: string[], done: () => void, seq: number): unknown;
  /** Says whether the server believes that it leads, so that needless elections are noticed. */
  isLeader?(): boolean;
  /** Gives `wrapService` the fields that the lemmas read. `applied` is the last slot or index that the server has applied. */
  observe?(): { readonly applied: number | null; readonly [field: string]: unknown };
}

/** The properties that `assertService` checks. */
export type ServiceProperty =
  'linearizable' | 'well-behaved' | 'recovers' | 'survives-minority' | 'needs-no-retry' | 'keeps-leader';

/** A replicated service, and how to check it. */
export interface Service<State = unknown, Input = unknown> {
  /** Starts a server from its disk. It is called at every start and restart. */
  // biome-ignore lint/suspicious/noExplicitAny: the service chooses the type of its messages
  start(host: ServiceHost<any>): ServiceServer<Input, never> | Promise<ServiceServer<Input, never>>;
  /** The service on one machine. `apply` changes `self`, and returns the output. All three are JSON. */
  readonly model: { readonly state: State; apply(self: State, input: Input, client: string): unknown };
  /** A list, a fast-check arbitrary, or a function that makes a list from a text that no other request has. */
  readonly inputs:
    | readonly Input[]
    | ((unique: string) => readonly Input[])
    | { generate(...args: never[]): { readonly value: Input } };
  /** With `false`, no request is sent twice, and a request that times out has an unknown outcome. */
  readonly sessions?: boolean;
  /** The labels of `host.reached` that some run must reach. */
  readonly goals?: readonly string[];
  /** The possible numbers of members. The default is 1 to 7. */
  readonly servers?: readonly number[];
  /** The fraction by which one clock may run faster than another. The default is 0.05. */
  readonly maxDrift?: number;
  /** About how long a failover takes, which sets the length of all faults. By default, the check measures it. */
  readonly failoverMs?: number;
  /** The properties of liveness that the service does not promise. */
  readonly skip?: readonly Exclude<ServiceProperty, 'linearizable' | 'well-behaved'>[];
  /** The seed of the first run. The default is 1. */
  readonly seed?: number;
  /** The default is 2,500. */
  readonly runs?: number;
  /** Prints no summary of a pass. */
  readonly quiet?: boolean;
}
