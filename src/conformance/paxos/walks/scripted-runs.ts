/** Short runs that follow the random walks, so that even a quick check catches these common mistakes. */
import { Choices } from '../../../../spec/verification/random/choices.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { toAwkward } from './awkward.ts';
import { chooseCluster, WRITERS } from './cluster.ts';
import { pendingCommandOf } from './moves.ts';
import { type Played, type RunOptions, settle } from './numbered-run.ts';
import type { Players } from './players.ts';
import { PortRun, Violation } from './run.ts';
import { listSent } from './step.ts';

export interface Script {
  readonly acceptors: number;
  play(run: PortRun): void;
  /** Names an input that a program may refuse, by failing before the first restart. */
  readonly refusable?: string;
}

/** Lets a proposer start a ballot and propose the value of a client, and returns the accept requests. */
function campaign(run: PortRun, proposer: string, client: number, text?: string) {
  const { isLog } = run.settings.cluster;
  const plain = isLog ? pendingCommandOf(run, WRITERS[client - 1]!) : `v${client}`;
  const value = text === undefined ? plain : toAwkward(plain, text);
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

/** Chooses a value with the text, restarts every actor, and chooses that value again in another ballot. */
function keepAcrossRestart(run: PortRun, text: string): void {
  const { proposers, selves } = run.settings.cluster;
  const [first = '', second = first] = proposers;
  campaign(run, first, 1, text);
  for (const { id } of selves) run.actors.get(id)?.crash();
  campaign(run, second, 2);
}

/** A column of 255 characters, or a string of C, would cut these texts. A program that refuses them does no harm. */
const CUTTABLE_TEXTS = {
  'values of over 255 characters': `${'-'.repeat(300)}end`,
  'values with the character U+0000': '\0end',
};

export function listScripts({ triesAwkwardValues }: RunOptions): Script[] {
  const texts = triesAwkwardValues ? Object.entries(CUTTABLE_TEXTS) : [];
  return [
    ...[false, true].map((restarts) => ({
      acceptors: 3,
      play: (run: PortRun) => acceptOutOfOrder(run, restarts),
    })),
    ...texts.map(([refusable, text]) => ({
      acceptors: 1,
      play: (run: PortRun) => keepAcrossRestart(run, text),
      refusable,
    })),
  ];
}

export function playScript(players: Players, options: RunOptions, { acceptors, play }: Script): Played {
  const cluster = chooseCluster(new Choices([]), { ...options, fixed: { acceptors, ...options.fixed } });
  const settings = {
    ...settle(cluster, options.assignPrograms(cluster), /* labelSet */ undefined),
    properties: options.properties,
    hasCrashes: options.fixed.crashes !== 0,
    hasNacks: false,
  };
  const run = new PortRun(settings, players);
  try {
    play(run);
    return { run };
  } catch (error) {
    if (error instanceof Violation) return { run, violation: error };
    throw error;
  }
}

/** Returns whether a program has failed on an input before it could have read that input from its disk. */
export const isRefusal = ({ run, violation }: Played): boolean =>
  violation?.finding !== undefined && !run.steps.some(({ event }) => event.type === 'crash');
