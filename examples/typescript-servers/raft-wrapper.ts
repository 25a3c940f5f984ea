/** Connects the server of raft.ts to the checker. See docs/your-own-raft.md. */
import type { ServerCall, ServerSelf } from 'synod';
import { type Host, type Message, type Mistake, Server } from './raft.ts';

export function createServer(mistake?: Mistake) {
  let self: ServerSelf;
  let disk: string;
  let server: Server;
  const outbox: object[] = [];
  const answers: [id: string, index: number][] = [];

  function boot(): void {
    const host: Host = {
      ...self,
      send: (to, message) => outbox.push({ ...message, to }),
      answer: (id, index) => answers.push([id, index]),
      save(durable) {
        disk = JSON.stringify(durable);
      },
    };
    server = new Server(host, JSON.parse(disk), mistake);
  }

  return function respond(call: ServerCall<Message>) {
    if (call.type === 'hello')
      return { protocol: 1, kind: 'stateful', restart: true, timers: true, reads: true };
    if (call.type === 'reset') [self, disk] = [call.self, '{"term":0,"vote":null,"log":[]}'];
    if (call.type !== 'step') boot();
    else if (call.event.type === 'time-out') server.campaign();
    else if (call.event.type === 'command') server.submit(call.event.command);
    else if (call.event.type === 'read') server.read(call.event.id);
    else if (call.event.type === 'timer') server.heartbeat();
    else if (call.event.type === 'receive') server.receive(call.event.message.from, call.event.message);
    const { role, durable, commit, voters, followers, round, reads } = server;
    const timers = role === 'leader' ? ['heartbeat'] : [];
    const state = { role, ...durable, commit, voters, followers, round, reads, timers, disk };
    return { state, send: outbox.splice(0), reads: answers.splice(0) };
  };
}
