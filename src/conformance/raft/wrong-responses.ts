/**
 * Finds the wrong responses in a counterexample of external Raft servers. A response is wrong if it violates
 * one of the rules of Figure 2 of the Raft paper, as rules.ts states them. See docs/report-reference.md.
 */

import type { Counterexample, CounterexampleStep, Report } from '../../../model-check/index.ts';
import { eventToInput, type Input, inputKey, isBreak } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import type { ExternalRole } from '../programs/role.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { WELL_BEHAVED_PROPERTY } from '../programs/well-behaved.ts';
import { quorumsOf } from './cluster.ts';
import { isPrescribedMessage, parseStandardMessages } from './messages.ts';
import type { RaftServer } from './raft-server.ts';
import { serverStateOf } from './recorded-responses.ts';
import { findRuleViolation, type ServerStep } from './rules.ts';
import { showInput } from './show.ts';
import { toVectorStep } from './vector-format.ts';

/** A wrong response as it appears in the field `guiltyAnswers` of a report. */
type ReportedResponse = NonNullable<Report['guiltyAnswers']>['answers'][number];

/** A step of a counterexample, with the whole response of its server. */
interface ResponseStep extends Pick<CounterexampleStep, 'number' | 'event'> {
  readonly before: RaftServerState;
  readonly after: RaftServerState;
  readonly sent: readonly unknown[];
}

/** Returns the steps of each server that a program plays, or undefined for a server that has given no valid response. */
type ListSteps<Program> = (
  program: Program,
  steps: readonly CounterexampleStep[],
) => (readonly [server: string, steps: ResponseStep[] | undefined])[];

/** The steps of a search lack the messages that are lost or sent again, so this function reads the recorded responses. */
export const listRecordedSteps: ListSteps<ExternalRole> = (role, steps) =>
  role.actors.map((actor) => {
    const own: ResponseStep[] = [];
    let localState = role.getInitialState(actor);
    for (const { number, event } of steps.filter((step) => step.actor === actor && !isBreak(step))) {
      const result = localState.transitions.get(inputKey(eventToInput(event as never)))?.result;
      if (result?.kind !== 'valid') return [actor, undefined];
      const { nextState, response } = result;
      own.push({
        number,
        event,
        before: serverStateOf(localState),
        after: serverStateOf(nextState),
        sent: response.send,
      });
      localState = nextState;
    }
    return [actor, own];
  });

export const listWalkedSteps: ListSteps<RaftServer> = ({ self: { id }, initial }, steps) => {
  const own: ResponseStep[] = [];
  for (const { number, event, sent, changed } of steps.filter(({ actor }) => actor === id)) {
    const before = own.at(-1)?.after ?? initial;
    const after = { ...before, ...Object.fromEntries(changed.map(({ field, to }) => [field, to])) };
    own.push({ number, event, before, after, sent });
  }
  return [[id, own]];
};

/**
 * Returns all wrong responses of a counterexample, not a minimal set. No further search is needed to show that
 * together they violate the property, since the counterexample is such a run. There is no result if no response is
 * wrong, or if any step cannot be judged.
 */
export function findWrongServerResponses<Program extends StartedProgram>(
  counterexample: Counterexample | undefined,
  programs: readonly Program[],
  listSteps: ListSteps<Program>,
): Pick<Report, 'guiltyAnswers'> {
  // A violation of `well-behaved` is a finding, such as a crashed program, and not a mistake in the
  // algorithm. The rules forbid no idleness, so they cannot explain a stall.
  if (!counterexample || counterexample.property === WELL_BEHAVED_PROPERTY || counterexample.recovery)
    return {};

  const stepsByServer = programs.flatMap((program) => listSteps(program, counterexample.steps));
  const servers = stepsByServer.map(([actor]) => actor).sort();
  const { commit } = quorumsOf(programs[0], servers.length);
  const responsesByServer = stepsByServer.map(
    ([actor, steps]) => steps && findWrongResponsesOfServer(actor, steps, servers, commit),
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
 * Returns the responses of one server that violate a rule. Returns undefined if a step cannot be judged, because a
 * received message lacks the fields of Figure 2 (see messages.ts), a crash undoes a write, or the step uses an optional
 * capability.
 */
function findWrongResponsesOfServer(
  actor: string,
  responseSteps: readonly ResponseStep[],
  servers: string[],
  commitQuorum: number,
): ReportedResponse[] | undefined {
  const wrongResponses: ReportedResponse[] = [];
  const earlierInputs: Input[] = [];
  const steps: ServerStep[] = [];
  let restartNote = '';

  for (const { event, number: stepNumber, before, after, sent: allSent } of responseSteps) {
    const input = eventToInput(event as never);
    const isReceipt = input !== 'restart' && input.type === 'receive';
    const [received] = isReceipt ? parseStandardMessages([input.message]) : [];
    // Only a crash event has the field `lost`, which says that the crash undid the last write.
    if ((isReceipt && !received) || Object(event).lost) return undefined;
    if (!FIGURE_2_EVENTS.includes(Object(event).type) || Object(after).snapshot?.index > 0) return undefined;

    // Only vote requests, granted votes and successful responses to appends are judged.
    const sent = parseStandardMessages(allSent).filter(isPrescribedMessage);
    steps.push({ before, after, isRestart: input === 'restart', received, sent });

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
  }
  return wrongResponses;
}
