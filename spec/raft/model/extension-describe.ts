import { showLog } from '../log.ts';
import type { RaftStep } from './properties.ts';

/**
 * Describes a step in which a rule of an extension fired, as a sentence without its subject. Returns
 * undefined for any other step.
 */
export function describeExtensionStep({
  event,
  rule,
  before,
  after: { state },
}: RaftStep): string | undefined {
  const from = event.type === 'receive' && event.message.from;
  switch (rule) {
    case 'change':
      return `starts a membership change: its log is now ${showLog(state.log)}`;
    case 'resign':
      return `commits ${showLog(state.log.slice(before.state.commit, state.commit))} after the response of ${from}, and steps down: it is not a member`;
    case 'compact':
      return `takes a snapshot of ${showLog(state.log.slice(0, state.snapshot))}`;
    case 'send-snapshot':
      return `sends its snapshot to ${from}`;
    case 'install-snapshot':
      return `receives the snapshot of ${from}: it now has ${showLog(state.log)}, applied up to index ${state.commit}`;
    case 'ask-pre-votes':
      return 'times out, and asks for pre-votes';
    case 'pre-vote':
      return `grants ${from} a pre-vote`;
    case 'count-pre-vote':
      return `receives the pre-vote of ${from}${state.preVotes ? '' : `, and stands for election in term ${state.term}`}`;
    case 'query':
      return state.read ? `accepts a query, with read index ${state.read.index}` : 'answers a query at once';
    case 'pong':
      return `answers the ping of ${from} with term ${state.term}`;
    case 'confirm-read':
      return `receives the pong of ${from}${state.read ? '' : ', which makes a majority, and answers the query'}`;
    case 'step-down':
      return `receives the pong of ${from}, and enters term ${state.term}`;
    default:
      return undefined;
  }
}
