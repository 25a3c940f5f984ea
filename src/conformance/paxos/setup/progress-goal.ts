/**
 * Defines what the progress check (../progress.ts) demands: a value is chosen, and every learner learns it.
 */
import { evaluateFact, type Fact, type ReferenceState } from '../../../../model-check/internal.ts';
import type { LogTopology, Replicated, Topology } from '../../../../spec/index.ts';
import { logFactsOf } from '../../../../spec/log/model/facts.ts';
import { isDecided } from '../../../../spec/log/state-machine.ts';
import { createPaxosFacts } from '../../../../spec/single-decree/facts.ts';
import type { AnyEvent, AnyMessage } from '../../programs/local-state.ts';
import { buildLogPlans, buildPaxosPlans, type ProgressPlan } from './progress-plans.ts';

/** The name under which the progress check appears among the properties of a report. */
export const PROGRESS_PROPERTY = 'makes-progress';

/** The local states of all actors. */
export type GlobalState = ReferenceState<unknown, AnyMessage>;

/** What counts as progress in one configuration, and how to drive the actors towards it. */
export interface ProgressGoal {
  /** The proposers or leaders that have a value to propose. */
  readonly proposers: readonly string[];
  /**
   * Returns the events that make a proposer run one ballot. All messages that result from an event are
   * delivered before the next event.
   */
  ballotEvents(proposer: string): readonly AnyEvent[];
  /**
   * Describes what the loss-free ballots have failed to choose, or returns undefined if nothing is missing.
   *
   * @param before the state before the first loss-free ballot
   */
  describeUnchosen(state: GlobalState, before: GlobalState): string | undefined;
  /** Returns the learners or replicas that have not learned all that they should have. */
  listUninformedLearners(state: GlobalState): readonly string[];
  /** The runs in which the goal must be reached. */
  readonly plans: readonly ProgressPlan[];
}

const readFact = <T>(fact: unknown, state: GlobalState) =>
  evaluateFact(fact as Fact<unknown, AnyMessage>, state) as T;

/**
 * Returns the goal of single-decree Paxos: one of the loss-free ballots succeeds, and all learners have a
 * value.
 */
export function createPaxosGoal(topology: Topology, crashes: number): ProgressGoal {
  // `chosen` lists the chosen proposals, so it grows with each successful ballot, even for the same value.
  // `learned` lists each learner with its value, or with null.
  const { chosen, learned } = createPaxosFacts(topology);
  return {
    proposers: topology.proposers,
    ballotEvents: (proposer) => [{ type: 'start', value: topology.values[proposer] as string }],
    describeUnchosen: (state, before) => {
      const countChosen = (globalState: GlobalState) =>
        readFact<readonly unknown[]>(chosen, globalState).length;
      return countChosen(state) === countChosen(before) ? 'no value is chosen in them' : undefined;
    },
    listUninformedLearners: (state) =>
      readFact<{ learner: string; value: string | null }[]>(learned, state)
        .filter(({ value }) => value === null)
        .map(({ learner }) => learner),
    plans: buildPaxosPlans(topology, crashes),
  };
}

/**
 * Returns the goal of Multi-Paxos: slot 1 is chosen and applied by all replicas. If the leaders receive
 * decisions, the goal extends to the last slot in which any acceptor has voted.
 */
export function createLogGoal(topology: LogTopology): ProgressGoal {
  const { chosen } = logFactsOf(topology);
  const { slots, leaders, replicas, decisionRecipients } = topology;
  const hasClients = topology.clients.length > 0;
  const clientRequest = findFirstClientRequest(topology);
  // If the clients only read, nothing has to be chosen.
  const hasCommands = hasClients ? clientRequest !== undefined : topology.commands.length > 0;
  // Without clients, `asked` returns the commands that the leader may be asked to propose in a slot.
  const buildRequest = (leader: string, slot: number) =>
    clientRequest ?? { type: 'request' as const, value: topology.asked(leader, slot)[0] as string };

  // A leader may wait for the decision of one slot before it proposes in the next slot. Slots after the first
  // can therefore be demanded only if the leaders receive decisions.
  const leadersReceiveDecisions = leaders.every((id) => decisionRecipients.includes(id));
  const listRequiredSlots = (state: GlobalState) =>
    leadersReceiveDecisions ? slots.slice(0, Math.max(1, findLastAcceptedSlot(state))) : [1];

  return {
    proposers: hasCommands ? leaders : [],
    // The time-out starts a ballot. One request follows for each of the first two slots.
    ballotEvents: (leader) => [
      { type: 'time-out' },
      ...slots.slice(0, 2).map((slot) => buildRequest(leader, slot)),
    ],
    describeUnchosen: (state) => {
      const openSlot = listRequiredSlots(state).find(
        (slot) => readFact<readonly unknown[]>(chosen(slot), state).length === 0,
      );
      return openSlot === undefined ? undefined : `no value is chosen in slot ${openSlot}`;
    },
    listUninformedLearners: (state) =>
      replicas.filter((id) => {
        const log = state.actors[id]?.state as Replicated;
        return listRequiredSlots(state).some((slot) => !isDecided(log, slot) || log.applied < slot);
      }),
    plans: hasCommands ? buildLogPlans(topology) : [],
  };
}

/** Returns the highest slot in which any acceptor has voted, or 0 if there are no votes. */
function findLastAcceptedSlot({ actors }: GlobalState): number {
  const sent = Object.values(actors).flatMap((actor) => actor.sent);
  return Math.max(
    0,
    ...sent.map((message) => ('slot' in message && message.type === 'accepted' ? message.slot : 0)),
  );
}

/**
 * Returns the event that delivers the first command of a client, or undefined if no client has a command.
 * `commands` may also contain a reconfiguration, which no client sends.
 */
function findFirstClientRequest({ clients, commands, leaders }: LogTopology): AnyEvent | undefined {
  for (const { id } of clients) {
    // A command's text starts with the name of its client.
    const value = commands.find((command) => command.startsWith(`${id}:`));
    if (value !== undefined)
      return { type: 'receive', message: { type: 'request', from: id, to: leaders, value } };
  }
  return undefined;
}
