/** The goal of programs: a value that a proposer gets chosen, and that learners learn. */
import { type Fact, factIn, type ReferenceState } from '../../../model-check/internal.ts';
import { factsOf } from '../../../spec/facts.ts';
import type { LogTopology, Replicated, Topology } from '../../../spec/index.ts';
import { logFactsOf } from '../../../spec/log/facts.ts';
import { isDecided } from '../../../spec/log/state-machine.ts';
import type { AnyEvent, AnyMessage } from './local-state.ts';
import { logPlans, type Plan, paxosPlans } from './plans.ts';

/** The state of all actors. */
export type World = ReferenceState<unknown, AnyMessage>;

export interface Goal {
  readonly proposers: readonly string[];
  /** The events that make a proposer run a ballot; all messages that follow from one are delivered before the next. */
  ballot(proposer: string): readonly AnyEvent[];
  /** What is still to be chosen after ballots of which no message was lost, in words. */
  unchosen(world: World, before: World): string | undefined;
  /** The learners without a value. */
  uninformed(world: World): readonly string[];
  /** The runs in which it is to be reached. */
  readonly plans: readonly Plan[];
}

const inWorld = <T>(fact: unknown, world: World) => factIn(fact as Fact<unknown, AnyMessage>, world) as T;

export function paxosGoal(topology: Topology, crashes: number): Goal {
  const { chosen, learned } = factsOf(topology);
  return {
    proposers: topology.proposers,
    ballot: (proposer) => [{ type: 'start', value: topology.values[proposer] as string }],
    unchosen: (world, before) => {
      const [now, then] = [world, before].map((each) => inWorld<readonly unknown[]>(chosen, each).length);
      return now === then ? 'no value is chosen in them' : undefined;
    },
    uninformed: (world) =>
      inWorld<{ learner: string; value: string | null }[]>(learned, world)
        .filter(({ value }) => value === null)
        .map(({ learner }) => learner),
    plans: paxosPlans(topology, crashes),
  };
}

/** The goal for the log: the first slot, and those that promises report. */
export function logGoal(topology: LogTopology): Goal {
  const { chosen } = logFactsOf(topology);
  const { slots, leaders, replicas, decisionRecipients } = topology;
  const hasClients = topology.clients.length > 0;
  const clientRequest = firstClientRequest(topology);
  // Where clients only read, nothing need be chosen.
  const hasCommands = hasClients ? clientRequest !== undefined : topology.commands.length > 0;
  const requested = (leader: string, slot: number) =>
    clientRequest ?? { type: 'request' as const, value: topology.asked(leader, slot)[0] as string };
  // A leader may wait for the decision of one slot before it proposes in the next: only if it receives decisions must it continue.
  const isInformed = leaders.every((id) => decisionRecipients.includes(id));
  const due = (world: World) => (isInformed ? slots.slice(0, Math.max(1, lastAccepted(world))) : [1]);
  return {
    proposers: hasCommands ? leaders : [],
    ballot: (leader) => [{ type: 'time-out' }, ...slots.slice(0, 2).map((slot) => requested(leader, slot))],
    unchosen: (world) => {
      const open = due(world).find((slot) => inWorld<readonly unknown[]>(chosen(slot), world).length === 0);
      return open === undefined ? undefined : `no value is chosen in slot ${open}`;
    },
    uninformed: (world) =>
      replicas.filter((id) => {
        const log = world.actors[id]?.state as Replicated;
        return due(world).some((slot) => !isDecided(log, slot) || log.applied < slot);
      }),
    plans: hasCommands ? logPlans(topology) : [],
  };
}

/** The last slot in which an acceptor has accepted anything. */
function lastAccepted({ actors }: World): number {
  const sent = Object.values(actors).flatMap((actor) => actor.sent);
  return Math.max(
    0,
    ...sent.map((message) => ('slot' in message && message.type === 'accepted' ? message.slot : 0)),
  );
}

/** The request for the first command that a client sends. A change of the acceptors is a command too, but no client sends it. */
function firstClientRequest({ clients, commands, leaders }: LogTopology): AnyEvent | undefined {
  for (const { id } of clients) {
    const value = commands.find((command) => command.startsWith(`${id}:`));
    if (value !== undefined)
      return { type: 'receive', message: { type: 'request', from: id, to: leaders, value } };
  }
  return undefined;
}
