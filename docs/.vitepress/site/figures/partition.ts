/** Five servers and a line that no message crosses. Ann books through server 1, Bo through server 5. */
import { compareBallots } from '../../../../spec/ballot.ts';
import { decodeCommand, encodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import type { Bar } from '../frame.ts';
import { listed, servers } from '../words.ts';
import { Cluster, learnedIn, type Server, voteIn } from './cluster.ts';

export const SIZE = 5;
const VISIBLE_SLOTS = 6;
/** An old leader steps down, a ballot is too low, a ballot succeeds. */
const ATTEMPTS = 3;

const leads = ({ leader }: Server) => leader.state.phase === 'lead';
const named = (some: readonly Server[]) => servers(some.map(({ id }) => id));

interface Client {
  readonly name: string;
  readonly home: Server;
  /** The number of its latest booking. A retry keeps it, and so takes effect once. */
  number: number;
}

const seatsOf = ({ name, home }: Client) => home.replica.state.sessions[name]?.number ?? 0;
const isWaiting = (client: Client) => seatsOf(client) < client.number;

export class Partition extends Cluster {
  private readonly clients: Client[] = [
    { name: 'Ann', home: this.servers[0] as Server, number: 0 },
    { name: 'Bo', home: this.servers[SIZE - 1] as Server, number: 0 },
  ];

  constructor() {
    super(SIZE);
  }

  /** Each client tries one booking, with `cut` servers left of the line. Both sides run the same code. */
  book(cut: number) {
    const sides = [this.servers.slice(0, cut), this.servers.slice(cut)].filter(({ length }) => length > 0);
    for (const side of sides) {
      for (const server of side) this.catchUp(server, side);
      for (const client of this.clients.filter(({ home }) => side.includes(home))) {
        client.number = seatsOf(client) + 1;
        for (let attempt = 0; attempt < ATTEMPTS && (isWaiting(client) || !side.some(leads)); attempt++)
          this.request(client, side);
      }
    }
    return { cut, ...this.picture(sides.find(({ length }) => 2 * length < SIZE) ?? []) };
  }

  private catchUp({ leader, replica }: Server, side: readonly Server[]): void {
    this.exchange([...leader.act({ type: 'beat' }), ...replica.act({ type: 'catch-up' })], side);
    for (const entry of replica.state.decided.slice(leader.state.chosenUpTo))
      leader.act({
        type: 'receive',
        message: { type: 'decision', from: replica.id, to: [leader.id], ...entry },
      });
  }

  private request(client: Client, side: readonly Server[]): void {
    const server = side.find(leads) ?? client.home;
    const { leader } = server;
    this.exchange(leader.act({ type: leads(server) ? 'resend' : 'time-out' }), side);
    const value = encodeCommand({ client: client.name, number: client.number, operation: 'book' });
    if (isWaiting(client) && !leader.state.proposed.some((entry) => entry.value === value))
      this.exchange(leader.act({ type: 'request', value }), side);
  }

  private picture(minority: readonly Server[]) {
    const last = Math.max(...this.servers.map(({ replica }) => replica.state.applied));
    const behind = this.servers.filter((server) => !learnedIn(server, last));
    const [newest] = this.servers
      .filter(leads)
      .sort((a, b) => compareBallots(b.leader.state.ballot, a.leader.state.ballot));
    const slots = Array.from(
      { length: VISIBLE_SLOTS },
      (_, at) => Math.max(0, last - VISIBLE_SLOTS) + at + 1,
    );
    const waiting = this.clients.filter(isWaiting).map(({ name }) => name);
    const bar: Bar = {
      tone: 'chosen',
      fact: `Slots 1 to ${last} are chosen`,
      knowledge:
        behind.length === 0
          ? 'Every server knows it'
          : `${named(behind)} ${behind.length > 1 ? 'do' : 'does'} not know yet`,
    };
    return {
      bar,
      caption:
        waiting.length === 0
          ? 'Both are served, and every server has caught up. No chosen booking was lost.'
          : `${listed(waiting)} gets no reply: ${named(minority).toLowerCase()} cannot collect three votes. The other side has a majority, and keeps booking.`,
      clients: this.clients.map((client) => ({
        name: client.name,
        seats: seatsOf(client),
        isWaiting: isWaiting(client),
      })),
      servers: this.servers.map((server) => ({
        id: server.id,
        isCutOff: minority.includes(server),
        note: server === newest ? 'leads' : leads(server) ? 'thinks it leads' : '',
        entries: slots.map((slot) => {
          const learned = learnedIn(server, slot);
          const value = (learned ?? voteIn(server, slot))?.value ?? '';
          return { slot, name: decodeCommand(value)?.client ?? value, isLearned: learned !== undefined };
        }),
      })),
    };
  }
}
