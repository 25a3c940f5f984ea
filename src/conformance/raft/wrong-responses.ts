/**
 * Finds the wrong responses in a counterexample of external Raft servers. A response is wrong if it violates
 * one of the rules of Figure 2 of the Raft paper, as rules.ts states them. See docs/is-my-code-paxos.md.
 */

import type { Counterexample, Report } from '../../../model-check/index.ts';
import { eventToInput, type Input, inputKey, isBreak, type LocalState } from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';
import { WELL_BEHAVED_PROPERTY } from '../programs/well-behaved.ts';
import { quorumsOf } from './cluster.ts';
import { isPrescribedMessage, parseStandardMessages } from './messages.ts';
import { serverStateOf } from './recorded-responses.ts';
import { findRuleViolation, type ServerStep } from './rules.ts';
import { showInput } from './show.ts';
import { toVectorStep } from './vector-format.ts';

/** A wrong response as it appears in the field `guiltyAnswers` of a report. */
type ReportedResponse = NonNullable<Report['guiltyAnswers']>['answers'][number];

/**
 * Returns all wrong responses of a counterexample, not a minimal set. No further search is needed to show that
 * together they violate the property, since the counterexample is such a run. There is no result if no response is
 * wrong, or if any step cannot be judged.
 */
export function findWrongServerResponses(
  counterexample: Counterexample | undefined,
  roles: readonly ExternalRole[],
): Pick<Report, 'guiltyAnswers'> {
  // A violation of `well-behaved` is a finding, such as a crashed program, and not a mistake in the
  // algorithm. The rules forbid no idleness, so they cannot explain a stall.
  if (!counterexample || counterexample.property === WELL_BEHAVED_PROPERTY || counterexample.recovery)
    return {};

  const initialStates = roles.flatMap((role) => role.actors.map((actor) => role.getInitialState(actor)));
  const servers = initialStates.map(({ actor }) => actor).sort();
  const responsesByServer = initialStates.map((initial) =>
    findWrongResponsesOfServer(initial, counterexample, servers, quorumsOf(roles[0], servers.length).commit),
  );
  const responses = responsesByServer
    .flatMap((serverResponses) => serverResponses ?? [])
    .sort((a, b) => a.step - b.step);
  if (responsesByServer.includes(undefined) || responses.length === 0) return {};
  // `alone` says that a single response suffices for the violation. `others` would list responses that differ
  // from Synod's but are harmless, and Raft servers are not compared in that way.
  return { guiltyAnswers: { alone: responses.length === 1, answers: responses, others: [] } };
}

function describeInput(input: Input): string {
  if (input === 'restart') return 'restarts';
  return input.type === 'time-out' ? 'times out' : `receives ${showInput(input)}`;
}

/** The types of the events that the rules and the test vectors know. */
const FIGURE_2_EVENTS: readonly string[] = ['time-out', 'command', 'receive', 'crash'];

/**
 * Follows one server through the counterexample, using the responses that the search has recorded, and
 * returns the responses that violate a rule. Returns undefined if a step cannot be judged, because it has no
 * valid recorded response, a received message lacks the fields of Figure 2 (see messages.ts), a crash
 * undoes a write, or the step uses an optional capability.
 */
function findWrongResponsesOfServer(
  initial: LocalState,
  counterexample: Counterexample,
  servers: string[],
  commitQuorum: number,
): ReportedResponse[] | undefined {
  const { actor } = initial;
  const wrongResponses: ReportedResponse[] = [];
  const earlierInputs: Input[] = [];
  const steps: ServerStep[] = [];
  let localState = initial;
  let restartNote = '';

  for (const { event, number: stepNumber } of counterexample.steps.filter(
    (step) => step.actor === actor && !isBreak(step),
  )) {
    const input = eventToInput(event as never);
    const result = localState.transitions.get(inputKey(input))?.result;
    const isReceipt = input !== 'restart' && input.type === 'receive';
    const [received] = isReceipt ? parseStandardMessages([input.message]) : [];
    // Only a crash event has the field `lost`, which says that the crash undid the last write.
    if (result?.kind !== 'valid' || (isReceipt && !received) || Object(event).lost) return undefined;
    if (
      !FIGURE_2_EVENTS.includes(Object(event).type) ||
      Object(serverStateOf(result.nextState)).snapshot?.index > 0
    )
      return undefined;

    // Only vote requests, granted votes and successful responses to appends are judged.
    const sent = parseStandardMessages(result.response.send).filter(isPrescribedMessage);
    steps.push({
      before: serverStateOf(localState),
      after: serverStateOf(result.nextState),
      isRestart: input === 'restart',
      received,
      sent,
    });

    const violation = findRuleViolation(steps, servers.length, commitQuorum);
    if (violation) {
      const vectorSteps = [
        ...earlierInputs.map(toVectorStep),
        { ...toVectorStep(input), ...violation.expected },
      ];
      const vector = { self: { role: 'server', id: actor, servers }, steps: vectorSteps };
      const lines = [
        `${actor} ${restartNote}${describeInput(input)}.`,
        `${actor} then ${violation.did}.`,
        `${actor} should ${violation.should}.`,
      ];
      wrongResponses.push({
        actor,
        role: 'server',
        step: stepNumber,
        text: lines.join(' '),
        lines,
        // Later wrong responses reuse the test vector of the first. Their own inputs would include the first
        // wrong step, after which a correct server is in another state.
        vector: wrongResponses[0]?.vector ?? (vector as unknown as ReportedResponse['vector']),
      });
    }

    if (input === 'restart') restartNote = `has restarted in step ${stepNumber}, and now `;
    earlierInputs.push(input);
    localState = result.nextState;
  }
  return wrongResponses;
}
