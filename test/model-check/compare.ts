/** The harness of the differential test: a system explored by the engine and by the reference checker, and what they differ in. */

import { checkDraft } from '../../model-check/check.ts';
import type { InternalCheckOptions } from '../../model-check/check-options.ts';
import { searchSystem } from '../../model-check/internal.ts';
import { canonical } from '../../model-check/json/canonical.ts';
import { exploreByReferenceUnvalidated, type ReferenceResult } from '../../model-check/reference/search.ts';
import { finishReport } from '../../model-check/report/draft-report.ts';
import type { Report } from '../../model-check/report/report.ts';
import { BreadthFirstSearch } from '../../model-check/search/breadth-first-search.ts';
import type { Envelope, System } from '../../model-check/system/system.ts';
import type { Tuning } from '../../model-check/tables/tuning.ts';

/** What both must agree on. */
export interface Counts {
  readonly distinctStates: number;
  readonly transitions: number;
  readonly diameter: number;
  /** Distinct (actor, state, event): how often transition functions must be asked. */
  readonly questions: number;
  /** By property or situation: the shortest way to it. */
  readonly found: Readonly<Record<string, number>>;
  /** By property of something that is to be always reachable: from how many states it is not, and how many of these are exempt. */
  readonly outOfReach: ReferenceResult['outOfReach'];
  /** By rule: the distinct (actor, local state, event) for which it fires. */
  readonly fired: Readonly<Record<string, number>>;
}

/** Runs `check`, which has no option for a tuning. */
export async function checkTuned<S, M extends Envelope, E>(
  system: System<S, M, E>,
  tuning: Partial<Tuning> | undefined,
  options: InternalCheckOptions = {},
): Promise<Report> {
  return tuning
    ? finishReport(await checkDraft(system, { ...options, tuning }))
    : await searchSystem(system, options);
}

/** The engine's counts, from a run to the end. */
export async function byEngine<S, M extends Envelope, E>(
  system: System<S, M, E>,
  tuning?: Partial<Tuning>,
): Promise<Counts> {
  // A broken engine may go round forever: the faults that are put into it on purpose must end, too.
  const report = await checkTuned(system, tuning, { enough: () => false, timeLimit: 30 });
  return countsIn(report);
}

/** What a run with symmetry reports, in the format of the reference checker. */
export async function withSymmetry<S, M extends Envelope, E>(
  system: System<S, M, E>,
  tuning?: Partial<Tuning>,
) {
  const report = await checkTuned(system, tuning, { symmetry: true, enough: () => false, timeLimit: 30 });
  const found = [...report.properties, ...report.reached].flatMap(({ name, length }) =>
    length === undefined ? [] : [[name, length]],
  );
  return {
    orbits: report.distinctStates,
    states: report.symmetry?.represented,
    diameter: report.diameter,
    found: Object.fromEntries(found),
    outOfReach: countsIn(report).outOfReach,
  };
}

/** The counts in the report of a run to the end. */
export function countsIn(report: Report): Counts {
  if (report.stopped !== null || report.frontier !== 0) throw new Error(`stopped: ${report.stopped}`);
  const { distinctStates, transitions, diameter, questions, properties, reached, rules } = report;
  const all = [...properties, ...reached];
  return {
    distinctStates,
    transitions,
    diameter,
    questions,
    found: sorted(all.flatMap(({ name, length }) => (length === undefined ? [] : [[name, length]]))),
    outOfReach: Object.fromEntries(
      properties.flatMap(({ name, outOfReach }) => (outOfReach ? [[name, outOfReach]] : [])),
    ),
    fired: sorted(rules.flatMap(({ name, tabulated }) => (tabulated === 0 ? [] : [[name, tabulated]]))),
  };
}

/** Thrown where a system has too many states for the reference checker. */
export class TooLarge extends Error {}

/** The reference checker's counts. */
export function byOracle<S, M extends Envelope, E>(system: System<S, M, E>, most = Infinity): Counts {
  const questions = new Set<string>();
  const fired = new Map<string, Set<string>>();
  let states = 0;
  const watched: System<S, M, E> = {
    ...system,
    actors: system.actors.map((actor) => ({
      ...actor,
      transition: (state, event) => {
        questions.add(`${actor.name} ${canonical(state)} ${canonical(event)}`);
        return actor.transition(state, event);
      },
    })),
    properties: [
      ...system.properties,
      {
        name: 'watched',
        kind: 'lemma',
        statement: 'never violated: it sees every state',
        clauses: [
          {
            facts: [],
            check: () => {
              states += 1;
              if (states > most) throw new TooLarge();
              return undefined;
            },
          },
        ],
      },
    ],
  };
  const { distinctStates, transitions, diameter, found, outOfReach } = exploreByReferenceUnvalidated(
    watched,
    ({ actor, rule, event, after }, from) => {
      if (rule === null) return;
      // Local states also differ in the write that a crash may undo, which a step does not show.
      const key = canonical([actor, from.actors[actor], event, after]);
      fired.set(rule, (fired.get(rule) ?? new Set<string>()).add(key));
    },
  );
  return {
    distinctStates,
    transitions,
    diameter,
    questions: questions.size,
    found: sorted(Object.entries(found)),
    outOfReach,
    fired: sorted([...fired].map(([rule, seen]) => [rule, seen.size])),
  };
}

function sorted(entries: readonly (readonly [string, number] | (string | number)[])[]) {
  const pairs = entries.map(([name, value]) => [String(name), Number(value)] as const);
  return Object.fromEntries(pairs.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The reference checker's counts, or undefined if there are more than `most` states. */
export function byOracleWithin<S, M extends Envelope, E>(
  system: System<S, M, E>,
  most: number,
): Counts | undefined {
  try {
    return byOracle(system, most);
  } catch (error) {
    if (error instanceof TooLarge) return undefined;
    throw error;
  }
}

/** The engine at the end of its exploration (or with more than `bound` states), for a look at its tables. */
export function explored<S, M extends Envelope, E>(
  system: System<S, M, E>,
  bound = Infinity,
): BreadthFirstSearch<S, M, E> {
  const search = new BreadthFirstSearch(system);
  while (!search.done && search.states.size <= bound) search.run(64);
  return search;
}

/** All transitions that a search has tabulated. */
export function transitionsOf<S, M extends Envelope, E>({ tabulation }: BreadthFirstSearch<S, M, E>) {
  return Array.from({ length: tabulation.actorIndexes.length }, (_, id) => tabulation.transitionOf(id));
}
