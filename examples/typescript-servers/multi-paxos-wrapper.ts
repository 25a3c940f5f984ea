/** Connects the server of multi-paxos.ts to the checker. See docs/multi-paxos-server.md. */
import { setImmediate } from 'node:timers/promises';
import type { ServerCall, ServerSelf } from 'synod';
import { FakeClock, FakeDisk } from './fakes.ts';
import { type Host, type Message, type Mistake, Server } from './multi-paxos.ts';

export function createServer(mistake?: Mistake) {
  let self: ServerSelf;
  let file: string[];
  let clock: FakeClock;
  let server: Server;
  const outbox: object[] = [];
  const answers: [id: string, slot: number][] = [];
  const errors: unknown[] = [];

  function boot(): void {
    clock = new FakeClock();
    const host: Host = {
      ...self,
      clock,
      disk: new FakeDisk(file, clock),
      send: (to, message) => outbox.push({ ...message, to }),
      answer: (id, slot) => answers.push([id, slot]),
    };
    server = new Server(host, mistake);
  }

  return async function respond(call: ServerCall<Message>) {
    if (call.type === 'hello') return { protocol: 1, kind: 'stateful', restart: true, reads: true };
    if (call.type === 'reset') [self, file] = [call.self, []];
    const durableCount = file.length;
    if (call.type !== 'step') boot();
    else if (call.event.type === 'command') server.submit(call.event.command);
    else if (call.event.type === 'read') server.read(call.event.id);
    else if (call.event.type === 'timer') clock.fire(call.event.name);
    // A handler may wait for the disk beyond this step, so the wrapper must not await the handler.
    else if (call.event.type === 'receive')
      server.receive(call.event.message.from, call.event.message).catch((error) => errors.push(error));
    // Lets every handler run until it waits for a timer or the disk.
    await setImmediate();
    if (errors.length > 0) throw errors.pop();
    const written = file.slice(durableCount).map((record) => JSON.parse(record));
    return {
      send: outbox.splice(0),
      decided: [...server.log.entries()],
      votes: written
        .filter((record) => 'slot' in record)
        .map((vote) => [vote.slot, vote.ballot, vote.command]),
      reads: answers.splice(0),
      timers: clock.timerNames,
      leads: server.leads,
    };
  };
}
