/** Finds the crash handlers that do nothing, and those that an empty `choose` keeps from running to their end. */

import { copyJson } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import type { Warning } from '../../system/warning.ts';
import { forEachAlternative } from '../parts/choices.ts';
import { isDown } from '../parts/crashes.ts';
import { preview } from '../parts/misuse.ts';
import type { Any } from '../parts/types.ts';
import { attempt } from './calls.ts';
import type { Subject } from './samples.ts';
import { mayWriteInBranch, passesStateOn } from './source-text.ts';
import { watchWrites } from './trials.ts';

type CrashHandler = (self: Any) => void;

/**
 * Finds the crash handlers that take `self` but do not write to it, for example because they build a new object. A
 * correct design may well restore the values that it already has, or lose data only in a variant.
 */
export function findIdleCrashHandlers({ actors, crashes, explored }: Subject): Warning[] {
  if (!crashes) return [];
  return actors.flatMap(({ name, behaviour, restart, restartChoices }): Warning[] => {
    const crash = behaviour?.crash;
    if (!crash?.length || mayWriteInBranch(crash)) return [];
    const states = explored.statesOf(name);
    // A helper that does not even read the state is switched off, whereas one that builds a copy reads it.
    if (passesStateOn(crash) && !states.some((state) => reads(state, crash))) return [];
    const changes = (state: unknown) =>
      (restartChoices?.(state) ?? [undefined]).some((choice) => !isSameJson(restart?.(state, choice), state));
    if (states.some((state) => changes(state) || writesTo(state, crash))) return [];
    const text = `the crash handler of ${name} never changes its state; change the fields of self, or write crash() {}`;
    return [{ name: 'idle-crash-handler', text }];
  });
}

function reads(state: Any, crash: CrashHandler): boolean {
  let isRead = false;
  const get = (target: object, field: string | symbol) => {
    isRead = true;
    return Reflect.get(target, field);
  };
  attempt(() => crash(new Proxy(copyJson(state), { get })));
  return isRead;
}

function writesTo(state: unknown, crash: CrashHandler): boolean {
  let writeCount = 0;
  attempt(() => crash(watchWrites(copyJson(state), () => writeCount++)));
  return writeCount > 0;
}

/** A real process can crash in any state, so a state in which the handler has no alternative may hide a bug. */
export function findDisabledCrashes(subject: Subject): Warning[] {
  return listChoosingCrashes(subject).flatMap(({ name, offers }): Warning[] => {
    const disabled = offers.find(({ choices }) => choices.length === 0);
    if (!disabled) return [];
    const text = `${name} cannot crash in the state ${preview(disabled.state)}, because its crash handler calls choose with an empty list; test for the empty list first`;
    return [{ name: 'disabled-crash', text }];
  });
}

/** Returns a line for the verdict if an empty `choose` has ruled out a crash, or some alternatives of one. */
export function describeOmittedCrashes(subject: Subject): string[] {
  const names = listChoosingCrashes(subject)
    .filter(({ crash, offers }) =>
      offers.some(({ state, choices }) => choices.length === 0 || dropsAlternative(state, crash)),
    )
    .map(({ name }) => name);
  return names.length > 0
    ? [`no crash whose handler calls choose with an empty list: ${names.join(', ')}`]
    : [];
}

function listChoosingCrashes({ actors, restarts, explored }: Subject) {
  return actors.flatMap(({ name, behaviour }) => {
    const offers = (explored.restartOffersOf?.(name) ?? []).filter(
      ({ state }) => restarts === 'always' || !isDown(state),
    );
    return behaviour?.crash ? [{ name, crash: behaviour.crash, offers }] : [];
  });
}

function dropsAlternative(state: unknown, crash: CrashHandler): boolean {
  const run = () => {
    try {
      crash(copyJson(state));
    } catch {
      // The search reports exceptions, and `forEachAlternative` notices an empty `choose` by itself.
    }
    return true;
  };
  const results = new Set<boolean | undefined>();
  forEachAlternative(run, (result) => results.add(result), /* needsChoice */ false);
  return results.has(undefined);
}
