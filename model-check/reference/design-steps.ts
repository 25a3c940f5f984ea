/** The steps of the reference checker that only designs have, and Paxos does not: actions, and the faults of links. */

import type { ActionWay, Actor, Envelope, Local, System } from '../system/system.ts';
import { findLink, indexOfMessage, isOrdered, linkOf, toLink } from './links.ts';
import { canonicalText, deepCopy, type ReferenceState } from './state.ts';
import { localOf, type ReferenceStep, toLocalStep, toStep, toStepIfLinksHaveRoom } from './successor.ts';

/** Lists each way to take each action, which is one of its results. Ways are numbered in the order of their JSON. */
export function listActionSteps<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
): ReferenceStep<S, M, E>[] {
  const enabled: ReferenceStep<S, M, E>[] = [];
  for (const action of system.actions ?? []) {
    const states = action.of.map((name) => localOf(from, name).state);
    const ways = new Map(deepCopy(action.next(deepCopy(states))).map((way) => [canonicalText(way), way]));
    const sorted = [...ways].sort(([a], [b]) => (a < b ? -1 : 1));
    sorted.forEach(([, way], wayIndex) => {
      const { states: after, send = [], note }: ActionWay<S> = 'states' in way ? way : { states: way };
      const event = {
        type: 'action',
        name: action.name,
        actors: action.of,
        ...(sorted.length > 1 && { way: wayIndex + 1 }),
        ...(send.length > 0 && { send }),
        ...(note !== undefined && { note }),
      } as E;
      const sentBy = (index: number) => (index === 0 ? (send as readonly M[]) : []);
      const involved = after.flatMap((state, index) =>
        canonicalText(state) === canonicalText(states[index]) && sentBy(index).length === 0 ? [] : [index],
      );
      enabled.push(
        ...toStepIfLinksHaveRoom(
          system,
          from,
          // An action that does nothing counts as a local step of its first actor.
          (involved.length > 0 ? involved : [0]).map((index) => {
            const actor = system.actors.find(({ name }) => name === action.of[index]) as Actor<S, M, E>;
            return toLocalStep(from, actor, event, {
              rule: action.name,
              state: after[index] as S,
              send: sentBy(index),
            });
          }),
        ),
      );
    });
  }
  return enabled;
}

/**
 * Lists the breaks of ordered links. A break loses one or more of the most recently sent messages in transit. A lossy
 * link may also lose any one message.
 */
export function listLinkFaults<S, M extends Envelope, E>(
  system: System<S, M, E>,
  from: ReferenceState<S, M>,
): ReferenceStep<S, M, E>[] {
  const enabled: ReferenceStep<S, M, E>[] = [];
  for (const { name, role } of system.actors) {
    for (const to of system.actors.map((actor) => actor.name)) {
      const { state: breaks, sent, isOrphaned } = linkOf(from, name, to) ?? toLink<M>(0, []);
      const addLoss = (details: object, after: Local<number, M>) => {
        const event = { type: 'break', to, ...details } as E;
        const before = localOf(from, name);
        enabled.push(
          toStep(system, from, [{ actor: name, role, event, rule: 'break', before, after: before }], {
            links: { ...from.links, [`${name}->${to}`]: after },
          }),
        );
      };
      for (let lost = 1; (breaks > 0 || isOrphaned) && lost <= sent.length; lost++)
        addLoss({ lost }, { state: isOrphaned ? breaks : breaks - 1, sent: sent.slice(0, -lost) });
      if (!findLink(system, name, to)?.lossy) continue;
      sent.forEach((dropped, index) => {
        const after = toLink(breaks, sent.toSpliced(index, 1), isOrphaned);
        if (isOrdered(system, name, to)) addLoss({ lost: 1, dropped, index }, after);
        else if (indexOfMessage(sent, dropped) === index) addLoss({ lost: 1, dropped }, after);
      });
    }
  }
  return enabled;
}
