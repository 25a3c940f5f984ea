/** Wraps lines to the width of the terminal. Output to a file or a pipe has no width limit by default. */
import { stripVTControlCharacters } from 'node:util';

/** Returns the length of a text without its color codes. */
const visibleLength = (text: string) => stripVTControlCharacters(text).length;

/** Returns the width of the terminal, or `fallback` if standard output is not a terminal of known width. */
export function getTerminalWidth(fallback: number): number {
  return (process.stdout.isTTY && process.stdout.columns) || fallback;
}

/**
 * Wraps a text at spaces. `firstWidth` limits the first line, and `width` the others. Words are not split.
 * `wrap-ansi` has only one width, and normalizes Unicode, which would make two different values of a user look alike.
 */
export function wrapAtSpaces(text: string, firstWidth: number, width = firstWidth): string[] {
  const lines = [''];
  for (const word of text.split(' ')) {
    const currentLine = lines.at(-1) as string;
    const extendedLine = currentLine === '' ? word : `${currentLine} ${word}`;
    const maxWidth = lines.length === 1 ? firstWidth : width;
    if (currentLine !== '' && visibleLength(extendedLine) > maxWidth) lines.push(word);
    else lines[lines.length - 1] = extendedLine;
  }
  return lines;
}

/** Wraps a line. Continuation lines are indented by two spaces more than the first line. */
export function wrapWithHangingIndent(
  line: string,
  width = getTerminalWidth(Number.POSITIVE_INFINITY),
): string[] {
  if (visibleLength(line) <= width) return [line];
  const [indent = ''] = /^ */.exec(line) ?? [];
  const availableWidth = width - indent.length;
  return wrapAtSpaces(line.slice(indent.length), availableWidth, availableWidth - 2).map(
    (part, index) => `${indent}${index === 0 ? '' : '  '}${part}`,
  );
}

/** Wraps a help text, except for indented lines such as examples, which must stay whole to be copied. */
export function wrapHelpText(text: string): string {
  return text
    .split('\n')
    .flatMap((line) => (line.startsWith('  ') ? [line] : wrapWithHangingIndent(line)))
    .join('\n');
}
