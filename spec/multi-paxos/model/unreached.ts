/** Finds what the bounds of the log keep even correct roles from doing, and the options that remove each obstacle. */

import { plural } from '../../model/configuration.ts';
import type { Unreached } from '../../shared/unreached.ts';
import type { LogTopology } from './configuration.ts';

const WRITING_CLIENT = '--clients wr';

export function listUnreachedOfLog(topology: LogTopology): Unreached[] {
  const finders = [findUnusedSlots, findUnusedChange, findUnusedCommands, findUnfinishedClient];
  return finders.flatMap((find) => find(topology) ?? []);
}

/** Returns a slot after which no leader proposes. */
export function findLastUsableSlot(topology: LogTopology): number {
  const { slots, window, snapshots, ballots, commands, changed, asked, leaders } = topology;
  if (commands.length === 0) return 0;
  const mustProposeChangeFirst = changed && leaders.length === 1 && asked(leaders[0]!, 1).length === 1;
  if (mustProposeChangeFirst && !canStartBallotAfterChange(topology)) return Math.min(slots.length, window);
  if (!isWindowStuck(topology)) return slots.length;
  // A promise that reports a truncation also moves the window, but only once in each ballot.
  const windowCount = snapshots && !isNeverDeposed(topology) ? ballots.length : 1;
  return Math.min(slots.length, window * windowCount);
}

/** Whether the only leader keeps the ballot in which it is elected, unless the acceptors change. */
export const isNeverDeposed = ({ leaders, election, crashes }: LogTopology): boolean =>
  leaders.length === 1 && election === 'timely' && crashes === 0;

const isWindowStuck = ({ slots, window, decisionRecipients }: LogTopology): boolean =>
  slots.length > window && decisionRecipients.length === 0;

/** Returns the options with which leaders hear of decisions. */
const suggestDecisions = ({ replicas }: LogTopology): string =>
  `${replicas.length === 0 ? '--replicas 1 ' : ''}--learning distinguished`;

function findUnusedSlots(topology: LogTopology): Unreached | undefined {
  const { commands, slots, window } = topology;
  if (commands.length === 0) return { part: 'the slots, because no client writes', needs: WRITING_CLIENT };
  if (!isWindowStuck(topology)) return undefined;
  const last = findLastUsableSlot(topology);
  const unused = [
    ...(last < slots.length ? [`the slots after slot ${last}`] : []),
    ...(last > window ? [`more than ${plural(window, 'slot')} in one ballot`] : []),
  ];
  return { part: unused.join(', and '), needs: suggestDecisions(topology) };
}

/** Only a ballot that starts after a change is decided asks the new acceptors. */
function canStartBallotAfterChange({ ballots, leaders, election, crashes, nacks }: LogTopology): boolean {
  if (ballots.length > leaders.length) return true;
  if (leaders.length === 1) return false;
  // In a timely election, the other servers wait until the leader crashes, or a third server's ballot deposes it.
  return election !== 'timely' || crashes > 0 || (nacks === true && leaders.length > 2);
}

function findUnusedChange(topology: LogTopology): Unreached | undefined {
  const { changed, slots, window } = topology;
  if (!changed) return undefined;
  const options: string[] = [];
  // The window is also the delay of the change.
  if (slots.length === 1) options.push('--slots 2 --window 1');
  else if (slots.length <= window) options.push(`--window ${slots.length - 1}`);
  if (!canStartBallotAfterChange(topology)) options.push('--ballots 2');
  return options.length > 0
    ? { part: 'the new acceptors and their slots', needs: options.join(' ') }
    : undefined;
}

function findUnusedCommands({ commands, leaders, slots, asked }: LogTopology): Unreached | undefined {
  const used = new Set(leaders.flatMap((leader) => slots.flatMap((slot) => asked(leader, slot))));
  const unusedCount = commands.length - used.size;
  if (unusedCount === 0) return undefined;
  return { part: `${plural(unusedCount, 'command')} that no leader gets`, needs: '--requests any' };
}

/** A client waits for each reply, so it stops at the first command for which no slot is left. */
function findUnfinishedClient({ clients, slots }: LogTopology): Unreached | undefined {
  const counts = clients.map(({ asks }) => asks.filter(({ kind }) => kind === 'command').length);
  const neededSlots = Math.max(0, ...counts);
  if (neededSlots <= slots.length) return undefined;
  return {
    part: `a client's requests from its command ${slots.length + 1} on`,
    needs: `--slots ${neededSlots}`,
  };
}

/** Returns why some run of the correct roles cannot go on to fill every slot, if that is so. */
export function findObstacleToDecisions(topology: LogTopology): string | undefined {
  const { election, commands, changed, slots, window } = topology;
  if (election !== 'timely')
    return 'needs election "timely", in which servers time out only if no leader is alive';
  if (changed && slots.length > window)
    return 'a leader may have no ballot left for the new acceptors; --recovery checks progress after a change';
  const options = [
    ...(commands.length === 0 ? [WRITING_CLIENT] : []),
    ...(isWindowStuck(topology) ? [suggestDecisions(topology)] : []),
    ...(mayWaitInSilence(topology) ? ['--nacks'] : []),
    ...suggestUnequalBallots(topology),
  ];
  return options.length > 0 ? `needs ${options.join(' ')}` : undefined;
}

/**
 * Without nacks, a leader never learns that a rival has got promises and has then crashed. If that rival has no ballot
 * left, `decision-in-reach` excuses the stall only if no other server has a higher one.
 */
function mayWaitInSilence({ nacks, crashes, leaders, bounds }: LogTopology): boolean {
  if (nacks !== false || crashes === 0) return false;
  return leaders.length > 2 || (leaders.length === 2 && bounds[leaders[0]!]! > 1);
}

/**
 * A nack makes a leader skip its rival's round. If that is the last round of both, and the rival has crashed, the leader
 * loses a ballot on which `decision-in-reach` has counted.
 */
function suggestUnequalBallots({ crashes, leaders, bounds }: LogTopology): string[] {
  const limits = leaders.map((id) => bounds[id]!);
  const highest = Math.max(...limits);
  const first = limits.indexOf(highest);
  if (crashes === 0 || highest === 1 || first === limits.lastIndexOf(highest)) return [];
  return [
    `--ballots ${limits.map((limit, index) => (index === first ? limit : Math.min(limit, highest - 1)))}`,
  ];
}
