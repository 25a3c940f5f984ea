/** Go writes `null` for a nil slice, and other languages for any field without a value. */
import type { z } from 'zod';

const ownerOf = (value: unknown, path: readonly PropertyKey[]): object =>
  Object(path.slice(0, -1).reduce((part: unknown, key) => Object(part)[key], value));

/**
 * Validates a parsed response, in which `null` means absent wherever the schema does not allow `null` itself. Such
 * fields are deleted from `value`. If a field is required, the error still shows its `null`.
 */
export function parseWithoutNulls<S extends z.ZodType>(
  schema: S,
  value: unknown,
): z.ZodSafeParseResult<z.output<S>> {
  const result = schema.safeParse(value);
  if (result.success) return result;
  const paths = result.error.issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : [issue.path],
  );
  const nulls = paths.flatMap((path) => {
    const owner = ownerOf(value, path);
    const key = path.at(-1);
    return typeof key === 'string' && Object(owner)[key] === null ? [{ path, owner, key }] : [];
  });
  if (nulls.length === 0) return result;

  for (const { owner, key } of nulls) Reflect.deleteProperty(owner, key);
  const retried = schema.safeParse(value);
  for (const { path, owner, key } of nulls) {
    const isRequired = retried.error?.issues.some((issue) => issue.path.join() === path.join());
    if (isRequired) Reflect.set(owner, key, null);
  }
  return retried.success ? retried : schema.safeParse(value);
}

/** Returns the path of the first issue, if that is a missing field of a message in which `null` would be valid. */
export function findOmittedNull(
  schema: z.ZodType,
  value: unknown,
  { issues: [issue] }: z.ZodError,
): readonly PropertyKey[] | undefined {
  const path = issue?.path ?? [];
  if (path[0] !== 'send' || path.at(-1)! in ownerOf(value, path)) return undefined;
  const filled = structuredClone(value);
  Reflect.set(ownerOf(filled, path), path.at(-1)!, null);
  const remains = schema.safeParse(filled).error?.issues.some((each) => each.path.join() === path.join());
  return remains ? undefined : path;
}
