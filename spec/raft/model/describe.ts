/** Describes Raft's steps, messages and logs in words, for counterexamples. */
import { newlySent } from '../../model/facts.ts';
import { Log, showEntry, showLog } from '../log.ts';
import { RaftMessage } from '../message.ts';
import { describeExtensionStep } from './extension-describe.ts';
import type { RaftStep } from './properties.ts';

/** Formats any value in a message or a state of Raft. */
export function showRaftValue(value: unknown): string {
  const message = RaftMessage.safeParse(value);
  const log = Log.safeParse(value);
  if (message.success) return showMessage(message.data);
  if (log.success) return showLog(log.data);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function showMessage(message: RaftMessage): string {
  const { type, term } = message;
  switch (type) {
    case 'append':
      return `append after ${message.prevIndex}: ${showLog(message.entries)}, term ${term}`;
    case 'appended':
      return `${message.success ? 'matches' : 'mismatch'} at ${message.index}, term ${term}`;
    case 'reply':
      return `committed: ${showEntry(message.entry)}`;
    case 'snapshot':
      return `snapshot of ${showLog(message.applied)}, term ${term}`;
    case 'result':
      return `result of query ${message.query}: as of index ${message.index}`;
    case 'ping':
    case 'pong':
      return `${type} for query ${message.query}, term ${term}`;
    case 'request-pre-vote':
    case 'pre-vote':
    case 'request-vote':
    case 'vote':
      return `${type}, term ${term}`;
  }
}

/** Describes a step in a sentence. */
export function describeRaftStep(step: RaftStep): string {
  const { actor, event, rule, before, after } = step;
  const extensionText = describeExtensionStep(step);
  if (extensionText) return `${actor} ${extensionText}`;
  const { state } = after;
  if (event.type === 'crash') return `${actor} crashes and restarts`;
  if (event.type === 'time-out') return `${actor} times out, and stands for election in term ${state.term}`;
  if (event.type === 'command') return `${actor} receives a command: its log is now ${showLog(state.log)}`;
  if (event.type !== 'receive') return `${actor} declines a ${event.type} request`;
  const { from, term } = event.message;
  switch (rule) {
    case 'vote':
      return `${actor} votes for ${from} in term ${term}`;
    case 'learn-term':
      return `${actor} refuses its vote to ${from}, and enters term ${term}`;
    case 'count-vote':
      return `${actor} receives the vote of ${from}`;
    case 'lead':
      return `${actor} receives the ${event.message.type} of ${from}, which makes a majority, and leads term ${state.term}`;
    case 'append':
      return `${actor} ${describeAppend(before, after, from)}`;
    case 'back-up':
      return `${actor} goes back by one entry for ${from}, whose log does not match`;
    case 'catch-up':
      return `${actor} sends ${from} the entries that follow`;
    case 'commit':
      if (term < state.term)
        return `${actor} counts a response of ${from} from term ${term}: its commit index is ${state.commit}`;
      return state.commit > before.state.commit
        ? `${actor} learns that ${from} has its entries, which makes a majority, and commits ${showLog(state.log.slice(before.state.commit, state.commit))}`
        : `${actor} learns that ${from} has its entries`;
    default:
      return `${actor} receives ${showMessage(event.message)} from ${from}, and does nothing`;
  }
}

/** Describes how a follower handles a leader's AppendEntries request, as a sentence without its subject. */
function describeAppend(before: RaftStep['before'], after: RaftStep['after'], leader: string): string {
  const oldState = before.state;
  const newState = after.state;
  const applied = newState.log.slice(oldState.commit, newState.commit);
  const actions = [
    ...(showLog(oldState.log) === showLog(newState.log)
      ? []
      : [`changes its log to ${showLog(newState.log)}`]),
    ...(applied.length === 0 ? [] : [`applies ${showLog(applied)}`]),
  ];
  if (actions.length > 0) return `${actions.join(' and ')} at the request of ${leader}`;
  const response = newlySent(before, after, 'appended')[0];
  if (!response) return `repeats an earlier response to ${leader}`;
  return `tells ${leader} that its log ${response.success ? 'matches up to' : 'does not match at'} index ${response.index}`;
}
