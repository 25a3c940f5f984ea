/**
 * The check gives programs huge numbers, awkward values and unusual names. A program that is not meant for such inputs
 * declares its limits in `hello`. Any failure within those limits is a violation, whose report names the declaration
 * that would rule out the input.
 */
import type { Counterexample } from '../../../../model-check/internal.ts';
import { decodeCommand } from '../../../../spec/multi-paxos/state-machine.ts';
import { formatInteger } from '../../../support/words.ts';
import type { AnyMessage } from '../../programs/local-state.ts';
import { type HelloResponse, type InputLimits, LOWEST_MAX_INTEGER } from '../../programs/protocol.ts';
import { splitQuotedStderr, withQuotedStderr } from '../../programs/stderr.ts';
import { WELL_BEHAVED_PROPERTY } from '../../programs/well-behaved.ts';

const MAX_INT32 = 2 ** 31 - 1;

/** Returns the strictest limits of some programs, because each of them sees the inputs that the others get. */
export function findLimits(programs: readonly { readonly hello: HelloResponse }[]): InputLimits {
  const declared = programs.map(({ hello }) => hello);
  return {
    maxInteger: Math.min(...declared.map(({ maxInteger }) => maxInteger ?? Infinity)),
    maxValueBytes: Math.min(...declared.map(({ maxValueBytes }) => maxValueBytes ?? Infinity)),
    noNulInValues: declared.some(({ noNulInValues }) => noNulInValues),
    fixedNames: declared.some(({ fixedNames }) => fixedNames),
  };
}

export const adviseToDeclare = (
  condition: string,
  field: keyof InputLimits,
  example: number | true,
): string =>
  `If the program ${condition}, declare its limit in the response to hello, as in "${field}":${example}, or in the field ${field} of a role in TypeScript`;

export const ADVICE_ON_NAMES: string = adviseToDeclare(
  'knows only the names of your bounds',
  'fixedNames',
  true,
);

/**
 * Returns the advice on a limit within which a violation vanishes. A run may have unusual rounds, values and names at
 * once, so only a repetition shows which of them are the cause.
 */
export async function findAdvice(
  counterexample: Counterexample,
  hasOtherNames: boolean,
  failsWithin: (limit: InputLimits) => Promise<boolean>,
): Promise<string | undefined> {
  const largest = findLargestNumber(counterexample);
  if (largest >= LOWEST_MAX_INTEGER && !(await failsWithin({ maxInteger: LOWEST_MAX_INTEGER }))) {
    const example = largest > MAX_INT32 ? MAX_INT32 : LOWEST_MAX_INTEGER;
    return `This run has the number ${formatInteger(largest)}, and the failure vanishes with small numbers. ${adviseToDeclare('is not meant to hold that number', 'maxInteger', example)}`;
  }
  // A wrong response under other names is a mistake to repair, and not a limit to declare.
  if (!hasOtherNames || counterexample.property !== WELL_BEHAVED_PROPERTY) return undefined;
  return (await failsWithin({ fixedNames: true })) ? undefined : ADVICE_ON_NAMES;
}

function listNumbers(message: AnyMessage): number[] {
  return [
    'ballot' in message ? message.ballot.round : 0,
    'promised' in message ? message.promised.round : 0,
    'value' in message ? (decodeCommand(message.value)?.number ?? 0) : 0,
  ];
}

const listMessages = ({ steps }: Counterexample): AnyMessage[] =>
  steps.flatMap(({ message, sent }) => [...(message ? [message] : []), ...sent]) as unknown as AnyMessage[];

const findLargestNumber = (counterexample: Counterexample): number =>
  listMessages(counterexample)
    .flatMap(listNumbers)
    .reduce((a, b) => Math.max(a, b), 0);

/** Lists the values that come from the check. A value that a role is the first to send may be that role's mistake. */
function listGivenValues({ steps }: Counterexample): string[] {
  const isGiven = new Map<unknown, boolean>();
  for (const { event, message, sent } of steps) {
    isGiven.getOrInsert(Object(message ?? event).value, true);
    for (const each of sent) isGiven.getOrInsert(Object(each).value, Object(each).type === 'request');
  }
  return [...isGiven].flatMap(([value, given]) => (given && typeof value === 'string' ? [value] : []));
}

/** Returns a limit that the programs have declared since a run was saved, and that rules the run out. */
export function findExceededLimit(
  counterexample: Counterexample,
  limits: InputLimits,
): keyof InputLimits | undefined {
  const { maxInteger = Infinity, maxValueBytes = Infinity, noNulInValues } = limits;
  const values = listGivenValues(counterexample);
  if (values.some((value) => Buffer.byteLength(value) > maxValueBytes)) return 'maxValueBytes';
  if (noNulInValues && values.some((value) => value.includes('\0'))) return 'noNulInValues';
  return findLargestNumber(counterexample) > maxInteger ? 'maxInteger' : undefined;
}

export function withAdvice(facts: string, advice: string | undefined): string {
  if (!advice) return facts;
  const { failure, stderrLines } = splitQuotedStderr(facts);
  return withQuotedStderr(`${failure}. ${advice}`, stderrLines.join('\n'));
}
