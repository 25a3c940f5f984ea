import { canonical } from '../../../model-check/index.ts';
import type { Ballot } from '../../../spec/index.ts';
import { getOrAdd } from '../../collections.ts';
import { preview } from '../../input-error.ts';
import { BeginningAt } from './begin-at.ts';
import { type CheckedCall, initialCall, type TransitionRequest, transitionCalls } from './calls.ts';
import { Child } from './child.ts';
import { endlessGrowth, repeatableInputs } from './growth.ts';
import {
  answeredTransitions,
  type ExternalAnswer,
  type ExternalState,
  type Finding,
  type Input,
  inputKey,
  type LocalState,
  newLocalState,
  type PathTransition,
  pathTo,
  type TransitionResult,
} from './local-state.ts';
import { type ExternalRoleName, type HelloAnswer, hasOurMessages, type Self } from './protocol.ts';
import { type LineTransport, type ParsedAnswer, ProgramError, ProtocolClient } from './protocol-client.ts';
import { showAnswer, showInputOf } from './show.ts';

/** How programs are called. */
export interface CallOptions {
  /** Seconds in which each answer must come. */
  readonly timeout: number;
  /** Deliveries to an actor whose states are known by their histories only. */
  readonly maxDeliveries: number;
}

/** How a program is started and called. */
export interface ProgramOptions extends CallOptions {
  /** A command line for the shell. */
  readonly command: string;
}

/** The role of each actor that a program plays. */
export const rolesByActor = (roles: readonly ExternalRole[]): ReadonlyMap<string, ExternalRole> =>
  new Map(roles.flatMap((role) => role.actors.map((id) => [id, role] as const)));

/** The maximum number of restarts after the first process has died. */
const MOST_DEATHS = 3;
/** The number of lines sent in one batch, if later ones do not depend on the answers. */
const AT_ONCE = 400;

/**
 * A program that plays all actors of a role. Each transition takes one call and is then memoized; `repeat` calls again, to see
 * whether the answer is the same.
 */
export class ExternalRole {
  readonly name: ExternalRoleName;
  readonly options: ProgramOptions;
  readonly findings: Finding[] = [];
  /** Transition calls made. */
  calls = 0;
  /** Whether it receives no more calls. */
  isOver = false;
  /** Called when endless growth ends the exploration early. */
  onGrowth: (() => void) | undefined;
  /** Whether the check is to end, so that no new call is made: one may take long, and many are made in a row. */
  isEnded: () => boolean = () => false;
  private readonly selves: ReadonlyMap<string, Self>;
  private readonly child: LineTransport;
  private readonly client: ProtocolClient;
  /** By actor and canonical text of the state; the initial one first. */
  private readonly known = new Map<string, Map<string, LocalState>>();
  /** Local states by their state objects: the checker looks up the same few thousand repeatedly. */
  private readonly byObject = new WeakMap<ExternalState, LocalState>();
  /** Whether the program does not report its states, so that histories stand for them. */
  private byHistory = false;
  /** The current local state of a stateful program, where it is known. */
  private current: LocalState | undefined;
  /** The last role that its process has played instead. */
  private played: ExternalRole | undefined;
  private deaths = 0;
  private ignoresGrowth = false;

  constructor(
    name: ExternalRoleName,
    selves: readonly Self[],
    everybody: readonly string[],
    options: ProgramOptions,
    child: LineTransport = new Child(options.command, options.timeout),
  ) {
    this.name = name;
    this.options = options;
    this.selves = new Map(selves.map((self) => [self.id, self]));
    this.child = child;
    this.client = new ProtocolClient(name, everybody, child);
  }

  /** `history`: it is stateful, and its answers have no state. */
  get kind(): HelloAnswer['kind'] | 'history' {
    return this.byHistory ? 'history' : this.client.hello.kind;
  }

  /** Whether its actors can crash, and whether a crash may undo the last step. */
  get hello(): Pick<HelloAnswer, 'restart' | 'writeBehind' | 'freshProcess'> {
    return this.client.hello;
  }

  get actors(): readonly string[] {
    return [...this.selves.keys()];
  }

  /** Lines sent in all. */
  get lines(): number {
    return this.client.lines;
  }

  /**
   * Starts the program and gets the initial state of each actor.
   *
   * @throws ProgramError if it does not answer
   */
  begin(): void {
    this.client.open();
    for (const self of this.selves.values()) {
      const [answer] = this.client.call([this.initialCall(self)]) as [ParsedAnswer];
      if (this.known.size > 0 && this.byHistory !== (answer.state === undefined))
        throw new ProgramError(
          'malformed',
          'answers with the state of one actor and not of another: expected one in each answer or in none',
        );
      this.byHistory = answer.state === undefined;
      const state = this.stateOf(answer, []);
      this.known.set(self.id, new Map([[canonical(state), newLocalState(self.id, state)]]));
    }
  }

  /**
   * The same process as other actors, which begin these ballots only. Before it is itself called again, it needs a new process.
   *
   * @throws ProgramError if it does not answer
   */
  playing(selves: readonly Self[], everybody: readonly string[], ballots: readonly Ballot[]): ExternalRole {
    const { hello } = this.client;
    const isThere = (this.played ?? this).client.isOpen && !hello.freshProcess;
    const child = new BeginningAt(ballots, this.child, isThere ? hello : undefined);
    const other = new ExternalRole(this.name, selves, everybody, this.options, child);
    this.played = other;
    other.ignoresGrowth = true;
    other.isEnded = this.isEnded;
    other.begin();
    return other;
  }

  /**
   * Continues after the exploration, for single runs beyond its bounds. Growth is no longer checked then: a program with ever new states
   * can still answer some calls.
   */
  resume(): void {
    this.ignoresGrowth = true;
    if (this.findings.every(({ kind }) => kind === 'grows')) this.isOver = false;
  }

  /** Ends the program. */
  async stop(): Promise<void> {
    await this.client.stop();
  }

  initial(actor: string): LocalState {
    return this.localStates(actor).values().next().value as LocalState;
  }

  /** The result of an input in a known state of an actor. */
  resultOf(actor: string, state: ExternalState, input: Input): TransitionResult {
    const last = this.byObject.get(state);
    const localState = last?.actor === actor ? last : this.localStates(actor).get(canonical(state));
    if (!localState) throw new Error(`${actor} was never found in ${canonical(state)}`);
    this.byObject.set(state, localState);
    return this.transition(localState, input);
  }

  /** All answered transitions, in the order in which their local states were found. */
  answered(): PathTransition[] {
    return [...this.known.values()].flatMap((localStates) => answeredTransitions([...localStates.values()]));
  }

  /** Continues with a new process, which should begin as the first did. */
  startNewProcess(): void {
    this.current = undefined;
    this.client.isOpen = false;
    for (const self of this.selves.values()) {
      const begun = this.attempt(() => this.answersTo([this.initialCall(self)]));
      if (!(begun instanceof ProgramError)) continue;
      this.isOver = true;
      this.findings.push({
        kind: begun.kind,
        actor: self.id,
        text: `${self.id}, when initialized, ${begun.message}`,
      });
      return;
    }
  }

  /**
   * Repeats transitions. The first with another answer than before becomes a finding, and ends the program.
   *
   * @returns whether all were answered as before
   */
  repeat(repeated: readonly PathTransition[]): boolean {
    this.current = undefined;
    const pending: (CheckedCall & { readonly of: PathTransition })[] = [];
    for (const [at, of] of repeated.entries()) {
      pending.push(...this.callsFor(of).map((call) => ({ ...call, of })));
      if (pending.length < AT_ONCE && at < repeated.length - 1) continue;
      const batch = pending.splice(0);
      const error = this.attempt(() => this.answersTo(batch));
      if (!(error instanceof ProgramError)) continue;
      const { localState, transition, path } = batch[error.at]!.of;
      transition.result = {
        kind: 'finding',
        finding: this.record(localState, transition.input, path, error),
      };
      this.isOver = true;
      return false;
    }
    return true;
  }

  private localStates(actor: string): Map<string, LocalState> {
    return this.known.get(actor) as Map<string, LocalState>;
  }

  private transition(localState: LocalState, input: Input): TransitionResult {
    const key = inputKey(input);
    const known = localState.transitions.get(key);
    if (known) return known.result;
    // A crash happens whether or not there is time for the call: without the answer, a state would be made up.
    const isLate = this.isEnded() && input !== 'restart';
    if (this.isOver || isLate || this.isBeyond(localState, input)) return { kind: 'unexplored' };
    this.calls += 1;
    const result = this.firstResult(localState, input);
    localState.transitions.set(key, { input, result });
    const to = result.kind === 'answer' ? result.to : undefined;
    this.current = to;
    if (to?.from?.localState === localState && to.from.input === input) this.checkGrowth(to, to.from);
    return result;
  }

  private isBeyond({ state }: LocalState, input: Input): boolean {
    if (!('history' in state) || input === 'restart') return false;
    return state.history.filter((each) => each !== 'restart').length >= this.options.maxDeliveries;
  }

  private firstResult(localState: LocalState, input: Input): TransitionResult {
    const path = pathTo(localState);
    const calls = this.callsFor({ localState, path, transition: { input } });
    const isThere = this.current === localState && this.client.isOpen;
    const answer = this.attempt(
      () => this.answersTo(isThere ? calls.slice(-1) : calls).at(-1) as ExternalAnswer,
    );
    if (answer instanceof ProgramError)
      return { kind: 'finding', finding: this.record(localState, input, path, answer) };
    const { actor } = localState;
    const create = () => newLocalState(actor, answer.state, { localState, input });
    return { kind: 'answer', answer, to: getOrAdd(this.localStates(actor), canonical(answer.state), create) };
  }

  private stateOf({ state, log }: ParsedAnswer, history: readonly Input[]): ExternalState {
    return { ...(this.byHistory ? { history } : { state }), ...log };
  }

  private initialCall(self: Self): CheckedCall {
    const initial = this.known.has(self.id) ? this.initial(self.id) : undefined;
    return initialCall(this.client.hello.kind, self, initial);
  }

  private callsFor(request: TransitionRequest): CheckedCall[] {
    const { actor } = request.localState;
    const self = this.selves.get(actor) as Self;
    return transitionCalls(this.client.hello.kind, self, this.initial(actor), request);
  }

  /** Makes calls, and compares each answer with the expected one. */
  private answersTo(calls: readonly CheckedCall[]): ExternalAnswer[] {
    return this.client.call(calls).map((parsed, at) => {
      const { expected, history } = calls[at] as CheckedCall;
      const { state, send } = parsed;
      if ((state === undefined) !== this.byHistory) {
        const text = `answers with ${state === undefined ? 'no state' : 'a state'}: expected one in each answer or in none`;
        throw new ProgramError('malformed', text, at);
      }
      const answer = { state: this.stateOf(parsed, history), send };
      if (expected && canonical(answer) !== canonical(expected)) {
        throw new ProgramError(
          'differs',
          `answers ${showAnswer(answer, this.name)}: expected ${showAnswer(expected, this.name)}, as in the earlier call`,
          at,
        );
      }
      return answer;
    });
  }

  /** Ends the program if its state grows without bound from this one. */
  private checkGrowth(localState: LocalState, from: NonNullable<LocalState['from']>): void {
    if (this.byHistory || this.ignoresGrowth || this.isOver) return;
    // A user's own system may have a violation on the way, which is to be found first.
    const inputs = hasOurMessages(this.name) ? repeatableInputs(localState) : [];
    this.ignoresGrowth = true;
    const growth = endlessGrowth(localState, inputs, this.localStates(localState.actor), (at, input) =>
      this.transition(at, input),
    );
    this.ignoresGrowth = false;
    if (growth === undefined) return;
    this.record(from.localState, from.input, pathTo(from.localState), new ProgramError('grows', growth));
    this.isOver = true;
    this.onGrowth?.();
  }

  /** Records a finding, in one sentence that names the call. */
  private record(
    { actor, state }: LocalState,
    input: Input,
    path: readonly Input[],
    { kind, message }: ProgramError,
  ): Finding {
    const show = (each: Input) => showInputOf(this.name, each);
    const inState = 'state' in state ? ` in state ${preview(state.state)}` : '';
    const after =
      path.length === 0 || this.client.hello.kind === 'stateless'
        ? ''
        : ` after ${path.map(show).join(', ')}`;
    const text = `${actor}, given ${show(input)}${inState}${after}, ${message}`;
    const finding = { kind, actor, text };
    this.findings.push(finding);
    return finding;
  }

  /** Returns the error of a program instead of throwing it. After too many, the program will not be called again. */
  private attempt<T>(run: () => T): T | ProgramError {
    try {
      return run();
    } catch (error) {
      if (!(error instanceof ProgramError)) throw error;
      this.current = undefined;
      if (!this.client.isOpen) this.deaths += 1;
      if (error.kind === 'hang' || this.deaths > MOST_DEATHS) this.isOver = true;
      return error;
    }
  }
}
