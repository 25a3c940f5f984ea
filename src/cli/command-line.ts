/** Parses a command line, and turns its result or error into an exit status. Both packages run their commands here. */
import { Command, CommanderError, Help } from 'commander';
import { SystemError } from '../../model-check/index.ts';
import { wrapHelpText } from '../report/fit.ts';
import { printError, printToStderr } from '../report/terminal.ts';
import { InputError, LimitError } from '../support/input-error.ts';
import { readSynodVersion } from '../version.ts';
import type { LazyAction } from './action.ts';
import { EXIT_STATUS_BY_VERDICT } from './exit-status.ts';
import { assertOptionsHaveValues } from './missing-values.ts';

/** The exit status for bad input. The exit statuses of verdicts are in `exit-status.ts`. */
export const EXIT_BAD_INPUT = 2;
/** The exit status for a bug in Synod itself (EX_SOFTWARE in sysexits.h). It differs from every verdict. */
const EXIT_INTERNAL_ERROR = 70;

/** Returns the message of an error, followed by a guess at what the user meant. */
type AddHint = (message: string) => string;

/** Runs the command in `args`. Returns the exit status, and never throws. */
export async function runCommandLine(
  args: readonly string[],
  addCommands: (synod: Command, lazy: LazyAction) => void,
  addHint: AddHint = String,
): Promise<number> {
  let status = 0;
  const lazy: LazyAction =
    (load, name) =>
    async (...actionArgs) => {
      status = await (await load())[name](...(actionArgs as never[]));
    };
  try {
    const synod = createRootCommand(addHint);
    addCommands(synod, lazy);
    assertOptionsHaveValues(synod, args);
    await synod.parseAsync(args, { from: 'user' });
    return status;
  } catch (error) {
    // Commander has already printed its message. It also throws, with code 0, after --help and --version.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT_BAD_INPUT;
    return reportFatalError(error, addHint);
  }
}

function createRootCommand(addHint: AddHint): Command {
  const synod: Command = new Command('synod')
    .version(readSynodVersion())
    // Otherwise `synod check -V` would print the version, and exit with the status of a pass.
    .enablePositionalOptions()
    .configureOutput({
      writeOut: (text) => process.stdout.write(wrapHelpText(text)),
      outputError: (text) => printError(addHint(text.replace(/^error: /, '').trimEnd())),
    })
    .configureHelp({
      optionDescription: (option) =>
        `${new Help().optionDescription(option)}${option.mandatory ? ' (required)' : ''}`,
      // With the name alone, each summary fits on one line.
      subcommandTerm: (command) =>
        command.parent === synod ? command.name() : new Help().subcommandTerm(command),
    })
    // Throw a CommanderError instead of exiting the process.
    .exitOverride();
  return synod;
}

/** Prints an error that ends the program. Returns an exit status that cannot be mistaken for a verdict. */
export function reportFatalError(error: unknown, addHint: AddHint = String): number {
  // A SystemError is a mistake in the definition of the checked system, and so counts as bad input.
  if (error instanceof InputError || error instanceof SystemError) {
    printError(addHint(error.message));
    return EXIT_BAD_INPUT;
  }
  if (error instanceof LimitError) {
    printError(error.message);
    return EXIT_STATUS_BY_VERDICT.incomplete;
  }
  printError(
    'internal error: this is a bug in Synod, not a verdict; please report it with the details below',
  );
  printToStderr(...String(error instanceof Error ? error.stack : error).split('\n'));
  return EXIT_INTERNAL_ERROR;
}
