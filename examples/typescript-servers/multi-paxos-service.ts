/** Runs the counter on the server of multi-paxos.ts. See docs/your-own-service.md. */
import type { ServiceHost, ServiceServer } from 'synod';
import { Counter, clientOf, type Input } from './counter.ts';
import { type Command, type Message, type Mistake, Server, type Vote } from './multi-paxos.ts';

export function startMultiPaxos(
  host: ServiceHost<Message>,
  mistake?: Mistake,
): ServiceServer<Input, Message> {
  const { disk } = host;
  const records = disk.read().split('\n');
  // A crash may leave a part of the last record.
  if (records.pop()) disk.replace(records.map((record) => `${record}\n`).join(''));

  const counter = new Counter();
  const syncedRecords: string[] = [];
  const applyLog = () => {
    while (counter.applied < server.log.length) counter.apply(server.log[counter.applied]!);
  };
  const server: Server = new Server(
    {
      id: host.id,
      servers: host.members,
      send: host.send,
      answer(id) {
        applyLog();
        counter.answer(id);
      },
      disk: {
        read: () => records,
        append(record) {
          disk.append(`${record}\n`);
          return disk.sync(() => syncedRecords.push(record));
        },
      },
      clock: { now: host.now, setTimer: (name, ms, run) => host.setTimeout(run, ms, name) },
    },
    mistake,
  );

  return {
    receive: (from, message) => server.receive(from, message).then(applyLog),
    request: (request, reply) => counter.request(server, request, reply),
    isLeader: () => server.leads,
    observe() {
      const nameOf = (command: Command) => command && clientOf(command);
      const written: Partial<Vote>[] = syncedRecords.splice(0).map((record) => JSON.parse(record));
      return {
        applied: counter.applied === 0 ? null : counter.applied - 1,
        decided: server.log.map((command, slot) => [slot, nameOf(command)]),
        votes: written
          .filter((record) => 'slot' in record)
          .map(({ slot, ballot, command = null }) => [slot, ballot, nameOf(command)]),
      };
    },
  };
}
