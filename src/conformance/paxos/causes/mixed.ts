import { canonical } from '../../../../model-check/internal.ts';
import type { PaxosSystem } from '../../../../spec/index.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import { computeResponse, type PaxosActor } from '../vectors/machine.ts';
import { type DifferingResponse, type StatePair, toCallKey } from './differing.ts';

/**
 * Builds a system that behaves like Synod's correct roles (`ours`), except that it gives the selected
 * responses of the version under test (`theirs`). Checking this system shows whether those responses are
 * enough to violate a property.
 *
 * The state of each actor is a pair: our state and their state after the same inputs. When the pair and the
 * input match a selected response, the actor sends their messages, and our half of the pair continues from
 * the state that corresponds to their next state: the one that our actor reaches by the inputs that lead
 * their actor there. In all other cases the actor sends our messages.
 *
 * @param specification the system that supplies the properties. Only properties about messages are meaningful
 * here, because properties about local states cannot read the pairs.
 */
export function createMixedSystem(
  ours: PaxosSystem,
  theirs: PaxosSystem,
  responses: readonly DifferingResponse[],
  specification: PaxosSystem,
): PaxosSystem {
  const replacementsByCall = new Map(
    responses
      .filter(({ losesLastWrite }) => !losesLastWrite)
      .map((response) => [toCallKey(response, response.statesBefore, response.input), response]),
  );
  // A selected response may be a crash that undoes the actor's last write. Such a response is not tied to one
  // call. Instead, `writeBehind` lets any crash of an actor of that role lose a write.
  const rolesThatLoseWrites = responses
    .filter(({ losesLastWrite }) => losesLastWrite)
    .map(({ role }) => role);

  const { name, covers, crashes } = ours;
  return {
    name,
    covers,
    ...(crashes ? { crashes } : {}),
    properties: specification.properties,
    actors: ours.actors.map((actor, index) => ({
      ...createMixedActor(actor, theirs.actors[index]!, replacementsByCall),
      writeBehind: rolesThatLoseWrites.includes(actor.role),
    })),
  };
}

function createMixedActor(
  ours: PaxosActor,
  theirs: PaxosActor,
  replacementsByCall: ReadonlyMap<string, DifferingResponse>,
): PaxosActor {
  const { name, role } = ours;
  const findReplacement = (pair: StatePair, input: PaxosInput) =>
    replacementsByCall.get(toCallKey({ role, actor: name }, pair, input));
  const respond = (pair: StatePair, input: PaxosInput) => {
    const replacement = findReplacement(pair, input);
    const ourResponse = computeResponse(ours, pair.ours, input);
    const theirResponse = computeResponse(theirs, pair.theirs, input);
    return {
      state: {
        ours: replacement ? replacement.ourNextState : ourResponse.state,
        theirs: theirResponse.state,
      },
      send: replacement ? theirResponse.send : ourResponse.send,
    };
  };

  const actor = {
    name,
    role,
    initial: { ours: ours.initial, theirs: theirs.initial },
    transition: (pair: StatePair, event: Exclude<PaxosInput, 'restart'>) => ({
      // Every step needs a rule name. Which rule fired does not matter here, so the role stands in for it.
      rule: role,
      ...respond(pair, event),
    }),
    // An internal event that only their actor has is enabled only if the response to it is a selected one.
    internal: (pair: StatePair) => {
      const ourEvents = ours.internal?.(pair.ours as never) ?? [];
      const ourEventKeys = new Set(ourEvents.map(canonical));
      const extraEvents = (theirs.internal?.(pair.theirs as never) ?? []).filter(
        (event) => !ourEventKeys.has(canonical(event)) && findReplacement(pair, event),
      );
      return [...ourEvents, ...extraEvents];
    },
    ...(theirs.restart ? { restart: (pair: StatePair) => respond(pair, 'restart').state } : {}),
  };
  return actor as unknown as PaxosActor;
}
