/**
 * Refuses an option whose value is missing. Commander takes any next word for the value, so with an unset variable,
 * `--junit $REPORT --quick` would write a file named `--quick`, and would not be quick.
 */
import type { Command } from 'commander';
import { InputError, previewValue } from '../support/input-error.ts';

/** A single hyphen stands for standard input, and a hyphen before a digit is a sign. */
const looksLikeOption = (word: string): boolean => /^-(?!$|\.?\d)/.test(word);

/** The placeholder of a stored value, such as the initial value of a key, for which the empty string is valid. */
const STORED_VALUE = '<value>';

/** Throws an InputError if an option of the command that `args` names is empty, or is followed by another option. */
export function assertOptionsHaveValues(program: Command, args: readonly string[]): void {
  let command = program;
  for (const [index, word] of args.entries()) {
    if (word === '--') return;
    command = command.commands.find((subcommand) => subcommand.name() === word) ?? command;
    const option = command.options.find(({ long, short }) => [long, short, `${long}=`].includes(word));
    if (!option?.required) continue;

    const value = word.endsWith('=') ? '' : args[index + 1];
    if (value === '' && !option.flags.endsWith(STORED_VALUE))
      throw new InputError(`${option.long}: "": expected a value, as in ${option.flags}`);
    if (value !== undefined && looksLikeOption(value))
      throw new InputError(
        `${option.flags} needs a value, but is followed by ${previewValue(value)}; if a value starts with a hyphen, write ${option.long}=VALUE`,
      );
  }
}
