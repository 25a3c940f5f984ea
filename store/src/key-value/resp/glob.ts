/**
 * Matches keys against the patterns of `SCAN ... MATCH`. The syntax is that of Redis: `*`, `?`, `[a-c]`,
 * `[^a]`, and `\` to escape the next character.
 */

/** An element of a pattern: a star, or the bytes that it matches, as inclusive ranges or their complement. */
type Token = '*' | ByteClass;
interface ByteClass {
  readonly ranges: readonly (readonly [string, string])[];
  readonly isNegated: boolean;
}

/**
 * Compiles a pattern into a predicate on keys. The pattern becomes an automaton in which state n means that
 * the first n tokens other than stars have matched. Backtracking would take (key length × pattern length)
 * steps, so all states advance at once, as the bits of 32-bit words (the shift-and algorithm of Baeza-Yates
 * and Gonnet, 1992).
 */
export function compileGlob(pattern: string): (key: string) => boolean {
  const tokens = tokenize(pattern);
  const lastState = tokens.filter((token) => token !== '*').length;
  const wordCount = (lastState >> 5) + 1;
  // The states that a star keeps active, and for each byte the states that the byte can enter.
  const starStates = new Int32Array(wordCount);
  const statesByByte = new Int32Array(256 * wordCount);
  const negatedStates = new Int32Array(wordCount);
  let state = 0;
  for (const token of tokens) {
    if (token !== '*') state++;
    const [word, bit] = [state >> 5, 1 << state];
    if (token === '*') {
      starStates[word]! |= bit;
      continue;
    }
    if (token.isNegated) negatedStates[word]! |= bit;
    for (const [low, high] of token.ranges)
      for (let byte = low.charCodeAt(0); byte <= high.charCodeAt(0); byte++)
        statesByByte[byte * wordCount + word]! |= bit;
  }
  for (let index = 0; index < statesByByte.length; index++)
    statesByByte[index]! ^= negatedStates[index % wordCount]!;

  const active = new Int32Array(wordCount);
  return (key) => {
    // In Redis, only the empty pattern and a single star match the empty key. Even `**` does not.
    if (key === '') return pattern === '' || pattern === '*';
    active.fill(0)[0] = 1;
    for (let index = 0; index < key.length; index++) {
      const row = key.charCodeAt(index) * wordCount;
      for (let word = 0, carry = 0; word < wordCount; word++) {
        const states = active[word]!;
        active[word] = (((states << 1) | carry) & statesByByte[row + word]!) | (states & starStates[word]!);
        carry = states >>> 31;
      }
    }
    return (active[lastState >> 5]! & (1 << lastState)) !== 0;
  };
}

function tokenize(pattern: string): Token[] {
  const tokens: Token[] = [];
  for (let index = 0; index < pattern.length; index++) {
    const symbol = pattern.charAt(index);
    if (symbol === '*') tokens.push('*');
    else if (symbol === '?') tokens.push({ ranges: [], isNegated: true });
    else if (symbol === '[') {
      const { token, end } = parseCharacterClass(pattern, index + 1);
      tokens.push(token);
      index = end;
    } else {
      const literal = symbol === '\\' && index + 1 < pattern.length ? pattern.charAt(++index) : symbol;
      tokens.push({ ranges: [[literal, literal]], isNegated: false });
    }
  }
  return tokens;
}

/**
 * Parses a character class, given the index after its `[`. The returned `end` is the index of the closing
 * `]`, or the length of the pattern if the class is not closed.
 */
function parseCharacterClass(pattern: string, start: number): { token: Token; end: number } {
  const isNegated = pattern[start] === '^';
  const ranges: (readonly [string, string])[] = [];
  let index = isNegated ? start + 1 : start;
  for (; index < pattern.length && pattern[index] !== ']'; index++) {
    const isEscaped = pattern[index] === '\\' && index + 1 < pattern.length;
    if (isEscaped) index++;
    const from = pattern.charAt(index);
    const isRange = !isEscaped && pattern[index + 1] === '-' && index + 2 < pattern.length;
    if (isRange) index += 2;
    const to = pattern.charAt(index);
    ranges.push(from <= to ? [from, to] : [to, from]);
  }
  return { token: { ranges, isNegated }, end: index };
}
