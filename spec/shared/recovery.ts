/**
 * Checks progress on a network that does not help.
 *
 * The checker's network keeps every message, so an actor that has forgotten something can always receive it again. That
 * is the worst case for safety, but it hides stalls. The property `recovers` therefore starts from each reachable state
 * with an empty network, and lets only timers and new messages act.
 */
import type { Clause, Envelope, Property } from '../../model-check/index.ts';
import type { ActorId } from '../ballot.ts';
import type { QuorumSystem } from '../quorum.ts';
import { fire, type Identity, type Role } from '../role.ts';
import { clause, viewsOf } from './clause.ts';

/** An actor that takes part in a recovery. */
export interface Member<M> {
  readonly id: ActorId;
  take(state: unknown, event: unknown): { readonly state: unknown; readonly send: readonly M[] };
}

export function memberOf<C extends Identity, S extends object, E, M>(
  role: Role<C, S, E, M>,
  context: C,
): Member<M> {
  return { id: context.id, take: (state, event) => fire(role, context, state as S, event as E) };
}

/** Ends a recovery in which faulty roles answer one another forever. */
const MAX_DELIVERIES_PER_EVENT = 10_000;

/** The actors that are connected after the faults have ended. Each new message between them arrives once, in order. */
export class ConnectedActors<M extends Envelope> {
  /** Every message that has been sent since the faults ended. */
  readonly sent: M[] = [];
  private readonly actors: ReadonlyMap<ActorId, { readonly member: Member<M>; state: unknown }>;

  constructor(members: readonly Member<M>[], states: readonly unknown[]) {
    this.actors = new Map(members.map((member, index) => [member.id, { member, state: states[index] }]));
  }

  stateOf<S>(id: ActorId): S {
    return this.actors.get(id)?.state as S;
  }

  /** Gives an actor an event, and delivers the resulting messages until none is left. */
  trigger(id: ActorId, event: object): void {
    const queue = [{ id, event }];
    for (const [index, next] of queue.entries()) {
      const actor = this.actors.get(next.id);
      if (index > MAX_DELIVERIES_PER_EVENT) return;
      if (!actor) continue;
      const { state, send } = actor.member.take(actor.state, next.event);
      actor.state = state;
      this.sent.push(...send);
      for (const message of send)
        for (const to of message.to) queue.push({ id: to, event: { type: 'receive', message } });
    }
  }
}

/** Returns the clause that these actors recover by themselves. `findStall` fires their timers, and describes a failure. */
export function recoveryClause<S, M extends Envelope>(
  members: readonly Member<M>[],
  findStall: (actors: ConnectedActors<M>) => string | undefined,
): Clause<S, M> {
  const ids = members.map(({ id }) => id);
  const states = viewsOf<S, M, S>(`the states of ${ids.join(', ')}`, ids, ({ state }) => state);
  return clause([states], (views) => {
    const stall = findStall(new ConnectedActors(members, views));
    return stall && `if all messages sent so far are lost, and ${ids.join(', ')} stay connected, ${stall}`;
  });
}

export function recoveryProperty<S, M extends Envelope, E>(
  outcome: string,
  clauses: readonly Clause<S, M>[],
): Property<S, M, E> {
  const statement = `If all messages sent so far are lost, and each new message arrives once and in order, ${outcome}`;
  return { name: 'recovers', kind: 'requirement', statement, clauses };
}

/** Returns the smallest sets of acceptors that can complete both phases. */
export function listWorkingSets({ phase1, phase2 }: QuorumSystem): ActorId[][] {
  const unions = phase1.flatMap((a) => phase2.map((b) => [...new Set([...a, ...b])].sort()));
  const sets = [...new Map(unions.map((set) => [set.join(), set])).values()];
  return sets.filter((set) => !sets.some((other) => other !== set && other.every((id) => set.includes(id))));
}
