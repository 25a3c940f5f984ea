/** A small Raft, written for these tests, that records traces. It can be configured to make a well-known mistake. */

import type { Message } from '../../../src/traces/raft/facts.ts';
import type { RaftTraceLine } from '../../../src/traces/raft/plain.ts';
import type { Chance } from '../corrupt.ts';

export const THREE = ['s1', 's2', 's3'];

export type Mistake =
  | 'votes twice in a term'
  | 'votes for any log'
  | 'counts refused votes'
  | 'has no vote after a crash'
  | 'has no term after a crash'
  | 'has no log after a crash'
  | 'accepts requests of earlier terms'
  | 'accepts entries that do not follow'
  | 'truncates on every request'
  | 'answers with the length of its log'
  | 'commits all that the leader has committed'
  | 'commits entries of earlier terms'
  | 'commits at once'
  | 'counts answers of earlier terms'
  | 'keeps answers of earlier terms'
  | 'leads on in a later term';

/** In flight, an append request has the terms of its entries. */
interface Flying {
  readonly message: Message;
  readonly terms: readonly number[];
}

interface Server {
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  vote: string | null;
  log: number[];
  commit: number;
  votes: Set<string>;
  match: Record<string, number>;
  next: Record<string, number>;
}

export class Cluster {
  readonly lines: RaftTraceLine[] = [];
  readonly ids: readonly string[];
  readonly mistake: Mistake | undefined;
  readonly servers: Readonly<Record<string, Server>>;
  readonly network: Flying[] = [];

  constructor(ids: readonly string[], mistake?: Mistake) {
    this.ids = ids;
    this.mistake = mistake;
    this.servers = Object.fromEntries(ids.map((id) => [id, start()]));
  }

  /** Lets a server take a step, and records it. */
  take(actor: string, act: (cluster: Cluster, id: string, server: Server) => Flying[], step = {}): void {
    const server = this.servers[actor] as Server;
    const sent = act(this, actor, server);
    this.network.push(...sent);
    const { role, term, vote, log, commit } = server;
    const state = { role, term, vote, log: log.length, commit };
    const messages = sent.map(({ message }) => message);
    this.lines.push({ event: 'stepped', ...step, actor, state, sent: messages } as RaftTraceLine);
  }

  deliver({ message, terms }: Flying): void {
    this.take(message.to, (cluster, id, server) => receive(cluster, id, server, message, terms), {
      event: 'received',
      message,
    });
  }

  /** Delivers the last message from one server to another. */
  pass(from: string, to: string): void {
    const at = this.network.findLastIndex(({ message }) => message.from === from && message.to === to);
    this.deliver(this.network.splice(at, 1)[0] as Flying);
  }

  /** Lets a server campaign, and lead with the votes of others. */
  elect(id: string, ...voters: string[]): void {
    this.take(id, campaign);
    for (const voter of voters) this.pass(id, voter);
    for (const voter of voters) this.pass(voter, id);
  }
}

/** A run of that many steps of three servers, as lines of a trace. */
export function randomRun(pick: Chance, steps: number, mistake?: Mistake): RaftTraceLine[] {
  const cluster = new Cluster(THREE, mistake);
  const { lines, network } = cluster;
  while (lines.length < steps) {
    const actor = THREE[pick(THREE.length)] as string;
    const what = pick(40);
    const isLeader = cluster.servers[actor]?.role === 'leader';
    if (what === 0) cluster.take(actor, restart, { event: 'restarted' });
    else if (what <= 2 && !isLeader) cluster.take(actor, campaign);
    else if (what <= 8 && isLeader) cluster.take(actor, command);
    else if (what <= 10 && isLeader) cluster.take(actor, replicate);
    else if (network.length > 0) {
      const at = pick(Math.min(network.length, 8));
      const flying = network[at] as Flying;
      // One in eight is lost, and one in eight comes again.
      const fate = pick(8);
      if (fate !== 0) network.splice(at, 1);
      if (fate !== 1) cluster.deliver(flying);
    }
  }
  return lines;
}

const start = (): Server => ({
  role: 'follower',
  term: 0,
  vote: null,
  log: [],
  commit: 0,
  votes: new Set(),
  match: {},
  next: {},
});

function restart({ mistake }: Cluster, _id: string, server: Server): Flying[] {
  const { term, vote, log } = server;
  Object.assign(server, start(), { term, vote, log });
  if (mistake === 'has no vote after a crash') server.vote = null;
  if (mistake === 'has no term after a crash') Object.assign(server, { term: 0, vote: null });
  if (mistake === 'has no log after a crash') server.log = [];
  return [];
}

const others = (ids: readonly string[], id: string) => ids.filter((each) => each !== id);
const termAt = (log: readonly number[], index: number) => log[index - 1] ?? 0;

export function campaign({ ids }: Cluster, id: string, server: Server): Flying[] {
  server.term += 1;
  Object.assign(server, { role: 'candidate', vote: id, votes: new Set([id]) });
  const { term, log } = server;
  const last = { lastIndex: log.length, lastTerm: termAt(log, log.length) };
  return others(ids, id).map((to) => ({
    message: { type: 'request-vote', from: id, to, term, ...last },
    terms: [],
  }));
}

export function command(cluster: Cluster, id: string, server: Server): Flying[] {
  server.log.push(server.term);
  if (cluster.mistake === 'commits at once') server.commit = server.log.length;
  return replicate(cluster, id, server);
}

export function replicate({ ids }: Cluster, id: string, { term, log, commit, next }: Server): Flying[] {
  return others(ids, id).map((to) => {
    const prevIndex = (next[to] ?? 1) - 1;
    const terms = log.slice(prevIndex, prevIndex + 2);
    const prevTerm = termAt(log, prevIndex);
    const message = {
      type: 'append',
      from: id,
      to,
      term,
      prevIndex,
      prevTerm,
      entries: terms.length,
      commit,
    } as const;
    return { message, terms };
  });
}

function receive(
  cluster: Cluster,
  id: string,
  server: Server,
  message: Message,
  terms: readonly number[],
): Flying[] {
  const { mistake, ids } = cluster;
  if (message.term > server.term) {
    if (mistake !== 'leads on in a later term') server.role = 'follower';
    Object.assign(server, { term: message.term, vote: null });
  }
  const { term } = server;
  const reply = { from: id, to: message.from, term };
  switch (message.type) {
    case 'request-vote': {
      const granted = message.term === term && mayVote(server, message, mistake);
      if (granted) server.vote = message.from;
      return [{ message: { type: 'vote', ...reply, granted }, terms: [] }];
    }
    case 'vote': {
      const isVote = message.granted || mistake === 'counts refused votes';
      if (server.role !== 'candidate' || message.term !== term || !isVote) return [];
      server.votes.add(message.from);
      if (2 * server.votes.size <= ids.length) return [];
      const next = Object.fromEntries(ids.map((each) => [each, server.log.length + 1]));
      const match = mistake === 'keeps answers of earlier terms' ? server.match : {};
      Object.assign(server, { role: 'leader', match, next });
      return command(cluster, id, server);
    }
    case 'append': {
      const isEarlier = message.term < term && mistake !== 'accepts requests of earlier terms';
      const success = !isEarlier && server.role !== 'leader' && append(server, message, terms, mistake);
      const last = message.prevIndex + message.entries;
      const index = mistake === 'answers with the length of its log' ? server.log.length : last;
      return [{ message: { type: 'appended', ...reply, success, index: success ? index : 0 }, terms: [] }];
    }
    case 'appended': {
      const isEarlier = message.term < term && mistake !== 'counts answers of earlier terms';
      if (server.role === 'leader' && !isEarlier) count(cluster, server, message);
      return [];
    }
  }
}

function mayVote(
  { vote, log }: Server,
  { from, lastTerm, lastIndex }: Extract<Message, { type: 'request-vote' }>,
  mistake: Mistake | undefined,
): boolean {
  const term = termAt(log, log.length);
  const isUpToDate = lastTerm > term || (lastTerm === term && lastIndex >= log.length);
  return (
    (vote === null || vote === from || mistake === 'votes twice in a term') &&
    (isUpToDate || mistake === 'votes for any log')
  );
}

function append(
  server: Server,
  { prevIndex, prevTerm, commit }: Extract<Message, { type: 'append' }>,
  terms: readonly number[],
  mistake: Mistake | undefined,
): boolean {
  const { log } = server;
  server.role = 'follower';
  if (termAt(log, prevIndex) !== prevTerm && mistake !== 'accepts entries that do not follow') return false;
  const conflict = terms.findIndex((term, at) => termAt(log, prevIndex + at + 1) !== term);
  if (mistake === 'truncates on every request') log.splice(prevIndex, log.length, ...terms);
  else if (conflict >= 0) log.splice(prevIndex + conflict, log.length, ...terms.slice(conflict));
  const last =
    mistake === 'commits all that the leader has committed' ? log.length : prevIndex + terms.length;
  server.commit = Math.max(server.commit, Math.min(commit, last));
  return true;
}

function count(
  cluster: Cluster,
  server: Server,
  { from, success, index }: Extract<Message, { type: 'appended' }>,
): void {
  const { match, next, log, term } = server;
  if (!success) next[from] = Math.max(1, (next[from] ?? 1) - 1);
  if (!success || index <= (match[from] ?? 0)) return;
  match[from] = index;
  next[from] = index + 1;
  const holders = 1 + Object.values(match).filter((each) => each >= index).length;
  const isCurrent = termAt(log, index) === term || cluster.mistake === 'commits entries of earlier terms';
  if (2 * holders > cluster.ids.length && isCurrent) server.commit = Math.max(server.commit, index);
}
