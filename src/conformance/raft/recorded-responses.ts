/** Judges the recorded responses of Raft servers as a whole, where no single run can show what is wrong. */

import type { Warning } from '../../../model-check/index.ts';
import { uniqueBy } from '../../support/collections.ts';
import { InputError, previewValue } from '../../support/input-error.ts';
import { inputKey, type LocalState } from '../programs/local-state.ts';
import type { StartedProgram } from '../programs/no-restart.ts';
import { assumed, type ScopePart } from '../programs/plan/scope.ts';
import type { ExternalRole, ProgramOptions } from '../programs/role.ts';
import type { RaftServerState } from '../programs/server-state.ts';
import { nameServerOption } from '../servers/assignment.ts';
import type { ServerMessage } from './cluster.ts';
import { showInput } from './show.ts';

/** Unwraps the state that the server reported from the checker's record of a local state. */
export const serverStateOf = ({ state }: LocalState) => (state as { readonly state: RaftServerState }).state;

export interface ObservedTransition {
  readonly before: RaftServerState;
  readonly after: RaftServerState;
  readonly isRestart: boolean;
}

/** What the warnings about a wrapper read of a process or a function. */
export interface ObservedProgram extends StartedProgram {
  readonly transitions: readonly ObservedTransition[];
}

export const toObservedProgram = (role: ExternalRole): ObservedProgram => ({
  options: role.options,
  hello: role.hello,
  transitions: role.successfulTransitions().flatMap(({ localState, transition: { input, result } }) =>
    result.kind === 'valid'
      ? {
          before: serverStateOf(localState),
          after: serverStateOf(result.nextState),
          isRestart: input === 'restart',
        }
      : [],
  ),
});

/**
 * Refuses a wrapper whose indices do not count from 1, since the lemmas would blame a correct server. The
 * schema of the state refuses a negative commit index and a placeholder entry.
 *
 * @param requests the messages that the server sends if it times out in its initial state
 * @throws InputError
 */
export function refuseShiftedStart(
  options: ProgramOptions,
  { commit, log, snapshot }: RaftServerState,
  requests: readonly unknown[],
): void {
  const refuse = (problem: string) =>
    new InputError(`${nameServerOption(options)}: ${previewValue(options.command)}: ${problem}`);
  if (log.length > 0 || Object(snapshot).index > 0) return;
  if (commit > 0)
    throw refuse(
      `starts with commit ${commit} and an empty log: expected 0, since commit is the index of the last committed entry, and no placeholder entry counts`,
    );
  for (const { type, lastIndex } of requests.map(Object))
    if (type === 'request-vote' && lastIndex < 0)
      throw refuse(
        `sends request-vote with lastIndex ${lastIndex} for an empty log: expected 0, since indices count from 1; add 1 to lastIndex, prevIndex, index and commit`,
      );
}

export function refuseShiftedIndices(roles: readonly ExternalRole[]): void {
  for (const role of roles)
    for (const actor of role.actors) {
      const initial = role.getInitialState(actor);
      const result = [...initial.transitions.values()].find(
        ({ input }) => Object(input).type === 'time-out',
      )?.result;
      const requests = result?.kind === 'valid' ? result.response.send : [];
      refuseShiftedStart(role.options, serverStateOf(initial), requests);
    }
}

/**
 * Returns an assumption if leaders receive responses of later terms, and never step down for one. That is safe,
 * but Figure 2 forbids it. A single response proves nothing, because a server never sees the response to a
 * call that has already ended.
 */
export function describeIgnoredTerms(roles: readonly ExternalRole[]): ScopePart[] {
  const receipts = roles.flatMap((role) =>
    role.successfulTransitions().flatMap(({ localState, transition: { input, result } }) => {
      if (input === 'restart' || input.type !== 'receive' || result.kind !== 'valid') return [];
      const { type, term } = input.message as ServerMessage;
      const before = serverStateOf(localState);
      if (before.role !== 'leader' || type !== 'appended' || !(Number(term) > before.term)) return [];
      return [
        { command: role.options.command, stepsDown: serverStateOf(result.nextState).role !== 'leader' },
      ];
    }),
  );
  const isIgnored = receipts.some(
    ({ command }) => !receipts.some((other) => other.command === command && other.stepsDown),
  );
  const text =
    'clients can wait for a leader that stays leader after a response of a later term, which is safe';
  return isIgnored ? [assumed(text)] : [];
}

/** The number of states of each leader in which a response of a past term is tried. */
const MAX_PROBED_STATES = 20;

/**
 * Returns a warning if a leader commits an entry because of a response of a past term. Such a run needs five
 * servers and three terms, which is beyond a search. So a leader's state from one run is given a response from
 * another run, which a correct leader ignores in any case.
 */
function warnOfCountedPastResponses(role: ExternalRole, actor: string): string[] {
  const transitions = role.successfulTransitions().filter(({ localState }) => localState.actor === actor);
  const confirmations = uniqueBy(
    transitions.flatMap(({ transition: { input } }) => {
      const { type, success }: Partial<ServerMessage> = Object(input).message ?? {};
      return type === 'appended' && success === true ? [input] : [];
    }),
    inputKey,
  );
  const probes = [...new Set(transitions.map(({ localState }) => localState))].flatMap((localState) => {
    const { role: serverRole, term, log, commit } = serverStateOf(localState);
    if (serverRole !== 'leader' || commit >= log.length || log.at(-1)?.term !== term) return [];
    const input = confirmations.find((candidate) => {
      const { message } = Object(candidate);
      return message.term < term && message.index === log.length;
    });
    return input ? [{ localState, input, term, commit }] : [];
  });
  const counted = probes.slice(0, MAX_PROBED_STATES).find(({ localState, input, commit }) => {
    const result = role.getResult(actor, localState.state, input);
    return result.kind === 'valid' && serverStateOf(result.nextState).commit > commit;
  });
  if (!counted) return [];
  return [
    `${actor}, as the leader of term ${counted.term}, commits an entry when it is given ${showInput(counted.input)}; counting a response of a past term loses committed entries in longer runs of five servers`,
  ];
}

export const isFilledList = (value: unknown): boolean => Array.isArray(value) && value.length > 0;

/** The election timer needs no capability, because it has the event `time-out`. */
const listsOtherTimer = (timers: unknown) =>
  Array.isArray(timers) && timers.some((name) => !/elect/i.test(JSON.stringify(name)));

/** The capabilities that add a field to the state, and what the check leaves out without them. */
const CAPABILITY_FIELDS = [
  { capability: 'timers', field: 'timers', isUsed: listsOtherTimer, gap: 'no such timer fires' },
  { capability: 'failingCalls', field: 'calls', isUsed: isFilledList, gap: 'no call fails' },
  {
    capability: 'snapshots',
    field: 'snapshot',
    isUsed: (value: unknown) => value !== undefined,
    gap: 'no server is told to compact its log',
  },
] as const;

/** Returns a warning for each capability whose field is in the states, but which `hello` does not mention. */
function warnOfUnannouncedCapabilities({ hello, transitions }: ObservedProgram): string[] {
  return CAPABILITY_FIELDS.filter(
    ({ capability, field, isUsed }) =>
      hello[capability] === undefined && transitions.some(({ before }) => isUsed(before[field])),
  ).map(
    ({ capability, field, gap }) =>
      `the state has the field "${field}", but the response to hello does not announce ${capability}, so ${gap}; add "${capability}":true, or "${capability}":false if you mean to leave that out`,
  );
}

export function listCapabilityWarnings(programs: readonly ObservedProgram[]): Warning[] {
  const texts = new Set(programs.flatMap(warnOfUnannouncedCapabilities));
  return [...texts].map((text) => ({ name: 'unannounced-capability', text }));
}

/** Returns the warnings about servers that hold within the bounds, without repetitions. */
export function listWarnings(roles: readonly ExternalRole[]): Warning[] {
  const counted = roles.flatMap((role) =>
    role.actors.flatMap((actor) => warnOfCountedPastResponses(role, actor)),
  );
  return [
    ...listCapabilityWarnings(roles.map(toObservedProgram)),
    ...counted.slice(0, 1).map((text): Warning => ({ name: 'counted-old-response', text })),
  ];
}
