/** Takes a saved run on a system that its author may have changed since, and goes on past every difference. */
import {
  type Counterexample,
  type CounterexampleStep,
  describeStep,
  type Envelope,
  isSameJson,
  linksOf,
  NO_EXCEPTION,
  type Property,
  type ReferenceStep,
  type System,
  stepsFromUnvalidated,
  withExceptionsAsViolations,
  wrapWithProperties,
} from '../../model-check/internal.ts';
import { type Counterpart, Counterparts } from './counterparts.ts';
import { findRecordedInitialState, toComparisonKey } from './follow.ts';
import { findViolationOfReplay } from './violation.ts';

export interface ReplayedRun {
  /** The steps as the system takes them now. */
  readonly steps: CounterexampleStep[];
  /** The run up to its violation, if it still has one. */
  readonly replayed: Counterexample | undefined;
  readonly differences: Differences;
}

/** How a replay has differed from the saved run. */
export class Differences {
  /** The recorded steps that had nothing to deliver, or whose event was not enabled. */
  skipped = 0;
  /** The deliveries of another message than the recorded one. */
  changed = 0;
  /** Why the replay may not be the saved run at all, so that it cannot show that the bug is gone. */
  doubt: string | undefined;

  noteDelivery({ number }: CounterexampleStep, { match }: Counterpart): void {
    if (match !== 'equal') this.changed += 1;
    if (match === 'guessed')
      this.doubt ??= `the message of step ${number} matches none of those that its sender sends now`;
  }
}

/** A property that one state or one step can violate. */
const isSafety = ({ clauses, step, globalStep }: Property<never, never, never>): boolean =>
  (clauses ?? step ?? globalStep) !== undefined;

/** Keeps the system's own properties, because a wrong fix may only remove the assertion that has thrown. */
function guardHandlers<S, M extends Envelope, E>(declared: System<S, M, E>): System<S, M, E> {
  const guarded = withExceptionsAsViolations(declared);
  return { ...guarded, properties: [...guarded.properties, ...declared.properties] };
}

/**
 * @param selected the properties of the saved check. The run may now violate another of its requirements.
 * @param hasPrograms whether external programs play some actors. The gateway would turn their errors into SystemErrors.
 * @throws SystemError for a mistake that a check refuses too, such as misspelt `clauses`, which must not pass as a fix
 */
export function replayRun<S, M extends Envelope, E>(
  declared: System<S, M, E>,
  { property: name, steps: recorded, initial, repeated = 0 }: Counterexample,
  selected: readonly string[] = [],
  hasPrograms = false,
): ReplayedRun & { readonly offered: readonly unknown[] } {
  const isException = name === NO_EXCEPTION;
  const base = isException ? guardHandlers(declared) : declared;
  const isOwn = (property: Property<S, M, E>): boolean =>
    toComparisonKey(property.name) === toComparisonKey(name);
  // The report of a random walk to an exception does not say which of the system's properties were selected.
  const isSelected = (property: Property<S, M, E>): boolean =>
    selected.includes(property.name) || (isException && selected.every((each) => each === name));
  // The saved check may have ended before it validated the remaining properties.
  const properties = base.properties.filter(
    (each) => isOwn(each) || (isSelected(each) && !each.eventually && !each.possibleRun),
  );
  const wrapped = wrapWithProperties(base, properties);
  // The gateway records calls for the purity test until it repeats them. No test is wanted here, so end that now.
  wrapped.gateway.repeatCalls();
  const system = hasPrograms ? base : wrapped.system;
  const own = system.properties.find(isOwn);
  const others = system.properties.filter(
    (each) => each !== own && isSelected(each) && each.kind === 'requirement' && !each.notApplicable,
  );
  const differences = new Differences();
  if (!own) differences.doubt = `the system has no property ${name}`;
  const initialState = findRecordedInitialState(system, initial);
  if (!initialState) {
    differences.doubt ??= 'the system does not have the initial state of the run';
    return { steps: [], replayed: undefined, differences, offered: [] };
  }

  const taken: ReferenceStep<S, M, E>[] = [];
  const steps: CounterexampleStep[] = [];
  const offered: unknown[] = [];
  const judge = (property: Property<S, M, E>, cycleLength = 0): Counterexample | undefined => {
    const run = { initialState, steps: taken, repeated: cycleLength };
    const facts = findViolationOfReplay(system, property, run);
    if (facts === undefined) return undefined;
    const fields = { ...(initial && { initial }), ...(property.eventually && { repeated: cycleLength }) };
    return {
      property: property.name,
      statement: property.statement,
      length: steps.length,
      steps: [...steps],
      facts,
      ...fields,
    };
  };

  const counterparts = new Counterparts();
  let state = initialState;
  let cycleLength = 0;
  let earlier: Counterexample | undefined;
  for (const [index, step] of recorded.entries()) {
    const enabled = stepsFromUnvalidated(system, state);
    offered.push(...enabled.map(({ steps: [first] }) => first?.event));
    const found = findStep(system, enabled, step, counterparts, differences);
    const described = found && describeStep(system, found, steps.length + 1);
    counterparts.addStep(step, [...(described?.sent ?? []), ...(described?.resent ?? [])] as unknown as M[]);
    if (!found || !described) {
      differences.skipped += 1;
      continue;
    }
    taken.push(found);
    steps.push(described);
    state = found.next;
    if (index >= recorded.length - repeated) cycleLength += 1;
    for (const property of [...(own ? [own] : []), ...others])
      if (isSafety(property as never)) earlier ??= judge(property);
  }
  if (steps.length === 0 && recorded.length > 0) differences.doubt ??= 'none of its steps is possible';
  // Any further step may open a cycle or a final state again, while the bug is only one step further away.
  if (own?.eventually || own?.finalStates) differences.doubt ??= `one run cannot show that ${name} holds now`;
  // The unchanged run violates its own property at its end, whatever else it has violated on the way.
  return { steps, replayed: (own && judge(own, cycleLength)) ?? earlier, differences, offered };
}

/** Returns the enabled step that plays the part of a recorded one. */
function findStep<S, M extends Envelope, E>(
  system: System<S, M, E>,
  enabled: readonly ReferenceStep<S, M, E>[],
  recorded: CounterexampleStep,
  counterparts: Counterparts,
  differences: Differences,
): ReferenceStep<S, M, E> | undefined {
  const { actor, event, rule, number } = recorded;
  const isActor = (name = '') => toComparisonKey(name) === toComparisonKey(actor);
  // A step in which several actors take part is identified by its first local step.
  const findEvent = (wanted: unknown) =>
    enabled.find(
      ({ steps: [first] }) =>
        isActor(first?.actor) && toComparisonKey(first?.event) === toComparisonKey(wanted),
    );
  const { message, messages, dropped, to } = Object(event);
  // An actor's own event may have fields of these names that hold something else.
  const originals: Envelope[] = [message ?? dropped ?? messages]
    .flat()
    .filter((each) => typeof each?.from === 'string');
  const matches = originals.map((each) => counterparts.find(each, dropped ? to : actor));
  const unchanged = findEvent(event);
  if (unchanged) {
    for (const match of matches) if (match?.match === 'guessed') differences.noteDelivery(recorded, match);
    return unchanged;
  }

  if (matches.includes(undefined)) return undefined;
  const now = matches.map((each) => each!.message);
  const fields = originals.length > 0 && {
    ...(message && { message: now[0] }),
    ...(dropped && { dropped: now[0] }),
    ...(messages && { messages: now }),
  };
  const changed = fields ? findEvent({ ...Object(event), ...fields }) : undefined;
  for (const match of matches) differences.noteDelivery(recorded, match!);
  if (changed) return changed;

  // The options of `choose` may have changed, and any of them may lead to the bug.
  const withoutChoice = (full: unknown) => toComparisonKey({ ...Object(full), choice: null });
  const wanted = withoutChoice({ ...Object(event), ...fields });
  const otherChoice = enabled.find(
    ({ steps: [first] }) => isActor(first?.actor) && withoutChoice(first?.event) === wanted,
  );
  if (otherChoice) {
    // A guard that ends the handler before its choice is a fix.
    const { before, after, queued, event: taken } = otherChoice.steps[0]!;
    if (Object(taken).choice || queued || !isSameJson(before, after))
      differences.doubt ??= `step ${number} has other choices now`;
    return otherChoice;
  }

  if (!system.actors.some(({ name }) => isActor(name)))
    differences.doubt ??= `step ${number} needs the actor ${actor}`;
  if (rule !== null && system.rules?.includes(rule) === false && !['crash', 'break'].includes(rule))
    differences.doubt ??= `step ${number} needs the rule ${rule}`;
  if (message && linksOf(system).some((link) => link.from === message.from && isActor(link.to)))
    differences.doubt ??= `another message is ahead of that of step ${number} on its link`;
  return undefined;
}
