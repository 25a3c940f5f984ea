/** Formats a random walk, and the difference between what a role did and what a lemma expects. */
import { type Ballot, showBallot } from '../../ballot.ts';
import type { Electorate } from './definitions.ts';

export interface RecordedStep {
  readonly actor: string;
  readonly event: { readonly type: string; readonly message?: object };
  /** The rule that handled the event, or null if none did. */
  rule: string | null;
  sent: readonly object[];
}

const MAX_SHOWN_CHARACTERS = 40;
const MAX_SHOWN_ITEMS = 9;

/**
 * Formats any part of a message or a state. Unlike the reports of the checker, it quotes values, since they
 * may be empty or differ only in white space. Long values and lists are shortened in the middle.
 */
export function showData(data: unknown): string {
  if (data === undefined) return 'nothing';
  if (typeof data === 'string' && data.length > MAX_SHOWN_CHARACTERS)
    return `${showData(data.slice(0, 12))}…${showData(data.slice(-12))} (${data.length} characters)`;
  // A combining mark is escaped, since the value would look like one with a precomposed letter.
  if (typeof data !== 'object' || data === null)
    return JSON.stringify(data).replace(/\p{M}/gu, (mark) => `\\u{${mark.codePointAt(0)?.toString(16)}}`);
  if (Array.isArray(data))
    return data.length > MAX_SHOWN_ITEMS
      ? `[${showData(data[0])}, … ${data.length - 2} more …, ${showData(data.at(-1))}]`
      : `[${data.map(showData).join(', ')}]`;
  if ('round' in data) return showBallot(data as Ballot);

  const { type, from: _from, to: _to, ...fields } = data as Record<string, unknown>;
  const text = Object.entries(fields).map(([name, field]) => `${name} ${showData(field)}`);
  return `${type ?? ''}${type && text.length === 0 ? '' : `(${text.join(', ')})`}`;
}

export function showStep({ actor, event, rule, sent }: RecordedStep): string {
  const { message } = event as { message?: { from: string } };
  const cause = message ? `receives ${showData(message)} from ${message.from}` : `gets ${showData(event)}`;
  if (event.type === 'crash') return `${actor} crashes and restarts`;
  return `${actor} ${cause}${rule === null ? '' : `; rule ${rule}`}${sent.length === 0 ? '' : ` sends ${showData(sent.length === 1 ? sent[0] : sent)}`}`;
}

export function showElectorate({ acceptors, weights, phase1, phase2 }: Electorate): string {
  const quorums = weights
    ? `weights ${weights.join(', ')}, and quorums of weight ${phase1} in phase 1 and ${phase2} in phase 2`
    : 'majorities';
  return `acceptors ${acceptors.join(', ')}, with ${quorums}`;
}

/**
 * Compares two JSON values. Returns undefined if they are equal, and otherwise the path to the first
 * difference with both sides of it, as in `[0].value: "v1": expected "v2"`.
 */
export function describeDifference(actual: unknown, expected: unknown): string | undefined {
  if (actual === expected) return undefined;
  if (!isObject(actual) || !isObject(expected))
    return `: ${showData(actual)}: expected ${showData(expected)}`;
  const readOwn = (object: Record<string, unknown>, key: string) =>
    Object.hasOwn(object, key) ? object[key] : undefined;
  const extraKeys = Object.keys(actual).filter((key) => !Object.hasOwn(expected, key));
  for (const key of [...Object.keys(expected), ...extraKeys]) {
    const difference = describeDifference(readOwn(actual, key), readOwn(expected, key));
    if (difference !== undefined) return `${Array.isArray(expected) ? `[${key}]` : `.${key}`}${difference}`;
  }
  return undefined;
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null;
