/**
 * Lets programs play the actors of long runs. Such runs seldom meet a state twice, so no response is recorded for
 * later, and a stateful program is not trusted to report all of its state.
 */
import { createThrottledYield, isSameJson } from '../../../../model-check/internal.ts';
import { connect } from '../../programs/connect.ts';
import type { CallOptions, CheckLimits } from '../../programs/limits.ts';
import type { BuiltInRoleName, Call, HelloResponse, Self } from '../../programs/protocol.ts';
import { type ParsedResponse, ProgramError, ProtocolClient } from '../../programs/protocol-client.ts';
import { type Cluster, READERS, WRITERS } from './cluster.ts';
import { type Players, RunStopped } from './players.ts';
import { type Player, showMessages } from './step.ts';

/** Starting a process counts as this many calls. */
const COST_OF_A_PROCESS = 150;
/** A replica reports its whole log in each response, so the slots of a long log count as further calls. */
const LOG_COST = { freeSlots: 12, perSlot: 0.5 };
/** After a signal or the time limit, a short counterexample still has this long to be confirmed. */
const GRACE_MS = 2000;

/** What is kept of a call. The states of a long run would fill the memory. */
interface Exchange {
  /** Only a stateful program's calls are kept, to bring a process into the actor's state again. */
  readonly call?: Call;
  readonly send: ParsedResponse['send'];
}

/** An actor that a program plays. */
interface PlayedActor {
  readonly self: Self;
  readonly history: Exchange[];
  state: unknown;
  /** The length of the history and the state before the last step that has changed the state since a restart. */
  beforeLastWrite?: { readonly length: number; readonly state: unknown } | undefined;
}

interface Process {
  readonly client: ProtocolClient;
  /** The exchange that has led a stateful program to its present state. */
  latest?: Exchange | undefined;
}

export class Processes implements Players {
  /** The work so far, in calls. */
  cost = 0;
  /** What the calls are made for, as the status line shows it. */
  activity = 'probing for features';
  private callCount = 0;
  private readonly options: CallOptions;
  /**
   * Whether the actors of a stateful program take turns in one process, as in a search. That is slow, but works for a
   * program whose processes would share a file or a port.
   */
  readonly isSerial: boolean;
  private readonly processes = new Map<string, Process>();
  /** The valid recipients of messages in the current run. All clients hold this list. */
  private readonly actorIds: string[] = [];
  private proposers: readonly string[] = [];
  private readonly limits: CheckLimits | undefined;
  private readonly yieldIfDue = createThrottledYield();
  private endOfGrace: number | undefined;

  constructor(
    options: CallOptions,
    { isSerial, limits }: { readonly isSerial: boolean; readonly limits?: CheckLimits },
  ) {
    this.options = options;
    this.isSerial = isSerial;
    this.limits = limits;
  }

  get isInProcess(): boolean {
    return this.options.createTransport !== undefined;
  }

  async pause(): Promise<void> {
    await this.yieldIfDue();
    const reason = this.limits?.getStopReason();
    if (!reason) return;
    this.endOfGrace ??= performance.now() + GRACE_MS;
    if (performance.now() > this.endOfGrace) throw new RunStopped(reason);
  }

  beginRun({ selves, proposers }: Cluster): void {
    this.actorIds.splice(0, Infinity, ...selves.map(({ id }) => id), ...WRITERS, ...READERS);
    this.proposers = proposers.toSorted();
  }

  /** @throws ProgramError if the program does not start */
  helloOf(role: BuiltInRoleName, command: string): HelloResponse {
    const { client } = this.getProcess(role, command);
    if (!client.isOpen) client.open();
    return client.hello;
  }

  /** The actor's steps throw a `ProgramError` if the program misbehaves. */
  createPlayer(command: string, actor: Self): Player {
    const self = { ...actor, proposers: this.proposers };
    const role = self.role as BuiltInRoleName;
    const played: PlayedActor = { self, history: [], state: undefined };
    return (event) => {
      this.options.status?.update(`${this.activity}, call ${++this.callCount}`);
      const { kind, writeBehind } = this.helloOf(role, command);
      const isStateless = kind === 'stateless';
      const isShared = isStateless || this.isSerial || self.id.endsWith('1');
      const process = this.getProcess(role, command, isShared ? '' : self.id);
      const { history, beforeLastWrite } = played;
      if (history.length === 0)
        this.exchange(process, played, { type: isStateless ? 'init' : 'reset', self });
      if (event.type === 'crash' && event.lost && beforeLastWrite) {
        history.length = beforeLastWrite.length;
        played.state = beforeLastWrite.state;
      }
      const before = { length: history.length, state: played.state };
      const fields = isStateless && { self, state: before.state };
      const call =
        event.type === 'crash' ? { type: 'restart', ...fields } : { type: 'step', ...fields, event };
      const { send, log, state } = this.exchange(process, played, call as Call);
      const isUnchanged = () => isSameJson(state ?? null, before.state ?? null);
      if (event.type === 'crash') played.beforeLastWrite = undefined;
      else if (writeBehind && !isUnchanged()) played.beforeLastWrite = before;
      return role === 'learner' ? { send, isIgnored: state !== undefined && isUnchanged() } : { send, log };
    };
  }

  async stop(): Promise<void> {
    await Promise.all([...this.processes.values()].map(({ client }) => client.stop()));
    this.processes.clear();
  }

  private getProcess(role: BuiltInRoleName, command: string, actor = ''): Process {
    return this.processes.getOrInsertComputed(`${role} ${actor} ${command}`, () => ({
      client: new ProtocolClient(role, this.actorIds, connect(command, this.options, { isWalked: true })),
    }));
  }

  /** Makes a call, after the earlier calls of the actor if the process is in another state. */
  private exchange(process: Process, played: PlayedActor, call: Call): ParsedResponse {
    const { client, latest } = process;
    const { self, history } = played;
    const replayed = 'self' in call || latest === history.at(-1) ? [] : history;
    const calls = [...replayed.map((earlier) => earlier.call!), call];
    process.latest = undefined;
    try {
      const responses = client.call(calls.map((each) => ({ call: each, self })));
      for (const [index, earlier] of replayed.entries()) assertSameMessages(responses[index]!, earlier);
      const response = responses.at(-1)!;
      process.latest = { send: response.send, ...(client.hello.kind === 'stateful' && { call }) };
      history.push(process.latest);
      played.state = response.state;
      const slots = response.log?.decided.length ?? 0;
      this.cost += Math.max(0, slots - LOG_COST.freeSlots) * LOG_COST.perSlot;
      return response;
    } finally {
      const needsProcess = !client.isOpen || (client.hello.freshProcess && calls[0]?.type === 'reset');
      this.cost += calls.length + (needsProcess ? COST_OF_A_PROCESS : 0);
    }
  }
}

function assertSameMessages({ send }: ParsedResponse, earlier: Exchange): void {
  if (isSameJson(send, earlier.send)) return;
  throw new ProgramError(
    'differs',
    `sends ${showMessages(send)} when its earlier calls are repeated: expected ${showMessages(earlier.send)}`,
  );
}
