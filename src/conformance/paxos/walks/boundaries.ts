/** Staged runs with rounds and command numbers that a random walk is too short to reach. */
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import type { BuiltInRoleName } from '../../programs/protocol.ts';
import { toMaxRound } from '../../programs/protocol.ts';
import { toAwkward } from './awkward.ts';
import { WRITERS } from './cluster.ts';
import { pendingCommandOf, type StagedRun } from './moves.ts';
import type { PortRun } from './run.ts';
import { findHighestBallot, listSent, type Step } from './step.ts';

/** The first numbers that do not fit into 8 and 16 bits, with and without a sign. */
const LARGE_NUMBERS = [2 ** 7, 2 ** 8, 2 ** 15, 2 ** 16];
/** A client may number its commands by a clock, so a replica also gets the first numbers that do not fit into 32 bits. */
const LARGE_COMMAND_NUMBERS = [...LARGE_NUMBERS, 2 ** 31, 2 ** 32];
/** A proposer that gets no nacks, or ignores them, must start every ballot, so it is taken only to this round. */
const MAX_COUNTED_ROUND = 2 ** 8;
/** A parser may drop an empty field or a final space. */
const AMBIGUOUS_OPERATIONS = ['', ':', 'x '];

/** Returns whether `skipToRound` could have made up a message after these steps, in place of a rival's many ballots. */
export function isStagedNack(message: AnyMessage, steps: readonly Step[]): boolean {
  if (message.type !== 'nack' || !LARGE_NUMBERS.includes(message.promised.round + 1)) return false;
  return (
    !listSent(steps).includes(message) &&
    selectByType(listSent(steps), 'prepare').some(
      ({ ballot }) => compareBallots(ballot, message.ballot) === 0,
    )
  );
}

function startBallot(run: PortRun, proposer: string, value: string): Ballot | null {
  run.trigger(proposer, run.settings.cluster.isLog ? { type: 'time-out' } : { type: 'start', value });
  return findHighestBallot(run.steps.slice(-1));
}

function skipToRound(run: PortRun, proposer: string, round: number): void {
  const { acceptors, proposers } = run.settings.cluster;
  // After a wrap, the current ballot is not the highest.
  const findCurrentBallot = (): Ballot | null =>
    selectByType(listSent(run.steps), 'prepare').at(-1)?.ballot ?? null;
  let ballot = findCurrentBallot();
  if (!ballot || ballot.round >= round) return;
  const rival = proposers.find((id) => id !== proposer);
  if (rival) {
    const nack = {
      type: 'nack' as const,
      to: [proposer],
      ballot,
      promised: { round: round - 1, proposer: rival },
    };
    for (const from of acceptors) run.deliver({ ...nack, from }, proposer);
  }
  // A nack may already have made the proposer start its next ballot.
  ballot = findCurrentBallot();
  let startsLeft = round > MAX_COUNTED_ROUND ? 1 : round;
  while (startsLeft-- > 0 && ballot && ballot.round < round) ballot = startBallot(run, proposer, 'v2');
}

/** Restarts a proposer in large rounds. If its round wraps, the proposer uses an earlier ballot for a second value. */
function restartInLargeRounds(run: PortRun, [proposer = '']: readonly string[]): void {
  const request = (client: string) => {
    if (run.settings.cluster.isLog)
      run.trigger(proposer, { type: 'request', value: pendingCommandOf(run, client) });
  };
  run.isLost = ({ type }) => type === 'accept';
  startBallot(run, proposer, 'v1');
  run.network.flush();
  request(WRITERS[0]!);
  const rounds = LARGE_NUMBERS.filter((round) => round <= toMaxRound(run.settings.maxInteger));
  for (const [index, round] of rounds.entries()) {
    // This crash ends the leadership, because a leader may ignore its timer while it leads.
    run.actors.get(proposer)?.crash();
    startBallot(run, proposer, 'v2');
    skipToRound(run, proposer, round);
    run.actors.get(proposer)?.crash();
    startBallot(run, proposer, `v${round}`);
    // The old promises come first, because a nack would end a ballot that is used again.
    for (const promise of selectByType(listSent(run.steps), 'promise')) run.deliver(promise, proposer);
    request(WRITERS[index + 1]!);
    run.network.flush();
    request(WRITERS[index + 1]!);
  }
}

/** Decides commands with large numbers and awkward operations, and retries them before and after a restart. */
function retryUnusualCommands(run: PortRun, [leader = '']: readonly string[]): void {
  const { cluster, awkwardText, maxInteger } = run.settings;
  const client = WRITERS[0]!;
  const decide = (value: string) => {
    run.trigger(leader, { type: 'request', value });
    run.network.flush();
  };
  const retryAcrossRestart = (value: string) => {
    decide(value);
    decide(value);
    for (const id of [...cluster.acceptors, ...cluster.learners]) run.actors.get(id)?.crash();
    decide(value);
  };
  const nextCommand = (operation: string) => `${client}:${run.ledger.lastNumberOf(client) + 1}:${operation}`;

  run.trigger(leader, { type: 'time-out' });
  run.network.flush();
  // As text, this number is greater than all later ones.
  const first = `${client}:9:x`;
  decide(first);
  // The client goes on counting, so all numbers of the same length in bits must fit.
  const fitting = LARGE_COMMAND_NUMBERS.filter((number) => 2 * number - 1 <= maxInteger);
  // The run keeps its length, or a failure in a late slot would be blamed on the large numbers.
  const numbers = LARGE_COMMAND_NUMBERS.map((_, index) => fitting[index] ?? fitting.at(-1)! + index);
  for (const number of numbers) retryAcrossRestart(`${client}:${number}:y`);
  decide(pendingCommandOf(run, WRITERS[1]!));
  decide(first);
  if (awkwardText === undefined || run.ledger.lastNumberOf(client) === 0) return;

  retryAcrossRestart(toAwkward(nextCommand('z'), awkwardText));
  for (const operation of AMBIGUOUS_OPERATIONS) retryAcrossRestart(nextCommand(operation));
  // The next ballot then asks the acceptors for all their votes.
  run.actors.get(leader)?.crash();
}

/** The other roles meet large rounds in the check of labels, and do not read commands. */
export const BOUNDARY_RUNS: Readonly<Partial<Record<BuiltInRoleName, StagedRun>>> = {
  proposer: { play: restartInLargeRounds, window: 1 },
  leader: { play: restartInLargeRounds, window: 2 },
  replica: { play: retryUnusualCommands, window: 20 },
};
