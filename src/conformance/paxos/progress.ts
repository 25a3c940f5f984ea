/**
 * Checks that programs make progress, because a program that never sends anything violates no safety
 * property.
 *
 * The check is not a search. It executes a few fixed runs, in which proposers run their ballots one after the
 * other. Each run follows a plan of setup/progress-plans.ts. Once messages are no longer lost, our own roles
 * always choose and learn a value, whatever earlier ballots have left behind. The programs have to do the
 * same.
 */
import {
  type Counterexample,
  canonical,
  type DraftReport,
  describeStep,
  initialStateUnvalidated,
} from '../../../model-check/internal.ts';
import {
  type AnyEvent,
  type AnyMessage,
  type ExternalState,
  eventToInput,
  type Finding,
  type OpaqueStep,
  type OpaqueSystem,
} from '../programs/local-state.ts';
import { type ExternalRole, indexRolesByActor } from '../programs/role.ts';
import { WELL_BEHAVED_PROPERTY, withPrograms } from '../programs/system.ts';
import { type GlobalState, PROGRESS_PROPERTY } from './setup/progress-goal.ts';
import type { IsLost, ProgressPlan } from './setup/progress-plans.ts';
import type { Setup } from './setup/setup.ts';

const PROGRESS_STATEMENT =
  'If proposers run their ballots one after the other and no message is lost, a value is chosen, and every learner learns it.';

/**
 * How many loss-free ballots a proposer gets. It may need several to overtake the ballots of other proposers.
 */
const MAX_BALLOT_ATTEMPTS = 3;
/**
 * How many messages are delivered after one event. Without a limit, programs could exchange messages forever.
 */
const MAX_MESSAGES_PER_EVENT = 1000;

/**
 * Runs the progress check, and adds its result to the report of a search. A run in which the programs make no
 * progress or fail to respond becomes the counterexample, unless the search found a violated requirement.
 */
export function checkProgress(
  report: DraftReport,
  setup: Setup,
  roles: readonly ExternalRole[],
): DraftReport {
  for (const role of roles) role.prepareForSingleRuns();
  const failure = findFailingRun(setup, roles);

  const verdict = report.stopped === null ? ('holds' as const) : ('incomplete' as const);
  const progressProperty = {
    name: PROGRESS_PROPERTY,
    kind: 'requirement' as const,
    statement: PROGRESS_STATEMENT,
    verdict,
  };
  // The first property is `well-behaved`, which says that no program has a finding. The progress property is
  // listed directly after it.
  const [firstProperty, ...laterProperties] = report.properties;
  return {
    ...report,
    properties: [...(firstProperty ? [firstProperty] : []), progressProperty, ...laterProperties].map(
      (property) =>
        property.name === failure?.property && property.verdict !== 'violated'
          ? { ...property, verdict: 'violated', length: failure.length }
          : property,
    ),
    ...(failure && !hasRequirementCounterexample(report) ? { counterexample: failure } : {}),
  };
}

function hasRequirementCounterexample({ counterexample, properties }: DraftReport): boolean {
  return properties.some(({ name, kind }) => kind === 'requirement' && name === counterexample?.property);
}

/** Executes the plans, and returns the first run that misses the goal or ends in a finding. */
function findFailingRun(setup: Setup, roles: readonly ExternalRole[]): Counterexample | undefined {
  // These runs may need more ballots than the configuration allows, so its bounds are lifted.
  const system = withPrograms({ ...setup, isWithinBounds: () => true }, roles);
  for (const plan of setup.goal.plans) {
    const run = new ScriptedRun(system, roles);
    const missedGoal = executePlan(setup, run, plan);
    // In some plans the leader might believe that it still leads. An external leader is then allowed to
    // ignore a time-out instead of starting another ballot.
    const isExcused = plan.mayAlreadyLead && roles.some(({ name }) => name === 'leader');
    const problem = isExcused ? undefined : missedGoal;
    const { finding } = run;
    if (problem === undefined && finding === undefined) continue;

    // Each step of these runs consists of one local step. Steps are numbered from 1.
    const steps = run.steps.map((step, index) => describeStep(system, { steps: [step] }, index + 1));
    const { name, statement } = finding
      ? system.properties.find((property) => property.name === WELL_BEHAVED_PROPERTY)!
      : { name: PROGRESS_PROPERTY, statement: PROGRESS_STATEMENT };
    // `facts` is the text that describes the violation.
    return { property: name, statement, length: steps.length, steps, facts: finding?.text ?? problem ?? '' };
  }
  return undefined;
}

/**
 * Executes a plan, and describes how the run misses the goal. Returns undefined on success or an aborted run.
 */
function executePlan({ goal }: Setup, run: ScriptedRun, plan: ProgressPlan): string | undefined {
  const { proposer } = plan;
  try {
    for (const lossy of plan.lossyBallots)
      run.runBallot(lossy.proposer, goal.ballotEvents(lossy.proposer), lossy.isLost);
    if (plan.hasCrash) run.crashAll();

    // `describeUnchosen` says what the ballots since this state have failed to choose, or returns undefined.
    // The proposer runs one ballot, and more while something is missing.
    const stateAfterLosses = run.globalState;
    for (
      let attempt = 0;
      attempt < MAX_BALLOT_ATTEMPTS &&
      (attempt === 0 || goal.describeUnchosen(run.globalState, stateAfterLosses));
      attempt++
    )
      run.runBallot(proposer, goal.ballotEvents(proposer), /* isLost */ () => false);

    const unchosen = goal.describeUnchosen(run.globalState, stateAfterLosses);
    if (unchosen !== undefined)
      return `${proposer} has run ${MAX_BALLOT_ATTEMPTS} ballots without any message loss, but ${unchosen}`;
    const [uninformedLearner] = goal.listUninformedLearners(run.globalState);
    return (
      uninformedLearner &&
      `a value is chosen and no message was lost, and yet ${uninformedLearner} has not learned it`
    );
  } catch (error) {
    if (error instanceof RunAborted) return undefined;
    throw error;
  }
}

/** Thrown when a program fails to respond or can no longer be called, or when the messages never cease. */
class RunAborted extends Error {}

/** A single run of the whole system, which is driven step by step and recorded for a counterexample. */
class ScriptedRun {
  /** The state after the last step. */
  globalState: GlobalState;
  readonly steps: OpaqueStep[] = [];
  /** The finding that aborted the run, if there is one. */
  finding: Finding | undefined;
  private readonly system: OpaqueSystem;
  private readonly roleByActor: ReadonlyMap<string, ExternalRole>;

  constructor(system: OpaqueSystem, roles: readonly ExternalRole[]) {
    this.system = system;
    this.roleByActor = indexRolesByActor(roles);
    this.globalState = initialStateUnvalidated(system);
  }

  /**
   * Gives a proposer the events of one ballot. After each event, all messages that are not lost are
   * delivered.
   */
  runBallot(proposer: string, events: readonly AnyEvent[], isLost: IsLost): void {
    for (const event of events) this.deliverAll([...this.takeStep(proposer, event)], isLost);
  }

  /** Crashes and restarts every actor that supports a restart. */
  crashAll(): void {
    for (const { name, restart } of this.system.actors)
      if (restart) this.takeStep(name, { type: 'crash', actors: [name] });
  }

  /** Delivers the queued messages and all messages that they cause, in the order in which they are sent. */
  private deliverAll(queue: AnyMessage[], isLost: IsLost): void {
    for (let index = 0; index < queue.length; index++) {
      if (index === MAX_MESSAGES_PER_EVENT) throw new RunAborted();
      const message = queue[index] as AnyMessage;
      for (const recipient of message.to.filter((id) => !isLost(message, id)))
        queue.push(...this.takeStep(recipient, { type: 'receive', message } as AnyEvent));
    }
  }

  /** Applies an event to an actor, records the step, and returns the messages that the actor sends. */
  private takeStep(name: string, event: OpaqueStep['event']): readonly AnyMessage[] {
    const actor = this.system.actors.find((candidate) => candidate.name === name)!;
    const before = this.globalState.actors[name]!;
    const { rule, state, send } =
      event.type === 'crash'
        ? { rule: 'crash', state: actor.restart?.(before.state), send: [] }
        : actor.transition(before.state, event);
    // A failed call looks like a step that changes nothing, so look up the program's real result.
    const result = this.roleByActor
      .get(name)
      ?.getResult(name, before.state as ExternalState, eventToInput(event));

    const alreadySent = new Set(before.sent.map(canonical));
    const after = {
      state,
      sent: [...before.sent, ...send.filter((message) => !alreadySent.has(canonical(message)))],
    };
    this.globalState = { ...this.globalState, actors: { ...this.globalState.actors, [name]: after } };
    this.steps.push({ actor: name, role: actor.role, event, rule, before, after });

    if (result?.kind === 'finding') this.finding = result.finding;
    if (result && result.kind !== 'valid') throw new RunAborted();
    return send;
  }
}
