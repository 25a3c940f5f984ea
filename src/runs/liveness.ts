/**
 * Confirms a replayed counterexample to liveness with the reference checker, from the definitions in
 * docs/liveness.md. It shares no code with the search for fair cycles.
 */
import {
  type Break,
  canonical,
  type Delivery,
  describeLivenessViolation,
  type Envelope,
  explainUnvalidated,
  findIneffectiveSteps,
  findUntakenSteps,
  isFault,
  isOfKindUnvalidated,
  type Liveness,
  type LocalStep,
  linksOf,
  listSends,
  type Receive,
  type ReferenceState,
  type ReferenceStep,
  type System,
  stepKey,
  stepsFromUnvalidated,
} from '../../model-check/internal.ts';

/**
 * Confirms that a run violates a liveness property: its last steps form a cycle, the run is fair, and it misses
 * the goal.
 *
 * @param states the states of the run, starting with the state before the first step
 * @param cycleLength the number of steps at the end of the run that repeat forever; 0 if the run simply ends
 * @returns a description of the violation, or undefined if the run is not a violation
 */
export function confirmLivenessViolation<S, M extends Envelope, E>(
  system: System<S, M, E>,
  claim: Liveness<S, M, E>,
  states: readonly ReferenceState<S, M>[],
  steps: readonly ReferenceStep<S, M, E>[],
  cycleLength: number,
): string | undefined {
  const cycleStart = steps.length - cycleLength;
  if (cycleStart < 0 || stateKeyOf(states[cycleStart]) !== stateKeyOf(states.at(-1))) return undefined;
  if (!missesGoal(claim, states, cycleStart)) return undefined;
  const run = new FairnessJudge(system, claim, states, steps, cycleStart);
  if (!run.isFair()) return undefined;

  const enabledLocalSteps = run.enabled
    .slice(cycleStart)
    .flat()
    .flatMap(({ localSteps, changes }) => localSteps.map((step) => ({ step, changes })));
  const localStepsOf = (part: readonly ReferenceStep<S, M, E>[]) => part.flatMap((step) => step.steps);
  const untaken = findUntakenSteps(
    localStepsOf(steps),
    localStepsOf(steps.slice(cycleStart)).length,
    enabledLocalSteps,
  );
  const missedStates = states.slice(cycleStart).filter((state) => !isOfKindUnvalidated(claim, state));
  const diagnosis = {
    explanation: missedStates.map((state) => explainUnvalidated(claim, state)).find(Boolean),
    ineffective: findIneffectiveSteps(claim, enabledLocalSteps),
  };
  return describeLivenessViolation(claim, cycleLength, untaken, diagnosis, system.describe);
}

function missesGoal<S, M, E>(
  claim: Liveness<S, M, E>,
  states: readonly ReferenceState<S, M>[],
  cycleStart: number,
): boolean {
  const { whenever, recurrence } = claim;
  const isGoal = states.map((state) => isOfKindUnvalidated(claim, state));
  if (recurrence === 'eventually-always') return isGoal.slice(cycleStart).includes(false);
  const lastGoal = isGoal.lastIndexOf(true);
  if (lastGoal >= cycleStart) return false;
  if (whenever) return states.slice(lastGoal + 1).some((state) => isOfKindUnvalidated(whenever, state));
  return recurrence === 'always-eventually' || lastGoal === -1;
}

/** Returns a string that identifies a state. It omits the observers' records, as the liveness check does. */
const stateKeyOf = <S, M>(state: ReferenceState<S, M> | undefined) =>
  canonical([state?.actors, state?.crashes, state?.links ?? {}]);

/** A step, reduced to what fairness asks about it. A *route* is the JSON text of a recipient and a message. */
interface JudgedStep<S, M, E> {
  readonly localSteps: readonly LocalStep<S, M, E>[];
  readonly changes: boolean;
  /** The fairness conditions to which the step belongs, as texts that start with their strength. */
  readonly conditions: readonly string[];
  readonly sends: readonly string[];
  readonly receives: string | undefined;
  readonly isDue: boolean;
  readonly drops: string | undefined;
}

class FairnessJudge<S, M extends Envelope, E> {
  /** The enabled steps of each state of the run. */
  readonly enabled: readonly (readonly JudgedStep<S, M, E>[])[];
  private readonly taken: readonly JudgedStep<S, M, E>[];
  private readonly cycleStart: number;
  private readonly routes = new Map<string, { readonly isLinked: boolean; readonly delivery: Delivery }>();
  private readonly system: System<S, M, E>;
  private readonly claim: Liveness<S, M, E>;

  constructor(
    system: System<S, M, E>,
    claim: Liveness<S, M, E>,
    states: readonly ReferenceState<S, M>[],
    steps: readonly ReferenceStep<S, M, E>[],
    cycleStart: number,
  ) {
    this.system = system;
    this.claim = claim;
    this.cycleStart = cycleStart;
    this.enabled = states.map((state) =>
      stepsFromUnvalidated(system, state).map((step) => this.judge(state, step)),
    );
    this.taken = steps.map((step, index) => this.judge(states[index]!, step));
  }

  isFair(): boolean {
    if (this.taken.some(({ drops }) => drops && this.routes.get(drops)?.delivery === 'reliable'))
      return false;
    const enabledInCycle = this.enabled.slice(this.cycleStart);
    const cycle = this.withSilentSteps(this.taken.slice(this.cycleStart), enabledInCycle.flat());

    const takenConditions = new Set(cycle.flatMap(({ conditions }) => conditions));
    const conditionsByState = enabledInCycle.map((steps) =>
      steps.filter(hasEffect).flatMap(({ conditions }) => conditions),
    );
    const isNeglected = (condition: string) =>
      !takenConditions.has(condition) &&
      (condition.startsWith('strong') ||
        conditionsByState.every((conditions) => conditions.includes(condition)));
    return (
      !conditionsByState.flat().some(isNeglected) &&
      [...this.routes.keys()].every((route) => this.isServed(route, cycle))
    );
  }

  /**
   * Adds to a cycle the steps that a counterexample need not list: those that change nothing, and whose messages
   * the cycle delivers or can deliver without changing anything.
   */
  private withSilentSteps(cycle: readonly JudgedStep<S, M, E>[], enabled: readonly JudgedStep<S, M, E>[]) {
    let silent = enabled.filter(({ changes }) => !changes);
    for (let count = Infinity; silent.length < count;) {
      count = silent.length;
      const delivered = new Set([...cycle, ...silent].map(({ receives }) => receives));
      silent = silent.filter(({ sends }) =>
        sends.every(
          (route) =>
            delivered.has(route) ||
            this.routes.get(route)?.delivery === 'lossy' ||
            !enabled.some(({ receives, isDue }) => receives === route && isDue),
        ),
      );
    }
    return [...cycle, ...silent];
  }

  /** Returns whether the run gives a message the deliveries that it is owed. */
  private isServed(route: string, cycle: readonly JudgedStep<S, M, E>[]): boolean {
    const { isLinked, delivery } = this.routes.get(route) ?? {};
    if (cycle.some(({ receives }) => receives === route)) return true;
    const isSentForever = cycle.some(({ sends }) => sends.includes(route));
    if (delivery === 'fair-loss' && isSentForever) return false;

    const deliveriesIn = (steps: readonly JudgedStep<S, M, E>[]) =>
      steps.filter(({ receives }) => receives === route);
    const enabledInCycle = this.enabled.slice(this.cycleStart);
    if (isLinked)
      return (
        cycle.some(({ drops }) => drops === route) ||
        !deliveriesIn(enabledInCycle.flat()).some(({ isDue }) => isDue)
      );

    // A message can be delivered for free wherever that may have no effect.
    const isFreeIn = (steps: readonly JudgedStep<S, M, E>[]) => {
      const deliveries = deliveriesIn(steps);
      return deliveries.length === 0 || deliveries.some((step) => !step.isDue || !hasEffect(step));
    };
    if (delivery === 'lossy' || delivery === 'fair-loss' || enabledInCycle.some(isFreeIn)) return true;
    if (delivery === 'retransmitted' || isSentForever) return false;
    let owed = 0;
    for (const [index, { receives, sends }] of this.taken.entries()) {
      owed = Math.max(0, owed - Number(receives === route)) + sends.filter((sent) => sent === route).length;
      if (isFreeIn(this.enabled[index + 1] ?? [])) owed = 0;
    }
    return owed === 0;
  }

  private judge(
    from: ReferenceState<S, M>,
    { steps: localSteps, next }: ReferenceStep<S, M, E>,
  ): JudgedStep<S, M, E> {
    const { claim, system } = this;
    const [first] = localSteps as [LocalStep<S, M, E>];
    const { type, message } = first.event as Partial<Receive<M>>;
    const { to, dropped } = first.event as Partial<Break>;
    const isDelivery = type === 'receive';
    const fairSteps = first.rule === 'crash' && isFault(first) ? [] : localSteps;
    const dueSteps = fairSteps.filter((step) => claim.isDue?.(step) ?? isDelivery);
    return {
      localSteps,
      changes: stateKeyOf(next) !== stateKeyOf(from),
      conditions: [
        ...fairSteps
          .flatMap((step) => claim.fairness?.(step) ?? [])
          .map(({ strength, name }) => `${strength} ${name}`),
        ...(isDelivery ? [] : dueSteps.map((step) => `strong, due ${stepKey(step)}`)),
      ],
      sends: listSends(system, first).flatMap((sent) =>
        sent.to.map((recipient) => this.routeOf(recipient, sent)),
      ),
      receives: isDelivery ? this.routeOf(first.actor, message as M) : undefined,
      isDue: dueSteps.length > 0,
      drops: isFault(first) && dropped !== undefined ? this.routeOf(to as string, dropped as M) : undefined,
    };
  }

  private routeOf(recipient: string, message: M): string {
    const route = canonical([recipient, message]);
    const link = linksOf(this.system).find(({ from, to }) => from === message.from && to === recipient);
    const delivery =
      link && !link.lossy ? 'reliable' : (this.claim.delivery?.(message) ?? (link ? 'lossy' : 'reliable'));
    this.routes.set(route, { isLinked: link !== undefined, delivery });
    return route;
  }
}

const hasEffect = ({ changes, sends }: JudgedStep<unknown, unknown, unknown>) => changes || sends.length > 0;
