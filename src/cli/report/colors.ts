import { randomInt } from 'node:crypto';
import { inspect } from 'node:util';

/**
 * Whether escape codes may be written to a stream: to a terminal that takes them, unless `NO_COLOR` is set; elsewhere only if
 * `FORCE_COLOR` asks for it.
 */
function takesColors({ isTTY }: NodeJS.WriteStream): boolean {
  const { NO_COLOR: never, FORCE_COLOR: always, TERM: terminal } = process.env;
  if (never) return false;
  return always ? always !== '0' : isTTY === true && terminal !== 'dumb';
}

/** Marks our own escape codes until they are written, so that no user's text can forge one. */
const SEAL = randomInt(2 ** 47);
const sealed = (code: number | undefined) => `\u001b[${SEAL};${code}m`;

/** Finds our own escape codes; the group is the code. */
export const OWN_CODES = new RegExp(`\\u001b\\[${SEAL};(\\d+)m`);

type Style = (text: string) => string;

function styles(areOn: boolean): Readonly<Record<'bold' | 'dim' | 'red' | 'green' | 'yellow', Style>> {
  const style = ([open, close]: readonly number[] = []): Style =>
    areOn ? (text) => `${sealed(open)}${text}${sealed(close)}` : String;
  const { bold, dim, red, green, yellow } = inspect.colors;
  return { bold: style(bold), dim: style(dim), red: style(red), green: style(green), yellow: style(yellow) };
}

/** For standard output, by way of `print`. */
export const colors = styles(takesColors(process.stdout));

/** For standard error, by way of `note` and `printError`. */
export const errorColors = styles(takesColors(process.stderr));
