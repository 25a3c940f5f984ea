// A Multi-Paxos server whose leader counts the votes, and its wrapper. See ../multi-paxos-server.md.
import { createInterface } from 'node:readline';

class PowerCut extends Error {}
let writesLeft = Infinity;

/** Precedes each atomic write to the disk. */
function beforeWrite() {
  if (writesLeft-- === 0) throw new PowerCut();
}

class Server {
  outbox = [];
  /** The decided commands that the application has been given. */
  applied = [];
  /** The server's own ballot, while it is a candidate or the leader. */
  term = null;

  constructor(self, disk = { promised: 0, votes: {}, chosen: {} }) {
    this.self = self;
    this.disk = disk;
  }

  broadcast(message) {
    this.outbox.push({ ...message, to: this.self.servers });
  }

  isMajority(servers) {
    return 2 * servers.size > this.self.servers.length;
  }

  election() {
    const { id, servers } = this.self;
    const ballot = (Math.floor(this.disk.promised / 10) + 1) * 10 + servers.indexOf(id);
    beforeWrite();
    this.disk.promised = ballot;
    this.term = { ballot, leads: false, promisers: new Set(), reports: [], proposals: [] };
    this.broadcast({ type: 'prepare', ballot });
  }

  heartbeat() {
    if (!this.term?.leads) return;
    const { ballot, proposals } = this.term;
    this.broadcast({ type: 'learn', ballot, chosen: this.disk.chosen });
    for (const [slot, { command }] of proposals.entries())
      if (!(slot in this.disk.chosen)) this.broadcast({ type: 'accept', ballot, slot, command });
  }

  propose(command) {
    if (!this.term?.leads) return;
    const { ballot, proposals } = this.term;
    this.broadcast({ type: 'accept', ballot, slot: proposals.length, command });
    proposals.push({ command, voters: new Set() });
  }

  receive({ type, from, ballot, slot, command, votes, chosen }) {
    const { disk } = this;
    const reply = (message) => this.outbox.push({ ...message, ballot: disk.promised, to: from });
    if (ballot < disk.promised) {
      reply({ type: 'reject' });
      return;
    }
    if (ballot > disk.promised) {
      this.term = null;
      beforeWrite();
    }
    disk.promised = ballot;

    if (type === 'prepare') reply({ type: 'promise', votes: disk.votes });
    else if (type === 'promise' && this.term?.leads === false) this.countPromise(from, votes);
    else if (type === 'accept') {
      beforeWrite();
      disk.votes[slot] = { ballot, command };
      reply({ type: 'accepted', slot });
    } else if (type === 'accepted' && this.term?.proposals[slot]) {
      const proposal = this.term.proposals[slot];
      if (this.isMajority(proposal.voters.add(from))) this.learn({ [slot]: proposal.command });
    } else if (type === 'learn') this.learn(chosen);
    while (this.applied.length in disk.chosen) this.applied.push(disk.chosen[this.applied.length]);
  }

  learn(chosen) {
    beforeWrite();
    Object.assign(this.disk.chosen, chosen);
  }

  countPromise(from, votes) {
    const { promisers, reports } = this.term;
    for (const [slot, vote] of Object.entries(votes))
      if (vote.ballot > (reports[slot]?.ballot ?? 0)) reports[slot] = vote;
    if (!this.isMajority(promisers.add(from))) return;
    this.term.leads = true;
    // A slot without a reported vote gets a no-op.
    for (const report of reports) this.propose(report?.command ?? null);
  }
}

// The argument plants the bug of the tutorial.
const readDisk = ({ disk }) => (process.argv[2] === 'forgets-votes' ? { ...disk, votes: {} } : disk);
let server;

function respond({ type, self, event }) {
  if (type === 'hello') return { protocol: 1, kind: 'stateful', restart: true };
  if (type === 'reset') server = new Server(self);
  else if (type === 'restart') server = new Server(server.self, readDisk(server));
  else if (event.type === 'command') server.propose(event.command);
  else if (event.type === 'receive') server.receive(event.message);
  else if (event.name === 'election') server.election();
  else if (event.name === 'heartbeat') server.heartbeat();
  const leads = server.term?.leads ?? false;
  const timers = [leads ? 'heartbeat' : 'election'];
  const votes = Object.entries(server.disk.votes).map(([slot, vote]) => [+slot, vote.ballot, vote.command]);
  return { send: server.outbox.splice(0), decided: [...server.applied.entries()], votes, timers, leads };
}

/** Adds the timer `power-cut`, after which one more write succeeds, and the next one crashes the server. */
function respondWithPowerCut(call) {
  if (call.type === 'reset') writesLeft = Infinity;
  if (call.event?.name === 'power-cut') writesLeft = 1;
  try {
    const response = respond(call);
    if (writesLeft === Infinity) response.timers?.push('power-cut');
    return response;
  } catch (error) {
    if (!(error instanceof PowerCut)) throw error;
    const send = server.outbox;
    return { ...respond({ type: 'restart' }), send };
  }
}

const handle = process.argv[2] === 'power-cuts' ? respondWithPowerCut : respond;
for await (const line of createInterface({ input: process.stdin })) {
  const call = JSON.parse(line);
  console.log(JSON.stringify({ id: call.id, ...handle(call) }));
}
