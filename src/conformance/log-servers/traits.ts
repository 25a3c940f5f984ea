/** Learns how a server works from a few runs without faults, before the walks begin. */

import { memoize } from '../../support/collections.ts';
import { FAULT_TIMER } from '../servers/group.ts';
import { countDecisions, LogGroup, listServers, majorityOf, type Send, type ServerRun } from './group.ts';
import type { LogRun } from './log-run.ts';
import { listSlots } from './properties.ts';
import { stopsElectionTimer } from './timeouts.ts';

export interface Traits {
  /** The timers that have to fire within a ballot, such as one for a write that the answers wait for. */
  readonly promptTimers: readonly string[];
  /** Whether the prompt timers are the only timers, as with ticks. No other timer can then overtake them. */
  readonly hasOnlyPromptTimers: boolean;
  /** The shape of the requests of phase 2. It is unknown if it varies, as that of encoded bytes does. */
  readonly proposalShape: string | undefined;
  /** Whether a leader that lists the timer `election` has started that timer itself. */
  readonly mayLeaderTimeOut: boolean;
  readonly hasOrderedLinks: boolean;
  readonly hasReads: boolean;
  /** The slot at which the log begins. */
  readonly firstSlot: number;
}

const MAX_ROUNDS = 20;
/** A server that never decides with a bare majority goes through every set of timers, so the steps need limits. */
const MAX_STEPS = { inOneRun: 1000, inAllRuns: 10_000 };

/** Tells kinds of messages apart by their keys and words, without the numbers of ballots, slots and commands. */
export const shapeOf = ({ message }: Send): string => shapeOfMessage(message);

/** The shape is cached, because a walk groups all old messages of a server again and again. */
const shapeOfMessage = memoize(({ from, to, ...content }: Send['message']): string => {
  const keepFirstItem = (_key: string, value: unknown) => (Array.isArray(value) ? value.slice(0, 1) : value);
  return JSON.stringify({ from, ...content }, keepFirstItem).replace(/"[a-es]\d+"|\d+/g, '');
});

/** @param startRun returns a new run, which ends the use of the one before */
export async function findTraits(startRun: () => Promise<LogRun>): Promise<Traits> {
  const first = await startRun();
  const mayLeaderTimeOut = await stopsElectionTimer(first);
  const unknown = {
    promptTimers: [],
    hasOnlyPromptTimers: false,
    proposalShape: undefined,
    firstSlot: 1,
    hasOrderedLinks: first.hasOrderedLinks,
    hasReads: listServers(first).some((server) =>
      first.listOwnEvents(server).some(({ type }) => type === 'read'),
    ),
    mayLeaderTimeOut,
  };
  // The walks report a program that fails, and each further run with a hanging program would wait for it again.
  if (first.isOver) return unknown;
  const servers = listServers(first);
  let run = await proposeAlone(await startRun(), servers[0]!, []);
  const timers = [...new Set(run.moves.flatMap(({ after }) => after.timers))].filter(
    (name) => name !== FAULT_TIMER,
  );
  const others = timers.filter((name) => name !== 'election');
  const pairs = others.flatMap((name, index) => others.slice(index + 1).map((other) => [name, other]));
  const candidates = [...others.map((name) => [name]), ...(others.length > 2 ? [others] : []), ...pairs];
  let promptTimers: readonly string[] | undefined = [];
  for (let steps = 0; countDecisions(run, servers[0]!) === 0; steps += run.length) {
    promptTimers = candidates.shift();
    if (!promptTimers || run.isOver || steps > MAX_STEPS.inAllRuns) return unknown;
    run = await proposeAlone(await startRun(), servers[0]!, promptTimers);
  }
  const firstSlot = Math.min(...listSlots([run.stateOf(servers[0]!)]));
  const shape = findProposalShape(run, servers[0]!);
  const otherShape = findProposalShape(
    await proposeAlone(await startRun(), servers.at(-1)!, promptTimers),
    servers.at(-1)!,
  );
  return {
    ...unknown,
    promptTimers,
    hasOnlyPromptTimers: promptTimers.length === timers.length,
    proposalShape: shape === otherShape ? shape : undefined,
    firstSlot,
  };
}

/** Gives one server commands and timers until it decides. Its peers are a bare majority, and fire only prompt timers. */
async function proposeAlone(run: LogRun, proposer: string, promptTimers: readonly string[]): Promise<LogRun> {
  const peers = listServers(run).filter((server) => server !== proposer);
  // A peer may start with a ballot of its own, which is lost.
  for (const peer of peers) await run.take(peer, { type: 'start' });
  run.undelivered.clear();
  const isDone = () => countDecisions(run, proposer) > 0 || run.length > MAX_STEPS.inOneRun;
  const group = new LogGroup(run, [proposer, ...peers.slice(0, majorityOf(run) - 1)]);
  for (let round = 0; round < MAX_ROUNDS; round++) {
    for (const type of ['start', 'election', 'command', 'timer'] as const) {
      if (isDone()) return run;
      if (type !== 'election' || !run.stateOf(proposer).leads)
        await group.act(proposer, type, () => group.firePromptTimers(promptTimers, isDone));
    }
  }
  return run;
}

/** Returns the shape of the last request that a peer has answered before the proposer's first decision. */
function findProposalShape(run: LogRun, proposer: string): string | undefined {
  const { moves, sends }: ServerRun = run;
  const findLastReceipt = (server: string, lastMove: number) =>
    moves.slice(0, lastMove + 1).findLast(({ send }) => send?.to === server && send.message.from !== server)
      ?.send;
  const decision = run.moves.findIndex(({ actor, after }) => actor === proposer && after.decidedCount > 0);
  const vote = findLastReceipt(proposer, decision)?.sentBy;
  const proposal = vote && findLastReceipt(vote.actor, moves.indexOf(vote));
  const shape = proposal && shapeOf(proposal);
  // The first request of a ballot has the same shape if all messages have the same fields, and numbers for their types.
  const firstRequest = sends.find(({ message, to }) => message.from === proposer && to !== proposer);
  return firstRequest && shapeOf(firstRequest) === shape ? undefined : shape;
}
