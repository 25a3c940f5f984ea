/**
 * Looks back at the search of a protocol: says what the verdict covers, and warns of the mistakes that let a
 * broken design pass.
 */
import { canonical } from '../system/canonical.ts';
import { isSameJson } from '../system/equality.ts';
import { getOwn } from '../system/get-own.ts';
import type { Explored, Link } from '../system/system.ts';
import { type Reader, SOURCE } from './claims.ts';
import { findMisspeltFields } from './field-use.ts';
import { findForcedChoices } from './forced-choices.ts';
import { MAX_PERMUTED_MESSAGES } from './gather.ts';
import { hasEnded, readOperations } from './linearizable.ts';
import { findMisspeltValues } from './misspelt-values.ts';
import { DEFAULT_NETWORK, describeLink } from './network.ts';
import { describeScope, type ProtocolParts } from './parts.ts';
import { findFieldsOfPrimitives } from './primitive-views.ts';
import { findLostEffects } from './source-text.ts';
import { tryHandlers } from './trials.ts';
import type { Any, AnyMessage, View } from './types.ts';
import { findUnlistedActors } from './unlisted-actors.ts';
import { findObjectAssumptions } from './value-semantics.ts';

type Search = Explored<Any, AnyMessage, Any>;

/** @throws SystemError for a mistake that no correct design makes */
export async function reviewProtocol(
  parts: ProtocolParts,
  explored: Search,
): Promise<{ covers: string[]; warnings: string[] }> {
  await tryHandlers(parts, explored);
  // "Never" can be said only of a complete search.
  const checks = explored.isComplete
    ? [
        findStillSystem,
        findForgottenDefinitions,
        findTrivialClaims,
        findIdleCrashHandlers,
        findForcedChoices,
        findFieldsOfPrimitives,
        findMisspeltValues,
      ]
    : [];
  const warnings = [
    findUnlistedActors,
    findLostEffects,
    findUnhandledMessages,
    findOversizedSteps,
    findMisspeltFields,
    findObjectAssumptions,
    ...checks,
  ].flatMap((check) => check(parts, explored));
  return { covers: describeCoverage(parts, explored), warnings: [...new Set(warnings)] };
}

function describeCoverage(parts: ProtocolParts, { messages }: Search): string[] {
  const { actors, links, crashes } = parts;
  // The routes over which some message was sent, keyed by the description of their network.
  const routesByNetwork = new Map<string, Set<string>>();
  for (const { from, to: recipients } of messages)
    for (const to of recipients) {
      const link = links.find((candidate: Link) => candidate.from === from && candidate.to === to);
      const network = link ? describeLink(link) : DEFAULT_NETWORK;
      routesByNetwork.set(network, (routesByNetwork.get(network) ?? new Set()).add(`${from}->${to}`));
    }
  const networks = [...routesByNetwork].map(([network, routes]) =>
    routesByNetwork.size > 1 ? `${[...routes].sort().join(', ')}: ${network}` : network,
  );

  // Whether an external program can crash is known only to the program.
  const durable = actors.filter(({ restart, behaviour }) => behaviour && !restart).map(({ name }) => name);
  return describeScope(
    parts,
    [...networks.sort(), ...describeGatherOrders(actors, messages)],
    crashes > 0 && durable.length > 0
      ? [`never crashing, for lack of a crash handler: ${durable.join(', ')}`]
      : [],
  );
}

/** Says so if a gather handler may have got more messages at once than the checker tries in every order. */
function describeGatherOrders(actors: ProtocolParts['actors'], messages: readonly AnyMessage[]): string[] {
  const names = actors.flatMap(({ name, behaviour }) => {
    const countFrom = (group: readonly string[], type: string) =>
      messages.filter(
        (message) => message.type === type && message.to.includes(name) && group.includes(message.from),
      ).length;
    const hasMany = Object.entries(behaviour?.gather ?? {}).some(([type, gatherer]) =>
      gatherer?.from.some((group) => countFrom(group, type) > MAX_PERMUTED_MESSAGES),
    );
    return hasMany ? [name] : [];
  });
  if (names.length === 0) return [];
  return [
    `gather in ${names.join(', ')}: sets of more than ${MAX_PERMUTED_MESSAGES} messages in only some orders, with each message first once`,
  ];
}

/** Finds the steps that send more messages to one recipient than the link can ever hold. */
function findOversizedSteps({ links }: ProtocolParts, explored: Search): string[] {
  if (links.every(({ capacity }) => capacity === undefined)) return [];
  return explored
    .sampleSteps(Infinity)
    .flatMap(({ actor, rule, queued = [] }) =>
      links
        .filter(
          ({ from, to, capacity = Infinity }) =>
            from === actor && queued.filter((message) => message.to.includes(to)).length > capacity,
        )
        .map(
          ({ to }) =>
            `"${rule}" of ${actor} sends more messages to ${to} than the link's capacity, and is then never enabled`,
        ),
    );
}

function findUnhandledMessages({ actors }: ProtocolParts, { messages }: Search): string[] {
  return messages.flatMap(({ type, from, to }) =>
    actors.flatMap(({ name, behaviour }) => {
      // A broadcast often includes its sender for convenience.
      if (
        !behaviour ||
        !to.includes(name) ||
        (name === from && to.length > 1) ||
        getOwn(behaviour.receive, type)
      )
        return [];
      const groups = getOwn(behaviour.gather, type)?.from;
      if (!groups) return [`${name} has no handler for the message "${type}", and ignores it`];
      return groups.some((group) => group.includes(from))
        ? []
        : [`${name} gathers "${type}" from no group that includes its sender ${from}`];
    }),
  );
}

const isConstant = ({ actors }: ProtocolParts, explored: Search, name: string) =>
  explored.statesOf(name).length <= (actors.find((actor) => actor.name === name)?.initials?.length ?? 1);

function findStillSystem(_: ProtocolParts, explored: Search): string[] {
  return explored.sampleSteps(1).length === 0
    ? ['nothing can happen: no step or action is enabled in an initial state']
    : [];
}

/** Finds the crash handlers that take `self` but never change it, for example because they assign a new object. */
function findIdleCrashHandlers({ actors, crashes }: ProtocolParts, explored: Search): string[] {
  if (crashes === 0) return [];
  return actors
    .filter(
      ({ name, behaviour, restart }) =>
        behaviour?.crash?.length &&
        explored.statesOf(name).every((state) => isSameJson(restart?.(state), state)),
    )
    .map(
      ({ name }) =>
        `the crash handler of ${name} never changes its state; change the fields of self, or write crash() {}`,
    );
}

/** Finds the actions and claims that were created for the system's actors, but not passed to `system`. */
function findForgottenDefinitions(parts: ProtocolParts, explored: Search): string[] {
  const names = parts.actors.map(({ name }) => name);
  return parts.definitions.flatMap((definitions) =>
    [...definitions].flatMap(([description, { actors, isUsed }]) => {
      if (parts.usedDefinitions.has(description) || !actors.every((name) => names.includes(name))) return [];
      // A definition that another system uses is left out on purpose, unless this system then does nothing.
      const isAction = description.startsWith('the action');
      const isMissed = !isUsed || (isAction && actors.every((name) => isConstant(parts, explored, name)));
      return isMissed
        ? [`${description} is defined, but is not in the system's "${isAction ? 'actions' : 'properties'}"`]
        : [];
    }),
  );
}

function findTrivialClaims({ properties }: ProtocolParts, explored: Search): string[] {
  const neverChanges = ({ name, pick = (state) => state }: View) => {
    const states = explored.statesOf(name);
    const textOf = (state: unknown) => canonical(pick(state) ?? null);
    const first = textOf(states[0]);
    return states.every((state) => textOf(state) === first);
  };
  return properties.flatMap(({ name, clauses, step, globalStep, [SOURCE]: source }) => {
    const views = source?.readers[0]?.views ?? [];
    if (views.length === 0 || !(clauses || step || globalStep)) return [];
    if (clauses && !source?.observer && takesTooFewStates(source?.readers[0] as Reader))
      return [
        `property "${name}" lists ${views.length} actors, but its function has fewer parameters; it gets one state for each actor`,
      ];
    if (views.every(neverChanges))
      return [`property "${name}" is trivially true, because nothing that it reads ever changes`];
    return source?.observer ? views.flatMap((view) => findUnansweredOperations(name, view, explored)) : [];
  });
}

/** Returns whether a predicate names some of its parameters but not all, and has no rest parameter. */
function takesTooFewStates({ views, read }: Reader): boolean {
  return (
    read.length > 0 && read.length < views.length && !/\.\.\.|arguments|native code/.test(read.toString())
  );
}

/** Finds the operations of a client that never get an output, about which linearizability says nothing. */
function findUnansweredOperations(property: string, client: View, explored: Search): string[] {
  const operations = explored.statesOf(client.name).flatMap((state) => readOperations(client, state));
  const answered = new Set(
    operations.filter(({ output }) => output !== undefined).map(({ input }) => canonical(input)),
  );
  const inputs = new Set(
    operations.filter((operation) => !hasEnded(operation)).map(({ input }) => canonical(input)),
  );
  return [...inputs]
    .filter((input) => !answered.has(input))
    .map(
      (input) =>
        `property "${property}" says nothing about the operation ${input} of ${client.name}, which never gets an output`,
    );
}
