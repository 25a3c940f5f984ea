/** What the programs have met in the random walks, so that the verdict claims no more than that. */
import { membersFrom } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { selectByType } from '../../../../spec/verification/random/run.ts';
import { type LargeRuns, PROGRESS_FEATURE } from '../../programs/plan/scope.ts';
import type { STATEMENTS } from './breach.ts';
import { PROGRESS_PROPERTY } from './exchange.ts';
import { FEATURE_BY_INPUT } from './features.ts';
import type { PortRun } from './run.ts';
import { listReceived, listSent, type Step } from './step.ts';

const NO_RUNS: LargeRuns = { runs: 0, acceptors: [], rounds: 0, slots: 0, features: [] };

export class Coverage {
  reached = NO_RUNS;
  onServers = NO_RUNS;
  /** The walks in which a change has come into force, and its acceptors have chosen a value. */
  withChanges = NO_RUNS;
  /** The number of walks that have had spare acceptors. */
  walksWithSpares = 0;
  /** The names of the properties that have had something to judge. */
  readonly exercised = new Set<string>();
  hasUnsafeAsk = false;

  add(run: PortRun): void {
    const { ledger } = run;
    if (ledger.membership.changesAfter) {
      this.walksWithSpares += 1;
      if (ledger.membersAt(ledger.chosenUpTo).since > 0) this.withChanges = withRun(this.withChanges, run);
    } else if (run.settings.cluster.hasServers) this.onServers = withRun(this.onServers, run);
    else this.reached = withRun(this.reached, run);
    for (const name of listExercised(run)) this.exercised.add(name);
    this.hasUnsafeAsk ||= hasUnsafeAsk(run);
  }
}

const testsProgress = (run: PortRun) => run.recovery !== undefined && run.isSelected(PROGRESS_PROPERTY);

function withRun(reached: LargeRuns, run: PortRun): LargeRuns {
  const { steps, ledger, settings } = run;
  const { cluster, programs } = settings;
  const own = steps.filter(({ actor, event }) => programs.has(actor) && !run.lacksTimer(actor, event));
  const types = new Set(
    [...own.map(({ event }) => event), ...listReceived(own), ...listSent(own)].map(({ type }) => type),
  );
  const features = [...types].flatMap((type) =>
    type === 'crash' ? 'crashes' : (FEATURE_BY_INPUT[type] ?? []),
  );
  const sets = membersFrom(ledger.membership, ledger.changes, 1, ledger.chosenUpTo);
  return {
    runs: reached.runs + 1,
    acceptors: [...new Set([...reached.acceptors, ...sets.map(({ acceptors }) => acceptors.length)])].sort(),
    rounds: selectByType(listSent(steps), 'accept').reduce(
      (most, { ballot }) => Math.max(most, ballot.round),
      reached.rounds,
    ),
    slots: Math.max(reached.slots, cluster.isLog ? ledger.chosenUpTo : 0),
    features: [
      ...new Set([...reached.features, ...features, ...(testsProgress(run) ? [PROGRESS_FEATURE] : [])]),
    ].sort(),
  };
}

/** Returns whether a replica's `ask` would have made its leader skip a slot that the replica lacks. */
function hasUnsafeAsk({ steps, settings: { cluster } }: PortRun): boolean {
  return steps.some(({ send, log }) =>
    selectByType(send, 'ask').some(
      ({ after, to }) => after > (log?.applied ?? 0) && to.some((id) => cluster.proposers.includes(id)),
    ),
  );
}

/** Returns the properties that have had something to judge in a run. The duty of one role needs a program in that role. */
function listExercised(run: PortRun): string[] {
  const {
    steps,
    ledger,
    settings: { programs },
  } = run;
  const listTypes = (some: readonly Step[]) => new Set(listSent(some).map(({ type }) => type));
  const sent = listTypes(steps);
  const own = steps.filter(({ actor }) => programs.has(actor));
  const sentByPrograms = listTypes(own);
  const hasApplied = steps.some(({ log }) => log?.applied);
  const isExercised: Record<keyof typeof STATEMENTS | typeof PROGRESS_PROPERTY, boolean> = {
    [PROGRESS_PROPERTY]: testsProgress(run),
    validity: ledger.chosen.size > 0,
    agreement: ledger.chosen.size > 0,
    'learned-is-chosen': sent.has('decision') || hasApplied,
    'in-order': own.some(({ log }) => log?.applied),
    linearizable: (['reply', 'read-index', 'confirmed'] as const).some((type) => sentByPrograms.has(type)),
    'keeps-promises': sentByPrograms.has('promise'),
    'votes-as-asked': sentByPrograms.has('accepted'),
    'reports-votes': sentByPrograms.has('promise') && sentByPrograms.has('accepted'),
    'proposes-safely': sentByPrograms.has('accept'),
    'confirms-reads': sentByPrograms.has('read-index'),
    'has-features': [...programs.values()].some(({ hello }) => hello.features?.length),
  };
  return Object.entries(isExercised).flatMap(([name, isSo]) => (isSo ? name : []));
}
