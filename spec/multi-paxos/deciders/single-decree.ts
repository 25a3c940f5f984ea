/**
 * A decider that runs a separate instance of single-decree Paxos for each slot: "the value chosen by the ith
 * instance being the ith state machine command in the sequence" (section 3). The roles are the unchanged
 * roles of section 2, and each process plays its role in every instance.
 */

import { plural } from '../../model/configuration.ts';
import { describePaxosStep } from '../../model/describe.ts';
import type { PaxosStep } from '../../model/properties.ts';
import { paxosRoles, type Roles } from '../../model/system.ts';
import { nextRound, type ProposerState } from '../../proposer.ts';
import { type Identity, type Role, restart, stepInAnyContext } from '../../role.ts';
import { quorumSymmetries } from '../../shared/symmetry.ts';
import type { Slot } from '../entry.ts';
import { createBallotsFact, isHighestBallotLost } from '../model/ballots.ts';
import type { LogTopology } from '../model/configuration.ts';
import type { Decider, DeciderActor, DeciderEvent, DeciderMessage } from '../model/decider.ts';
import { createChosenValuesFact, describeProposers } from './multi-paxos.ts';

/** The state of a process: the state of its role in each instance, indexed by slot minus one. */
interface Instances<S> {
  readonly instances: readonly S[];
}
/** A message of one instance, tagged with its slot. */
type SlotMessage = DeciderMessage & { readonly slot: Slot };
/** The event with which a proposer starts a ballot in one slot. */
type StartInSlot = { readonly type: 'start'; readonly slot: Slot; readonly value: string };

const slotOf = (event: DeciderEvent): Slot =>
  'message' in event ? (event.message as SlotMessage).slot : (event as StartInSlot).slot;

/** Removes the slot from an event, so that the single-decree role can handle the event. */
function withoutSlot(event: DeciderEvent): unknown {
  const { slot: _, ...inner } = ('message' in event ? event.message : event) as SlotMessage;
  return 'message' in event ? { type: 'receive', message: inner } : inner;
}

/**
 * Creates a process that plays a single-decree role in every slot. The process keeps a separate state for
 * each slot, and tags each message with its slot.
 */
function createMultiInstanceActor<C extends Identity, S extends object, E>(
  role: Role<C, S, E>,
  context: C,
  slots: readonly Slot[],
): DeciderActor {
  return {
    name: context.id,
    role: role.name,
    initial: { instances: slots.map(() => role.initial) },
    transition: (state, event) => {
      const { instances } = state as Instances<S>;
      const slot = slotOf(event);
      const {
        rule,
        state: after,
        send,
      } = stepInAnyContext(role, context, instances[slot - 1], withoutSlot(event));
      return {
        rule,
        state: { instances: instances.with(slot - 1, after) },
        send: send.map((message) => ({ ...message, slot })),
      };
    },
    restart: (state) => ({
      instances: (state as Instances<S>).instances.map((instance) => restart(role, instance)),
    }),
  };
}

/**
 * Creates the single-decree decider. A proposer may start a slot only after it has started the previous slot.
 */
export function singleDecreeDecider(topology: LogTopology, roles: Roles = paxosRoles): Decider {
  const { acceptors, leaders: proposers, replicas, quorums, slots, bounds } = topology;
  const createProposer = (id: string): DeciderActor => ({
    ...createMultiInstanceActor(roles.proposer, { id, acceptors, quorums }, slots),
    internal: (state) => {
      const { instances } = state as Instances<ProposerState>;
      const mayStart = (slot: Slot) =>
        (slot === 1 || instances[slot - 2]?.ballot !== null) &&
        nextRound(instances[slot - 1] as ProposerState) <= (bounds[id] as number);
      return slots
        .filter(mayStart)
        .map((slot): StartInSlot => ({ type: 'start', slot, value: topology.asked(id, slot)[0] as string }));
    },
  });

  const ballotsIn = (slot: Slot) =>
    createBallotsFact(
      `ballots in slot ${slot}`,
      topology,
      (message) => message.type === 'prepare' && (message as SlotMessage).slot === slot,
      (state) => {
        const instance = (state as Instances<ProposerState>).instances[slot - 1] as ProposerState;
        return { phase: instance.phase, round: nextRound(instance) };
      },
    );

  return {
    covers: [
      `an instance of single-decree Paxos for each slot: ${plural(acceptors.length, 'acceptor')}; in each instance ${describeProposers(topology)}`,
    ],
    actors: [
      ...proposers.map(createProposer),
      ...acceptors.map((id) =>
        createMultiInstanceActor(roles.acceptor, { id, tells: replicas, nacks: false }, slots),
      ),
    ],
    quorums,
    decided: createChosenValuesFact(topology),
    exhausted: { facts: slots.map(ballotsIn), holds: isHighestBallotLost },
    interchangeable: quorumSymmetries(acceptors, quorums),
    rules: [roles.proposer, roles.acceptor].flatMap((role) => Object.keys(role.rules)),
    idleRules: {
      nack: 'no nacks',
      preempted: 'no nacks',
      ...(acceptors.length === 1 ? { collect: 'one acceptor is a quorum' } : {}),
    },
    describe: (outerStep) => {
      const slot = slotOf(outerStep.event);
      const restrictToSlot = ({ state, sent }: typeof outerStep.before) => ({
        // A process that has stopped permanently has no instances.
        state: (state as Instances<object>).instances?.[slot - 1] ?? state,
        sent: sent.filter((message) => (message as SlotMessage).slot === slot),
      });
      const instanceStep = {
        ...outerStep,
        event: withoutSlot(outerStep.event),
        before: restrictToSlot(outerStep.before),
        after: restrictToSlot(outerStep.after),
      };
      return `in slot ${slot}, ${describePaxosStep(instanceStep as unknown as PaxosStep)}`;
    },
  };
}
