/**
 * Runs a user's machine inside a replica. The replica holds only the immutable `SavedState`, from which the user's
 * state can be computed again at any time. No fault of `apply` can therefore damage what is stored.
 */
import { hash } from 'node:crypto';
import type { StateMachine } from '../../../spec/log/state-machine.ts';
import { describeThrownValue } from '../../input-error.ts';
import { UnsupportedVersion } from '../../node-protocol.ts';
import type { StoredMachine } from '../../stored-machine.ts';
import { diffRows, type SavedState, withBase, withCommand, withRows } from './saved-state.ts';
import { createReadOnlyView, findNonJson } from './state-guards.ts';

export type MachineReply =
  | string
  | { readonly reason: 'machine-failed' | 'reply-too-long'; readonly text: string };

/**
 * A new base is written when the commands weigh as much as the old base, so each command pays for a bounded part of
 * it. A command weighs this much more than its text, which also bounds the commands that a start must repeat.
 * All replicas must renew the base at the same command, so this number must not change.
 */
const COMMAND_WEIGHT_CHARS = 256;
/** Replicas keep the replies to a batch, and send them in one frame as a part of a snapshot. */
const MAX_BATCH_REPLY_CHARS = 2 ** 23;
const MAX_ERROR_CHARS = 1000;

type WarningKind = 'not-json' | 'not-deterministic' | 'skipped-command';

/** The user's state that a `SavedState` stands for. */
interface Live<State> {
  saved: SavedState;
  state: State;
  /** The weight of the commands since the base, and the weight at which the next base is due. */
  weight: number;
  dueWeight: number;
}

export class MachineHost<State> implements StoredMachine<SavedState> {
  readonly initial = withBase('');
  readonly changes = diffRows;
  readonly withChanges = withRows;
  readonly warnings = new Map<WarningKind, string>();
  private readonly machine: StateMachine<State>;
  private readonly initialJson: string;
  private readonly onWarning: (warning: string) => void;
  private live: Live<State> | undefined;

  constructor(machine: StateMachine<State>, onWarning: (warning: string) => void) {
    this.machine = machine;
    this.initialJson = JSON.stringify(machine.initial);
    this.onWarning = onWarning;
  }

  apply(before: SavedState, batch: string): { state: SavedState; reply: string } {
    let saved = before;
    let roomChars = MAX_BATCH_REPLY_CHARS;
    const replies = (JSON.parse(batch) as string[]).map((command): MachineReply => {
      const live = this.load(saved);
      const reply = this.applyOne(live, command);
      if (typeof reply !== 'string') {
        this.warn(
          'skipped-command',
          `the node has skipped a command, so it now differs from any node whose code accepts that command: ${reply.text}`,
        );
        return reply;
      }
      const row = JSON.stringify([command, digestOf(reply)]);
      live.saved = withCommand(saved, row);
      saved = addWeight(live, row) ? this.renewBase(live) : live.saved;
      if (reply.length > roomChars)
        return {
          reason: 'reply-too-long',
          text: `the replies of its batch exceed ${MAX_BATCH_REPLY_CHARS} characters`,
        };
      roomChars -= reply.length;
      return reply;
    });
    return { state: saved, reply: JSON.stringify(replies) };
  }

  /** The batcher sends the queries again that get no reply here. */
  query(saved: SavedState, batch: string): string {
    const view = createReadOnlyView(this.load(saved).state);
    const replies: string[] = [];
    let chars = 0;
    for (const query of JSON.parse(batch) as string[]) {
      if (chars > MAX_BATCH_REPLY_CHARS) break;
      const json = JSON.stringify(this.queryOne(view, query));
      replies.push(json);
      chars += json.length;
    }
    return `[${replies.join()}]`;
  }

  /**
   * Returns the user's state, and first repeats the commands since the base if that state is not in memory.
   *
   * @throws UnsupportedVersion if an acknowledged command fails, since skipping the command would lose it
   */
  load(saved: SavedState): Live<State> {
    if (this.live?.saved === saved) return this.live;
    const json = saved.base.join('') || this.initialJson;
    const live = { saved, state: JSON.parse(json), weight: 0, dueWeight: json.length };
    for (const row of saved.commands.slice(0, saved.count)) {
      const [command, digest] = JSON.parse(row);
      const reply = this.applyOne(live, command);
      if (typeof reply !== 'string')
        throw new UnsupportedVersion(
          `a command that was applied before now fails (${reply.text}): the data is intact, so start the node with a machine that accepts the command`,
        );
      if (digestOf(reply) !== digest)
        this.warn(
          'not-deterministic',
          'a command got another reply when it was repeated: the machine has changed or is not deterministic, so the nodes may have different states',
        );
      addWeight(live, row);
    }
    this.live = live;
    return live;
  }

  private applyOne(live: Live<State>, command: string): MachineReply {
    try {
      const { state, reply } = Object(refusePromise(this.machine.apply(live.state, command)));
      if (state === undefined || typeof reply !== 'string')
        throw new TypeError('expected it to return { state, reply }, with a string as the reply');
      live.state = state;
      return reply;
    } catch (error) {
      // The machine may have changed its input before it failed.
      this.live = undefined;
      return toFailure('apply', error);
    }
  }

  private queryOne(view: State, query: string): MachineReply {
    try {
      if (!this.machine.query) throw new TypeError('the machine has no such method; add one, or use submit');
      const reply = refusePromise(this.machine.query(view, query));
      if (typeof reply !== 'string') throw new TypeError('expected it to return a string');
      return reply;
    } catch (error) {
      return toFailure('query', error);
    }
  }

  /** A state that JSON cannot hold gets no new base. Its commands are kept instead, so nothing is lost. */
  private renewBase({ state, saved }: Live<State>): SavedState {
    try {
      const problem = findNonJson(state, 'state');
      if (problem) throw new TypeError(problem);
      const renewed = withBase(JSON.stringify(state));
      this.warnings.delete('not-json');
      // The next command parses the base, so that a running node has the same state as a restarted one.
      return renewed;
    } catch (error) {
      this.warn(
        'not-json',
        `the node keeps every command, because it cannot store the state: ${describeThrownValue(error)}`,
      );
      return saved;
    }
  }

  private warn(kind: WarningKind, text: string): void {
    // The user's listener must not throw inside a step of the replica.
    if (!this.warnings.has(kind)) queueMicrotask(() => this.onWarning(text));
    this.warnings.set(kind, text);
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

const toFailure = (method: string, error: unknown): MachineReply => ({
  reason: 'machine-failed',
  text: `${method} failed: ${describeThrownValue(error).slice(0, MAX_ERROR_CHARS)}`,
});

function refusePromise(result: unknown): unknown {
  if (!(result instanceof Promise)) return result;
  // An unhandled rejection would end every node, at every start.
  result.catch(() => {});
  throw new TypeError('expected a function that is not async');
}
