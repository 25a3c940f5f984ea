import { canonical } from '../../../model-check/index.ts';
import {
  type Message,
  type PaxosConfiguration,
  type PaxosSystem,
  paxos,
  topologyOf,
} from '../../../spec/index.ts';
import { getOrAdd } from '../../collections.ts';
import type { PaxosInput } from '../programs/local-state.ts';
import type { Self } from '../programs/protocol.ts';
import { representatives, selvesOf } from '../programs/setup.ts';
import { reachedCalls } from './reached.ts';

/** One of our actors as a Mealy machine: each input leads to a state and to messages. */
export interface Machine {
  readonly self: Self;
  readonly initial: unknown;
  take(state: unknown, input: PaxosInput): { readonly state: unknown; readonly send: readonly Message[] };
  /** Its inputs in any interleaving within the bounds, each with the state before; shortest paths first. */
  readonly reached: readonly { readonly state: unknown; readonly input: PaxosInput }[];
}

export type PaxosActor = PaxosSystem['actors'][number];

/** The actors of a configuration as machines, each with its inputs in all interleavings; one for all that are symmetric. */
export async function machinesOf(configuration: PaxosConfiguration): Promise<Machine[]> {
  const system = paxos(configuration);
  const calls = await reachedCalls(system);
  return representatives(selvesOf(topologyOf(configuration))).map((self) => {
    const actor = system.actors.find(({ name }) => name === self.id) as PaxosActor;
    const reached = calls.get(self.id) ?? [];
    return { self, initial: actor.initial, take: memoized(actor), reached };
  });
}

/** `answerOf`, memoized. */
function memoized(actor: PaxosActor): Machine['take'] {
  const known = new Map<string, ReturnType<Machine['take']>>();
  return (state, input) => getOrAdd(known, canonical([state, input]), () => answerOf(actor, state, input));
}

/** The answer of an actor to an input. A learner announces its value in a decision, as an external learner does. */
export function answerOf(actor: PaxosActor, given: unknown, input: PaxosInput): ReturnType<Machine['take']> {
  const state = given as Parameters<PaxosActor['transition']>[0];
  if (input === 'restart') return { state: actor.restart?.(state) ?? state, send: [] };
  const outcome = actor.transition(state, input);
  const after = outcome.state;
  const isNew = 'learned' in after && 'learned' in state && state.learned === null && after.learned !== null;
  if (!isNew || outcome.send.some(({ type }) => type === 'decision'))
    return { state: after, send: outcome.send };
  const decision = { type: 'decision' as const, from: actor.name, to: [], value: after.learned as string };
  return { state: after, send: [...outcome.send, decision] };
}
