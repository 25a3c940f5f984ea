/**
 * Writes to standard output and standard error. Reports and messages that can contain text from users must go
 * through this file. Every control character is escaped, except for Synod's own color codes (colors.ts).
 */

import { splitQuotedStderr } from '../conformance/index.ts';
import { truncateText } from '../support/brief.ts';
import { escapeInvisible, toEscapeSequence, toJsonLine } from '../support/escape.ts';
import { toSingleLine } from '../support/input-error.ts';
import { errorColors, TAGGED_COLOR_CODE } from './colors.ts';
import { wrapWithHangingIndent } from './fit.ts';

/** Longer texts are truncated. The limit applies to each stretch of a line between color codes. */
const MAX_TEXT_CHARS = 10_000;

/** Matches a line up to the first colon of a GitHub Actions workflow command, such as `::error::`. */
const WORKFLOW_COMMAND_START = /^\s*:(?=:)/;

/** Truncates a text, and escapes everything that a terminal or a CI system would interpret. */
const sanitize = (part: string) =>
  escapeInvisible(truncateText(part, MAX_TEXT_CHARS)).replace(
    WORKFLOW_COMMAND_START,
    (start) => start.slice(0, -1) + toEscapeSequence(':'),
  );

/** Sanitizes a line, and replaces each of Synod's color codes by the result of `renderCode`. */
const render = (line: string, renderCode: (code: string) => string) =>
  line
    .split(TAGGED_COLOR_CODE)
    // The pattern has one capture group, so the parts alternate between text and color codes.
    .map((part, index) => (index % 2 === 0 ? sanitize(part) : renderCode(part)))
    .join('');

/** Renders a line for the terminal: applies Synod's colors, and escapes all other control characters. */
export const renderForTerminal = (line: string): string => render(line, (code) => `\u001b[${code}m`);

/** Renders a line for a file: removes Synod's colors, and escapes all other control characters. */
export const renderWithoutColors = (line: string): string => render(line, () => '');

/**
 * Prints lines on standard output, wrapped to the width of the terminal. A line break inside a line is
 * assumed to come from a user's text, and is printed as `\n`.
 */
export function print(...lines: readonly (string | readonly string[])[]): void {
  const wrappedLines = lines.flat().flatMap((line) => wrapWithHangingIndent(renderForTerminal(line)));
  process.stdout.write(`${wrappedLines.join('\n')}\n`);
}

/** Prints a line without wrapping it, so that a command can be copied. */
export function printUnwrapped(line: string): void {
  process.stdout.write(`${renderForTerminal(line)}\n`);
}

/** Prints a value as one line of JSON. */
export function printJson(value: unknown): void {
  process.stdout.write(`${toJsonLine(value)}\n`);
}

/** Prints lines on standard error. */
export function printToStderr(...lines: readonly (string | readonly string[])[]): void {
  process.stderr.write(`${lines.flat().map(renderForTerminal).join('\n')}\n`);
}

/** Marks the lines of a program's standard error, so that none of them can be taken for a line of Synod's. */
export const formatStderrLines = (lines: readonly string[]): string[] =>
  lines.map((line) => `  stderr | ${line.replaceAll('\t', '    ')}`.trimEnd());

/**
 * Prints an error on standard error, as a single line even if the message quotes several lines. Only the standard
 * error of a program keeps its line breaks, and comes first.
 */
export function printError(message: string): void {
  const { failure, stderrLines } = splitQuotedStderr(truncateText(message, MAX_TEXT_CHARS));
  printToStderr(formatStderrLines(stderrLines), `${errorColors.red('synod:')} ${toSingleLine(failure)}`);
}
