/**
 * Applies the facts of a trace to a server, by dispatching each fact to the rules in the neighbouring files.
 * A rule returns undefined if Raft allows the fact. Otherwise it returns a refusal.
 */
import type { Refused } from '../explanation.ts';
import { isBootstrapping, startBootstrap } from './bootstrap.ts';
import { castVote, changeRole, enterTerm } from './election.ts';
import type { Fact, State } from './facts.ts';
import { extendLog } from './log.ts';
import { announceConfiguration, appendChange, changeConfiguration } from './reconfiguration.ts';
import { advanceCommit, changeLog } from './replication.ts';
import { restart } from './restart.ts';
import { checkSend } from './sending.ts';
import { copyDurableState, type SentMessage, type Server } from './server.ts';

/** Applies a fact to a server, unless the rules forbid it. Received messages go through `receive` instead. */
export function applyFact(server: Server, fact: Exclude<Fact, { type: 'receive' }>): Refused | undefined {
  switch (fact.type) {
    case 'start':
      server.isStarting = true;
      server.hasEntries = fact.hasEntries;
      // After a start, the server may apply its configuration entries again from the first one. The index -1
      // says that the entry of its current configuration is unknown.
      server.configurationIndex = -1;
      return undefined;
    case 'state':
      return applyReportedState(server, fact.state);
    case 'send':
      return checkSend(server, fact.message);
    case 'append':
      if (server.role !== 'leader')
        return { because: 'it appends an entry without being the leader', instead: 'a leader' };
      server.log = extendLog(server.log, server.term, server.log.lastIndex + 1);
      return undefined;
    case 'change':
      return appendChange(server, fact.changes);
    case 'configure':
      return announceConfiguration(server, fact.servers);
  }
}

/** Moves a server to the state that it reports, one part after another, and stops at the first refusal. */
function applyReportedState(server: Server, state: State): Refused | undefined {
  // `isStarting` means that this is the server's first reported state since a start or restart.
  const { isStarting, reportsDurableState } = server;
  // In etcd's library, the founders of a new cluster start with committed entries that no leader has sent.
  if (!isStarting && isBootstrapping(server, state)) startBootstrap(server, state);

  const refused =
    (isStarting ? restart(server, state) : (enterTerm(server, state) ?? castVote(server, state.vote))) ??
    (state.configuration && changeConfiguration(server, state.configuration)) ??
    changeRole(server, state.role) ??
    changeLog(server, state.log) ??
    advanceCommit(server, state.commit);

  // A server is new until its first reported state.
  server.isNew = false;
  server.cluster.highestTerm = Math.max(server.cluster.highestTerm, server.term);
  // In a trace with `reportsDurableState`, every reported state is already on disk.
  if (reportsDurableState) server.disk = copyDurableState(server);
  return refused;
}

/**
 * Lets a server receive a message that has been sent. A candidate counts granted votes, and a leader notes
 * which entries each server has acknowledged. Any other effect is checked when the server next reports its
 * state.
 */
export function receive(server: Server, sent: SentMessage): Refused | undefined {
  const { message } = sent;
  if (message.to !== server.name)
    return {
      because: `it receives a message addressed to ${message.to}`,
      instead: `a message addressed to ${server.name}`,
    };
  server.lastReceived = sent;

  if (message.term !== server.term) return undefined;
  if (message.type === 'vote' && message.granted && server.role === 'candidate')
    server.votes.add(message.from);
  else if (message.type === 'appended' && message.success && server.role === 'leader')
    server.matchIndexes.set(
      message.from,
      Math.max(message.index, server.matchIndexes.get(message.from) ?? 0),
    );
  return undefined;
}
