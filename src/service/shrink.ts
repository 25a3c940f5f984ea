/** Shortens a failing run. The work is counted in steps, so the result is the same on any machine. */
import { Chance } from '../simulation/chance.ts';
import { shrinkList } from '../simulation/shrink.ts';
import { STREAMS } from './cluster.ts';
import type { Subject } from './options.ts';
import type { Plan } from './plan.ts';
import { type Failure, run, type Scenario } from './run.ts';
import type { Step } from './steps.ts';

/** A longer run is worth a search for another run that fails sooner. */
const SHORT_RUN_STEPS = 35;
const STEPS_TO_FIND_SHORT_RUNS = 600_000;
const STEPS_TO_REMOVE_STEPS = 700_000;
/** The number of short runs from which steps are removed. Each may get stuck at another length. */
const STARTING_POINTS = 3;
/** A stall is first tested with this many failover times. Only a candidate that stalls so long gets the whole time. */
const SHORT_PATIENCE = 10;

/** The steps of a group depend on each other, or are needless together. */
const GROUPINGS: readonly ((step: Step) => unknown)[] = [
  ({ server }) => server,
  ({ event }) => (event.type === 'request' ? event.operation : undefined),
  ({ id }) => id,
];

const lengthOf = ({ length, scenario }: Failure): number => length + scenario.script.length;

export async function shrinkFailure(subject: Subject, plan: Plan, failure: Failure): Promise<Failure> {
  const shrinker = new Shrinker(subject, failure);
  let best = await shrinker.removeSteps(failure);
  const shortRuns = best.length > SHORT_RUN_STEPS ? await shrinker.findShortRuns(plan) : [];
  for (const start of shortRuns.slice(0, STARTING_POINTS)) {
    const shrunk = await shrinker.removeSteps(start);
    if (lengthOf(shrunk) < lengthOf(best)) best = shrunk;
  }
  return best;
}

class Shrinker {
  private readonly subject: Subject;
  private readonly original: Failure;
  private stepsTaken = 0;

  constructor(subject: Subject, original: Failure) {
    this.subject = subject;
    this.original = original;
  }

  /** Tries the same kinds of fault in shorter runs and smaller clusters. Returns the failures, shortest first. */
  async findShortRuns(original: Plan): Promise<Failure[]> {
    const { calm, script } = this.original.scenario;
    const chance = new Chance(original.seed, STREAMS.shrinking);
    const sizes = this.subject.servers.filter((size) => size <= original.members);
    const found: Failure[] = [];
    this.stepsTaken = 0;
    for (let seed = original.seed + 1; this.stepsTaken < STEPS_TO_FIND_SHORT_RUNS; seed++) {
      const plan = { ...original, seed, members: chance.oneOf(sizes) };
      const maxSteps = script.length * chance.spanning(0.05, 1);
      const failure = await this.attempt({ setup: plan, plan, maxSteps, calm });
      if (failure) found.push(failure);
    }
    return found.sort((a, b) => lengthOf(a) - lengthOf(b));
  }

  async removeSteps(start: Failure): Promise<Failure> {
    this.stepsTaken = 0;
    const hasBudget = () => this.stepsTaken < STEPS_TO_REMOVE_STEPS;
    let best = start;
    for (let before = Infinity; lengthOf(best) < before && hasBudget();) {
      before = lengthOf(best);
      for (const isLoose of [false, true]) {
        for (const groupOf of GROUPINGS) {
          const listGroups = () =>
            [...new Set(best.scenario.script.map(groupOf))].filter((group) => group !== undefined);
          const keepOnly = async (groups: readonly unknown[]) => {
            const kept = new Set([...groups, undefined]);
            const script = best.scenario.script.filter((step) => kept.has(groupOf(step)));
            const failure = await this.attempt({ ...best.scenario, script, isLoose });
            if (!failure) return undefined;
            best = failure;
            return listGroups();
          };
          await shrinkList(listGroups(), keepOnly, hasBudget);
        }
      }
    }
    return best;
  }

  /** Returns the failure of a scenario, if it violates the same property as the original. */
  private async attempt(scenario: Scenario): Promise<Failure | undefined> {
    const attemptOnce = async (given: Scenario) => {
      const { cluster, failure } = await run(this.subject, given);
      this.stepsTaken += cluster.steps.length + 20;
      return failure?.property === this.original.property ? failure : undefined;
    };
    if (scenario.calm && !(await attemptOnce({ ...scenario, patience: SHORT_PATIENCE }))) return undefined;
    return await attemptOnce(scenario);
  }
}
