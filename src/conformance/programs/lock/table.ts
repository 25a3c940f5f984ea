/** Converts between the recorded responses of a running program and the compact tables of a lock file. */
import { canonical } from '../../../../model-check/internal.ts';
import { Interner } from '../../../support/collections.ts';
import {
  type AnyMessage,
  createLocalState,
  type ExternalState,
  type Input,
  inputKey,
  type LocalState,
  listSuccessfulTransitions,
  type TransitionResult,
  type TransitionWithPath,
} from '../local-state.ts';
import type { ExternalRole } from '../role.ts';

/**
 * The responses of one actor. This object is stored as JSON, so its field names are part of the file format.
 */
export interface ResponseTable {
  readonly actor: string;
  /** The role, kind and capabilities of the program, as `summarizeProgram` returns them. */
  readonly program: unknown;
  /** The actor's distinct states. The initial state has index 0. */
  readonly states: readonly ExternalState[];
  readonly inputs: readonly Input[];
  readonly messages: readonly AnyMessage[];
  /**
   * One array for each transition: `[state, input, next state, ...messages]`, as indices into the lists
   * above. Each state but the initial one first occurs as a next state.
   */
  readonly answers: readonly (readonly number[])[];
}

/** Returns one table for each actor that a program plays. */
export function buildResponseTables(role: ExternalRole): ResponseTable[] {
  const transitions = role.successfulTransitions();
  return role.actors.map((actor) => {
    // `intern` returns the index of a value in the list `values`, and appends the value if it is new.
    const states = new Interner<ExternalState>(canonical);
    const inputs = new Interner<Input>(canonical);
    const messages = new Interner<AnyMessage>(canonical);
    states.intern(role.getInitialState(actor).state);

    const rows = transitions
      .filter(({ localState }) => localState.actor === actor)
      .flatMap(({ localState, transition: { input, result } }) => {
        if (result.kind !== 'valid') return [];
        const { state, send } = result.response;
        const messageIndices = send.map((message) => messages.intern(message));
        return [
          [states.intern(localState.state), inputs.intern(input), states.intern(state), ...messageIndices],
        ];
      });
    return {
      actor,
      program: summarizeProgram(role),
      states: states.values,
      inputs: inputs.values,
      messages: messages.values,
      answers: rows,
    };
  });
}

/**
 * Returns the traits of a program that must stay the same for its recorded responses to remain valid. `hello`
 * holds the capabilities that the program declared when it started.
 */
function summarizeProgram({ name, kind, hello }: ExternalRole): unknown {
  const { id: _id, protocol: _protocol, ...capabilities } = hello;
  return { ...capabilities, role: name, kind };
}

/**
 * Rebuilds the graph of local states from a table, and returns the local states in the order of `states`.
 *
 * @param initial the local state to use as the root; it must have no transitions yet, and is modified
 */
export function restoreLocalStates(
  { actor, states, inputs, messages, answers }: ResponseTable,
  initial: LocalState = createLocalState(actor, states[0]!),
): LocalState[] {
  const localStates: (LocalState | undefined)[] = [initial];
  for (const [fromIndex = 0, inputIndex = 0, toIndex = 0, ...messageIndices] of answers) {
    const localState = localStates[fromIndex]!;
    const input = inputs[inputIndex]!;
    const state = states[toIndex]!;
    localStates[toIndex] ??= createLocalState(actor, state, { localState, input });
    const send = messageIndices.map((index) => messages[index]!);
    const result: TransitionResult = {
      kind: 'valid',
      response: { state, send },
      nextState: localStates[toIndex],
    };
    localState.transitions.set(inputKey(input), { input, result });
  }
  return localStates as LocalState[];
}

/**
 * Loads the tables of a program's actors into `role`, and returns their transitions for the program to
 * repeat. Returns undefined if an actor has no table, or if the program's traits (see `summarizeProgram`) or
 * initial states have changed.
 */
export function loadTransitionsToRepeat(
  role: ExternalRole,
  tables: readonly ResponseTable[],
): TransitionWithPath[] | undefined {
  const roleTables = role.actors.map((actor) => tables.find((table) => table.actor === actor));
  const program = canonical(summarizeProgram(role));
  const matchesProgram = roleTables.every(
    (table) =>
      table !== undefined &&
      canonical(table.program) === program &&
      canonical(table.states[0]) === canonical(role.getInitialState(table.actor).state),
  );
  if (!matchesProgram) return undefined;

  return (roleTables as ResponseTable[]).flatMap((table) =>
    listSuccessfulTransitions(restoreLocalStates(table, role.getInitialState(table.actor))),
  );
}
