/** What the functions of the checker decide, by brute force on small systems: each definition, on the states of the reference checker. */
import { canonical } from '../../model-check/json/canonical.ts';
import { isOfKindUnvalidated, violationUnvalidated } from '../../model-check/reference/state.ts';
import { initialStatesUnvalidated, stepsFromUnvalidated } from '../../model-check/reference/steps.ts';
import type {
  Any,
  AnyLocal,
  AnyPredicate,
  AnyProperty,
  AnyState,
  AnyStep,
  AnySystem,
  IsDue,
} from './untyped.ts';

/** A state before the goal, with its steps: the state to which each leads, and its name if it is due. */
type Place = { key: string; ways: { to: string; due: string | undefined }[] };

const byText = (states: readonly AnyState[]) => new Map(states.map((state) => [canonical(state), state]));

/** What fairness takes for one step: an event of an actor, or an action. */
const nameOf = ({ actor, event }: AnyStep) =>
  canonical(event.type === 'action' ? [event.name, event.actors] : [actor, event]);

const isDelivery = ({ event }: AnyStep) => event.type === 'receive';

/** All states up to the goal, with what leads from each to which; undefined if too many are not of the goal. */
function before(system: AnySystem, goal: AnyPredicate, isDue: IsDue) {
  const states = new Map(
    [...byText(initialStatesUnvalidated(system))].map(([key, state]) => [
      key,
      { state, ways: [] as Place['ways'] },
    ]),
  );
  let open = 0;
  for (const [key, { state, ways }] of states) {
    if (isOfKindUnvalidated(goal, state)) continue;
    if (++open > 9) return undefined;
    for (const { steps, next } of stepsFromUnvalidated(system, state)) {
      const to = canonical(next);
      if (to === key) continue;
      const due = steps.find((step) => step.event.type !== 'crash' && isDue(step));
      ways.push({ to, due: due && nameOf(due) });
      if (!states.has(to)) states.set(to, { state: next, ways: [] });
    }
  }
  return [...states]
    .filter(([, { state }]) => !isOfKindUnvalidated(goal, state))
    .map(([key, { ways }]) => ({ key, ways }));
}

/** Whether a run can visit exactly these states forever, and do whatever is due at any of them. */
function isFairPlace(place: Place[]) {
  const keys = new Set(place.map(({ key }) => key));
  const within = ({ ways }: Place) => ways.filter(({ to }) => keys.has(to));
  const done = new Set(place.flatMap(within).map(({ due }) => due));
  const reaches = (start: string) => {
    const seen = new Set([start]);
    for (const key of seen)
      for (const { to } of within(place.find((each) => each.key === key)!)) seen.add(to);
    return seen.size === place.length;
  };
  const isDone = ({ due }: Place['ways'][number]) => due === undefined || done.has(due);
  return place.every(({ key, ways }) => reaches(key) && ways.every(isDone));
}

function subsets(items: Place[]) {
  return items
    .reduce<Place[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]])
    .filter((some) => some.length > 0);
}

/** What `eventually` decides, and how many states come before the goal; undefined if they are too many. */
export function eventuallyByDefinition(system: AnySystem, goal: AnyPredicate, isDue = isDelivery) {
  const states = before(system, goal, isDue);
  if (!states) return undefined;
  return { verdict: subsets(states).some(isFairPlace) ? 'violated' : 'holds', states: states.length };
}

/** Whether each step of a system is one of a level with the same states; undefined if there are too many states. */
export function refinesByDefinition(system: AnySystem, level: AnySystem, most = 150) {
  const states = byText(initialStatesUnvalidated(system));
  const begins = byText(initialStatesUnvalidated(level));
  if ([...states.keys()].some((key) => !begins.has(key))) return false;
  for (const state of states.values()) {
    if (states.size > most) return undefined;
    const allowed = new Set(stepsFromUnvalidated(level, state).map(({ next }) => canonical(next)));
    for (const { next } of stepsFromUnvalidated(system, state)) {
      if (canonical(next) !== canonical(state) && !allowed.has(canonical(next))) return false;
      states.set(canonical(next), next);
    }
  }
  return true;
}

/** The global states made of some local states, by actor and ordered link, and of a number of crashes. */
function combined(system: AnySystem, locals: Record<string, readonly AnyLocal[]>) {
  const actorNames = system.actors.map(({ name }) => name);
  const linkNames = Object.keys(initialStatesUnvalidated(system)[0]?.links ?? {});
  const names = [...actorNames, ...linkNames];
  const among = (all: Record<string, Any>, some: string[]) =>
    Object.fromEntries(some.map((name) => [name, all[name]]));
  const joint = names.reduce<Record<string, AnyLocal>[]>(
    (all, name) => all.flatMap((some) => locals[name]!.map((local) => ({ ...some, [name]: local }))),
    [{}],
  );
  const budget = system.crashes?.budget ?? 0;
  return Array.from({ length: budget + 1 }, (_, crashes) => crashes).flatMap((crashes) =>
    joint.map((all) => ({
      actors: among(all, actorNames),
      records: {},
      crashes,
      ...(system.links && { links: among(all, linkNames) }),
    })),
  );
}

/**
 * What `inductive` decides. A crash may undo a last write, of which the given states say nothing: so states with one are added as
 * steps lead to them. Undefined if there are too many.
 */
export function inductiveByDefinition(
  system: AnySystem,
  given: Record<string, readonly AnyLocal[]>,
  invariant: readonly AnyProperty[],
) {
  const isGiven = (name: string, { state, sent }: AnyLocal) =>
    given[name]!.some((local) => canonical([local.state, local.sent]) === canonical([state, sent]));
  const breaks = (properties: readonly AnyProperty[], state: AnyState) =>
    properties.some(({ clauses = [] }) =>
      clauses.some((clause) => violationUnvalidated(clause, state) !== undefined),
    );
  const locals = Object.fromEntries(Object.entries(given).map(([name, each]) => [name, [...each]]));
  const all = [...invariant, ...system.properties];
  if (initialStatesUnvalidated(system).some((state) => breaks(invariant, state))) return 'violated';
  for (let grown = true; grown;) {
    grown = false;
    const states = combined(system, locals);
    if (states.length > 3000) return undefined;
    for (const state of states) {
      if (breaks(invariant, state)) continue;
      if (breaks(system.properties, state)) return 'violated';
      for (const { steps, next } of stepsFromUnvalidated(system, state)) {
        if (steps.some((step) => all.some((property) => property.step?.(step) !== undefined)))
          return 'violated';
        if (breaks(invariant, next)) return 'violated';
        for (const [name, local] of Object.entries({ ...next.actors, ...next.links })) {
          if (!isGiven(name, local)) return 'violated';
          if (locals[name]!.some((known) => canonical(known) === canonical(local))) continue;
          locals[name]!.push(local);
          grown = true;
        }
      }
    }
  }
  return 'holds';
}
