/** Random systems for the reduction of dead messages, each with what the reference checker finds in it. */
import * as fc from 'fast-check';
import { toPlainSystem } from '../../../model-check/gateway/wrap-system.ts';
import { selectSent } from '../../../model-check/index.ts';
import { canonical } from '../../../model-check/json/canonical.ts';
import { byOracleWithin } from '../compare.ts';
import { randomProtocol } from '../protocol/random-protocol.ts';
import { Additions, build, extended, Spec } from '../random-system.ts';
import { buildQuiet, QuietSpec } from '../receive-only/receive-only-system.ts';
import {
  buildSymmetric,
  extendedSymmetric,
  SymmetricAdditions,
  SymmetricSpec,
} from '../symmetry/symmetric-system.ts';
import type { Any, AnyActor, AnyFact, AnyLocal, AnyProperty, AnyStep, AnySystem } from '../untyped.ts';

type Reader = (local: AnyLocal) => readonly unknown[];
type Size = { count: number; maxStates: number };
export type Sample = ReturnType<typeof createSamples>[number];

const selectFirstKind = (message: Any) => (message.kind === 0 ? message : undefined);
const selectKindOnly = ({ kind }: Any) => ({ kind, to: [], about: null });
const isLate = ({ state }: AnyLocal) => state.at >= 2;

/** The ways in which the functions of a system read `sent`. A late read finds messages already left out. */
const READERS: Record<string, Reader> = {
  nothing: () => [],
  'one kind': (local) => selectSent(local, selectFirstKind),
  'only the kinds': (local) => selectSent(local, selectKindOnly),
  'all, but late': (local) => (isLate(local) ? local.sent : []),
  'another selector late': (local) => selectSent(local, isLate(local) ? selectKindOnly : selectFirstKind),
  all: (local) => local.sent,
};

/** Returns the system with functions that see only those sent messages that `read` returns. */
function withReader(system: AnySystem, read: Reader): AnySystem {
  const narrow = (local: AnyLocal) => ({ state: local.state, sent: read(local) });
  const narrowStep = (test: (step: AnyStep) => unknown) => (step: AnyStep) =>
    test({ ...step, before: narrow(step.before), after: narrow(step.after) });
  const narrowView = (part: Any) => ({
    ...part,
    view: (local: AnyLocal, name: string) => part.view(narrow(local), name),
  });
  const narrowFacts = (part: Any): Any => ({
    ...part,
    facts: part.facts.map(narrowView),
    ...(part.unless && { unless: narrowFacts(part.unless) }),
  });
  const narrowClaim = (claim: Any) => ({
    ...claim,
    ...(claim.clauses && { clauses: claim.clauses.map(narrowFacts) }),
    ...(claim.alwaysReachable && { alwaysReachable: narrowFacts(claim.alwaysReachable) }),
    ...(claim.state && { state: narrowFacts(claim.state) }),
    ...(claim.step && { step: narrowStep(claim.step) }),
  });
  return {
    ...system,
    jointSteps: (system.jointSteps ?? []).map(narrowView),
    observers: (system.observers ?? []).map((observer) => ({
      ...observer,
      label: narrowStep(observer.label),
    })),
    properties: system.properties.map(narrowClaim),
    coverageGoals: (system.coverageGoals ?? []).map(narrowClaim),
  };
}

/** Makes actors ignore the events that would not take them to a later state. Only then do many messages die. */
function withProgress(system: AnySystem): AnySystem {
  const actors = system.actors.map(
    (actor): AnyActor => ({
      ...actor,
      transition(state, event) {
        const outcome = actor.transition(state, event);
        // Some of the ignored events keep their rule, which then fires without an effect.
        const rule = outcome.state.at === state.at ? outcome.rule : null;
        return outcome.state.at > state.at ? outcome : { rule, state, send: [] };
      },
    }),
  );
  return { ...system, actors };
}

const withTransitions = (system: AnySystem, intercept: (call: string) => void): AnySystem => ({
  ...system,
  actors: system.actors.map((actor) => ({
    ...actor,
    transition(state, event) {
      intercept(canonical([actor.name, state, event]));
      return actor.transition(state, event);
    },
  })),
});

/** Returns the system with a property that passes each combination of the actors' states to `check`. */
export function withCombinations(
  system: AnySystem,
  check: (combination: string) => string | undefined,
): AnySystem {
  const of = [...system.actors, ...(system.observers ?? [])].map(({ name }) => name);
  const fact: AnyFact = { name: 'combination', of, view: ({ state }) => state, combine: (states) => states };
  const clauses = [{ facts: [fact], check: (states: unknown) => check(canonical(states)) }];
  const property: AnyProperty = {
    name: 'combinations',
    kind: 'lemma',
    statement: 'only real ones are reached',
    clauses,
  };
  return { ...system, properties: [...system.properties, property] };
}

/** Returns no sample if the system has too many states for the reference checker. */
export function createSamples(
  name: string,
  system: AnySystem,
  { maxStates, throwsIfUnreachable }: { maxStates: number; throwsIfUnreachable?: boolean },
) {
  const combinations = new Set<string>();
  const calls = new Set();
  const watched = withCombinations(
    withTransitions(system, (call) => calls.add(call)),
    (combination) => void combinations.add(combination),
  );
  const expected = byOracleWithin(watched, maxStates);
  if (!expected) return [];
  const strict = withTransitions(system, (call) => {
    if (!calls.has(call)) throw new Error(`no run contains ${call}`);
  });
  return [{ name, system: throwsIfUnreachable ? strict : system, expected, combinations }];
}

async function sampleTables<T>(
  family: string,
  arbitrary: fc.Arbitrary<T>,
  buildSystem: (spec: T, adapt: (system: AnySystem) => AnySystem) => AnySystem,
  { count, maxStates }: Size,
) {
  const readers = Object.entries(READERS);
  return (await fc.sample(arbitrary, { seed: 51, numRuns: count })).flatMap((spec, index) => {
    const [readerName, read] = readers[index % readers.length]!;
    const system = withReader(buildSystem(spec, index % 5 === 4 ? (same) => same : withProgress), read);
    const name = `${family} system ${index}, which reads ${readerName}`;
    return createSamples(name, system, { maxStates, throwsIfUnreachable: index % 7 === 3 });
  });
}

/** Makes each actor send a message in every step, and leaves out the inert actors, which only take time. */
function makeTalkative(spec: Spec): Spec {
  const withSend = (cell: Any) => cell && { ...cell, send: [cell.to % 3] };
  const actors = spec.actors.slice(0, 3).map((actor, index) => ({
    ...actor,
    states: 4,
    messages: [0, 1, 2].map((kind) => ({ kind, to: [index + 1 + (kind % 2)] })),
    internal: actor.internal.map((row) => row.map(withSend)),
  }));
  return { ...spec, actors, crashes: Math.min(spec.crashes, 1), ballast: { actors: 0, observers: 0 } };
}

/** Each function takes the number of systems to try, and the most states that the reference checker explores. */
export const FAMILIES: Record<string, (size: Size) => Promise<Sample[]>> = {
  plain: (size) => sampleTables('plain', Spec, (spec, adapt) => adapt(build(makeTalkative(spec))), size),
  extended: (size) =>
    sampleTables(
      'extended',
      fc.tuple(Spec, Additions),
      ([spec, additions], adapt) => extended(adapt(build(makeTalkative(spec))), additions),
      size,
    ),
  symmetric: (size) =>
    sampleTables(
      'symmetric',
      fc.tuple(SymmetricSpec, fc.option(SymmetricAdditions, { freq: 2 })),
      ([spec, additions], adapt) => {
        const system = adapt(buildSymmetric(spec));
        return additions ? extendedSymmetric(system, additions) : system;
      },
      size,
    ),
  quiet: (size) => sampleTables('quiet', QuietSpec, (spec, adapt) => adapt(buildQuiet(spec)), size),
  protocols: async ({ count, maxStates }) =>
    Array.from({ length: count }, (_, index) => index).flatMap((index) => {
      // These seeds select the default network, alone or next to links. A claim about deadlocks would turn the
      // reduction off.
      const isSymmetric = index % 4 === 3;
      const seed = isSymmetric ? 8 * index : 10 * index + [0, 0, 8][index % 4]!;
      const system = toPlainSystem(randomProtocol(seed, isSymmetric));
      const properties = system.properties.filter(({ finalStates }) => !finalStates);
      return createSamples(`protocol ${seed}`, { ...system, properties }, { maxStates });
    }),
};
