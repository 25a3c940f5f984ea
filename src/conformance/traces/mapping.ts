/** Logs in other formats: a mapping translates their lines into those of a trace. */
import { z } from 'zod';
import { canonical } from '../../../model-check/index.ts';
import { mapValues, withoutUndefined } from '../../collections.ts';

const Template = z.json();

/** A mapping file. */
export const TraceMapping = z.strictObject({
  format: z.literal('synod-trace-mapping/1'),
  /** The header of the trace, since the log has none. */
  header: z.record(z.string(), z.json()),
  /** Names in the log, and ours in their place, in all values that `$` refers to. */
  values: z.record(z.string(), z.json()).default({}),
  /** The first rule that matches is applied. */
  lines: z
    .array(
      z.strictObject({
        /** The values at some paths in the line of the log: `{"msg.kind": "P1A"}`; null for a missing one. */
        when: z.record(z.string(), z.json()).default({}),
        /**
         * The line of the trace, in which a text `$.msg.from` stands for the value at that path in the line of the log; missing
         * values are left out. Null: the line is ignored.
         */
        becomes: Template,
      }),
    )
    .min(1),
});
export type TraceMapping = z.infer<typeof TraceMapping>;

/** The line of a trace for a line of a log; null if it is ignored, undefined if no rule matches. */
export function mapped({ lines, values }: TraceMapping, line: unknown): unknown {
  const rule = lines.find(({ when }) =>
    Object.entries(when).every(([path, value]) => same(at(line, path), value)),
  );
  return rule && filled(rule.becomes, line, values);
}

const same = (found: unknown, value: unknown) =>
  value === null
    ? found === undefined || found === null
    : found !== undefined && canonical(found) === canonical(value);

type Fields = Record<string, unknown>;

const field = (value: unknown, key: string) =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, key)
    ? (value as Fields)[key]
    : undefined;

/** The value at a path such as `msg.from`. */
const at = (value: unknown, path: string) => path.split('.').reduce(field, value);

function filled(template: unknown, line: unknown, values: TraceMapping['values']): unknown {
  if (typeof template === 'string')
    return template.startsWith('$.') ? renamed(at(line, template.slice(2)), values) : template;
  if (Array.isArray(template))
    return template.map((item) => filled(item, line, values)).filter((item) => item !== undefined);
  if (typeof template !== 'object' || template === null) return template;
  return withoutUndefined(mapValues(template as Fields, (item) => filled(item, line, values)));
}

/** A value of a log with its names replaced. */
function renamed(value: unknown, values: TraceMapping['values']): unknown {
  if (Array.isArray(value)) return value.map((item) => renamed(item, values));
  if (typeof value === 'object' && value !== null)
    return mapValues(value as Fields, (item) => renamed(item, values));
  return Object.hasOwn(values, `${value}`) ? values[`${value}`] : value;
}
