/** The patterns of `SCAN ... MATCH`, with the syntax of Redis: `*`, `?`, `[a-c]`, `[^a]` and `\` for a literal. */

/** A star, or a test for one character. */
type Token = '*' | ((character: string) => boolean);

/** Returns a test for keys. One call takes at most (key length × pattern length) steps. */
export function compileGlob(pattern: string): (key: string) => boolean {
  const tokens = tokenize(pattern);
  // In Redis, no longer pattern matches the empty key, not even `**`.
  return (key) => (key === '' ? pattern === '' || pattern === '*' : matches(tokens, key));
}

function tokenize(pattern: string): Token[] {
  const tokens: Token[] = [];
  for (let index = 0; index < pattern.length; index++) {
    const first = pattern.charAt(index);
    if (first === '*') tokens.push('*');
    else if (first === '?') tokens.push(() => true);
    else if (first === '[') {
      const { token, end } = readClass(pattern, index + 1);
      tokens.push(token);
      index = end;
    } else {
      const literal = first === '\\' && index + 1 < pattern.length ? pattern.charAt(++index) : first;
      tokens.push((character) => character === literal);
    }
  }
  return tokens;
}

/** Reads a character class from after its `[`. `end` is the index of its `]`, or else the end of the pattern. */
function readClass(pattern: string, start: number): { token: Token; end: number } {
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
  const token: Token = (character) =>
    ranges.some(([low, high]) => low <= character && character <= high) !== isNegated;
  return { token, end: index };
}

/** After a mismatch only the last star has to take more characters, so many stars cost no more than one. */
function matches(tokens: readonly Token[], key: string): boolean {
  let tokenIndex = 0;
  let keyIndex = 0;
  let starIndex = -1;
  let keyIndexAfterStar = 0;
  while (keyIndex < key.length) {
    const token = tokens[tokenIndex];
    if (token === '*') {
      starIndex = tokenIndex++;
      keyIndexAfterStar = keyIndex;
    } else if (token?.(key.charAt(keyIndex))) {
      tokenIndex++;
      keyIndex++;
    } else if (starIndex >= 0) {
      tokenIndex = starIndex + 1;
      keyIndex = ++keyIndexAfterStar;
    } else return false;
  }
  while (tokens[tokenIndex] === '*') tokenIndex++;
  return tokenIndex === tokens.length;
}
