/** Truncates long values for display, without traversing all of them. */

/** Shortens a text to at most `maxLength` characters. A text that was shortened ends with `ellipsis`. */
export function truncateText(text: string, maxLength: number, ellipsis = '...'): string {
  if (text.length <= maxLength) return text;
  // If the cut splits a surrogate pair, drop the pair's first half too.
  return `${text.slice(0, Math.max(0, maxLength - ellipsis.length)).replace(/[\ud800-\udbff]$/, '')}${ellipsis}`;
}

/**
 * Serializes a value as JSON of at most `maxLength` characters. Returns undefined if JSON cannot
 * represent the value, as is the case for a function.
 */
export function toTruncatedJson(value: unknown, maxLength: number): string | undefined {
  let text = '';
  for (const fragment of generateJsonFragments(value, maxLength)) {
    if (fragment === undefined) return undefined;
    text += fragment;
    if (text.length > maxLength) break;
  }
  return truncateText(text, maxLength);
}

/**
 * Yields the output of `JSON.stringify` in fragments, so that the caller can stop early. Long strings and
 * keys are truncated. Yields undefined for a value that JSON cannot represent.
 */
function* generateJsonFragments(original: unknown, maxLength: number): Generator<string | undefined> {
  const value = hasToJsonMethod(original) ? original.toJSON() : original;
  if (typeof value === 'string') yield JSON.stringify(value.slice(0, maxLength + 1));
  else if (Array.isArray(value)) {
    // The prefix of the next item is the opening bracket at first, and a comma afterwards.
    let prefix = '[';
    for (const item of value) {
      yield prefix;
      for (const fragment of generateJsonFragments(item, maxLength)) yield fragment ?? 'null';
      prefix = ',';
    }
    yield prefix === '[' ? '[]' : ']';
  } else if (typeof value === 'object' && value !== null) {
    let prefix = '{';
    for (const key of Object.keys(value)) {
      const item: unknown = (value as Record<string, unknown>)[key];
      if (item === undefined || typeof item === 'function') continue;
      yield `${prefix}${JSON.stringify(truncateText(key, maxLength))}:`;
      yield* generateJsonFragments(item, maxLength);
      prefix = ',';
    }
    yield prefix === '{' ? '{}' : '}';
  } else yield JSON.stringify(value);
}

function hasToJsonMethod(value: unknown): value is { toJSON(): unknown } {
  return (
    typeof value === 'object' && value !== null && 'toJSON' in value && typeof value.toJSON === 'function'
  );
}
