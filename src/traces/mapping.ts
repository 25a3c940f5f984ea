/**
 * Support for `synod trace check --map`. A mapping translates the lines of a *log*, here a JSON log file in
 * another format, into the lines of a trace. See "Logs in other formats" in docs/traces.md.
 */
import { z } from 'zod';
import { canonical } from '../../model-check/internal.ts';
import { mapValues, withoutUndefined } from '../support/collections.ts';

const Template = z.json();

/** The contents of a mapping file. */
export const TraceMapping = z.strictObject({
  format: z.literal('synod-trace-mapping/1'),
  /** The header of the trace, since the log has none. */
  header: z.record(z.string(), z.json()),
  /**
   * A table from names in the log to their replacements. It applies to every value that a template copies.
   */
  values: z.record(z.string(), z.json()).default({}),
  /** The translation rules. The first rule whose condition `when` matches a line of the log is applied. */
  lines: z
    .array(
      z.strictObject({
        /**
         * The condition of the rule: the values that the log line must have at some dotted field paths, such
         * as `{"msg.kind": "P1A"}`. The value null also matches a missing field.
         */
        when: z.record(z.string(), z.json()).default({}),
        /**
         * The template for the trace line. A string such as `$.msg.from` stands for the value at that path in
         * the log line, and is left out if there is no such value. If the template is null, the log line is
         * ignored.
         */
        becomes: Template,
      }),
    )
    .min(1),
});
export type TraceMapping = z.infer<typeof TraceMapping>;

/**
 * Translates a log line to a trace line. Returns null if the line is ignored, and undefined if no rule
 * matches.
 */
export function applyMapping(
  { lines: rules, values: replacements }: TraceMapping,
  logLine: unknown,
): unknown {
  const rule = rules.find(({ when }) =>
    Object.entries(when).every(([path, expected]) => isMatch(getAtPath(logLine, path), expected)),
  );
  return rule && fillTemplate(rule.becomes, logLine, replacements);
}

const isMatch = (actual: unknown, expected: unknown) =>
  expected === null
    ? actual === undefined || actual === null
    : actual !== undefined && canonical(actual) === canonical(expected);

type JsonObject = Record<string, unknown>;

const getOwnField = (value: unknown, key: string) =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, key)
    ? (value as JsonObject)[key]
    : undefined;

/** Returns the value at a dotted path such as `msg.from`, or undefined if there is none. */
const getAtPath = (value: unknown, path: string) => path.split('.').reduce(getOwnField, value);

/** Replaces each `$.path` string in a template by the value at that path in the log line. */
function fillTemplate(template: unknown, logLine: unknown, replacements: TraceMapping['values']): unknown {
  if (typeof template === 'string')
    return template.startsWith('$.')
      ? replaceNames(getAtPath(logLine, template.slice(2)), replacements)
      : template;
  if (Array.isArray(template))
    return template
      .map((item) => fillTemplate(item, logLine, replacements))
      .filter((item) => item !== undefined);
  if (typeof template !== 'object' || template === null) return template;
  return withoutUndefined(
    mapValues(template as JsonObject, (item) => fillTemplate(item, logLine, replacements)),
  );
}

/** Replaces every scalar in a value whose text is a key of `replacements`. Field names are left unchanged. */
function replaceNames(value: unknown, replacements: TraceMapping['values']): unknown {
  if (Array.isArray(value)) return value.map((item) => replaceNames(item, replacements));
  if (typeof value === 'object' && value !== null)
    return mapValues(value as JsonObject, (item) => replaceNames(item, replacements));
  return Object.hasOwn(replacements, `${value}`) ? replacements[`${value}`] : value;
}
