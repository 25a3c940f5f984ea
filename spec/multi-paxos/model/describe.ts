/**
 * Describes the steps of Multi-Paxos in English, for counterexamples and traces. Every description starts
 * with the role and the name of the actor. The rules may be those of a mutant or of an external program, so a
 * description must not assume that a step had the usual input or output; `?` stands for a missing detail.
 */
import { showBallot } from '../../ballot.ts';
import { describeRestart } from '../../model/describe.ts';
import { newlySent } from '../../model/facts.ts';
import { showValue } from '../../proposal.ts';
import { NO_OP, showSlotProposal } from '../entry.ts';
import type { LogMessage } from '../message.ts';
import { decodeCommand } from '../state-machine.ts';
import type { LogLocal, LogStep } from './facts.ts';
import { READ } from './journal.ts';
import { showLogMessage, showRead, showReply, showReport } from './show.ts';

/** Describes one step of a Multi-Paxos actor in one sentence. */
export function describeLogStep(step: LogStep): string {
  const { actor, event, rule, before, after } = step;
  if (event.type === 'crash') return describeRestart(step);
  if (event.type === 'time-out') {
    const prepare = newlySent(before, after, 'prepare')[0];
    const ballot = 'ballot' in after.state ? after.state.ballot : null;
    const start = `leader ${actor} starts ballot ${showBallot(ballot)}`;
    if (!prepare) return `${start} and sends no prepare request`;
    return `${start} for slot ${prepare.first} and all later slots (Phase 1a)`;
  }
  if (event.type === 'request') {
    const reaction = rule === null ? 'ignores it' : `${describeProposals(before, after)} (Phase 2a)`;
    return `leader ${actor} receives ${describeCommand(event.value)} and ${reaction}`;
  }
  if (event.type === 'truncate') {
    const slot = 'truncated' in after.state ? after.state.truncated : '?';
    return `replica ${actor} truncates its log up to slot ${slot}, and sends a snapshot`;
  }
  if (event.type === 'beat') {
    const hasSent = after.sent.some(({ type }) => type === 'heartbeat');
    return hasSent ? `leader ${actor} sends a heartbeat` : `the heartbeat timer of leader ${actor} fires`;
  }
  if (event.type === 'resend') return `the retransmission timer of leader ${actor} fires`;
  if (event.type === 'catch-up')
    return `replica ${actor} asks the other replicas for the decisions it is missing`;
  if (event.type === 'invoke') return `client ${actor} sends ${describeRequest(event.kind, event.operation)}`;
  return describeReceive(step, event.message);
}

/** Describes a step in which an actor receives a message. */
function describeReceive({ actor, role, rule, before, after }: LogStep, message: LogMessage): string {
  const { from } = message;
  const read = 'client' in message ? showRead(message.client, message.number) : 'a read';
  switch (rule) {
    case '1b': {
      const promise = newlySent(before, after, 'promise')[0];
      const ballot = 'ballot' in message ? showBallot(message.ballot) : '?';
      const report = promise ? `reports ${showReport(promise)}` : 'repeats its earlier report';
      return `acceptor ${actor} promises ballot ${ballot} for all slots and ${report} (Phase 1b)`;
    }
    case '2a':
      return `leader ${actor} receives the promise of ${from}, which makes a quorum, and ${describeProposals(before, after)} (Phase 2a)`;
    case 'collect':
      return `leader ${actor} receives the promise of ${from}`;
    case '2b':
      return `acceptor ${actor} accepts ${message.type === 'accept' ? showSlotProposal(message) : '?'} (Phase 2b)`;
    case 'nack':
      return `acceptor ${actor} rejects "${showLogMessage(message)}" and sends a nack`;
    case 'preempted':
      return `leader ${actor} receives a nack from ${from} and steps down`;
    case 'follow': {
      const ballot = 'ballot' in message ? showBallot(message.ballot) : '?';
      const wasActive = 'phase' in before.state && before.state.phase !== 'idle';
      return `leader ${actor} receives a heartbeat from ${from} in ballot ${ballot} and ${wasActive ? 'steps down' : `follows ${from}`}`;
    }
    case 'supply':
      return `replica ${actor} sends ${from} what it knows of the log after slot ${'after' in message ? message.after : '?'}`;
    case 'propose': {
      const value = 'value' in message ? message.value : '?';
      const source = decodeCommand(value)?.client === from ? '' : ` from ${from}`;
      return `leader ${actor} receives ${describeCommand(value)}${source} and ${describeProposals(before, after)} (Phase 2a)`;
    }
    case 'read':
      return after.sent.some(({ type }) => type === 'confirm')
        ? `leader ${actor} receives a read from ${from} and asks the acceptors to confirm that it is still the leader`
        : `leader ${actor} receives a read from ${from}`;
    case 'confirm':
      return `acceptor ${actor} confirms to ${from} that it has promised no higher ballot`;
    case 'count-confirmed':
      return `leader ${actor} receives a confirmation from ${from} for ${read} and waits for more`;
    case 'read-index': {
      const forwarded = newlySent(before, after, 'read-index').map(showLogMessage).join(' and ');
      return `leader ${actor} receives the last confirmation it needs from ${from} and forwards ${forwarded || read} to the replicas`;
    }
    case 'answer': {
      const replies = newlySent(before, after, 'reply').map(({ reply }) => showReply(reply));
      return `replica ${actor} serves ${read} and returns ${replies.join(' and ') || 'the same reply as before'}`;
    }
    case 'return':
      return `client ${actor} receives the reply ${'reply' in message ? showReply(message.reply) : '?'} from ${from}`;
    case 'forget':
      return `acceptor ${actor} learns from ${from} that ${describeNews(message)}, and discards its votes in those slots`;
    case 'install':
      return `replica ${actor} installs the ${showLogMessage(message)} from ${from}`;
    case 'decided':
    case 'skip':
      return `leader ${actor} learns from ${from} that ${describeNews(message)}`;
    case 'count':
      return `replica ${actor} receives ${describeVote(message)}`;
    case 'learn':
      return `replica ${actor} receives ${describeVote(message)} and learns that the value is chosen${describeApplying(before, after)}`;
    case 'remind':
      return `replica ${actor} receives ${describeVote(message)} and announces again that the slot is decided`;
    case 'learn-decision':
      return `replica ${actor} learns from ${from} that ${describeNews(message)}${describeApplying(before, after)}`;
    default:
      return `${role} ${actor} receives "${showLogMessage(message)}" from ${from} and does nothing`;
  }
}

/** Describes a client's request: `a read`, `the command x`. */
function describeRequest(kind: 'command' | 'query', operation: string): string {
  if (operation !== READ) return `the ${kind} ${operation}`;
  return kind === 'query' ? 'a read' : 'a read through the log';
}

/**
 * Describes the value that a leader is asked to propose: `c1's command x (logged as c1:1:x)`. Later steps
 * name a command only by its value in the log, so this step introduces that value.
 */
function describeCommand(value: string): string {
  const command = decodeCommand(value);
  if (!command) return `the command ${showValue(value)}`;
  const request = command.operation === READ ? 'read' : `command ${command.operation}`;
  return `${command.client}'s ${request} (logged as ${value})`;
}

/** Describes an `accepted` message: `the vote of a1 for (1.p1, c1:1:x) in slot 1`. */
function describeVote(message: LogMessage): string {
  return `the vote of ${message.from} for ${message.type === 'accepted' ? showSlotProposal(message) : '?'}`;
}

/** Describes what a `decision` or `truncated` message says, as a clause that can follow "learns that". */
function describeNews(message: LogMessage): string {
  if (message.type === 'decision') return `${showValue(message.value)} is chosen in slot ${message.slot}`;
  if (message.type === 'ask') return `the log is applied up to slot ${message.after}`;
  if (message.type === 'truncated') return `the log is truncated up to slot ${message.last}`;
  return `it sent "${showLogMessage(message)}"`;
}

/** Describes the accept requests that a leader sent in a step: `proposes (1.p1, c1:1:x) in slot 1`. */
function describeProposals(before: LogLocal, after: LogLocal): string {
  const proposals = newlySent(before, after, 'accept').map(
    (accept) => `${showSlotProposal(accept)}${accept.value === NO_OP ? ' to fill a hole' : ''}`,
  );
  return `proposes ${proposals.join(' and ') || 'nothing yet'}`;
}

/** Describes how far a replica applied the log after learning a decision, as the end of a sentence. */
function describeApplying({ state: oldState }: LogLocal, { state: newState }: LogLocal): string {
  if (!('applied' in oldState) || !('applied' in newState)) return '';
  return newState.applied === oldState.applied
    ? '; it cannot apply the value until it learns the earlier slots'
    : `; it applies the log up to slot ${newState.applied}`;
}
