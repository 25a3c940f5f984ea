import type { Counterexample, CounterexampleStep } from '../../../model-check/index.ts';
import { briefJson, cut } from '../../brief.ts';
import { escapeMermaid } from '../../escape.ts';
import type { AnySystem } from '../../systems/registry.ts';

/**
 * A counterexample as a Mermaid sequence diagram: an arrow for each message, where it is received; a note for each other
 * step, and for what goes wrong at the end.
 */
export function mermaid({ property, steps, facts }: Counterexample, system: AnySystem): string {
  const involved = new Set(steps.flatMap(({ actor, message }) => [actor, ...senderOf(message)]));
  const lanes = system.actors.map(({ name }) => name).filter((name) => involved.has(name));
  const ids = new Map(lanes.map((name, at) => [name, isPlain(name) ? name : `lane${at + 1}`]));
  const id = (name: string) => ids.get(name) ?? name;
  const over = [...new Set([...lanes.slice(0, 1), ...lanes.slice(-1)])].map(id).join();
  const parts = steps.map((step) => [arrow(step, system, id), note(step, id)].filter((line) => line !== ''));
  const shown = lastThatFit(parts);
  const omitted = parts.length - shown.length;
  const lines = [
    'autonumber',
    ...lanes.map((name) => `participant ${id(name)}${isPlain(name) ? '' : ` as ${escaped(name)}`}`),
    ...(omitted === 0
      ? []
      : [`Note over ${over}: the first ${omitted} of ${parts.length} steps have no room in a diagram`]),
    ...shown.flat(),
    ...(lanes.length === 0 ? [] : [`Note over ${over}: ${escaped(`${property} is violated: ${facts}`)}`]),
  ];
  return `sequenceDiagram\n${lines.map((line) => `  ${line}\n`).join('')}`;
}

/** Characters of a text that are shown: no diagram has room for more. */
const LONGEST = 500;
const escaped = (text: string) => escapeMermaid(cut(text, LONGEST));

/**
 * The character limit for all steps. GitHub draws diagrams of up to 50,000, Mermaid's limit; the names and the last note
 * need the difference.
 */
const ROOM = 45_000;

/** The last steps, as many as a diagram has room for. */
function lastThatFit(parts: readonly (readonly string[])[]): readonly (readonly string[])[] {
  let length = 0;
  const lastOmitted = parts.findLastIndex((lines) => {
    // 3 for the indentation and the line break.
    for (const line of lines) length += line.length + 3;
    return length > ROOM;
  });
  return parts.slice(lastOmitted + 1);
}

type Naming = (actor: string) => string;

function arrow({ actor, message }: CounterexampleStep, system: AnySystem, id: Naming): string {
  const [from] = senderOf(message);
  if (from === undefined) return '';
  return `${id(from)}->>${id(actor)}: ${escaped(system.show?.(message) ?? briefJson(message, LONGEST) ?? '')}`;
}

function note({ actor, message, text, changed }: CounterexampleStep, id: Naming): string {
  if (message !== null && changed.length === 0) return '';
  return `Note over ${id(actor)}: ${escaped(text)}`;
}

function senderOf(message: CounterexampleStep['message']): string[] {
  if (typeof message !== 'object' || message === null || Array.isArray(message)) return [];
  return typeof message['from'] === 'string' ? [message['from']] : [];
}

/** Whether a name is a valid identifier of Mermaid: one word, and no keyword. */
function isPlain(name: string): boolean {
  return /^[a-z][a-z0-9_]*$/i.test(name) && !KEYWORDS.test(name);
}

const KEYWORDS =
  /^(lane\d+|sequenceDiagram|box|participant|actor|create|destroy|as|loop|rect|opt|alt|else|par|par_over|and|critical|option|break|end|links?|properties|details|over|note|activate|deactivate|title|accTitle|accDescr|autonumber|off|left|right)$/i;
