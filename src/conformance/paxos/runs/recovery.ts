/** The end of a large run: the faults end for one proposer, a bare quorum and the learners, which must make progress. */
import { type Ballot, compareBallots } from '../../../../spec/ballot.ts';
import { isDecided } from '../../../../spec/log/state-machine.ts';
import { meetsEvery } from '../../../../spec/quorum.ts';
import type { Choices } from '../../../../spec/verification/random/choices.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { uniqueBy } from '../../../collections.ts';
import { PROGRESS_PROPERTY } from '../setup/progress-goal.ts';
import { chooseBareQuorum, READERS, WRITERS } from './cluster.ts';
import { firstSlotOf } from './ledger.ts';
import { BEGIN_READ, pendingCommandOf } from './moves.ts';
import { type PortRun, Violation } from './run.ts';
import { explainStall } from './stall.ts';
import { listReceived, listSent, type Step, slotOf } from './step.ts';

export const RECOVERY_STATEMENT =
  'Once the faults end for one proposer and a bare quorum of acceptors, a value is chosen and learned.';

/** A proposer may ask only one quorum at first, and try others in later ballots. */
const MAX_FAILED_BALLOTS = 8;
/** A proposer without nacks overtakes the others one round at a time. If this is too few, the run shows nothing. */
const MAX_BALLOTS = 200;

function findHighestBallot(steps: readonly Step[]): Ballot | null {
  const ballots = selectByType(listSent(steps), 'prepare').map(({ ballot }) => ballot);
  return ballots.sort(compareBallots).at(-1) ?? null;
}

/** @throws Violation if the actors stall */
export function recover(run: PortRun, choose: Choices): void {
  const { cluster } = run.settings;
  const proposer = choose.pick(cluster.proposers);
  const connected = [proposer, ...chooseBareQuorum(choose, cluster), ...cluster.learners];
  run.isLost = () => true;
  run.network.flush();
  run.isLost = () => false;
  run.network.partition([...connected, ...READERS]);
  run.recovery = { after: run.steps.length, connected };

  const rival = findHighestBallot(run.steps);
  let own: Ballot | null = null;
  const failures: Violation[] = [];
  let shownSteps = 0;
  for (let count = 0; count < MAX_BALLOTS && failures.length < MAX_FAILED_BALLOTS; count++) {
    const before = run.steps.length;
    run.trigger(proposer, cluster.isLog ? { type: 'time-out' } : { type: 'start', value: 'v1' });
    run.network.flush();
    const ballot = findHighestBallot(run.steps.slice(before));
    const isHigher = compareBallots(ballot, own) > 0;
    if (isHigher) own = ballot;
    if (isHigher && compareBallots(ballot, rival) <= 0) continue;

    const missed = cluster.isLog ? serveCommand(run, proposer) : findUninformedLearner(run);
    if (missed === undefined) return;
    if (cluster.isLog && !ballot && mayBelieveItLeads(run, proposer) && own === null) {
      // Such a leader is allowed to ignore a time-out, and may never hear that it is deposed.
      if (!run.canCrash(proposer)) return;
      run.trigger(proposer, { type: 'crash' });
      continue;
    }
    const facts = `${missed}, although no message is lost any more; ${MAX_FAILED_BALLOTS - 1} further attempts fail too`;
    const cause = explainStall(run.steps, run.ledger, (id) => run.settings.programs.has(id));
    failures.push(new Violation({ property: PROGRESS_PROPERTY, facts, cause }));
    shownSteps ||= run.steps.length;
  }
  if (failures.length < MAX_FAILED_BALLOTS) return;
  run.steps.length = shownSteps;
  throw failures[0];
}

function mayBelieveItLeads({ steps, ledger }: PortRun, leader: string): boolean {
  const own = steps.filter(({ actor }) => actor === leader);
  const ballot = findHighestBallot(own);
  const sinceRestart = listReceived(own.slice(own.findLastIndex(({ event }) => event.type === 'crash') + 1));
  const promisers = selectByType(sinceRestart, 'promise')
    .filter((promise) => compareBallots(promise.ballot, ballot) === 0)
    .map(({ from }) => from);
  return meetsEvery(ledger.quorums.phase2, promisers);
}

/** A lost announcement is not sent again, so only the learners that count votes must learn the value. */
function findUninformedLearner({ steps, ledger, settings }: PortRun): string | undefined {
  if (ledger.chosen.size === 0) return 'no value is chosen';
  const hasLearned = ({ actor, send, state }: Step) =>
    settings.programs.has(actor) ? send.length > 0 : Object(state).learned !== null;
  const learner = settings.cluster.voteRecipients.find(
    (id) => !steps.some((step) => step.actor === id && hasLearned(step)),
  );
  return learner && `${learner} does not learn the chosen value`;
}

/** Lets a new leader serve a command and a read, and says what does not happen. */
function serveCommand(run: PortRun, leader: string): string | undefined {
  const { ledger, network } = run;
  const { learners } = run.settings.cluster;
  repeatDecisions(run, leader);
  const client = WRITERS[0] as string;
  const value = pendingCommandOf(run, client);
  const isPending = () => pendingCommandOf(run, client) === value;
  // A leader may fill the gaps of the log with commands.
  for (
    let left = ledger.talliesBySlot.size + 1, chosen = -1;
    left > 0 && isPending() && ledger.chosenUpTo > chosen;
    left--
  ) {
    chosen = ledger.chosenUpTo;
    run.trigger(leader, { type: 'request', value });
    network.flush();
  }
  if (isPending()) return `no value is chosen in slot ${ledger.chosenUpTo + 1}`;

  const appliedBy = (id: string) => run.logs.get(id)?.applied ?? 0;
  for (const id of learners) {
    for (let applied = -1; appliedBy(id) > applied && appliedBy(id) < ledger.chosenUpTo; ) {
      applied = appliedBy(id);
      run.trigger(id, { type: 'catch-up' });
      network.flush();
    }
    if (appliedBy(id) < ledger.chosenUpTo) return `${id} does not apply slot ${appliedBy(id) + 1}`;
  }
  if (!run.supports('reads')) return undefined;
  const before = run.steps.length;
  run.trigger(READERS[0] as string, BEGIN_READ);
  network.flush();
  return selectByType(listSent(run.steps.slice(before)), 'reply').length > 0
    ? undefined
    : 'a read gets no reply';
}

/**
 * Plain Multi-Paxos has no rule that repeats a lost announcement, so the old messages of each announced slot arrive
 * late instead. If the replicas can catch up, only the first of them gets this help.
 */
function repeatDecisions(run: PortRun, leader: string): void {
  const { learners } = run.settings.cluster;
  const sent = listSent(run.steps);
  const decisions = selectByType(sent, 'decision').sort((a, b) => slotOf(a) - slotOf(b));
  const announced = new Set(decisions.map(slotOf));
  const evidence = [...decisions, ...selectByType(sent, 'accepted')]
    .filter((message) => announced.has(slotOf(message)))
    .sort((a, b) => slotOf(a) - slotOf(b));
  for (const id of run.supports('catch-up') ? learners.slice(0, 1) : learners)
    for (const message of evidence.filter(({ to }) => to.includes(id))) {
      const log = run.logs.get(id);
      if (!log || !isDecided(log, slotOf(message))) run.deliver(message, id);
    }
  run.network.flush();

  const prepare = selectByType(sent, 'prepare').findLast(({ from }) => from === leader);
  const unknown = decisions.filter(
    (decision) => decision.to.includes(leader) && slotOf(decision) >= (prepare ? firstSlotOf(prepare) : 1),
  );
  for (const decision of uniqueBy(unknown, slotOf)) {
    run.deliver(decision, leader);
    run.network.flush();
  }
}
