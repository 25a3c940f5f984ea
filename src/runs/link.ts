import { withoutUndefined } from '../collections.ts';
import { InputError, preview } from '../input-error.ts';
import type { Question } from './question.ts';

/** Characters that a link may have. Those with the longest list of quorums have some 50,000. */
const LONGEST = 200_000;

/** The content of a link to the explorer: the system, and the run so far or a place to go to. */
export interface Link {
  readonly question: Question;
  /** A run, as `runText` writes it. */
  readonly run?: string;
  /** A coverage goal to be reached, or a property to be broken, by a shortest path. */
  readonly goal?: string;
}

/** The part of an address after the #. */
export function linkText({ question, run, goal }: Link): string {
  const { system, configuration = {}, mutant } = question;
  const fields = new URLSearchParams({ system });
  if (mutant !== undefined) fields.set('mutant', mutant);
  for (const [name, value] of Object.entries(configuration)) fields.set(name, JSON.stringify(value));
  if (goal !== undefined) fields.set('goal', goal);
  if (run) fields.set('run', run);
  return fields.toString();
}

/**
 * Parses such a text; an empty one is Paxos with its defaults.
 *
 * @throws InputError if a bound is not JSON, or the text is too long
 */
export function linkFrom(text: string): Link {
  if (text.length > LONGEST)
    throw new InputError(`this link has ${text.length} characters: expected at most ${LONGEST}`);
  const { system = 'paxos', mutant, run, goal, ...bounds } = Object.fromEntries(new URLSearchParams(text));
  const configuration = Object.fromEntries(
    Object.entries(bounds).map(([name, value]) => {
      try {
        return [name, JSON.parse(value)];
      } catch {
        throw new InputError(`${name}: ${preview(value)}: expected a number or a list of numbers`);
      }
    }),
  );
  return {
    question: {
      system,
      ...(mutant === undefined ? {} : { mutant }),
      ...(Object.keys(configuration).length === 0 ? {} : { configuration }),
    },
    ...withoutUndefined({ run, goal }),
  };
}
