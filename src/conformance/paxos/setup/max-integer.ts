/**
 * The check gives programs huge rounds and command numbers, to find overflows. A program that is not meant to hold such
 * numbers declares its limit as `maxInteger`, and then gets smaller ones.
 */
import type { Counterexample } from '../../../../model-check/internal.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import { formatInteger } from '../../../support/words.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { type HelloResponse, LOWEST_MAX_INTEGER } from '../../programs/protocol.ts';
import { splitQuotedStderr, withQuotedStderr } from '../../programs/stderr.ts';

const MAX_INT32 = 2 ** 31 - 1;

/** Returns the lowest limit of some programs, because each of them sees the numbers that the others get. */
export const findMaxInteger = (programs: readonly { readonly hello: HelloResponse }[]): number =>
  Math.min(...programs.map(({ hello }) => hello.maxInteger ?? Infinity));

function listNumbers(message: AnyMessage): number[] {
  return [
    'ballot' in message ? message.ballot.round : 0,
    'promised' in message ? message.promised.round : 0,
    'value' in message ? (decodeCommand(message.value)?.number ?? 0) : 0,
  ];
}

/** Returns the largest number in the messages of a run, if a program could rule out that number with `maxInteger`. */
export function findHugeNumber({ steps }: Counterexample): number | undefined {
  const messages = steps.flatMap(({ message, sent }) => [...(message ? [message] : []), ...sent]);
  const largest = (messages as unknown as AnyMessage[])
    .flatMap(listNumbers)
    .reduce((a, b) => Math.max(a, b), 0);
  return largest >= LOWEST_MAX_INTEGER ? largest : undefined;
}

/** Extends the facts of a violation that does not occur with small numbers. */
export function withAdviceOnNumber(facts: string, hugeNumber: number): string {
  const { failure, stderrLines } = splitQuotedStderr(facts);
  const example = hugeNumber > MAX_INT32 ? MAX_INT32 : LOWEST_MAX_INTEGER;
  const advice = `This run has the number ${formatInteger(hugeNumber)}, and the failure vanishes with small numbers. If the program is not meant to hold that number, declare its limit in the response to hello, as in "maxInteger":${example}, or in the field maxInteger of a role in TypeScript`;
  return withQuotedStderr(`${failure}. ${advice}`, stderrLines.join('\n'));
}
