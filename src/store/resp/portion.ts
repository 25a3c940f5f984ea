/** Splits a pipeline into portions that are executed together. */
import { isQuery, LONGEST_REPLY, type StoreCommand } from '../../systems/store/commands.ts';

/** Bytes of short replies to a portion with writes, at most. Several such portions may be one command of the log. */
const SHORT = 32 * 1024;

export interface Portion {
  /** The number of requests, from the first on. */
  readonly count: number;
  /** The approximate bytes of the replies. */
  readonly bytes: number;
  /** Whether it goes through the log, and its replies are long. */
  readonly long: boolean;
}

/**
 * The next portion of a client's requests, each of which is some commands that stay together. Usually it is all of them. But replicas keep the
 * replies to commands of the log, so queries with long replies are separate portions.
 *
 * @param lengthsOf the approximate lengths of the replies to some commands
 */
export function nextPortion(
  requests: readonly (readonly StoreCommand[])[],
  lengthsOf: (commands: readonly StoreCommand[]) => readonly number[],
): Portion {
  const commands = requests.flat();
  if (!commands.some(returnsValues)) return { count: requests.length, bytes: 0, long: false };
  const lengths = lengthsOf(commands)[Symbol.iterator]();
  const sums = [0];
  for (const own of requests)
    sums.push(own.reduce((sum) => sum + (lengths.next().value ?? 0), sums.at(-1) as number));
  const portion = (count: number) => ({ count, bytes: sums[count] as number, long: false });
  const queries = requests.findIndex((own) => !own.every(isQuery));
  const short = sums.findIndex((sum) => sum > SHORT) - 1;
  if (queries >= 0 && short < 0) return portion(requests.length);
  if (queries !== 0) {
    // Queries that do not fit into one answer are sent again.
    const all = portion(queries < 0 ? requests.length : queries);
    return { ...all, bytes: Math.min(all.bytes, LONGEST_REPLY) };
  }
  return short > 0 ? portion(short) : { ...portion(1), long: true };
}

function returnsValues(command: StoreCommand): boolean {
  const { op } = command;
  return op === 'get' || op === 'mget' || op === 'scan' || ('get' in command && command.get === true);
}
