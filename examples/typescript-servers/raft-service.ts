/** Runs the counter on the server of raft.ts, and gives that server its timers. See docs/your-own-service.md. */
import type { ServiceHost, ServiceServer } from 'synod';
import { Counter, clientOf, type Input } from './counter.ts';
import { type Message, type Mistake, Server } from './raft.ts';

const ELECTION_MS = 150;
const HEARTBEAT_MS = 50;

export function startRaft(host: ServiceHost<Message>, mistake?: Mistake): ServiceServer<Input, Message> {
  const { disk } = host;
  const counter = new Counter();
  let saved = disk.read() || '{"term":0,"vote":null,"log":[]}';
  // If only the process has died, the file that it has just read may never have been synced.
  let writes = 1;
  let syncedWrites = 0;
  let cancelTimer = () => {};

  /** The server expects `save` to be durable at once, so nothing may leave before the earlier writes are synced. */
  function afterWrites(action: () => void): void {
    const awaited = writes;
    if (syncedWrites === awaited) action();
    else
      disk.sync(() => {
        syncedWrites = awaited;
        action();
      });
  }

  function applyLog(): void {
    while (counter.applied < server.commit) counter.apply(server.durable.log[counter.applied]!.command);
  }

  function restartTimer(): void {
    const leads = server.role === 'leader';
    const ms = leads ? HEARTBEAT_MS : ELECTION_MS * (1 + host.random());
    const onTimeout = () => {
      if (leads) server.heartbeat();
      else server.campaign();
      restartTimer();
    };
    cancelTimer();
    cancelTimer = host.setTimeout(onTimeout, ms, leads ? 'heartbeat' : 'election');
  }

  const server: Server = new Server(
    {
      id: host.id,
      servers: host.members,
      send: (to, message) => afterWrites(() => host.send(to, message)),
      answer(id) {
        applyLog();
        counter.answer(id);
      },
      save(durable) {
        const text = JSON.stringify(durable);
        if (text === saved) return;
        saved = text;
        writes += 1;
        disk.replace(text);
      },
    },
    JSON.parse(saved),
    mistake,
  );
  restartTimer();

  return {
    receive(from, message) {
      const { role, durable } = server;
      const { vote } = durable;
      server.receive(from, message);
      const hearsLeader = message.type === 'append' && message.term === durable.term;
      const hasVoted = durable.vote !== null && durable.vote !== vote;
      if (hearsLeader || hasVoted || server.role !== role) restartTimer();
      applyLog();
    },
    request(request, reply) {
      counter.request(server, request, (output) => afterWrites(() => reply(output)));
      applyLog();
    },
    isLeader: () => server.role === 'leader',
    observe() {
      const { role, commit, durable } = server;
      const log = durable.log.map(({ term, command }) => ({ term, command: command && clientOf(command) }));
      return { ...durable, role, commit, log, applied: counter.applied };
    },
  };
}
