import { canonical, isSameJson, type Link } from '../../../model-check/internal.ts';
import type { Ballot } from '../../../spec/index.ts';
import { memoize } from '../../support/collections.ts';
import { previewValue } from '../../support/input-error.ts';
import { buildInitialCall, buildTransitionCalls, type CheckedCall, type TransitionRequest } from './calls.ts';
import { ChildProgram } from './child.ts';
import { FastForwardTransport } from './fast-forward.ts';
import { detectUnboundedGrowth, listRepeatableInputs } from './growth.ts';
import type { CallOptions } from './limits.ts';
import {
  countStepsBetween,
  createLocalState,
  type ExternalResponse,
  type ExternalState,
  type Finding,
  type Input,
  inputKey,
  type LocalState,
  listSuccessfulTransitions,
  pathTo,
  type TransitionResult,
  type TransitionWithPath,
} from './local-state.ts';
import { Probes } from './probes.ts';
import { type ExternalRoleName, type HelloResponse, type Self, usesBuiltInMessages } from './protocol.ts';
import { type LineTransport, type ParsedResponse, ProgramError, ProtocolClient } from './protocol-client.ts';
import { countRepetitions, describeChangedResponse, showRoleInput } from './show.ts';

/** The command of one program, and the limits on its calls. */
export interface ProgramOptions extends CallOptions {
  /** The shell command that starts the program. */
  readonly command: string;
  /** The links of a design, on which the number and the order of a step's messages matter. */
  readonly links?: readonly Link[];
}

/** Maps the name of each actor that a program plays to that program. */
export const indexRolesByActor = (roles: readonly ExternalRole[]): ReadonlyMap<string, ExternalRole> =>
  new Map(roles.flatMap((role) => role.actors.map((id) => [id, role] as const)));

const stateKey = memoize<ExternalState, string>(canonical);

/** How many times a failed process is replaced before the program is no longer called. */
const MAX_PROCESS_RESTARTS = 3;
/** Repeated calls do not wait for one another's responses, so they are sent in batches of about this size. */
const CALLS_PER_BATCH = 400;

/**
 * An external program that plays some or all actors of one role.
 *
 * The search calls the program once for each distinct transition, and the result is recorded in a graph of
 * local states (see local-state.ts) from which the search reads it afterwards. `repeat` makes recorded calls
 * again, to check that the responses are the same. Once the program has started, its misbehaviour is
 * collected in `findings` instead of being thrown, so that the search can show a run that leads to it.
 */
export class ExternalRole {
  readonly name: ExternalRoleName;
  readonly options: ProgramOptions;
  readonly findings: Finding[] = [];
  /** The number of distinct transitions for which the program has been called. */
  callCount = 0;
  /** Whether a finding has ended the use of the program. Recorded results remain available. */
  isAbandoned = false;
  /** Called when the program's state is found to grow without bound, so that the search can be aborted. */
  onGrowth: (() => void) | undefined;
  /**
   * Returns whether the check must stop. It is consulted before each new call, because a call may be slow,
   * and the search makes many calls between its own checks of the time limit.
   */
  shouldStop: () => boolean = () => false;
  /** Set if something else limits the work, so that a state that keeps growing is no finding. */
  isGrowthCheckDisabled = false;
  /** The identity of each actor that the program plays, as it is sent in calls, keyed by actor name. */
  private readonly selves: ReadonlyMap<string, Self>;
  private readonly transport: LineTransport;
  private readonly client: ProtocolClient;
  /**
   * The local states found so far, keyed by actor and then by canonical text. Each initial state comes first.
   */
  private readonly localStatesByActor = new Map<string, Map<string, LocalState>>();
  /**
   * A cache that avoids serializing states, since the search looks up the same few thousand objects
   * repeatedly.
   */
  private localStateCache = new WeakMap<ExternalState, LocalState>();
  /** Whether the program does not report its state, so that the history of inputs stands in for the state. */
  private usesHistoryAsState = false;
  /** The local state that a stateful program is in, or undefined if that is unknown. */
  private currentState: LocalState | undefined;
  /**
   * The `ExternalRole` that `reuseForActors` created last, which borrows this program's process. Its client
   * knows whether the shared process is still usable.
   */
  private lastBorrower: ExternalRole | undefined;
  private readonly probes = new Probes();
  private processFailureCount = 0;
  private isWalked = false;

  /** @param allActorIds the names of all actors in the system, which are the valid recipients of messages */
  constructor(
    name: ExternalRoleName,
    selves: readonly Self[],
    allActorIds: readonly string[],
    options: ProgramOptions,
    transport: LineTransport = new ChildProgram(options.command, options.timeout, options.onStderr),
  ) {
    this.name = name;
    this.options = options;
    this.selves = new Map(selves.map((self) => [self.id, self]));
    this.transport = transport;
    this.client = new ProtocolClient(name, allActorIds, transport, options.links);
  }

  /**
   * The kind that the program declared, or `history` for a stateful program that does not report its state.
   */
  get kind(): HelloResponse['kind'] | 'history' {
    return this.usesHistoryAsState ? 'history' : this.client.hello.kind;
  }

  /**
   * The capabilities that the program declared in its response to `hello`, the first call to each process.
   */
  get hello(): HelloResponse {
    return this.client.hello;
  }

  /** The names of the actors that the program plays. */
  get actors(): readonly string[] {
    return [...this.selves.keys()];
  }

  /** Whether the program is told that the acceptors can change. */
  get hasChanges(): boolean {
    return [...this.selves.values()].some(
      (self) => 'changesAfter' in self && self.changesAfter !== undefined,
    );
  }

  /** The total number of lines sent to the program, including handshakes, replayed paths and repetitions. */
  get sentLineCount(): number {
    return this.client.sentLineCount;
  }

  /**
   * Starts the program, and requests the initial state of each actor.
   *
   * @throws ProgramError if a response is missing or invalid
   */
  start(): void {
    this.client.open();
    for (const self of this.selves.values()) {
      const [response] = this.client.call([this.initialCallFor(self)]) as [ParsedResponse];
      if (this.localStatesByActor.size > 0 && this.usesHistoryAsState !== (response.state === undefined))
        throw new ProgramError(
          'malformed',
          'reports a state for one actor but not for another: expected a state in every response or in none',
        );
      this.usesHistoryAsState = response.state === undefined;
      const state = this.toExternalState(response, /* history */ []);
      this.localStatesByActor.set(self.id, new Map([[canonical(state), createLocalState(self.id, state)]]));
    }
  }

  /**
   * Returns a started role in which the same program plays other actors, for a check under other labels:
   * other actor names, values and round numbers. The running process is reused if possible. The new role's
   * proposers skip ahead to the next of `targetBallots` whenever they start a ballot. The original role needs
   * a new process before it is called again.
   *
   * @throws ProgramError if the program cannot initialize the actors
   */
  reuseForActors(
    selves: readonly Self[],
    allActorIds: readonly string[],
    targetBallots: readonly Ballot[],
  ): ExternalRole {
    const { hello } = this.client;
    const canReuseProcess = (this.lastBorrower ?? this).client.isOpen && !hello.freshProcess;
    const transport = new FastForwardTransport(
      targetBallots,
      this.transport,
      canReuseProcess ? hello : undefined,
    );
    const borrower = new ExternalRole(this.name, selves, allActorIds, this.options, transport);
    this.lastBorrower = borrower;
    borrower.isGrowthCheckDisabled = true;
    borrower.shouldStop = this.shouldStop;
    borrower.start();
    return borrower;
  }

  /**
   * Prepares the program for random walks. They keep finding new local states, which is no fault of the program, and
   * shrinking a run to a failure makes the program fail many times.
   */
  prepareForWalks(): void {
    this.isGrowthCheckDisabled = true;
    this.isWalked = true;
  }

  /** Frees the recorded responses. Afterwards, each actor has reached only its initial state. */
  forgetResponses(): void {
    for (const actor of this.actors) {
      const { state } = this.getInitialState(actor);
      this.localStatesByActor.set(actor, new Map([[canonical(state), createLocalState(actor, state)]]));
    }
    this.localStateCache = new WeakMap();
    this.currentState = undefined;
  }

  /** Ends the program's process. */
  async stop(): Promise<void> {
    await this.client.stop();
  }

  getInitialState(actor: string): LocalState {
    return this.getLocalStates(actor).values().next().value as LocalState;
  }

  /**
   * Returns the result of an input, and calls the program if the result is not recorded yet. `state` must be
   * a state that the actor has already reached.
   */
  getResult(actor: string, state: ExternalState, input: Input): TransitionResult {
    return this.takeTransition(this.findLocalState(actor, state), input);
  }

  /**
   * Returns the response to an input that no run need contain (see probes.ts), or undefined if there is no valid
   * response. Unlike `getResult`, this method records neither a transition nor a finding.
   */
  probe(actor: string, state: ExternalState, input: Input): ExternalResponse | undefined {
    const localState = this.findLocalState(actor, state);
    const recorded = localState.transitions.get(inputKey(input))?.result;
    if (recorded) return recorded.kind === 'valid' ? recorded.response : undefined;
    // A history changes with every input, so such a program ignores nothing.
    if (this.usesHistoryAsState || this.isAbandoned || this.shouldStop()) return undefined;
    return this.probes.make(localState, input, () => this.callInState(localState, input));
  }

  /**
   * Returns all transitions with a valid response, by actor and in the order their local states were found.
   */
  successfulTransitions(): TransitionWithPath[] {
    return [...this.localStatesByActor.values()].flatMap((localStates) =>
      listSuccessfulTransitions([...localStates.values()]),
    );
  }

  /** Replaces the process, and records a finding unless the new process has the same initial states. */
  startNewProcess(): void {
    this.currentState = undefined;
    // This makes the next call start a new process.
    this.client.isOpen = false;
    for (const self of this.selves.values()) {
      const result = this.catchProgramError(() => this.callAndVerify([this.initialCallFor(self)]));
      if (!(result instanceof ProgramError)) continue;
      this.isAbandoned = true;
      this.findings.push(result.toFinding(self.id, `${self.id}, when initialized, ${result.message}`));
      return;
    }
  }

  /**
   * Repeats recorded transitions. The first transition whose response is missing or different becomes a
   * finding, and the program is not called again.
   *
   * @returns whether all responses were unchanged
   */
  repeat(transitions: readonly TransitionWithPath[]): boolean {
    this.currentState = undefined;
    const pending: (CheckedCall & { readonly origin: TransitionWithPath })[] = [];
    for (const [index, origin] of transitions.entries()) {
      const calls =
        origin.continuesPrevious && index > 0
          ? this.transitionCallsFor(this.usesHistoryAsState ? origin : { ...origin, path: [] }).slice(-1)
          : this.transitionCallsFor(origin);
      pending.push(...calls.map((call) => ({ ...call, origin })));
      if (pending.length < CALLS_PER_BATCH && index < transitions.length - 1) continue;

      const batch = pending.splice(0);
      const result = this.catchProgramError(() => this.callAndVerify(batch));
      if (!(result instanceof ProgramError)) continue;

      const { localState, transition, path } = batch[result.callIndex]!.origin;
      transition.result = {
        kind: 'finding',
        finding: this.recordFinding(localState, transition.input, path, result),
      };
      this.isAbandoned = true;
      return false;
    }
    return true;
  }

  private getLocalStates(actor: string): Map<string, LocalState> {
    return this.localStatesByActor.get(actor) as Map<string, LocalState>;
  }

  private findLocalState(actor: string, state: ExternalState): LocalState {
    const cached = this.localStateCache.get(state);
    if (cached?.actor === actor) return cached;
    const localState = this.getLocalStates(actor).get(canonical(state));
    if (!localState) throw new Error(`${actor} has never reached the state ${canonical(state)}`);
    this.localStateCache.set(state, localState);
    return localState;
  }

  /** Returns the recorded result of an input, or calls the program and records the result. */
  private takeTransition(localState: LocalState, input: Input): TransitionResult {
    const key = inputKey(input);
    const recorded = localState.transitions.get(key);
    if (recorded) return recorded.result;

    // The program is called for a restart even when time is up. The search takes the crash step whatever the
    // result is, and without the response it would continue from a state that the program never reported.
    const isTimeUp = this.shouldStop() && input !== 'restart';
    if (this.isAbandoned || isTimeUp || this.exceedsDeliveryLimit(localState, input))
      return { kind: 'unexplored' };

    this.callCount += 1;
    const result = this.callProgram(localState, input);
    localState.transitions.set(key, { input, result });
    const nextState = result.kind === 'valid' ? result.nextState : undefined;
    // Check for growth only if this transition has discovered the next state.
    if (nextState?.discoveredBy?.localState === localState && nextState.discoveredBy.input === input)
      this.checkGrowth(nextState, nextState.discoveredBy);
    return result;
  }

  /** Returns whether an event is one too many for a program that does not report its state. */
  private exceedsDeliveryLimit({ state }: LocalState, input: Input): boolean {
    if (!('history' in state) || input === 'restart') return false;
    return state.history.filter((pastInput) => pastInput !== 'restart').length >= this.options.maxDeliveries;
  }

  /** Gets the response for a new transition, and adds the local state that it leads to. */
  private callProgram(localState: LocalState, input: Input): TransitionResult {
    const probed = this.probes.find(localState, input);
    const response = probed ?? this.catchProgramError(() => this.callInState(localState, input));
    if (response instanceof ProgramError)
      return {
        kind: 'finding',
        finding: this.recordFinding(localState, input, pathTo(localState), response),
      };

    const { actor } = localState;
    const createNextState = () => createLocalState(actor, response.state, { localState, input });
    const to = this.getLocalStates(actor).getOrInsertComputed(stateKey(response.state), createNextState);
    if (!probed) this.currentState = to;
    return { kind: 'valid', response, nextState: to };
  }

  /** Makes one call. If the program is in a state on the path to `localState`, only the rest is replayed. */
  private callInState(localState: LocalState, input: Input): ExternalResponse {
    const distance = this.client.isOpen ? countStepsBetween(this.currentState, localState) : undefined;
    // A long walk would spend much of its time on building calls that are not made.
    const needsPath = this.usesHistoryAsState || (this.kind === 'stateful' && distance !== 0);
    const path = needsPath ? pathTo(localState) : [];
    const calls = this.transitionCallsFor({ localState, path, transition: { input } });
    this.currentState = undefined;
    const responses = this.callAndVerify(distance === undefined ? calls : calls.slice(-1 - distance));
    const response = responses.at(-1) as ExternalResponse;
    if (this.kind === 'stateful')
      this.currentState = this.getLocalStates(localState.actor).get(stateKey(response.state));
    return response;
  }

  /**
   * Returns the reported state, or else the history, together with the fields of a replica's replicated log.
   */
  private toExternalState({ state, log }: ParsedResponse, history: readonly Input[]): ExternalState {
    return { ...(this.usesHistoryAsState ? { history } : { state }), ...log };
  }

  private initialCallFor(self: Self): CheckedCall {
    const initial = this.localStatesByActor.has(self.id) ? this.getInitialState(self.id) : undefined;
    return buildInitialCall(this.client.hello.kind, self, initial);
  }

  private transitionCallsFor(request: TransitionRequest): CheckedCall[] {
    const { actor } = request.localState;
    const self = this.selves.get(actor) as Self;
    return buildTransitionCalls(this.client.hello.kind, self, this.getInitialState(actor), request);
  }

  /**
   * Makes calls, and throws a `ProgramError` if a response is invalid or differs from the expected response.
   */
  private callAndVerify(calls: readonly CheckedCall[]): ExternalResponse[] {
    return this.client.call(calls).map((parsed, index) => {
      const { expected, history } = calls[index]!;
      const { state, send } = parsed;
      if ((state === undefined) !== this.usesHistoryAsState) {
        const text = `responds with ${state === undefined ? 'no state' : 'a state'}: expected a state in every response or in none`;
        throw new ProgramError('malformed', text, index);
      }

      const response = { state: this.toExternalState(parsed, history), send };
      if (expected && !isSameJson(response, expected))
        throw new ProgramError('differs', describeChangedResponse(response, expected, this.name), index);
      return response;
    });
  }

  /**
   * Records a finding and stops calling the program if its state grows without bound from a new local state.
   */
  private checkGrowth(localState: LocalState, lastStep: NonNullable<LocalState['discoveredBy']>): void {
    if (this.usesHistoryAsState || this.isGrowthCheckDisabled || this.isAbandoned) return;
    // For Raft servers and user-defined systems only the number of states is limited. Repeating their inputs
    // would report growth before the search could find a violation to which that growth leads.
    const inputs = usesBuiltInMessages(this.name) ? listRepeatableInputs(localState) : [];

    // Detecting growth takes further transitions. The states that they discover must not be checked in turn.
    this.isGrowthCheckDisabled = true;
    const growth = detectUnboundedGrowth(
      localState,
      inputs,
      this.getLocalStates(localState.actor),
      (probedState, input) => this.takeTransition(probedState, input),
    );
    this.isGrowthCheckDisabled = false;
    if (growth === undefined) return;

    this.recordFinding(
      lastStep.localState,
      lastStep.input,
      pathTo(lastStep.localState),
      new ProgramError('grows', growth),
    );
    this.isAbandoned = true;
    this.onGrowth?.();
  }

  /**
   * Records an error as a finding, whose text names the actor, the input, and the state or path before it.
   */
  private recordFinding(
    { actor, state }: LocalState,
    input: Input,
    path: readonly Input[],
    error: ProgramError,
  ): Finding {
    const show = (shownInput: Input) => showRoleInput(this.name, shownInput);
    const inState = 'state' in state ? ` in state ${previewValue(state.state)}` : '';
    // The first path of a walk is long, and need not be that of the shortened counterexample.
    const afterPath =
      path.length === 0 || this.client.hello.kind === 'stateless' || this.isWalked
        ? ''
        : ` after ${countRepetitions(path.map(show)).join(', ')}`;
    const text = `${actor}, given ${show(input)}${inState}${afterPath}, ${error.message}`;
    const finding = error.toFinding(actor, text);
    this.findings.push(finding);
    return finding;
  }

  /**
   * Runs `makeCalls`, and returns a `ProgramError` instead of throwing it. After a hang, or after too many
   * failed processes, the program is not called again.
   */
  private catchProgramError<T>(makeCalls: () => T): T | ProgramError {
    try {
      return makeCalls();
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      this.currentState = undefined;
      // The client closes if the process has died or is out of step with the calls.
      if (!this.client.isOpen && !this.isWalked) this.processFailureCount += 1;
      if (error.kind === 'hang' || this.processFailureCount > MAX_PROCESS_RESTARTS) this.isAbandoned = true;
      return error;
    }
  }
}
