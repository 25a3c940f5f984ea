/** The types of a whole server that is a function. docs/server-reference.md explains the fields. */

/** The name of a server, and the names of all servers, including that one. */
export interface ServerSelf {
  readonly role: 'server';
  readonly id: string;
  readonly servers: string[];
}

/** An event for a server whose messages have the type `Message`. `time-out`, `fail` and `compact` are only for Raft. */
export type ServerEvent<Message> =
  | { readonly type: 'receive'; readonly message: Message & { readonly from: string; readonly to: string[] } }
  | { readonly type: 'command'; readonly command: string }
  | { readonly type: 'timer'; readonly name: string }
  | { readonly type: 'read'; readonly id: string }
  | { readonly type: 'time-out' }
  | { readonly type: 'fail'; readonly call: string }
  | { readonly type: 'compact'; readonly index: number };

/** What a stateful server's `respond` is called with: first `hello`, then `reset`, and then steps and restarts. */
export type ServerCall<Message = Record<string, unknown>> =
  | { readonly type: 'hello'; readonly protocol: 1; readonly role: 'server' }
  | { readonly type: 'reset'; readonly self: ServerSelf }
  | { readonly type: 'restart' }
  | { readonly type: 'step'; readonly event: ServerEvent<Message> };

/** Makes the function `respond` of one server. Each server of a cluster gets its own, so they must share no state. */
export type CreateServer<Call = ServerCall> = () => (call: Call) => object | Promise<object>;
