/**
 * Presents the actors of single-decree Paxos as Mealy machines, in which each input yields a next state and
 * messages. Test vectors are generated from these machines, and `synod diff` compares external programs with
 * them.
 */
import { canonical } from '../../../../model-check/internal.ts';
import {
  type Message,
  type PaxosConfiguration,
  type PaxosSystem,
  paxos,
  paxosRoles,
  topologyOf,
} from '../../../../spec/index.ts';
import { actorOf } from '../../../../spec/role.ts';
import type { PaxosInput } from '../../programs/local-state.ts';
import type { Self } from '../../programs/protocol.ts';
import { collectReachableCalls } from '../../programs/reachable-calls.ts';
import { listPaxosSelves, pickRepresentatives } from '../setup/setup.ts';

/** An actor that runs one of Synod's correct roles. Its states are opaque JSON values. */
export interface MealyMachine {
  /** The identity of the actor, as in the protocol of external programs. */
  readonly self: Self;
  readonly initial: unknown;
  /** Takes one step, and returns the next state and the messages sent. */
  take(state: unknown, input: PaxosInput): { readonly state: unknown; readonly send: readonly Message[] };
  /** The distinct calls that the actor gets in any interleaving within the bounds, in breadth-first order. */
  readonly reachableCalls: readonly { readonly state: unknown; readonly input: PaxosInput }[];
}

export type PaxosActor = PaxosSystem['actors'][number];

/**
 * Explores a configuration and returns the machines of its actors. Of the actors that differ only in their
 * names, such as the acceptors, only one gets a machine.
 */
export async function buildMealyMachines(configuration: PaxosConfiguration): Promise<MealyMachine[]> {
  const system = paxos(configuration);
  const callsByActor = await collectReachableCalls(system);
  return pickRepresentatives(listPaxosSelves(topologyOf(configuration))).map((self): MealyMachine => {
    const actor = system.actors.find(({ name }) => name === self.id) as PaxosActor;
    const calls = callsByActor.get(self.id) ?? [];
    return { self, initial: actor.initial, take: memoizeResponses(actor), reachableCalls: calls };
  });
}

/** An actor without its reachable calls. */
export type BareMachine = Omit<MealyMachine, 'reachableCalls'>;

/** Returns the machine of Synod's role for an identity. That role sends no nacks. */
export function createMachine(self: Self): BareMachine {
  const actor = actorOf(paxosRoles[self.role as 'acceptor'], {
    tells: [],
    ...self,
    nacks: false,
  }) as PaxosActor;
  return { self, initial: actor.initial, take: (state, input) => computeResponse(actor, state, input) };
}

/** Returns a function that computes the responses of one actor, and caches them. */
function memoizeResponses(actor: PaxosActor): MealyMachine['take'] {
  const cache = new Map<string, ReturnType<MealyMachine['take']>>();
  return (state, input) =>
    cache.getOrInsertComputed(canonical([state, input]), () => computeResponse(actor, state, input));
}

/**
 * Returns the response of an actor to an input.
 *
 * Only messages can be compared with an external program. So when an actor learns its value without sending a
 * decision, this function adds a decision that shows what the actor has learned. The added decision has no
 * recipients.
 */
export function computeResponse(
  actor: PaxosActor,
  opaqueState: unknown,
  input: PaxosInput,
): ReturnType<MealyMachine['take']> {
  const state = opaqueState as Parameters<PaxosActor['transition']>[0];
  if (input === 'restart') return { state: actor.restart?.(state) ?? state, send: [] };

  const outcome = actor.transition(state, input);
  const nextState = outcome.state;
  const hasJustLearned =
    'learned' in nextState && 'learned' in state && state.learned === null && nextState.learned !== null;
  if (!hasJustLearned || outcome.send.some(({ type }) => type === 'decision'))
    return { state: nextState, send: outcome.send };

  const decision = {
    type: 'decision' as const,
    from: actor.name,
    to: [],
    value: nextState.learned as string,
  };
  return { state: nextState, send: [...outcome.send, decision] };
}
