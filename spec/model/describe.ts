/** Describes the steps of single-decree Paxos in sentences, for counterexamples and the lessons. */
import type { LocalStep } from '../../model-check/index.ts';
import { showBallot } from '../ballot.ts';
import type { Message } from '../message.ts';
import { showValue } from '../proposal.ts';
import type { RoleLocal } from './facts.ts';
import { newlySent } from './facts.ts';
import type { PaxosStep } from './properties.ts';
import { show, showProposal } from './show.ts';

/** Describes a step in the paper's words. */
export function describePaxosStep(step: PaxosStep): string {
  const { actor, event, rule, before, after } = step;
  if (event.type === 'crash') return describeRestart(step);
  if (event.type === 'start') {
    const ballot = showBallot('ballot' in after.state ? after.state.ballot : null);
    return `proposer ${actor} starts ballot ${ballot}, to propose ${showValue(event.value)} (Phase 1a)`;
  }
  const { message } = event;
  switch (rule) {
    case '1b':
      return describePromise(actor, newlySent(before, after, 'promise')[0]);
    case '2a':
      return `proposer ${actor} receives the promise of ${message.from}, which makes a quorum, and ${describeProposal(before, after)}`;
    case 'collect':
      return `proposer ${actor} receives the promise of ${message.from}`;
    case '2b':
      return `acceptor ${actor} accepts ${message.type === 'accept' ? showProposal(message) : '?'} (Phase 2b)`;
    case 'nack':
      return `acceptor ${actor} refuses ${describeMessage(message)} and says so (nack)`;
    case 'preempted':
      return `proposer ${actor} learns from ${message.from} that its ballot is pre-empted, and abandons it`;
    case 'count':
      return `learner ${actor} is notified that ${message.from} accepted ${describeMessage(message)}`;
    case 'learn':
      return `learner ${actor} is notified that ${message.from} accepted ${describeMessage(message)}, and learns ${showLearnedValue(after)}`;
    case 'remind':
      return `learner ${actor} is notified that ${message.from} accepted ${describeMessage(message)}, and announces ${showLearnedValue(after)} again`;
    case 'learn-decision':
      return `learner ${actor} is notified by ${message.from} that ${showLearnedValue(after)} is chosen`;
    default:
      return `${step.role} ${actor} receives ${describeMessage(message)} from ${message.from} and does nothing`;
  }
}

/** Describes a crash and restart of an actor of any system, and says whether state was lost. */
export function describeRestart({
  role,
  actor,
  event,
  before,
  after,
}: LocalStep<unknown, unknown, object>): string {
  const lostWrite = 'lost' in event && event.lost ? ', losing its last write' : '';
  const isUnchanged = JSON.stringify(before.state) === JSON.stringify(after.state);
  return `${role} ${actor} crashes and restarts${lostWrite}${isUnchanged ? '; nothing is lost' : ', with its durable state only'}`;
}

function describePromise(actor: string, promise: Extract<Message, { type: 'promise' }> | undefined): string {
  if (!promise) return `acceptor ${actor} promises again (Phase 1b)`;
  const report = promise.accepted ? `reports ${showProposal(promise.accepted)}` : 'reports nothing accepted';
  return `acceptor ${actor} promises ballot ${showBallot(promise.ballot)} and ${report} (Phase 1b)`;
}

function describeProposal(before: RoleLocal, after: RoleLocal): string {
  const accept = newlySent(before, after, 'accept')[0];
  return accept ? `proposes ${showProposal(accept)} (Phase 2a)` : 'proposes again (Phase 2a)';
}

function showLearnedValue({ state }: RoleLocal): string {
  return 'learned' in state ? show(state.learned) : '?';
}

function describeMessage(message: Message): string {
  if ('value' in message && 'ballot' in message) return showProposal(message);
  return 'ballot' in message ? `${message.type} ${showBallot(message.ballot)}` : message.type;
}
