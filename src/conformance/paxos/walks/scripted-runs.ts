/** Short runs that follow the random walks, so that even a quick check catches these common mistakes. */
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { LOWEST_MAX_VALUE_BYTES } from '../../programs/protocol.ts';
import { adviseToDeclare } from '../setup/input-limits.ts';
import { WRITERS } from './cluster.ts';
import { pendingCommandOf } from './moves.ts';
import type { RunOptions } from './numbered-run.ts';
import type { PortRun } from './run.ts';
import { listSent } from './step.ts';

export interface Script {
  readonly acceptors: number;
  play(run: PortRun): void;
  /** The advice for a program that fails on the unusual value of this script. */
  readonly advice?: string;
}

/** Lets a proposer start a ballot and propose the value of a client, and returns the accept requests. */
function campaign(run: PortRun, proposer: string, client: number, change = (value: string) => value) {
  const { isLog } = run.settings.cluster;
  const value = change(isLog ? pendingCommandOf(run, WRITERS[client - 1]!) : `v${client}`);
  const start = run.steps.length;
  run.trigger(proposer, isLog ? { type: 'time-out' } : { type: 'start', value });
  run.network.flush();
  if (isLog) run.trigger(proposer, { type: 'request', value });
  run.network.flush();
  return selectByType(listSent(run.steps.slice(start)), 'accept');
}

/**
 * An acceptor votes in a ballot whose prepare request it has missed, and then gets the request of a lower ballot. If
 * the first vote has not raised its promise, the second vote replaces the first, which the next promise shows.
 */
function acceptOutOfOrder(run: PortRun, restarts: boolean): void {
  const { cluster, programs } = run.settings;
  const acceptor = cluster.acceptors.findLast((id) => programs.has(id));
  if (!acceptor) return;
  const [first = '', second = first] = cluster.proposers;
  run.isLost = ({ type }, recipient) => type === 'accept' || recipient === acceptor;
  const lower = campaign(run, first, 1);
  const higher = campaign(run, second, 2);
  const deliver = (requests: typeof lower) => {
    for (const request of requests) if (request.to.includes(acceptor)) run.deliver(request, acceptor);
  };
  deliver(higher);
  if (restarts) run.actors.get(acceptor)?.crash();
  deliver(lower);
  run.isLost = ({ type }) => type === 'accept';
  campaign(run, first, 1);
}

/**
 * A proposer gets a nack for its first ballot after it has proposed in its second. If it goes back to the round of that
 * nack, it uses the second ballot for another value. The search for this mistake is too large in a big fixed cluster.
 */
function deliverOldNack(run: PortRun): void {
  const { cluster, programs } = run.settings;
  const [first = '', second] = cluster.proposers;
  if (!second || !programs.has(first)) return;
  const repeat = (type: 'prepare' | 'promise' | 'nack') => {
    for (const message of selectByType(listSent(run.steps), type))
      for (const id of message.to) run.deliver(message, id);
    run.network.flush();
  };
  run.isLost = () => true;
  campaign(run, first, 1);
  run.isLost = ({ type }) => type === 'accept' || type === 'nack';
  campaign(run, second, 2);
  repeat('prepare');
  campaign(run, first, 1);
  run.isLost = () => true;
  repeat('nack');
  campaign(run, first, 3);
  repeat('promise');
  if (cluster.isLog) run.trigger(first, { type: 'request', value: pendingCommandOf(run, WRITERS[2]!) });
}

/** Chooses an unusual value, restarts every actor, and chooses that value again in another ballot. */
function keepAcrossRestart(run: PortRun, change: (value: string) => string): void {
  const { proposers, selves } = run.settings.cluster;
  const [first = '', second = first] = proposers;
  campaign(run, first, 1, change);
  for (const { id } of selves) run.actors.get(id)?.crash();
  campaign(run, second, 2);
}

/** A column of 255 characters would cut a value of this length. */
const LONG_VALUE_BYTES = 310;

export function listScripts({ limits = {} }: RunOptions): Script[] {
  const length = Math.min(LONG_VALUE_BYTES, limits.maxValueBytes ?? Infinity);
  const shorter = length > 255 ? 255 : LOWEST_MAX_VALUE_BYTES;
  const valueWithNul: Script = {
    acceptors: 1,
    play: (run) => keepAcrossRestart(run, (value) => `${value}\0end`),
    advice: adviseToDeclare('is not meant to hold the character U+0000', 'noNulInValues', true),
  };
  return [
    { acceptors: 3, play: (run) => acceptOutOfOrder(run, /* restarts */ false) },
    { acceptors: 3, play: (run) => acceptOutOfOrder(run, /* restarts */ true) },
    { acceptors: 1, play: deliverOldNack },
    {
      acceptors: 1,
      play: (run) => keepAcrossRestart(run, (value) => `${value.padEnd(length - 3, '-')}end`),
      advice: adviseToDeclare(`is not meant to hold ${length} bytes`, 'maxValueBytes', shorter),
    },
    ...(limits.noNulInValues ? [] : [valueWithNul]),
  ];
}
