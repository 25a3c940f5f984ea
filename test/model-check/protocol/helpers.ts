// @ts-nocheck: tests need no annotations.
/** The functions of `protocol`, and what the tests of designs share. */
import { expect } from 'vitest';
import { check, protocol } from '../../../model-check/index.ts';
import { replayCounterexample } from '../../../src/cli/commands/replay.ts';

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
} = protocol();

/** Explores all states, also after a violation. */
export const checkAll = (design, options = {}) => check(design, { enough: () => false, ...options });

export const textsOf = ({ counterexample }) => counterexample?.steps.map(({ text }) => text);

/** Returns the length of the shortest counterexample of each violated property, keyed by name. */
export const lengthsOf = ({ properties }) =>
  Object.fromEntries(
    properties.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]])),
  );

/** Expects that the counterexample of a report, as it would be read from a file, violates its property again. */
export function expectReplay(design, { counterexample }) {
  const saved = JSON.parse(JSON.stringify(counterexample));
  const { property, length } = counterexample;
  expect(replayCounterexample(design, saved, (path) => path.join('.'))).toMatchObject({ property, length });
}

/** Returns a system of one actor named `node`, with an invariant that is true unless `holds` is given. */
export function alone(behaviour, holds = () => true, options = {}) {
  const node = actor('node', behaviour);
  return system('alone', { actors: [node], properties: [always('safe', [node], holds)], ...options });
}

/** Returns an actor that counts up to a limit. */
export const counter = (name, limit) =>
  actor(name, {
    state: { count: 0 },
    steps: {
      tick(self) {
        if (self.count < limit) self.count++;
      },
    },
  });

/** Mixes JSON values into a number that looks random. */
export function hashOf(...values) {
  let hash = 0x811c9dc5;
  for (const letter of JSON.stringify(values)) {
    hash = Math.imul(hash ^ letter.charCodeAt(0), 0x85ebca6b);
    hash ^= hash >>> 15;
  }
  return hash >>> 0;
}

/** Returns a function that picks a seeded random element of a list. */
export function createPicker(seed) {
  let calls = 0;
  return (options) => options[hashOf(seed, calls++) % options.length];
}

export const range = (length) => Array.from({ length }, (_, index) => index);
