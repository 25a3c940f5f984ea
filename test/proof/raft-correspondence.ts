/**
 * Decides whether one step of the shipped Raft server is a step of the proved model, by evaluating the formulas that
 * the solver reads.
 *
 * The check is local. It assumes only what the server's own state and the received message say (raft-mapping.ts), and
 * requires an action of the model that establishes all that the new state and the sent messages say. Guards use the
 * history of other servers only positively, so an action that is enabled here is also enabled in the whole model. By
 * induction, every run that consists of such steps is a run of the model.
 */
import type { LocalStep } from '../../model-check/index.ts';
import { majorities } from '../../spec/quorum.ts';
import type { Log } from '../../spec/raft/log.ts';
import type { ServerEvent, ServerState } from '../../spec/raft/states.ts';
import { raft as theory } from '../../spec/verification/proofs/raft.ts';
import type { Action } from '../../spec/verification/proofs/theory.ts';
import {
  claimsOfMessage,
  claimsOfState,
  EXACT_RELATIONS,
  exactFactsOf,
  type Fact,
  type GhostMessage,
  logName,
  prefixesOf,
  repliedLog,
  SOME_QUORUM,
  termName,
} from './raft-mapping.ts';
import { assignments, isTrue, next, parse, relation, type Structure, tuple } from './structure.ts';

export type GhostStep = LocalStep<ServerState, GhostMessage, ServerEvent>;

/** A finite part of the model's universe, in which the state relations consist of the given facts. */
export function structureOf(
  servers: readonly string[],
  maxTerm: number,
  someLogs: readonly Log[],
  facts: readonly Fact[],
): Structure {
  const logs = [...new Map([[], ...someLogs].flatMap(prefixesOf).map((log) => [logName(log), log])).values()];
  const terms = Array.from({ length: maxTerm + 1 }, (_, term) => termName(term));
  const quorums = [
    ...majorities(servers).phase2.map((members) => ({ name: members.join('+'), members })),
    { name: SOME_QUORUM, members: servers },
  ];
  const pairsOfLogs = (related: (log: Log) => Log[]) =>
    relation(logs.flatMap((right) => related(right).map((left) => [logName(left), logName(right)])));
  const tuplesOf = (name: string) =>
    relation(facts.filter(([relation]) => relation === name).map(([, ...members]) => members));
  return {
    sorts: { Server: servers, Term: terms, Log: logs.map(logName), Quorum: quorums.map(({ name }) => name) },
    relations: {
      ...Object.fromEntries(Object.keys(theory.state).map((name) => [name, tuplesOf(name)])),
      below: relation(terms.flatMap((later, index) => terms.slice(0, index).map((term) => [term, later]))),
      member: relation(quorums.flatMap(({ name, members }) => members.map((server) => [server, name]))),
      prefix: pairsOfLogs(prefixesOf),
      shorter: pairsOfLogs((right) => logs.filter((left) => left.length < right.length)),
      ends: relation(logs.map((log) => [logName(log), termName(log.at(-1)?.term ?? 0)])),
    },
  };
}

const receivedIn = ({ event }: GhostStep): GhostMessage[] =>
  event.type === 'receive' ? [event.message as GhostMessage] : [];

function sentIn({ before, after }: GhostStep): GhostMessage[] {
  const earlier = new Set(before.sent.map((message) => JSON.stringify(message)));
  return after.sent.filter((message) => !earlier.has(JSON.stringify(message)));
}

/** What is known of the model's state before a step. */
function structureBefore(servers: readonly string[], step: GhostStep): Structure {
  const { actor, before, after } = step;
  const messages = [...receivedIn(step), ...sentIn(step)];
  const logs = [
    before.state.log,
    after.state.log,
    ...messages.map((message) => (message.type === 'reply' ? repliedLog(message) : message.senderLog)),
  ];
  const terms = [before.state, after.state, ...before.sent, ...messages, ...logs.flat()].map(
    ({ term }) => term,
  );
  const claims = [...claimsOfState(actor, before.state), ...receivedIn(step).flatMap(claimsOfMessage)];
  const facts = [...exactFactsOf(actor, before), ...claims.map(({ fact }) => fact)];
  return structureOf(servers, Math.max(...terms), logs, facts);
}

/** The parameters of an action that a step determines. All values are tried for the other parameters. */
function parametersOf(step: GhostStep): Record<string, string> {
  const { term, log, commit } = step.after.state;
  const own = {
    S: step.actor,
    T: termName(term),
    L: logName(step.before.state.log),
    N: logName(log),
    A: logName(log.slice(0, commit)),
  };
  const [message] = receivedIn(step);
  if (message?.type !== 'append') return { ...own, C: message?.from ?? step.actor };
  const { senderLog, prevIndex, entries } = message;
  return {
    ...own,
    H: logName(senderLog),
    P: logName(senderLog.slice(0, prevIndex)),
    M: logName(senderLog.slice(0, prevIndex + entries.length)),
  };
}

/** The model's state after an action, or undefined if the action is not enabled. */
function takeAction(name: string, before: Structure, given: Record<string, string>): Structure | undefined {
  const action = theory.actions.find((candidate) => candidate.name === name) as Action;
  const free = (parse(`(${action.parameters})`) as [string, string][]).filter(
    ([variable]) => !(variable in given),
  );
  const parameters = assignments(before, free)
    .map((assignment) => ({ ...assignment, ...given }))
    .find((assignment) => action.guard.every((formula) => isTrue(before, parse(formula), assignment)));
  return parameters && { ...before, relations: next(theory, action, before, parameters) };
}

/** Whether a state of the model is what the mapping makes of the server and its messages after the step. */
function matchesAfter(structure: Structure, step: GhostStep): boolean {
  const { actor, after } = step;
  const facts = exactFactsOf(actor, after);
  const isExact = (name: string): boolean => {
    const expected = new Set(
      facts.filter(([relation]) => relation === name).map(([, ...members]) => tuple(...members)),
    );
    const actual = [...(structure.relations[name] ?? [])].filter((text) => text.startsWith(tuple(actor, '')));
    return actual.length === expected.size && actual.every((text) => expected.has(text));
  };
  const claims = [...claimsOfState(actor, after.state), ...sentIn(step).flatMap(claimsOfMessage)];
  return EXACT_RELATIONS.every(isExact) && claims.every(({ formula }) => isTrue(structure, parse(formula)));
}

/** One step of a server is no action, one action, or an action followed by `apply`. Names of rules are not trusted. */
const CANDIDATES: readonly (readonly string[])[] = [
  [],
  ...theory.actions.map(({ name }) => [name]),
  ['append', 'apply'],
  ['commit', 'apply'],
];

/**
 * Returns a function that gives the actions of the model that a step consists of, or undefined if the model does not
 * allow the step. Many steps differ only in earlier messages that the mapping ignores, so results are cached.
 */
export function createStepMatcher(
  servers: readonly string[],
): (step: GhostStep) => readonly string[] | undefined {
  const results = new Map<string, readonly string[] | undefined>();
  return (step) => {
    const { actor, event, before, after } = step;
    const key = JSON.stringify([
      exactFactsOf(actor, before),
      actor,
      event,
      before.state,
      after.state,
      sentIn(step),
    ]);
    if (!results.has(key)) results.set(key, actionsOf(servers, step));
    return results.get(key);
  };
}

function actionsOf(servers: readonly string[], step: GhostStep): readonly string[] | undefined {
  const { log, commit } = step.after.state;
  // The model never takes back what is applied, and applies only entries that exist. A restart rebuilds the state machine.
  if (commit > log.length || (commit < step.before.state.commit && step.event.type !== 'crash'))
    return undefined;
  const before = structureBefore(servers, step);
  const given = parametersOf(step);
  return CANDIDATES.find((actions) => {
    const after = actions.reduce<Structure | undefined>(
      (structure, name) => structure && takeAction(name, structure, given),
      before,
    );
    return after !== undefined && matchesAfter(after, step);
  });
}
