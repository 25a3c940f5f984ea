/**
 * The refinement mapping from the shipped Raft server to the proved model (spec/verification/proofs/raft.ts): what a server's state,
 * and each message, says about the relations of the model.
 */
import type { Local, System } from '../../model-check/index.ts';
import type { RaftSystem } from '../../spec/index.ts';
import type { Log } from '../../spec/raft/log.ts';
import type { RaftMessage } from '../../spec/raft/message.ts';
import type { ServerEvent, ServerState } from '../../spec/raft/states.ts';
import type { Formula } from '../../spec/verification/proofs/theory.ts';

/** A real message has only indices and terms, where the model speaks of whole logs. The ghost field supplies them. */
export type GhostMessage = RaftMessage & { readonly senderLog: Log };
export type GhostSystem = System<ServerState, GhostMessage, ServerEvent>;
export type GhostLocal = Local<ServerState, GhostMessage>;

/** Adds the sender's log to each message, and removes it before the recipient sees the message. */
export function withSenderLogs(system: RaftSystem): GhostSystem {
  const actors = system.actors.map((actor) => ({
    ...actor,
    transition(state: ServerState, event: ServerEvent) {
      const outcome = actor.transition(state, withoutSenderLog(event));
      return {
        ...outcome,
        send: outcome.send.map((message) => ({
          ...message,
          senderLog: logBehind(message, outcome.state.log),
        })),
      };
    },
  }));
  return { ...system, actors } as unknown as GhostSystem;
}

/** The part of the sender's log that a message speaks of. Any more would only multiply the states. */
function logBehind(message: RaftMessage, log: Log): Log {
  if (message.type === 'vote') return [];
  if (message.type === 'appended') return message.success ? log.slice(0, message.index) : [];
  return log;
}

function withoutSenderLog(event: ServerEvent): ServerEvent {
  if (event.type !== 'receive') return event;
  const { senderLog: _, ...message } = event.message as GhostMessage;
  return { type: 'receive', message };
}

export const termName = (term: number): string => (term === 0 ? 'zero' : `${term}`);

export const logName = (log: Log): string =>
  log.length === 0 ? 'empty' : log.map(({ command, term }) => `${command}@${term}`).join('.');

export const prefixesOf = (log: Log): Log[] => [[], ...log.map((_, index) => log.slice(0, index + 1))];

/** A relation's name, followed by one of its tuples. */
export type Fact = readonly [relation: string, ...tuple: string[]];

/** A statement about the model's history. History only grows, so a claim that is true once stays true. */
export interface Claim {
  /** What the step that makes the claim must establish. */
  readonly formula: Formula;
  /** What a later step may assume. Of an existential formula, this is the witness that lets the fewest guards pass. */
  readonly fact: Fact;
}

const claimFact = (...fact: Fact): Claim => ({ formula: `(${fact.join(' ')})`, fact });

/** Stands for a quorum whose members no guard looks at. */
export const SOME_QUORUM = 'some-quorum';

/** A leader of this term or an earlier one has committed a log that is at least as long as this one. */
function claimCommitted(term: number, log: Log): Claim[] {
  if (log.length === 0) return [];
  const [T, L] = [termName(term), logName(log)];
  const formula = `(exists ((u Term) (k Log) (q Quorum))
    (and (committed u k q) (not (below ${T} u)) (not (shorter k ${L}))))`;
  return [{ formula, fact: ['committed', T, L, SOME_QUORUM] }];
}

/** A server has applied this log, or a longer one that starts with it. */
function claimApplied(log: Log): Claim[] {
  if (log.length === 0) return [];
  const L = logName(log);
  const formula = `(exists ((l Log) (t Term) (k Log)) (and (applied l t k) (prefix ${L} l)))`;
  return [{ formula, fact: ['applied', L, 'zero', L] }];
}

/** In this term, the server has acknowledged each entry of the log that is of this term. */
function claimAcknowledged(server: string, term: number, log: Log): Claim[] {
  return prefixesOf(log)
    .filter((prefix) => prefix.at(-1)?.term === term)
    .map((prefix) => claimFact('acked', server, termName(term), logName(prefix)));
}

export function claimsOfState(
  server: string,
  { role, term, log, commit, votes, match }: ServerState,
): Claim[] {
  const T = termName(term);
  const claims = [...claimCommitted(term, log.slice(0, commit)), ...claimApplied(log.slice(0, commit))];
  if (role === 'candidate') claims.push(...votes.map((voter) => claimFact('voted', voter, T, server)));
  if (role === 'leader') {
    claims.push(claimFact('had', T, logName(log)), ...claimAcknowledged(server, term, log));
    for (const [follower, index] of Object.entries(match))
      claims.push(...claimAcknowledged(follower, term, log.slice(0, index)));
  }
  return claims;
}

export function claimsOfMessage(message: GhostMessage): Claim[] {
  const { from, to, term, senderLog } = message;
  const T = termName(term);
  switch (message.type) {
    case 'request-vote':
      return [claimFact('asked', from, T, logName(senderLog)), claimFact('voted', from, T, from)];
    case 'vote':
      return to.map((candidate) => claimFact('voted', from, T, candidate));
    case 'append':
      return [
        claimFact('had', T, logName(senderLog)),
        ...claimCommitted(term, senderLog.slice(0, message.commit)),
      ];
    case 'appended':
      return message.success ? claimAcknowledged(from, term, senderLog) : [];
    case 'reply':
      return claimApplied(repliedLog(message));
    default:
      throw new Error(`the model has no extensions, so it cannot interpret a ${message.type} message`);
  }
}

/** The log that a reply tells a client is applied. */
export function repliedLog({ senderLog, index, entry }: GhostMessage & { type: 'reply' }): Log {
  return [...senderLog.slice(0, index - 1), entry];
}

/** Guards also ask what is *not* in these relations, so the mapping gives all their tuples about a server. */
export const EXACT_RELATIONS = ['left', 'holds', 'stands', 'leads', 'voted'] as const;

export function exactFactsOf(server: string, { state: { role, term, log }, sent }: GhostLocal): Fact[] {
  const facts: Fact[] = [['holds', server, logName(log)]];
  for (let earlier = 0; earlier < term; earlier++) facts.push(['left', server, termName(earlier)]);
  if (role === 'candidate') facts.push(['stands', server, termName(term)]);
  if (role === 'leader') facts.push(['leads', server, termName(term)]);
  const votes = sent.flatMap(claimsOfMessage).filter(({ fact: [relation] }) => relation === 'voted');
  return [...facts, ...votes.map(({ fact }) => fact)];
}
