/** Parses `--param NAME=VALUE`. The default of a design's parameter determines how its value is read. */

import type { Parameters } from '../check/select-system.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import { assertShallow, tryParseJson } from '../support/json.ts';
import { listNamesWithSuggestion } from '../support/names.ts';

/** @param place names the flag or the file from which the assignments came, for error messages */
export function parseParameters(
  assignments: readonly string[],
  defaults: Parameters,
  place: string,
): Parameters {
  const parameters = new Map<string, unknown>();
  for (const assignment of assignments) {
    const refuse = (problem: string) => new InputError(`${place}: ${previewValue(assignment)}: ${problem}`);
    const [, name, text = ''] = /^([^=]+)=(.*)$/s.exec(assignment) ?? [];
    if (name === undefined) throw refuse('expected NAME=VALUE');
    const names = Object.keys(defaults);
    if (names.length === 0) throw refuse('the design has no parameters');
    if (!names.includes(name))
      throw refuse(`no such parameter; expected one of ${listNamesWithSuggestion(name, names)}`);
    if (parameters.has(name)) throw refuse(`${name} is given twice`);

    const defaultValue = defaults[name];
    if (typeof defaultValue !== 'string') assertShallow(tryParseJson(text), place);
    const value = typeof defaultValue === 'string' ? text : parseJson(text);
    // A default of null says nothing about the type, so text that is not JSON counts as a string.
    if (defaultValue === null) parameters.set(name, value === undefined ? text : value);
    else if (describeType(value) === describeType(defaultValue)) parameters.set(name, value);
    else
      throw refuse(`expected ${describeType(defaultValue)}, like the default ${previewValue(defaultValue)}`);
  }
  return Object.fromEntries(parameters);
}

/** Returns undefined if the text is not JSON, or has a number that a report could not record. */
function parseJson(text: string): unknown {
  try {
    return JSON.parse(text, (_, value) => {
      if (typeof value === 'number' && !Number.isFinite(value)) throw new RangeError(text);
      return value;
    });
  } catch {
    return undefined;
  }
}

function describeType(value: unknown): string {
  if (value === null) return 'null';
  if (typeof value === 'boolean') return 'true or false';
  if (typeof value === 'object') return Array.isArray(value) ? 'a list in JSON' : 'an object in JSON';
  return `a ${typeof value}`;
}
