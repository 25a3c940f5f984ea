/**
 * Replays a Paxos counterexample on two versions of each actor, and lists the responses that differ. These
 * are the suspects among which wrong-responses.ts finds the wrong responses. See docs/report-reference.md.
 *
 * In this folder, "our" actor runs Synod's correct role, and "their" actor is the version under test: a
 * mutant or an external program. Their states are opaque, and cannot be compared with ours directly. Instead,
 * a state of theirs is identified by a shortest sequence of inputs that leads to it, and it corresponds to
 * the state that our actor reaches after the same inputs.
 */
import {
  type Counterexample,
  type Crash,
  canonical,
  canonicalSet,
} from '../../../../model-check/internal.ts';
import type { Message, PaxosSystem } from '../../../../spec/index.ts';
import { BreadthFirstQueue } from '../../../runs/breadth-first.ts';
import { uniqueBy } from '../../../support/collections.ts';
import { eventToInput, type PaxosInput } from '../../programs/local-state.ts';
import { computeResponse, type PaxosActor } from '../vectors/machine.ts';
import { findDistinguishingSequence } from '../vectors/suite.ts';

/** The local states of our actor and of their actor after the same inputs. */
export interface StatePair {
  readonly ours: unknown;
  readonly theirs: unknown;
}

/** A response of their actor that differs from ours, in the messages sent or in the next state. */
export interface DifferingResponse {
  readonly actor: string;
  readonly role: string;
  /** The number of the first step of the counterexample that has this response, counted from 1. */
  readonly step: number;
  /**
   * A shortest sequence of inputs, all taken from the counterexample, that leads to their state before
   * `input`.
   */
  readonly pathToState: readonly PaxosInput[];
  readonly input: PaxosInput;
  /** Whether the input is a crash that undoes the actor's last write. */
  readonly losesLastWrite: boolean;
  /** The states of both actors before the input. */
  readonly statesBefore: StatePair;
  /** The state of our actor that corresponds to their state after the input. */
  readonly ourNextState: unknown;
  /**
   * Further inputs that make a wrong next state visible. Empty if the messages for `input` already differ.
   */
  readonly revealingInputs: readonly PaxosInput[];
  /** The messages that their actor sends for the last revealing input, or for `input` if there is none. */
  readonly sent: readonly Message[];
}

/** The limit on the states of their actor that are explored in the search for a shortest path. */
const MAX_PATH_SEARCH_STATES = 500;

/**
 * Returns the responses in a counterexample that differ from ours. A response is listed only once, even if it
 * occurs several times, or in several actors that differ only in their names. Crashes that undo a write are
 * listed once for each role.
 */
export function findDifferingResponses(
  ours: PaxosSystem,
  theirs: PaxosSystem,
  { steps }: Counterexample,
): DifferingResponse[] {
  const comparators = new Map(
    ours.actors.map((actor, index) => [
      actor.name,
      new ActorComparator(actor, theirs.actors[index]!, collectPossibleInputs(actor.name, steps)),
    ]),
  );
  const responses = steps.flatMap(({ actor, event, number: stepNumber }, index) => {
    const laterSteps = steps.slice(index + 1).filter((later) => later.actor === actor);
    const laterInputs = laterSteps.map(
      (later) => eventToInput(later.event as unknown as RunEvent) as PaxosInput,
    );
    return (
      comparators.get(actor)?.compareNextStep(event as unknown as RunEvent, stepNumber, laterInputs) ?? []
    );
  });
  return uniqueBy(responses, (response) =>
    response.losesLastWrite
      ? `${response.role}, lost`
      : toCallKey(response, response.statesBefore, response.input),
  );
}

/**
 * Returns a key that identifies a call: an input in a pair of states. All acceptors share their keys, and so
 * do all learners, because they differ only in their names. Each proposer has its own keys, because its name
 * determines the order of its ballots.
 */
export function toCallKey(
  { role, actor }: { readonly role: string; readonly actor: string },
  { ours, theirs }: StatePair,
  input: PaxosInput,
): string {
  const isReceipt = input !== 'restart' && input.type === 'receive';
  const inputWithoutRecipients = isReceipt ? { ...input.message, to: [] } : input;
  return canonical([role === 'proposer' ? actor : role, ours, theirs, inputWithoutRecipients]);
}

/**
 * Returns the distinct inputs of an actor in a run, including the messages sent to it that it never received.
 */
function collectPossibleInputs(actorName: string, steps: Counterexample['steps']): PaxosInput[] {
  const inputs = steps.flatMap(({ actor, event, sent }): PaxosInput[] => [
    ...(actor === actorName ? [eventToInput(event as unknown as RunEvent) as PaxosInput] : []),
    ...(sent as unknown as Message[])
      .filter(({ to }) => to.includes(actorName))
      .map((message): PaxosInput => ({ type: 'receive', message })),
  ]);
  return uniqueBy(inputs, canonical);
}

/** The event of a step in a counterexample. */
type RunEvent = Exclude<PaxosInput, 'restart'> | Crash;

/** A local state, tagged with the version of the actor to which it belongs. */
interface TaggedState {
  readonly version: 'ours' | 'theirs';
  readonly state: unknown;
}

/** Feeds the events of a run to our version and their version of one actor, and compares the responses. */
class ActorComparator {
  private readonly ours: PaxosActor;
  private readonly theirs: PaxosActor;
  /**
   * The inputs that may be used to distinguish two states: those that the actor gets or is sent in the
   * counterexample.
   */
  private readonly alphabet: readonly PaxosInput[];
  private readonly inputsSoFar: PaxosInput[] = [];
  private currentStates: StatePair;
  /**
   * The states before the last step that changed them. A crash that loses a write goes back to these states.
   */
  private statesBeforeLastChange: StatePair;

  constructor(ours: PaxosActor, theirs: PaxosActor, alphabet: readonly PaxosInput[]) {
    this.ours = ours;
    this.theirs = theirs;
    this.alphabet = alphabet;
    this.currentStates = { ours: ours.initial, theirs: theirs.initial };
    this.statesBeforeLastChange = this.currentStates;
  }

  /**
   * Feeds the next event to both actors. Returns their response if it differs from ours.
   *
   * @param laterInputs the inputs of the actor in the rest of the run
   */
  compareNextStep(
    event: RunEvent,
    step: number,
    laterInputs: readonly PaxosInput[],
  ): DifferingResponse | undefined {
    // In a crash with `lost`, the actor's last change of state had not reached the disk.
    const losesLastWrite = event.type === 'crash' && event.lost === true;
    const input = eventToInput(event) as PaxosInput;
    const statesBefore = this.currentStates;
    const pathToState = this.findShortestPath(statesBefore.theirs) ?? [...this.inputsSoFar];
    this.inputsSoFar.push(input);

    const ourResponse = computeResponse(this.ours, statesBefore.ours, input);
    const theirResponse = computeResponse(
      this.theirs,
      losesLastWrite ? this.statesBeforeLastChange.theirs : statesBefore.theirs,
      input,
    );
    const divergence = this.findDivergence(ourResponse.state, theirResponse.state, laterInputs);
    // Our actor follows theirs into a wrong state, so that later responses are not blamed for the same
    // mistake.
    const ourNextState = divergence?.state ?? ourResponse.state;
    this.currentStates = { ours: ourNextState, theirs: theirResponse.state };
    if (canonical(this.currentStates) !== canonical(statesBefore)) this.statesBeforeLastChange = statesBefore;

    const sendsSameMessages = canonicalSet(ourResponse.send) === canonicalSet(theirResponse.send);
    if (sendsSameMessages && !divergence) return undefined;

    const { name: actor, role } = this.ours;
    const revealingInputs = sendsSameMessages && divergence ? divergence.revealingInputs : [];
    // Give their actor the revealing inputs, and keep the messages of its last response.
    const { send: sent } = revealingInputs.reduce(
      ({ state }, nextInput) => computeResponse(this.theirs, state, nextInput),
      theirResponse,
    );
    return {
      actor,
      role,
      step,
      pathToState,
      input,
      losesLastWrite,
      statesBefore,
      ourNextState,
      revealingInputs,
      sent,
    };
  }

  /**
   * Decides whether their actor has entered a wrong state. If so, returns the state of our actor that
   * corresponds to `theirState`, and inputs for which `theirState` and `ourState` send different messages.
   * `ourState` is the state that a correct actor would have entered.
   *
   * Returns undefined if no path to `theirState` is found, if no inputs distinguish `ourState` from the
   * corresponding state, or if none distinguish `ourState` from `theirState`.
   */
  private findDivergence(ourState: unknown, theirState: unknown, laterInputs: readonly PaxosInput[]) {
    const path = this.findShortestPath(theirState);
    if (!path) return undefined;
    const correspondingState = path.reduce<unknown>(
      (state, input) => computeResponse(this.ours, state, input).state,
      this.ours.initial,
    );
    if (canonical(correspondingState) === canonical(ourState)) return undefined;

    const correctState: TaggedState = { version: 'ours', state: ourState };
    if (!this.findDistinguishingInputs(correctState, { version: 'ours', state: correspondingState }))
      return undefined;
    // The later inputs are tried first, so that the cause describes a step that the reader can find in the run.
    const revealingInputs = this.findDistinguishingInputs(
      correctState,
      { version: 'theirs', state: theirState },
      uniqueBy([...laterInputs, ...this.alphabet], canonical),
    );
    return revealingInputs && { state: correspondingState, revealingInputs };
  }

  /**
   * Returns a shortest sequence of inputs for which the two states send different messages, if one is found.
   */
  private findDistinguishingInputs(
    stateA: TaggedState,
    stateB: TaggedState,
    alphabet = this.alphabet,
  ): readonly PaxosInput[] | undefined {
    return findDistinguishingSequence([stateA, stateB], alphabet, (taggedState, input) => {
      const { version, state } = taggedState as TaggedState;
      const response = computeResponse(this[version], state, input);
      return { state: { version, state: response.state }, send: response.send };
    });
  }

  /**
   * Returns a shortest sequence of inputs that takes their actor from its initial state to `targetState`, if
   * one is found within the limit. The sequence uses only inputs that the actor has had so far, in any order.
   */
  private findShortestPath(targetState: unknown): readonly PaxosInput[] | undefined {
    const targetKey = canonical(targetState);
    const inputs = uniqueBy(this.inputsSoFar, canonical);
    const start = { state: this.theirs.initial as unknown, path: [] as PaxosInput[] };
    const queue = new BreadthFirstQueue(start, ({ state }) => state, MAX_PATH_SEARCH_STATES);
    for (const { state, path } of queue) {
      if (canonical(state) === targetKey) return path;
      // Once the queue has reached its limit, the remaining states are only compared, and not expanded.
      for (const input of queue.isTruncated ? [] : inputs)
        queue.add({ state: computeResponse(this.theirs, state, input).state, path: [...path, input] });
    }
    return undefined;
  }
}
