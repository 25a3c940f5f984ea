import type { PropertyChecker } from '../properties/property-checker.ts';
import type { Tally } from '../properties/tally.ts';
import type { Steps } from '../steps/steps.ts';
import { canonicalSet } from '../system/canonical.ts';
import type { Envelope, System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { ObserverTable } from '../tables/observers.ts';
import { OrderedLink } from '../tables/ordered-link.ts';
import type { Tabulation } from '../tables/tabulation.ts';
import { asymmetricFact, pairOff } from './symmetric-facts.ts';
import { Symmetry } from './symmetry.ts';

interface Parts<S, M extends Envelope, E> {
  readonly system: System<S, M, E>;
  readonly tabulation: Tabulation<S, M, E>;
  readonly checker: PropertyChecker<S, M, E>;
  readonly steps: Steps<S, M, E>;
  readonly tally: Tally | null;
  readonly observers: readonly ObserverTable<S, M, E>[];
}

/** The symmetries of a system. They are checked as the tables are filled (docs/decisions/0005). */
export function checkedSymmetry<S, M extends Envelope, E>(
  parts: Parts<S, M, E>,
  initials: readonly Int32Array[],
): Symmetry<S, M, E> {
  const { system, tabulation, checker, steps, tally, observers } = parts;
  const links = observers.filter((observer) => observer instanceof OrderedLink);
  const symmetry = new Symmetry(system, tabulation, links, initials[0]?.length ?? 0);
  const refuse = (what: string): never => {
    throw new SystemError(`${what} is not symmetric: expected --symmetry off`);
  };
  symmetry.forEachGenerator((generator, toField) => {
    const tracked = pairOff(checker, generator, toField);
    if (tracked !== undefined) refuse(tracked);
  });
  symmetry.onRenamed = (renaming) => {
    const fact = asymmetricFact(checker, renaming);
    if (fact !== undefined) refuse(`the fact "${fact}"`);
    const step = steps.asymmetric(renaming);
    if (step !== undefined) refuse(step);
  };
  symmetry.verifyInitials(initials);
  checker.onNewViews = (properties, locals) => {
    const here = properties.map((tracked) => checker.nearest(tracked, locals));
    const images: Int32Array[] = [];
    symmetry.forEachImage(locals, (image) => {
      const other = properties.find((tracked, at) => checker.nearest(tracked, image) !== here[at]);
      if (other) refuse(other.name);
      images.push(image);
    });
    // All images of a state have the same images: they need not be compared again.
    checker.meet(properties, images);
  };
  if (tally) {
    tally.onNewViews = (value, locals) => {
      symmetry.forEachImage(locals, (image) => {
        if (tally.valueIn(image) !== value) refuse(`the fact "${tally.name}"`);
      });
    };
  }
  steps.onNewJointStep = (actor, locals) => {
    if (!steps.meet(actor, locals)) return;
    const here = steps.readBy(actor, locals);
    symmetry.forEachImage(locals, (image, rename, toField) => {
      const other = toField[actor] as number;
      if (canonicalSet(here.map(rename)) !== canonicalSet(steps.readBy(other, image)))
        refuse(`what ${tabulation.nameOf(actor)} may do`);
      steps.meet(other, image);
    });
  };
  steps.onNewDelivery = (field, locals) => {
    const here = steps.accepts(field, locals);
    symmetry.forEachImage(locals, (image, _, toField) => {
      if (steps.accepts(toField[field] as number, image) !== here) refuse('what an actor accepts');
    });
  };
  compareActions(parts, symmetry, refuse);
  return symmetry;
}

/**
 * Checks that actions are symmetric: the images of an action must lead to the images of its next states, with the same
 * values of step predicates. Actions with the same name and actors are compared as a group, since the order of their
 * actors decides which is the image of which.
 */
function compareActions<S, M extends Envelope, E>(
  { steps, tabulation }: Parts<S, M, E>,
  symmetry: Symmetry<S, M, E>,
  refuse: (what: string) => never,
): void {
  const { actions } = steps;
  const nobodyMoves: Int32Array = Int32Array.from(tabulation.actors.keys());
  /** The next states and the values of step predicates, renamed. */
  const waysIn = (
    numbers: readonly number[],
    locals: Int32Array,
    toField = nobodyMoves,
    imageOf = (same: Int32Array) => same,
  ) =>
    canonicalSet(
      numbers
        .flatMap((number) => actions.waysIn(number, locals))
        .map((taken) => {
          const transitions = taken.map((id) => tabulation.transitionOf(id));
          const after = locals.slice();
          for (const { actor, to } of transitions) after[actor] = to;
          const judged = transitions.map(({ actor, step }) =>
            [toField[actor], ...symmetry.valuesOf(step)].join(),
          );
          return [[...imageOf(after)], judged.sort()];
        }),
    );
  let isComparing = false;
  actions.onNew = (number, locals) => {
    // The whole orbit is compared with its first member.
    if (isComparing) return;
    isComparing = true;
    const alike = actions.imagesOf(number, nobodyMoves);
    symmetry.forEachImage(locals, (image, _, toField, imageOf) => {
      const here = waysIn(alike, locals, toField, imageOf);
      if (waysIn(actions.imagesOf(number, toField), image) !== here)
        refuse(`the action "${actions.nameOf(number)}"`);
    });
    isComparing = false;
  };
}
