import { isDeepFrozen } from './canonical.ts';
import { isCollection } from './collections.ts';
import { copyJson } from './draft.ts';

/** A private copy of a value, with the keys and the templates of the objects that it holds. */
interface Template {
  readonly value: object;
  readonly keys: readonly (string | number)[];
  readonly parts: readonly Template[];
  readonly kind: 'list' | 'record' | 'collection';
}

const templates = new WeakMap<object, Template>();

/** Does what `copyJson` does, for a value that is copied many times. A spread is faster than adding each field. */
export function copyFromTemplate<T>(value: T): T {
  if (!isDeepFrozen(value)) return copyJson(value);
  if (!templates.has(value)) templates.set(value, createTemplate(copyJson(value)));
  return instantiate(templates.get(value)!) as T;
}

function createTemplate(value: object): Template {
  const kind = Array.isArray(value) ? 'list' : isCollection(value) ? 'collection' : 'record';
  const entries = Object.entries(value).filter(([, part]) => typeof part === 'object' && part !== null);
  const keys = entries.map(([key]) => (kind === 'list' ? Number(key) : key));
  return { value, keys, parts: entries.map(([, part]) => createTemplate(part)), kind };
}

function instantiate({ value, keys, parts, kind }: Template): object {
  if (kind === 'collection') return copyJson(value);
  const copy = (kind === 'list' ? [...(value as unknown[])] : { ...value }) as Record<string, unknown>;
  for (let index = 0; index < keys.length; index++) copy[keys[index]!] = instantiate(parts[index]!);
  return copy;
}
