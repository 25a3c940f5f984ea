/** Truncates long values for display, without traversing all of them. */

/** A text of at most `most` characters; where it is cut, there is a mark. */
export function cut(text: string, most: number, mark = '...'): string {
  if (text.length <= most) return text;
  // No half of a surrogate pair at the end.
  return `${text.slice(0, Math.max(0, most - mark.length)).replace(/[\ud800-\udbff]$/, '')}${mark}`;
}

/** The JSON of a value, cut as `cut` does it; undefined if it has none. */
export function briefJson(value: unknown, most: number): string | undefined {
  let text = '';
  for (const piece of pieces(value, most)) {
    if (piece === undefined) return undefined;
    text += piece;
    if (text.length > most) break;
  }
  return cut(text, most);
}

/** What `JSON.stringify` makes of a value, piece by piece; long strings are truncated. */
function* pieces(given: unknown, most: number): Generator<string | undefined> {
  const value = hasJson(given) ? given.toJSON() : given;
  if (typeof value === 'string') yield JSON.stringify(value.slice(0, most + 1));
  else if (Array.isArray(value)) {
    let mark = '[';
    for (const item of value) {
      yield mark;
      for (const piece of pieces(item, most)) yield piece ?? 'null';
      mark = ',';
    }
    yield mark === '[' ? '[]' : ']';
  } else if (typeof value === 'object' && value !== null) {
    let mark = '{';
    for (const key of Object.keys(value)) {
      const item: unknown = (value as Record<string, unknown>)[key];
      if (item === undefined || typeof item === 'function') continue;
      yield `${mark}${JSON.stringify(cut(key, most))}:`;
      yield* pieces(item, most);
      mark = ',';
    }
    yield mark === '{' ? '{}' : '}';
  } else yield JSON.stringify(value);
}

function hasJson(value: unknown): value is { toJSON(): unknown } {
  return (
    typeof value === 'object' && value !== null && 'toJSON' in value && typeof value.toJSON === 'function'
  );
}
