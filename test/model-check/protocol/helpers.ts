/** The functions of `protocol`, and what the tests of designs share. */

import { expect } from 'vitest';
import type { CheckOptions, Report } from '../../../model-check/index.ts';
import { searchSystem } from '../../../model-check/internal.ts';
import { replayCounterexample } from '../../../src/runs/confirm.ts';
import { type AnyBehaviour, type AnySystem, type Holds, type Options, untypedProtocol } from '../untyped.ts';

export const {
  action,
  actor,
  always,
  choose,
  constraint,
  deadlockFree,
  eventually,
  everyStep,
  leadsTo,
  linearizable,
  possible,
  sometimes,
  system,
  view,
} = untypedProtocol();

/** Explores all states, also after a violation. */
export const checkAll = (design: AnySystem, options: CheckOptions = {}) =>
  searchSystem(design, { enough: () => false, ...options });

export const textsOf = ({ counterexample }: Pick<Report, 'counterexample'>) =>
  counterexample?.steps.map(({ text }) => text);

/** Returns the length of the shortest counterexample of each violated property, keyed by name. */
export const lengthsOf = ({ properties }: Report) =>
  Object.fromEntries(
    properties.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]])),
  );

/** Expects that the counterexample of a report, as it would be read from a file, violates its property again. */
export function expectReplay(design: AnySystem, { counterexample }: Pick<Report, 'counterexample'>) {
  const saved = JSON.parse(JSON.stringify(counterexample));
  const { property, length } = counterexample!;
  expect(replayCounterexample(design, saved, (path) => path.join('.'))).toMatchObject({ property, length });
}

/** Returns a system of one actor named `node`, with an invariant that is true unless `holds` is given. */
export function alone(behaviour: AnyBehaviour, holds: Holds = () => true, options: Options = {}) {
  const node = actor('node', behaviour);
  return system('alone', { actors: [node], properties: [always('safe', [node], holds)], ...options });
}

/** Returns an actor that counts up to a limit. */
export const counter = (name: string, limit: number) =>
  actor(name, {
    state: { count: 0 },
    steps: {
      tick(self) {
        if (self.count < limit) self.count++;
      },
    },
  });

/** Mixes JSON values into a number that looks random. */
export function hashOf(...values: unknown[]) {
  let hash = 0x811c9dc5;
  for (const letter of JSON.stringify(values)) {
    hash = Math.imul(hash ^ letter.charCodeAt(0), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return hash >>> 0;
}

/** Returns a function that picks a seeded random element of a list. */
export function createPicker(seed: number) {
  let calls = 0;
  return <T>(options: readonly T[]) => options[hashOf(seed, calls++) % options.length] as T;
}

export const range = (length: number) => Array.from({ length }, (_, index) => index);
