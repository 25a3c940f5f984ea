/**
 * Warns of the actors that a module creates, but that no system lists. These are not refused, because a design may
 * leave an actor out for some parameters, or replace an actor by a variant with the same name.
 */
import { canonical } from '../../json/canonical.ts';
import type { Warning } from '../../system/warning.ts';
import { SOURCE } from '../parts/claims.ts';
import type { ProtocolParts } from '../parts/parts.ts';
import type { Any, AnyActor, Behaviour } from '../parts/types.ts';
import { stringifyWithFunctions } from './source-text.ts';

/** An actor is identified by its behaviour, which a copy of the actor shares. */
const listedBehaviours = new WeakSet<Behaviour<Any, Any>>();
/** The actors that each action or view was created for. */
const actorsByUser = new WeakMap<object, readonly AnyActor[]>();

/** The behaviours of the actors with which each actor takes part in some action. */
const partnersByBehaviour = new WeakMap<Behaviour<Any, Any>, WeakSet<Behaviour<Any, Any>>>();
/** The number of states of an unlisted actor in which its steps are tried. */
const MAX_TRIED_STATES = 32;

const actorsOf = (user: object) => actorsByUser.get(user) ?? [user as AnyActor];

/** Notes that an action or a view was created for these actors or views, and returns it. */
export function noteActorsOf<User extends object>(user: User, actors: readonly object[]): User {
  const used = actors.flatMap(actorsOf);
  actorsByUser.set(user, used);
  for (const { behaviour } of used) {
    if (!behaviour) continue;
    const partners = partnersByBehaviour.getOrInsert(behaviour, new WeakSet());
    for (const partner of used) if (partner.behaviour) partners.add(partner.behaviour);
  }
  return user;
}

/** Notes that some system lists these actors. */
export function noteListedActors(actors: readonly AnyActor[]): void {
  for (const { behaviour } of actors) if (behaviour) listedBehaviours.add(behaviour);
}

const isUnlisted = ({ behaviour }: AnyActor) => behaviour !== undefined && !listedBehaviours.has(behaviour);

/** Returns a text that is equal for two actors that a function has created from the same arguments. */
const describeDefinition = ({ behaviour, initials }: AnyActor) =>
  stringifyWithFunctions([canonical(initials ?? null), { ...behaviour, state: null, initials: null }]);

/** Returns whether an actor shares an action with one of the others, or sends to one of them by its own steps. */
function canAffect(actor: AnyActor, others: readonly AnyActor[]): boolean {
  const partners = actor.behaviour && partnersByBehaviour.get(actor.behaviour);
  if (others.some(({ behaviour }) => behaviour && partners?.has(behaviour))) return true;
  const states = actor.initials?.slice(0, MAX_TRIED_STATES) ?? [];
  try {
    for (let index = 0; index < states.length && index < MAX_TRIED_STATES; index++)
      for (const event of actor.internal?.(states[index]) ?? []) {
        const { state, send } = actor.transition(states[index], event);
        if (send.some(({ to }) => others.some(({ name }) => to.includes(name)))) return true;
        states.push(state);
      }
  } catch {
    // The actor is not part of the check, so its own mistakes are not reported.
  }
  return false;
}

export function findUnlistedActors({ actors, actions, claims, createdActors }: ProtocolParts): Warning[] {
  const findListed = (name: string) => actors.find((actor) => actor.name === name);
  const missing = createdActors
    .filter((actor) => isUnlisted(actor) && !findListed(actor.name) && canAffect(actor, actors))
    .map(({ name }) => `the actor ${name} is defined, but is not in the system's "actors"`);

  const users = [
    ...actions.map((action) => ({
      place: `the action "${action.name}"`,
      used: actorsByUser.get(action) ?? [],
    })),
    ...claims.map(({ name, [SOURCE]: source }) => ({
      place: `"${name}"`,
      used: source?.readers[0]?.views.flatMap(actorsOf) ?? [],
    })),
  ];
  const namesakes = users.flatMap(({ place, used }) =>
    used.filter(isUnlisted).flatMap((actor) => {
      const listed = findListed(actor.name);
      // An actor without a behaviour may wrap the unlisted actor, or be a program that plays its part.
      if (!listed?.behaviour) return [];
      const usesBoth = used.some(({ behaviour }) => behaviour === listed.behaviour);
      return usesBoth || describeDefinition(actor) !== describeDefinition(listed)
        ? [
            `two actors are named ${actor.name}: ${place} lists one that is not in "actors", and gets the state of the other`,
          ]
        : [];
    }),
  );
  return [
    ...missing.map((text): Warning => ({ name: 'unlisted-actor', text })),
    ...namesakes.map((text): Warning => ({ name: 'ambiguous-actor', text })),
  ];
}
