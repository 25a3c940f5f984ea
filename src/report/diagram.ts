import type { Counterexample, CounterexampleStep } from '../../model-check/index.ts';
import { toTruncatedJson, truncateText } from '../support/brief.ts';
import { escapeMermaid } from '../support/escape.ts';
import type { AnySystem } from '../systems/registry.ts';
import { findCycle, nameFailure } from './run-shape.ts';

/**
 * Renders a counterexample as a Mermaid sequence diagram, with a lane for each actor that takes part. A
 * message is drawn as an arrow at the step that receives it. Notes describe the steps that receive no message
 * or that change the state, and a final note describes the violation (`facts`). If the run is too long for
 * Mermaid, its first steps are omitted.
 */
export function renderMermaidDiagram(counterexample: Counterexample, system: AnySystem): string {
  const { steps, facts } = counterexample;
  const cycle = findCycle(counterexample);
  const involvedActors = new Set(steps.flatMap(({ actor, message }) => [actor, ...senderOf(message)]));
  const lanes = system.actors.map(({ name }) => name).filter((name) => involvedActors.has(name));
  const laneIds = new Map(
    lanes.map((name, index) => [name, isValidIdentifier(name) ? name : `lane${index + 1}`]),
  );
  const laneIdOf = (name: string) => laneIds.get(name) ?? name;
  // A note that is placed over the first and the last lane spans the whole diagram.
  const outerLanes = [...new Set([...lanes.slice(0, 1), ...lanes.slice(-1)])].map(laneIdOf).join();

  const linesByStep = steps.map((step) =>
    [
      cycle && step.number === cycle.start ? `Note over ${outerLanes}: ${cycle.text}` : '',
      formatArrow(step, system, laneIdOf),
      formatNote(step, laneIdOf),
    ].filter((line) => line !== ''),
  );
  const shownSteps = keepLastStepsThatFit(linesByStep);
  const omittedCount = linesByStep.length - shownSteps.length;

  const lines = [
    'autonumber',
    ...lanes.map(
      (name) => `participant ${laneIdOf(name)}${isValidIdentifier(name) ? '' : ` as ${toLabel(name)}`}`,
    ),
    ...(omittedCount === 0
      ? []
      : [
          `Note over ${outerLanes}: the first ${omittedCount} of ${linesByStep.length} steps are omitted to fit the diagram`,
        ]),
    ...shownSteps.flat(),
    ...(lanes.length === 0
      ? []
      : [`Note over ${outerLanes}: ${toLabel(`${nameFailure(counterexample)}: ${facts}`)}`]),
  ];
  return `sequenceDiagram\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

/** Longer texts of arrows, notes and lanes are truncated, because they would not fit into a diagram. */
const MAX_LABEL_CHARS = 500;
const toLabel = (text: string) => escapeMermaid(truncateText(text, MAX_LABEL_CHARS));

/**
 * The budget for the lines of all steps together. Mermaid, and therefore GitHub, draws diagrams of up to
 * 50,000 characters. The remainder is left for the actors' names and the final note.
 */
const MAX_TOTAL_STEP_CHARS = 45_000;

/** Drops steps from the start of the run until the remaining steps fit into a diagram. */
function keepLastStepsThatFit(linesByStep: readonly (readonly string[])[]): readonly (readonly string[])[] {
  let length = 0;
  const lastOmittedIndex = linesByStep.findLastIndex((lines) => {
    // Each line takes 3 more characters, for its indentation and its line break.
    for (const line of lines) length += line.length + 3;
    return length > MAX_TOTAL_STEP_CHARS;
  });
  // If all steps fit, the index is -1 and none is dropped.
  return linesByStep.slice(lastOmittedIndex + 1);
}

/** Returns the Mermaid identifier of an actor's lane. */
type LaneIdLookup = (actor: string) => string;

/**
 * Formats the arrow for the message that a step receives, labelled by the system's own formatter `show` if it
 * has one. Returns '' if there is no message with a sender.
 */
function formatArrow(
  { actor, message }: CounterexampleStep,
  system: AnySystem,
  laneIdOf: LaneIdLookup,
): string {
  const [from] = senderOf(message);
  if (from === undefined) return '';
  return `${laneIdOf(from)}->>${laneIdOf(actor)}: ${toLabel(system.show?.(message) ?? toTruncatedJson(message, MAX_LABEL_CHARS) ?? '')}`;
}

/** Formats the note that describes a step. Returns '' if the step receives a message and changes nothing. */
function formatNote({ actor, message, text, changed }: CounterexampleStep, laneIdOf: LaneIdLookup): string {
  if (message !== null && changed.length === 0) return '';
  return `Note over ${laneIdOf(actor)}: ${toLabel(text)}`;
}

/** Returns the sender of a message as a list of one name, or an empty list if the message names no sender. */
function senderOf(message: CounterexampleStep['message']): string[] {
  if (typeof message !== 'object' || message === null || Array.isArray(message)) return [];
  return typeof message['from'] === 'string' ? [message['from']] : [];
}

/**
 * Returns whether a name can serve as a Mermaid identifier: it must be one word, and must not be reserved.
 */
function isValidIdentifier(name: string): boolean {
  return /^[a-z][a-z0-9_]*$/i.test(name) && !RESERVED_WORDS.test(name);
}

/** Mermaid's keywords, and the identifiers `lane1`, `lane2`, ... that replace unusable names. */
const RESERVED_WORDS =
  /^(lane\d+|sequenceDiagram|box|participant|actor|create|destroy|as|loop|rect|opt|alt|else|par|par_over|and|critical|option|break|end|links?|properties|details|over|note|activate|deactivate|title|accTitle|accDescr|autonumber|off|left|right)$/i;
