/**
 * Runs a user's machine inside a replica. The replica holds only the immutable `SavedState`, from which the user's
 * state can be computed again at any time. No fault of `apply` can therefore damage what is stored.
 */
import { hash } from 'node:crypto';
import type { StateMachine } from '../../../../spec/multi-paxos/state-machine.ts';
import { describeThrownValue } from '../../../../src/support/input-error.ts';
import { UnsupportedVersion } from '../contracts/node-protocol.ts';
import type { StoredMachine } from '../contracts/stored-machine.ts';
import { StepInterrupted, type UserMachine } from '../runtime/user-machine.ts';
import { callApply, callQuery, type MachineReply } from './machine-calls.ts';
import { diffRows, type SavedState, withBase, withCommand, withRows } from './saved-state.ts';
import { findJsonProblems } from './state-guards.ts';
import { Warnings } from './warnings.ts';

/**
 * A new base is written when the commands weigh as much as the old base, so each command pays for a bounded part of
 * it. A command weighs this much more than its text, which also bounds the commands that a start must repeat.
 * All replicas must renew the base at the same command, so this number must not change.
 */
const COMMAND_WEIGHT_CHARS = 256;
/** Replicas keep the replies to a batch, and send them in one frame as a part of a snapshot. */
const MAX_BATCH_REPLY_CHARS = 2 ** 23;
/** Beyond this size, renewing the base pauses a node for longer than an election timeout. */
const PRACTICAL_STATE_CHARS = 10_000_000;

/** The user's state that a `SavedState` stands for. */
interface Live<State> {
  saved: SavedState;
  state: State;
  /** How many of the commands since the base `state` reflects. */
  count: number;
  /** The weight of the commands since the base, and the weight at which the next base is due. */
  weight: number;
  dueWeight: number;
}

/** A batch that the current step of the replica has applied, entirely or in part. */
interface BatchProgress {
  readonly before: SavedState;
  readonly batch: string;
  readonly commands: readonly string[];
  readonly replies: MachineReply[];
  saved: SavedState;
  roomChars: number;
}

export class MachineHost<State> implements StoredMachine<SavedState>, UserMachine {
  readonly initial = withBase('');
  readonly changes = diffRows;
  readonly withChanges = withRows;
  readonly warnings: Warnings;
  readonly allowChangedReplies: boolean;
  private readonly machine: StateMachine<State>;
  readonly initialJson: string;
  /** The base whose commands this process has applied or checked. Repeating them, as an undo does, never stops the node. */
  private checkedBase: SavedState['base'] | undefined;
  private live: Live<State> | undefined;
  private batches: BatchProgress[] = [];
  private isTurnOver = () => false;
  private hasWorkedInStep = false;

  constructor(
    machine: StateMachine<State>,
    warnings: Warnings,
    initialJson = JSON.stringify(machine.initial),
    allowChangedReplies = false,
  ) {
    this.machine = machine;
    this.initialJson = initialJson;
    this.allowChangedReplies = allowChangedReplies;
    this.warnings = warnings;
  }

  /** Returns a host of the same machine with a state of its own, which notes changed replies only in its warnings. */
  fork(): MachineHost<State> {
    return new MachineHost(this.machine, new Warnings(), this.initialJson, /* allowChangedReplies */ true);
  }

  beginStep(isTurnOver: () => boolean, isRepeated: boolean): void {
    this.isTurnOver = isTurnOver;
    this.hasWorkedInStep = false;
    if (!isRepeated && this.batches.length > 0) this.batches = [];
  }

  apply(before: SavedState, batch: string): { state: SavedState; reply: string } {
    let progress = this.batches.find((each) => each.before === before && each.batch === batch);
    if (!progress) {
      const commands = JSON.parse(batch);
      progress = { before, batch, commands, replies: [], saved: before, roomChars: MAX_BATCH_REPLY_CHARS };
      this.batches.push(progress);
    }
    for (const command of progress.commands.slice(progress.replies.length))
      progress.replies.push(this.applyInBatch(progress, command));
    return { state: progress.saved, reply: JSON.stringify(progress.replies) };
  }

  /**
   * The batcher sends the queries again that get no reply here. The query null only shows that the state is up to date.
   */
  query(saved: SavedState, batch: string): string {
    const { state } = this.load(saved);
    const replies: string[] = [];
    let chars = 0;
    for (const query of JSON.parse(batch) as (string | null)[]) {
      const json = JSON.stringify(query === null ? '' : callQuery(this.machine, state, query));
      replies.push(json);
      chars += json.length;
      if (chars > MAX_BATCH_REPLY_CHARS || this.isTurnOver()) break;
    }
    return `[${replies.join()}]`;
  }

  /**
   * Returns the user's state, and first repeats the commands since the base if that state is not in memory.
   *
   * @throws UnsupportedVersion if an acknowledged command fails or gets another reply, since going on would lose it
   */
  load(saved: SavedState): Live<State> {
    const live = this.live?.saved === saved ? this.live : this.parseBase(saved);
    this.live = live;
    while (live.count < saved.count) {
      this.interruptIfDue();
      const row = saved.commands[live.count]!;
      const [command, digest] = JSON.parse(row);
      const reply = this.applyToLive(live, command);
      if (typeof reply !== 'string') {
        throw new UnsupportedVersion(
          `a command that was applied before now fails (${reply.text}): the data is intact, so start the node with a machine that accepts the command`,
        );
      }
      if (digestOf(reply) !== digest) this.handleChangedReply(saved);
      addWeight(live, row);
    }
    this.checkedBase = saved.base;
    return live;
  }

  private handleChangedReply({ base }: SavedState): void {
    if (!this.allowChangedReplies && base !== this.checkedBase)
      throw new UnsupportedVersion(
        'a command that was applied before now gets another reply: the data is intact, so start the node with the machine that has applied the command, on the same version of Node, or with allowChangedReplies: true if the command still has the same effect',
      );
    this.warnings.add(
      'not-deterministic',
      'a command got another reply when it was repeated: the machine has changed or is not deterministic, so the nodes may have different states',
    );
  }

  private parseBase(saved: SavedState): Live<State> {
    const json = saved.base.join('') || this.initialJson;
    this.checkSize(json.length);
    return { saved, state: JSON.parse(json), count: 0, weight: 0, dueWeight: json.length };
  }

  /** Each step gets one command further at least. */
  private interruptIfDue(): void {
    if (this.hasWorkedInStep && this.isTurnOver()) throw new StepInterrupted();
    this.hasWorkedInStep = true;
  }

  private applyInBatch(progress: BatchProgress, command: string): MachineReply {
    const live = this.load(progress.saved);
    this.interruptIfDue();
    const reply = this.applyToLive(live, command);
    if (typeof reply !== 'string') {
      this.warnings.add(
        'skipped-command',
        `the node has skipped a command, so it now differs from any node whose code accepts that command: ${reply.text}`,
      );
      return reply;
    }
    const row = JSON.stringify([command, digestOf(reply)]);
    live.saved = withCommand(live.saved, row);
    progress.saved = addWeight(live, row) ? this.renewBase(live) : live.saved;
    if (reply.length > progress.roomChars)
      return {
        reason: 'reply-too-long',
        text: `the replies of its batch exceed ${MAX_BATCH_REPLY_CHARS} characters`,
      };
    progress.roomChars -= reply.length;
    return reply;
  }

  private applyToLive(live: Live<State>, command: string): MachineReply {
    const result = callApply(this.machine, live.state, command);
    if ('reason' in result) {
      // The command may have changed the state before it failed, so `load` must compute the state again.
      this.live = undefined;
      return result;
    }
    live.state = result.state;
    live.count++;
    return result.reply;
  }

  /** A state that JSON cannot hold, or would change, gets no new base. Its commands are kept instead, so nothing is lost. */
  private renewBase({ state, saved }: Live<State>): SavedState {
    try {
      const { notJson, changed } = findJsonProblems(state, 'state');
      if (notJson || changed) throw new TypeError(notJson ?? `JSON would change it: ${changed}`);
      const json = JSON.stringify(state);
      this.warnings.delete('not-json');
      this.checkSize(json.length);
      // The next command parses the base, so that a running node has the same state as a restarted one.
      return withBase(json);
    } catch (error) {
      this.warnings.add(
        'not-json',
        `the node keeps every command, because it cannot store the state: ${describeThrownValue(error)}`,
      );
      return saved;
    }
  }

  private checkSize(chars: number): void {
    if (chars <= PRACTICAL_STATE_CHARS) this.warnings.delete('large-state');
    else
      this.warnings.add(
        'large-state',
        `the state is larger than the practical limit of ${PRACTICAL_STATE_CHARS / 1e6} MB as JSON: the node pauses whenever it stores the state, and needs many times that much memory`,
      );
  }
}

/** Returns whether a new base is due. If that base cannot be written, the next attempt waits twice as long. */
function addWeight(live: Live<unknown>, row: string): boolean {
  live.weight += row.length + COMMAND_WEIGHT_CHARS;
  if (live.weight < live.dueWeight) return false;
  live.dueWeight = 2 * live.weight;
  return true;
}

const digestOf = (reply: string): string => hash('sha256', reply, 'base64').slice(0, 6);
