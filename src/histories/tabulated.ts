import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { Interner } from '../support/collections.ts';
import type { HistoryCommand, HistoryReply, Operation } from './format.ts';
import { applyCommand } from './machine.ts';
import { keysOf } from './operations.ts';
import { EMPTY, StateTree } from './state-tree.ts';

/** The result of a command: the ids of the next state and of the reply. */
interface Effect {
  readonly state: number;
  readonly reply: number;
}

/**
 * An upper bound on the number of distinct commands, so that a state id and a command id fit in one number.
 */
const MAX_COMMANDS = 2 ** 26;

/**
 * The key-value machine against which histories are checked (machine.ts), tabulated for the linearizability
 * search. States, commands and replies are interned as ids, and each command is executed at most once in each
 * state.
 */
export class TabulatedMachine {
  private readonly states: StateTree;
  private readonly commands = new Interner<HistoryCommand>(JSON.stringify);
  private readonly replies = new Interner<HistoryReply>(JSON.stringify);
  /** The results so far, keyed by `state * MAX_COMMANDS + command`. */
  private readonly effects = new Map<number, Effect>();
  /** The id of the initial state. */
  readonly initial: number;

  constructor(operations: readonly Operation[], initial: KeyValues = []) {
    const states = new StateTree([...operations.flatMap(keysOf), ...initial.map(([key]) => key)]);
    this.states = states;
    this.initial = initial.reduce((state, entry) => states.with(state, entry[0], entry), EMPTY);
  }

  internCommand(command: HistoryCommand): number {
    return this.commands.intern(command);
  }

  internReply(reply: HistoryReply): number {
    return this.replies.intern(reply);
  }

  replyOf(id: number): HistoryReply {
    return this.replies.values[id]!;
  }

  /** Returns the part of a state that concerns one key. */
  stateOf(id: number, key: string): KeyValues {
    const entry = this.states.get(id, key);
    return entry ? [entry] : [];
  }

  valueAt(state: number, key: string): string | null {
    return this.states.get(state, key)?.[1] ?? null;
  }

  /** Executes a command in a state, both given by their ids. */
  apply(state: number, command: number): Effect {
    const key = state * MAX_COMMANDS + command;
    const cached = this.effects.get(key);
    if (cached) return cached;
    const effect = this.execute(state, this.commands.values[command]!);
    this.effects.set(key, effect);
    return effect;
  }

  /** The machine sees only the keys of the command, so the time does not depend on the size of the state. */
  private execute(state: number, command: HistoryCommand): Effect {
    const keys = [...new Set(keysOf({ command }))];
    const after = applyCommand(
      keys.flatMap((key) => this.stateOf(state, key)),
      command,
    );
    let next = state;
    for (const key of keys) {
      const entry = after.state.find(([entryKey]) => entryKey === key) ?? null;
      if (entry !== this.states.get(state, key)) next = this.states.with(next, key, entry);
    }
    return { state: next, reply: this.replies.intern(after.reply) };
  }
}
