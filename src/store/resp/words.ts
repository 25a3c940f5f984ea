/** The words of a request. */
import { longOf } from '../../systems/store/long.ts';

/** A refused request, with the reason as an error. */
export class Refused extends Error {
  override name = 'Refused';
}

/** The refusal of a command that some nodes may not know yet. It aborts a whole transaction. */
export class NotUpgraded extends Refused {
  override name = 'NotUpgraded';
}

export const syntaxError = (): Refused => new Refused('ERR syntax error');

export const wrongArity = (name: string) =>
  new Refused(`ERR wrong number of arguments for '${name}' command`);

/** @throws Refused if it is no 64-bit integer */
export function integerOf(word: string): bigint {
  const number = longOf(word);
  if (number === null) throw new Refused('ERR value is not an integer or out of range');
  return number;
}

export const LONGEST_KEY = 16_384;

/** @throws Refused if it is too long */
export function keyOf(key: string): string {
  if (key.length > LONGEST_KEY) throw new Refused(`ERR a key of ${key.length} bytes; at most ${LONGEST_KEY}`);
  return key;
}
