import { canonical } from '../../../model-check/index.ts';
import { Interner } from '../../collections.ts';
import {
  type AnyMessage,
  answeredTransitions,
  type ExternalState,
  type Input,
  inputKey,
  type LocalState,
  newLocalState,
  type PathTransition,
} from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';

/** The answers of a program as one actor, and its properties. */
export interface Table {
  readonly actor: string;
  readonly program: unknown;
  /** The initial state first. */
  readonly states: readonly ExternalState[];
  readonly inputs: readonly Input[];
  readonly messages: readonly AnyMessage[];
  /** By their indices in these lists: the state, the input, the next state, and the messages. */
  readonly answers: readonly (readonly number[])[];
}

/** The answers of a program, by actor. */
export function tablesOf(role: ExternalRole): Table[] {
  const answered = role.answered();
  return role.actors.map((actor) => {
    const states = new Interner<ExternalState>(canonical);
    const inputs = new Interner<Input>(canonical);
    const messages = new Interner<AnyMessage>(canonical);
    states.of(role.initial(actor).state);
    const answers = answered
      .filter(({ localState }) => localState.actor === actor)
      .flatMap(({ localState, transition: { input, result } }) => {
        if (result.kind !== 'answer') return [];
        const { state, send } = result.answer;
        const sent = send.map((message) => messages.of(message));
        return [[states.of(localState.state), inputs.of(input), states.of(state), ...sent]];
      });
    return {
      actor,
      program: programOf(role),
      states: states.values,
      inputs: inputs.values,
      messages: messages.values,
      answers,
    };
  });
}

/** The properties of a program on which its answers depend. */
function programOf({ name, kind, hello }: ExternalRole): unknown {
  const { restart, writeBehind, freshProcess } = hello;
  return { role: name, kind, restart, writeBehind, freshProcess };
}

/**
 * The local states of a table with their transitions, as they are known of a running program.
 *
 * @param initial the first of them, without transitions
 */
export function localStatesOf(
  { actor, states, inputs, messages, answers }: Table,
  initial: LocalState = newLocalState(actor, states[0] as ExternalState),
): LocalState[] {
  const found: (LocalState | undefined)[] = [initial];
  for (const [from = 0, at = 0, to = 0, ...sent] of answers) {
    const localState = found[from] as LocalState;
    const input = inputs[at] as Input;
    const state = states[to] as ExternalState;
    found[to] ??= newLocalState(actor, state, { localState, input });
    const send = sent.map((place) => messages[place] as AnyMessage);
    const result = { kind: 'answer' as const, answer: { state, send }, to: found[to] };
    localState.transitions.set(inputKey(input), { input, result });
  }
  return found as LocalState[];
}

/** The transitions of some tables, to be repeated by a program; undefined if it begins differently. */
export function transitionsToRepeat(
  role: ExternalRole,
  tables: readonly Table[],
): PathTransition[] | undefined {
  const mine = role.actors.map((actor) => tables.find((table) => table.actor === actor));
  const program = canonical(programOf(role));
  const isAlike = mine.every(
    (table) =>
      table !== undefined &&
      canonical(table.program) === program &&
      canonical(table.states[0]) === canonical(role.initial(table.actor).state),
  );
  if (!isAlike) return undefined;
  return (mine as Table[]).flatMap((table) =>
    answeredTransitions(localStatesOf(table, role.initial(table.actor))),
  );
}
