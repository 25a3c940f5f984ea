/** Takes a saved run on a system that its author may have changed since, and goes on past every difference. */
import {
  type Counterexample,
  type CounterexampleStep,
  describeStep,
  type Envelope,
  isSameJson,
  linksOf,
  type Property,
  type ReferenceStep,
  type System,
  stepsFromUnvalidated,
  withExceptionsAsViolations,
  wrapWithProperties,
} from '../../model-check/internal.ts';
import { formatCount } from '../support/words.ts';
import { type Counterpart, Counterparts } from './counterparts.ts';
import { findRecordedInitialState, findRecordedStep, toComparisonKey } from './follow.ts';
import { searchAround } from './neighbourhood.ts';
import { toCounterexample } from './violation.ts';

export interface ReplayedRun {
  /** The steps as the system takes them now. */
  readonly steps: CounterexampleStep[];
  /** The run up to its violation if it still has one, or else another run with a violation. */
  readonly replayed: Counterexample | undefined;
  readonly differences: Differences;
  /** What has been checked besides the saved run, as in "2,000 states around it". Only set if that run passes. */
  readonly alsoChecked?: string | undefined;
  /** A warning of the check that follows the replay of a design. */
  readonly warning?: string | undefined;
}

/** The limits of the search around a run. Each step of an external program takes a call of that program. */
const MAX_STATES_AROUND_DESIGN = 2000;
const MAX_STATES_AROUND_PROGRAMS = 500;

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
const isSafety = ({ clauses, step, globalStep, finalStates }: Property<never, never, never>): boolean =>
  (clauses ?? step ?? globalStep ?? finalStates) !== undefined;

function wrapDesign<S, M extends Envelope, E>(
  declared: System<S, M, E>,
  isOwn: (property: Property<S, M, E>) => boolean,
): System<S, M, E> {
  const guarded = withExceptionsAsViolations(declared);
  // The saved check may have ended before it validated the properties of whole runs.
  const properties = declared.properties.filter(
    (each) => isOwn(each) || !(each.eventually ?? each.possibleRun),
  );
  const wrapped = wrapWithProperties(guarded, [...guarded.properties, ...properties]);
  // The gateway records calls for the purity test until it repeats them. No test is wanted here, so end that now.
  wrapped.gateway.repeatCalls();
  return wrapped.system;
}

/**
 * Takes the run and, if it no longer has a violation, searches the states around it.
 *
 * @param selected the properties to judge if external programs play some actors. A design is judged by all of its own.
 * @throws SystemError for a mistake that a check refuses too, such as misspelt `clauses`, which must not pass as a fix
 */
export function replayRun<S, M extends Envelope, E>(
  declared: System<S, M, E>,
  { property: name, steps: recorded, initial, repeated = 0 }: Counterexample,
  selected?: readonly string[],
): ReplayedRun & { readonly offered: readonly unknown[] } {
  const isOwn = (property: Property<S, M, E>): boolean =>
    toComparisonKey(property.name) === toComparisonKey(name);
  // The gateway would turn the errors of programs into SystemErrors.
  const system = selected ? declared : wrapDesign(declared, isOwn);
  const own = system.properties.find(isOwn);
  const isSelected = (each: Property<S, M, E>): boolean =>
    !each.notApplicable && (!selected || (selected.includes(each.name) && each.kind === 'requirement'));
  const judged = [
    ...(own ? [own] : []),
    ...system.properties.filter((each) => each !== own && isSelected(each)),
  ].filter((each) => isSafety(each as never));
  const differences = new Differences();
  if (!own) differences.doubt = `the system has no property ${name}`;
  const initialState = findRecordedInitialState(system, initial);
  if (!initialState) {
    differences.doubt ??= 'the system does not have the initial state of the run';
    differences.skipped = recorded.length;
    return { steps: [], replayed: undefined, differences, offered: [] };
  }

  const taken: ReferenceStep<S, M, E>[] = [];
  const steps: CounterexampleStep[] = [];
  const offered: unknown[] = [];
  const judge = (property: Property<S, M, E>, run: readonly ReferenceStep<S, M, E>[], cycleLength = 0) =>
    toCounterexample(system, property, { initial, initialState, steps: run, repeated: cycleLength });
  const judgeAll = (run: readonly ReferenceStep<S, M, E>[]): Counterexample | undefined =>
    judged
      .values()
      .map((property) => judge(property, run))
      .find(Boolean);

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
    earlier ??= judgeAll(taken);
  }
  if (steps.length === 0 && recorded.length > 0) differences.doubt ??= 'none of its steps is possible';
  // Any further step may open a cycle or a final state again, while the bug is only one step further away.
  if (own?.eventually || own?.finalStates) differences.doubt ??= `one run cannot show that ${name} holds now`;
  // The unchanged run violates its own property at its end, whatever else it has violated on the way.
  const replayed = (own && judge(own, taken, cycleLength)) ?? earlier;
  if (replayed) return { steps, replayed, differences, offered };

  const maxSize = selected ? MAX_STATES_AROUND_PROGRAMS : MAX_STATES_AROUND_DESIGN;
  const { size, found } = searchAround(system, initialState, taken, maxSize, judgeAll);
  const alsoChecked = `${formatCount(size, 'state')} around it`;
  return { steps, replayed: found, differences, offered, alsoChecked };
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
  const findEvent = (wanted: unknown) => findRecordedStep(enabled, { actor, event: wanted });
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
