/**
 * Decides which program plays which actor. An option such as `--acceptor` can be repeated: `a3=COMMAND` gives
 * a program to one actor, and a plain `COMMAND` gives a program to all other actors of the role. `--mutant`
 * uses the same syntax to give mutants to actors.
 */
import { InputError, previewValue } from '../support/input-error.ts';

/**
 * Matches `a3=COMMAND`, and captures the actor's name and the command. The letter stands for acceptor,
 * proposer or leader (p), learner, replica or server.
 */
const ACTOR_ASSIGNMENT_PATTERN = /^([aplrs]\d+)=(.*)$/s;

/** The map key that stands for all actors without a program of their own. No actor has an empty name. */
const OTHER_ACTORS = '';

/**
 * Returns whether an option's value applies to a single actor (`a3=COMMAND`), rather than to a whole role.
 */
export const isForSingleActor = (optionValue: string): boolean => ACTOR_ASSIGNMENT_PATTERN.test(optionValue);

/** Returns an option's value without the name of an actor in front. */
export const commandOf = (optionValue: string): string => optionValue.replace(ACTOR_ASSIGNMENT_PATTERN, '$2');

/**
 * Assigns the actors of one role to programs.
 *
 * @param flag the name of the option, for error messages
 * @param optionValues the values of the option, each either `a3=COMMAND` or `COMMAND`
 * @returns the actors that each program plays, keyed by its command. Actors without a program are omitted.
 * @throws InputError if a value names an unknown actor, or if two values apply to the same actors
 */
export function assignActors(
  flag: string,
  optionValues: readonly string[],
  actorIds: readonly string[],
): Map<string, string[]> {
  const commandByActor = new Map<string, string>();
  for (const value of optionValues) {
    const [, id, command = value] = ACTOR_ASSIGNMENT_PATTERN.exec(value) ?? [];
    const key = id ?? OTHER_ACTORS;
    if (id !== undefined && !actorIds.includes(id))
      throw new InputError(
        `${flag}: ${previewValue(value)}: there is no ${id}: expected one of ${actorIds.join(', ')}`,
      );
    if (commandByActor.has(key)) {
      const problem = id
        ? `${id} already has a program`
        : `the role already has a program; to give one actor another, write ${actorIds[0]}=COMMAND`;
      throw new InputError(`${flag}: ${previewValue(value)}: ${problem}`);
    }
    commandByActor.set(key, command);
  }

  const actorsByCommand = new Map<string, string[]>();
  for (const id of actorIds) {
    const command = commandByActor.get(id) ?? commandByActor.get(OTHER_ACTORS);
    if (command !== undefined) actorsByCommand.getOrInsert(command, []).push(id);
  }
  return actorsByCommand;
}
