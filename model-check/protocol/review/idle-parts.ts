/** Warns of the parts of a protocol that have no effect on its check, such as a message that nobody handles. */
import { isSameJson } from '../../json/equality.ts';
import { getOwn } from '../../json/get-own.ts';
import type { Warning, WarningName } from '../../system/warning.ts';
import type { ProtocolParts } from '../parts/parts.ts';
import type { Subject } from './samples.ts';

const named = (name: WarningName, texts: readonly string[]): Warning[] =>
  texts.map((text) => ({ name, text }));

/** Finds the parts that are without effect however far the search has got. */
export const findUnusableParts = (subject: Subject): Warning[] => [
  ...named('unhandled-message', findUnhandledMessages(subject)),
  ...named('oversized-step', findOversizedSteps(subject)),
  ...named('unused-crash-handler', findUnusedCrashHandlers(subject)),
  ...named('state-not-initial', findOmittedInitialStates(subject)),
];

/** Finds the parts that have had no effect in a complete search. */
export const findIdleParts = (subject: Subject): Warning[] => [
  ...named('nothing-happens', findStillSystem(subject)),
  ...findForgottenDefinitions(subject),
];

/** Returns the message types whose handlers all take no parameters, which is how a design ignores a message. */
export function listIdleRules({ actors, actions }: ProtocolParts): Record<string, string> {
  const isIgnored = (rule: string) =>
    !actions.some(({ name }) => name === rule) &&
    actors.every(
      ({ rules, behaviour }) => !rules?.includes(rule) || getOwn(behaviour?.receive, rule)?.length === 0,
    );
  const rules = actors.flatMap(({ rules = [] }) => rules).filter(isIgnored);
  return Object.fromEntries(rules.map((rule) => [rule, 'its handler takes no parameters']));
}

function findUnhandledMessages({ actors, explored }: Subject): string[] {
  return explored.messages.flatMap(({ type, from, to }) =>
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

/** Finds the steps that send more messages to one recipient than the link can ever hold. */
function findOversizedSteps({ links, explored }: Subject): string[] {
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

function findUnusedCrashHandlers({ actors, crashes, restarts }: Subject): string[] {
  if (crashes !== undefined) return [];
  const crashing = actors.find(({ behaviour }) => behaviour?.crash);
  if (!crashing && restarts === 'always') return [];
  const cause = crashing ? `${crashing.name} has a crash handler` : 'the system sets "restarts"';
  return [`${cause}, but nothing crashes; add crashes: 1 to the system, or crashes: 0 if that is intended`];
}

function findOmittedInitialStates({ actors }: Subject): string[] {
  return actors
    .filter(({ behaviour }) => behaviour?.initials?.every((initial) => !isSameJson(initial, behaviour.state)))
    .map(
      ({ name }) =>
        `no run starts in the "state" of ${name}, because "initials" replaces it; list that state too`,
    );
}

function findStillSystem({ explored }: Subject): string[] {
  return explored.sampleSteps(1).length === 0
    ? ['nothing can happen: no step or action is enabled in an initial state']
    : [];
}

/** Finds the actions and claims that were created for the system's actors, but not passed to `system`. */
function findForgottenDefinitions({ actors, definitions, usedDefinitions, explored }: Subject): Warning[] {
  const findActor = (name: string) => actors.find((actor) => actor.name === name);
  const isConstant = (name: string) =>
    explored.statesOf(name).length <= (findActor(name)?.initials?.length ?? 1);
  return definitions.flatMap((ofOneActor) =>
    [...ofOneActor].flatMap(([description, { kind, actors: names, isUsed }]) => {
      if (usedDefinitions.has(description) || !names.every(findActor)) return [];
      // A definition that another system uses is left out on purpose, unless this system then does nothing.
      if (isUsed && !(kind === 'action' && names.every(isConstant))) return [];
      const list = kind === 'action' ? 'actions' : 'properties';
      return named(`unlisted-${kind}`, [`${description} is defined, but is not in the system's "${list}"`]);
    }),
  );
}
