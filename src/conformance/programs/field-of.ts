/**
 * Reads a field of one object in a `for...in` loop over another. If the loop reads the field itself, V8 in Node 26 may
 * optimize and deoptimize the loop over and over, which has cost a quarter of a sample's time.
 */
export const fieldOf = (object: object, key: string): unknown => (object as Record<string, unknown>)[key];
