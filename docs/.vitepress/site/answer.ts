import {
  type CheckOptions,
  concludeCheck,
  goalAsProperty,
  type Report,
  searchSystem,
} from '../../../model-check/internal.ts';
import { topologyOf } from '../../../spec/model/configuration.ts';
import { findMutant } from '../../../spec/mutants/index.ts';
import type { CheckSpec } from '../../../src/runs/check-spec.ts';
import { linkToRun, type RunLink } from '../../../src/runs/linked-run.ts';
import type { AnySystem } from '../../../src/systems/registry.ts';
import { type Caveats, collectCaveats } from './caveats.ts';
import { deviation } from './commentary.ts';
import { boardOf } from './figures/board.ts';
import { systemOf } from './question.ts';
import { type Broken, brokenStory } from './story.ts';

/** What a page shows of a check. */
export interface Answer {
  readonly report: Omit<Report, 'counterexample'>;
  readonly caveats: Caveats;
  readonly broken?: Broken;
  /** The same run, for the explorer. */
  readonly link?: RunLink;
}

/** Asks the checker: the same functions, with the same options, as the command line. */
export async function answer(question: CheckSpec, options: CheckOptions = {}): Promise<Answer> {
  const { system, configuration } = systemOf(question);
  const asked = question.goal === undefined ? system : heading(system, question.goal);
  const searched = await searchSystem(asked, {
    ...options,
    ...(question.properties ? { properties: question.properties } : {}),
    configuration: configuration as Report['configuration'],
    mutant: question.mutant ?? null,
  });
  // A search for a goal leaves out the other properties and goals, so its warnings would be false alarms.
  const fullReport = question.goal === undefined ? concludeCheck(searched, options) : searched;
  const { counterexample, ...report } = fullReport;
  const caveats = collectCaveats(fullReport, asked);
  if (!counterexample) return { report, caveats };
  const correct =
    question.mutant === undefined
      ? undefined
      : systemOf({ system: question.system, configuration: configuration as Record<string, unknown> }).system;
  // The run to a goal introduces a system, so its diagram also has the actors that do nothing.
  const showsIdleActors = question.goal !== undefined;
  const broken = brokenStory(counterexample, system, correct, showsIdleActors);
  const link = linkToRun(system, counterexample);
  if (question.system !== 'paxos' || configuration['learners'] !== 0)
    return { report, caveats, broken, link };
  const { acceptors, quorums } = topologyOf(configuration);
  const { steps } = counterexample;
  const ownQuorums = findMutant(question.mutant ?? '')?.quorums?.(acceptors);
  const board = boardOf(steps, acceptors, ownQuorums ?? quorums, correct && deviation(correct, steps));
  return { report, caveats, broken: { ...broken, board }, link };
}

/** The system with one property only, which a shortest way to the goal breaks. */
function heading(system: AnySystem, goal: string): AnySystem {
  const property = system.properties.find(({ name }) => name === goal);
  if (property) return { ...system, properties: [property], coverageGoals: [] };
  const found = system.coverageGoals?.find(({ name }) => name === goal);
  if (!found) throw new Error(`${goal}: ${system.name} has no coverage goal and no property of that name`);
  return { ...system, properties: [goalAsProperty(found)], coverageGoals: [] };
}

/** What of an answer is the same in every run, on whatever machine. */
export interface Finding {
  readonly verdict: Report['verdict'];
  readonly states: number;
  readonly transitions: number;
  /** The greatest depth reached. */
  readonly depth: number;
  readonly questions: number;
  /** By property that is violated, and by coverage goal that is reached: in how many steps. */
  readonly steps: Readonly<Record<string, number>>;
  /** The property whose counterexample is shown. */
  readonly shown?: string;
}

export function finding({ report, broken }: Answer): Finding {
  const { verdict, distinctStates, transitions, diameter, questions, properties, reached } = report;
  const lengths = [...properties, ...reached].flatMap(({ name, length }) =>
    length === undefined ? [] : [[name, length] as const],
  );
  return {
    verdict,
    states: distinctStates,
    transitions,
    depth: diameter,
    questions,
    steps: Object.fromEntries(lengths),
    ...(broken ? { shown: broken.property } : {}),
  };
}
