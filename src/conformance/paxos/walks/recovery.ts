/**
 * The end of a random walk: the faults end for one proposer, a bare quorum and the learners, which must make progress.
 * All messages in transit are lost first, and none is delivered twice, so only the timers can repair the losses.
 */
import { isSameJson } from '../../../../model-check/internal.ts';
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { meetsEvery } from '../../../../spec/quorum.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { READERS } from './cluster.ts';
import { exchange, PROGRESS_PROPERTY } from './exchange.ts';
import { FairRounds, type Stall } from './fair-rounds.ts';
import { MAX_IDLE_TICKS } from './features.ts';
import { type PortRun, Violation } from './run.ts';
import { explainStall, findAwaitedSlot } from './stall.ts';
import {
  findHighestBallot,
  listReceived,
  listSenders,
  listSent,
  listSinceRestart,
  selectPromises,
  slotOf,
} from './step.ts';

export const RECOVERY_STATEMENT =
  'Once the faults end for one proposer and just enough acceptors for a quorum, a value is chosen and learned.';

/** A proposer may ask only one quorum at first, and try others in later ballots. */
const MAX_FAILED_BALLOTS = 8;
/** A proposer without nacks overtakes the others one round at a time. If this is too few, the run shows nothing. */
const MAX_BALLOTS = 200;

/**
 * @param connected the actors for which the faults end. The first is a proposer.
 * @throws Violation if the actors stall
 */
export async function recover(run: PortRun, connected: readonly string[]): Promise<void> {
  const { cluster } = run.settings;
  const proposer = connected[0]!;
  run.pausedLink = undefined;
  run.isLost = () => true;
  run.network.flush();
  run.isLost = () => false;
  run.network.partition([...connected, ...READERS]);
  run.recovery = { after: run.steps.length, connected };

  const rival = findHighestBallot(run.steps);
  if (await testHealthyLeader(run, connected)) return;

  // A replica's timer fires more often than its leader's, so a leader with the rule `skip` usually hears an ask first.
  const asker = cluster.selves.find((self) => self.role === 'replica' && self.peers.includes(proposer));
  if (asker && run.settings.programs.has(proposer)) await exchange(run, asker.id, { type: 'catch-up' });

  let own: Ballot | null = null;
  const failures: Violation[] = [];
  let shownSteps = 0;
  for (let count = 0; count < MAX_BALLOTS && failures.length < MAX_FAILED_BALLOTS; count++) {
    const before = run.steps.length;
    await exchange(run, proposer, cluster.isLog ? { type: 'time-out' } : { type: 'start', value: 'v1' });
    const ballot = findHighestBallot(run.steps.slice(before));
    const isHigher = compareBallots(ballot, own) > 0;
    // The timeouts at which the proposer has waited or resent below its rival's ballot were no attempts.
    if (isHigher && compareBallots(own, rival) <= 0) failures.length = 0;
    if (isHigher) own = ballot;
    if (isHigher && compareBallots(ballot, rival) <= 0) continue;

    // As with a timeout that backs off, each ballot gets twice the time of the one before.
    const idleRounds = MAX_IDLE_TICKS / 2 ** (MAX_FAILED_BALLOTS - 1 - failures.length);
    const stall = cluster.isLog
      ? await new FairRounds(run, connected, idleRounds).serve()
      : findUninformedLearner(run);
    if (!stall) {
      await testHealthyLeader(run, connected);
      return;
    }
    if (cluster.isLog && !ballot && mayBelieveItLeads(run, proposer) && own === null) {
      // Such a leader is allowed to ignore a time-out, and may never hear that it is deposed.
      if (!run.canCrash(proposer)) return;
      run.trigger(proposer, { type: 'crash' });
      continue;
    }
    const facts = `${stall.missed}, although no message is lost any more; ${MAX_FAILED_BALLOTS - 1} further attempts fail too`;
    const cause = explainStall(run, run.steps.slice(0, stall.length));
    failures.push(new Violation({ property: PROGRESS_PROPERTY, facts, cause }));
    if (failures.length === 1) shownSteps = stall.length;
  }
  if (failures.length < MAX_FAILED_BALLOTS) return;
  run.steps.length = shownSteps;
  throw failures[0];
}

/**
 * Lets the connected leader serve clients without a new ballot. Returns false if that leader is not healthy.
 *
 * @throws Violation if the leader stalls
 */
async function testHealthyLeader(run: PortRun, connected: readonly string[]): Promise<boolean> {
  const { steps, settings } = run;
  const leader = connected[0]!;
  if (!settings.cluster.isLog || !isHealthy(run, connected, findHighestBallot(steps))) return false;
  const start = steps.findLastIndex(({ actor, event }) => actor === leader && event.type === 'time-out');
  const before = steps.length;
  const stall = await new FairRounds(run, connected, MAX_IDLE_TICKS).serve();
  if (!stall) return true;
  steps.length = stall.length;
  const kept = steps.filter(({ actor }, index) => index >= before || (index >= start && actor === leader));
  throw new Violation({
    property: PROGRESS_PROPERTY,
    facts: `${stall.missed}, although ${leader} leads in the highest ballot, has lost nothing that it needs, and all timers fire ${MAX_IDLE_TICKS} times`,
    cause: explainStall(run, steps, kept),
  });
}

/** A *healthy* leader has lost nothing that it needs, so it must go on without a new ballot. */
function isHealthy(
  { steps, settings }: PortRun,
  connected: readonly string[],
  highest: Ballot | null,
): boolean {
  const own = steps.filter(({ actor }) => actor === connected[0]);
  const inBallot = own.slice(
    own.findLastIndex(({ event }) => event.type === 'crash' || event.type === 'time-out'),
  );
  if (!highest || compareBallots(findHighestBallot(inBallot), highest) !== 0) return false;
  // A safe leader may step down on any nack or heartbeat, even on an old one.
  if (listReceived(inBallot).some(({ type }) => type === 'nack' || type === 'heartbeat')) return false;
  const acceptors = connected.filter((id) => settings.cluster.acceptors.includes(id));
  // A safe acceptor may vote only in a ballot that it has promised.
  const promisers = listSenders(selectPromises(listSent(steps), highest));
  if (!acceptors.every((id) => promisers.includes(id))) return false;
  const undecided = new Set<number>();
  // A leader may keep to the acceptors that have elected it.
  const electors = listSenders(selectPromises(listReceived(inBallot), highest));
  let reachesAcceptors = isSameJson(electors, acceptors.toSorted());
  reachesAcceptors &&= findAwaitedSlot(settings.cluster, inBallot) === undefined;
  for (const step of inBallot) {
    for (const decision of selectByType(listReceived([step]), 'decision')) undecided.delete(slotOf(decision));
    for (const proposal of selectByType(step.send, 'accept')) {
      undecided.add(slotOf(proposal));
      reachesAcceptors = acceptors.every((id) => proposal.to.includes(id));
    }
  }
  return reachesAcceptors && undecided.size === 0;
}

function mayBelieveItLeads({ steps, ledger }: PortRun, leader: string): boolean {
  const ballot = findHighestBallot(steps.filter(({ actor }) => actor === leader));
  const promisers = listSenders(selectPromises(listReceived(listSinceRestart(steps, leader)), ballot));
  return meetsEvery(ledger.quorums.phase2, promisers);
}

function findUninformedLearner(run: PortRun): Stall | undefined {
  const { steps, ledger, settings } = run;
  const chosen = ledger.chosen.get(1);
  if (!chosen) return { missed: 'no value is chosen', length: steps.length };
  const hasLearned = (id: string) =>
    steps.some(({ actor, send, learned }) => actor === id && (send.length > 0 || learned));
  // A learner that a decision has taught shows that only by its rule `remind`. The vote is always the same, so
  // that the votes of several attempts cannot add up to a quorum.
  const vote = selectByType(listSent(steps), 'accepted').find((each) => ledger.findTally(each) === chosen)!;
  const mayHaveLearned = (id: string) =>
    settings.programs.get(id)?.learnsSilently &&
    steps.some(
      (step) => step.actor === id && !step.isIgnored && listReceived([step])[0]?.type === 'decision',
    );
  for (const id of settings.cluster.learners) {
    if (!hasLearned(id) && mayHaveLearned(id)) run.deliver({ ...vote, to: [id] }, id);
  }
  const { length } = steps;
  // Without that rule, only the change of its state shows that a learner has taken a decision.
  const isTrusted = (id: string) => mayHaveLearned(id) && !settings.programs.get(id)?.remindsAtOnce;
  const learner = settings.cluster.learners.find((id) => !hasLearned(id) && !isTrusted(id));
  return learner ? { missed: `${learner} does not learn the chosen value`, length } : undefined;
}
