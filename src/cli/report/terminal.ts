/** All output goes through here. Everything except our own escape codes is escaped. */
import { cut } from '../../brief.ts';
import { escapeSign, jsonText, visible } from '../../escape.ts';
import { oneLine } from '../../input-error.ts';
import { errorColors, OWN_CODES } from './colors.ts';
import { fitted } from './fit.ts';

/** Characters that are printed of a text. */
const LONGEST = 10_000;

/** A workflow command of GitHub Actions at the start of a line, such as `::error::`. */
const COMMAND = /^\s*:(?=:)/;

const text = (part: string) =>
  visible(cut(part, LONGEST)).replace(COMMAND, (start) => start.slice(0, -1) + escapeSign(':'));

const render = (line: string, style: (code: string) => string) =>
  line
    .split(OWN_CODES)
    .map((part, at) => (at % 2 === 0 ? text(part) : style(part)))
    .join('');

/** A line for the terminal: with our colors, and with users' text escaped. */
export const shown = (line: string): string => render(line, (code) => `\u001b[${code}m`);

/** The same without colors, for a file. */
export const plain = (line: string): string => render(line, () => '');

/** Prints lines. A line break within one is a user's, and is shown. */
export function print(...lines: readonly (string | readonly string[])[]): void {
  const wrapped = lines.flat().flatMap((line) => fitted(shown(line)));
  process.stdout.write(`${wrapped.join('\n')}\n`);
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  process.stdout.write(`${jsonText(value)}\n`);
}

/** Prints lines on standard error. */
export function note(...lines: readonly string[]): void {
  process.stderr.write(`${lines.map(shown).join('\n')}\n`);
}

/** Prints an error on standard error, on one line whatever it quotes. */
export function printError(message: string): void {
  note(`${errorColors.red('synod:')} ${oneLine(cut(message, LONGEST))}`);
}
