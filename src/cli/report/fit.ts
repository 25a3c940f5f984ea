/** Lines that fit the terminal. In a file or a pipe they stay whole. */
import { stripVTControlCharacters } from 'node:util';

const lengthOf = (text: string) => stripVTControlCharacters(text).length;

/** The width of the terminal, or `otherwise` if there is none or it reports none. */
export function columns(otherwise: number): number {
  return (process.stdout.isTTY && process.stdout.columns) || otherwise;
}

/** Wraps a text at spaces. The lines after the first may have another width. */
export function wrapped(text: string, firstWidth: number, width = firstWidth): string[] {
  const lines = [''];
  for (const word of text.split(' ')) {
    const last = lines.at(-1) as string;
    const longer = last === '' ? word : `${last} ${word}`;
    if (last !== '' && lengthOf(longer) > (lines.length === 1 ? firstWidth : width)) lines.push(word);
    else lines[lines.length - 1] = longer;
  }
  return lines;
}

/** Wraps a line, with a hanging indent. */
export function fitted(line: string, width = columns(Number.POSITIVE_INFINITY)): string[] {
  if (lengthOf(line) <= width) return [line];
  const [indent = ''] = /^ */.exec(line) ?? [];
  const room = width - indent.length;
  return wrapped(line.slice(indent.length), room, room - 2).map(
    (part, at) => `${indent}${at === 0 ? '' : '  '}${part}`,
  );
}

/** Wraps a help text, except its examples, which must stay whole to be copied. */
export function fittedHelp(text: string): string {
  return text
    .split('\n')
    .flatMap((line) => (line.startsWith('  ') ? [line] : fitted(line)))
    .join('\n');
}
