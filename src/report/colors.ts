/**
 * Colors for terminal output. A style wraps text in *tagged* escape codes, which contain a random number.
 * terminal.ts turns the tagged codes into real ANSI codes and escapes all others, so that text from a user
 * cannot control the terminal.
 */
import { randomInt } from 'node:crypto';
import { inspect } from 'node:util';

/**
 * Returns whether to write colors to a stream. `NO_COLOR` turns colors off, and otherwise `FORCE_COLOR`
 * decides if it is set. By default, only terminals get colors, except for `TERM=dumb`.
 */
function shouldUseColors({ isTTY }: NodeJS.WriteStream): boolean {
  const { NO_COLOR: noColor, FORCE_COLOR: forceColor, TERM: terminal } = process.env;
  if (noColor) return false;
  return forceColor ? forceColor !== '0' : isTTY === true && terminal !== 'dumb';
}

/** The random number that identifies Synod's own escape codes. Text from a user cannot guess it. */
const SECRET_TAG = randomInt(2 ** 47);
const toTaggedCode = (code: number | undefined) => `\u001b[${SECRET_TAG};${code}m`;

/** Matches a tagged escape code. The capture group is the number of the ANSI code. */
export const TAGGED_COLOR_CODE = new RegExp(`\\u001b\\[${SECRET_TAG};(\\d+)m`);

type Style = (text: string) => string;

/** Creates the style functions. If colors are disabled, each function returns its text unchanged. */
function createStyles(
  isEnabled: boolean,
): Readonly<Record<'bold' | 'dim' | 'red' | 'green' | 'yellow', Style>> {
  const style = ([open, close]: readonly number[] = []): Style =>
    isEnabled ? (text) => `${toTaggedCode(open)}${text}${toTaggedCode(close)}` : String;
  // Each of these is a pair of ANSI codes, which turn the style on and off.
  const { bold, dim, red, green, yellow } = inspect.colors;
  return { bold: style(bold), dim: style(dim), red: style(red), green: style(green), yellow: style(yellow) };
}

/** The styles for standard output. Styled text must be written with `print`. */
export const colors = createStyles(shouldUseColors(process.stdout));

/** The styles for standard error. Styled text must be written with `printToStderr` or `printError`. */
export const errorColors = createStyles(shouldUseColors(process.stderr));
