/** Converts the wrong responses of a Paxos counterexample to the form in which a report lists them. */
import type { Report } from '../../../../model-check/index.ts';
import type { Message, PaxosSystem } from '../../../../spec/index.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import { showAnyMessage } from '../../programs/show.ts';
import { computeResponse, type MealyMachine, type PaxosActor } from '../vectors/machine.ts';
import { computeExpectedSteps } from '../vectors/suite.ts';
import { toVectorLine } from '../vectors/write.ts';
import { describeEvent, describeHistory, type RunEvent } from '../walks/step.ts';
import type { DifferingResponse } from './differing.ts';
import type { WrongResponses } from './wrong-responses.ts';

/** The section of a report about wrong responses. */
type WrongResponsesSection = NonNullable<Report['guiltyAnswers']>;
type ReportedResponse = WrongResponsesSection['answers'][number];

/**
 * Describes each response by a sentence, and by a test vector that reproduces it.
 *
 * `alone` is true if a search has shown that each wrong response violates the property on
 * its own. `others` are the responses that differ from the correct ones, but are not needed for the
 * violation.
 *
 * @param ours the system with Synod's correct roles, from which the expected messages are computed
 */
export function describeWrongResponses(
  { alone, responses, others }: WrongResponses,
  ours: PaxosSystem,
): WrongResponsesSection {
  const describe = (response: DifferingResponse) => describeResponse(response, ours);
  return { alone, answers: responses.map(describe), others: others.map(describe) };
}

function describeResponse(response: DifferingResponse, ours: PaxosSystem): ReportedResponse {
  // `step` is the number of the step of the counterexample in which the response first occurs. `pathToState`
  // has the inputs that lead to the state before the call.
  const { actor: name, role, step, pathToState, input, revealingInputs } = response;
  const ourActor = ours.actors.find((actor) => actor.name === name) as PaxosActor;
  const self = { role, id: name } as MealyMachine['self'];
  // The vector leads to the state, makes the call, and then gives the revealing inputs: further inputs that
  // expose a wrong next state if the call's own messages are correct. `take` is the transition function from
  // which the expected messages are computed, and `self` is the actor's identity.
  const steps = computeExpectedSteps(
    { self, take: (state, nextInput) => computeResponse(ourActor, state, nextInput) },
    ourActor.initial,
    [...pathToState, input, ...revealingInputs],
  );
  // `reached` is the number of steps up to and including the call.
  const vector = toVectorLine({
    reached: pathToState.length + 1,
    steps,
  }) as unknown as ReportedResponse['vector'];
  const lines = describeMistake(response, steps.at(-1)?.send ?? []);
  return { actor: name, role, step, text: lines.join(' '), lines, vector };
}

/** Shows two lists of messages. Recipients are named only if the lists would otherwise read the same. */
function showBoth(sent: readonly Message[], expected: readonly Message[]): string[] {
  const showWith = (show: (message: Message) => string) =>
    [sent, expected].map((messages) => messages.map(show).join('; ') || 'nothing');
  const short = showWith(showAnyMessage);
  return short[0] === short[1]
    ? showWith((message) => `${showAnyMessage(message)} to ${message.to.join(', ')}`)
    : short;
}

/** Returns the sentences of a cause. If only the next state is wrong, they go on to the inputs that reveal it. */
function describeMistake(
  { actor, pathToState, input, losesLastWrite, sent, revealingInputs }: DifferingResponse,
  expectedMessages: readonly Message[],
): string[] {
  const toEvent = (each: PaxosInput): RunEvent => (each === 'restart' ? { type: 'crash' } : each);
  const call: RunEvent = losesLastWrite ? { type: 'crash', lost: true } : toEvent(input);
  const history = describeHistory(actor, [...pathToState.map(toEvent), call]);
  const [actual, expected] = showBoth(sent, expectedMessages);
  if (revealingInputs.length === 0)
    return [...history, `${actor} then sends ${actual}.`, `${actor} should send ${expected}.`];
  const fault = input === 'restart' ? 'has forgotten what it must keep on disk' : 'is now in a wrong state';
  const next = revealingInputs.map(toEvent).map(describeEvent).join(' and then ');
  return [
    ...history,
    `${actor} ${fault}: if it ${next}, it sends ${actual}.`,
    `${actor} should send ${expected} instead.`,
  ];
}
