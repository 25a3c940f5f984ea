/**
 * Checks that the operations of clients are linearizable: each seems to take effect at one instant between its
 * start and its response, as in a sequential model.
 *
 * An observer watches the clients' lists of operations. Its record holds every *candidate*: a state of the model
 * that some valid order of the operations leads to. The property is violated when no candidate is left.
 */

import { assertValue, canonical } from '../../json/canonical.ts';
import { copyJson } from '../../json/draft.ts';
import { isSameJson } from '../../json/equality.ts';
import { getOwn } from '../../json/get-own.ts';
import { actionEventOf } from '../../report/describe-step.ts';
import { statesOfWay } from '../../system/action-way.ts';
import { sortDistinct } from '../../system/select-sent.ts';
import type { Action, Observer } from '../../system/system.ts';
import { createRequirement, type ProtocolProperty } from './claims.ts';
import {
  expectFields,
  expectFunction,
  expectName,
  expectThat,
  expectViews,
  isRecord,
  preview,
} from './misuse.ts';
import type { Any, View } from './types.ts';

/** An operation of a client. It starts when it is appended to the client's list, and ends when it gets an output. */
export interface Operation<Input = unknown, Output = unknown> {
  readonly input: Input;
  /** The response. An operation without an output may take effect at any later time, or never. */
  output?: Output;
  /** Says that the operation has ended without a response: it has either taken effect by now, or never will. */
  isAborted?: boolean;
}

/** The behaviour that the clients must not be able to tell from the system's. */
export interface SequentialModel<State, Input> {
  /** The initial state, which must be an object. */
  readonly state: State;
  /** Performs one operation: changes `self`, and returns the output. Returning nothing means the output null. */
  apply(self: State, input: Input): unknown;
}

/** The start or the end of an operation. */
type Change = { readonly id: string; readonly client: string } & (
  | { readonly input: unknown }
  | { readonly output: unknown }
  | { readonly isAborted: true }
);

interface Candidate {
  readonly state: unknown;
  /** The outputs of the open operations that have already taken effect, keyed by the operation's id. */
  readonly outputs: Readonly<Record<string, unknown>>;
}

interface History {
  /** The inputs of the operations that have started but not ended, keyed by id. */
  readonly open: Readonly<Record<string, unknown>>;
  readonly candidates: readonly Candidate[];
  readonly violation?: string;
}

/**
 * Claims that the clients' operations are linearizable with respect to a sequential model.
 *
 * @param clients for each client, a view that selects its list of operations
 */
export function linearizable<State, Input>(
  name: string,
  clients: readonly View<readonly Operation<Input>[]>[],
  model: SequentialModel<State, Input>,
): ProtocolProperty {
  expectName('linearizable', name);
  const place = `linearizable "${name}"`;
  expectViews(place, clients);
  const names = clients.map((client) => client.name);
  expectThat(
    names.length > 0 && new Set(names).size === names.length,
    place,
    names,
    'one view for each client',
  );
  expectFields(`${place}: the model`, model, ['state', 'apply']);
  expectThat(
    typeof model.state === 'object' && model.state !== null,
    `${place}: state`,
    model.state,
    'an object, such as { value: 0 }',
  );
  expectFunction(`${place}: apply`, model.apply, ['self', 'input']);

  const changesOf = (actor: string, before: unknown, after: unknown) => {
    const client = clients.find((view) => view.name === actor);
    // Most steps leave the list as it is, and their states then share it.
    if (!client || pickOperations(client, before) === pickOperations(client, after)) return [];
    return listChanges(actor, readOperations(client, before), readOperations(client, after));
  };
  const observer: Observer<Any, Any, Any> = {
    name: `the history for ${name}`,
    initial: { open: {}, candidates: [{ state: model.state, outputs: {} }] } satisfies History,
    label: (step) => {
      const joint = getOwn(actionEventOf(step)?.note as Record<string, Change[]> | undefined, name);
      if (joint) return joint[0]?.client === step.actor ? joint : undefined;
      const changes = changesOf(step.actor, step.before.state, step.after.state);
      return changes.length === 0 ? undefined : changes;
    },
    observe: (history, changes) => applyChanges(model, history as History, changes as Change[]),
  };
  // The observer sees one actor at a time, which would put the operations of one action into the order of its actors.
  const noteJointChanges = (action: Action<Any>): Action<Any> => {
    if (action.of.filter((actor) => names.includes(actor)).length < 2) return action;
    const next: Action<Any>['next'] = (before) =>
      action.next(before).map((way) => {
        const states = statesOfWay(way);
        const changes = action.of.flatMap((actor, index) => changesOf(actor, before[index], states[index]));
        if (changes.every(({ client }) => client === changes[0]?.client)) return way;
        const details = 'states' in way ? way : { states };
        return { ...details, note: { ...(details.note as object), [name]: changes } };
      });
    return { ...action, next };
  };
  const violation = {
    name,
    of: [observer.name],
    view: ({ state }: Any) => state.violation ?? null,
    combine: ([text]: readonly unknown[]) => text,
  };
  // The review of the search calls `read`. It thereby sees an output that is undefined, which is taken for no output.
  const read = (...lists: (readonly Operation[])[]) => lists.flat().map((operation) => 'output' in operation);
  return {
    ...createRequirement(name, {
      readers: [{ place: `"${name}"`, views: clients, read }],
      observer,
      noteJointChanges,
      model,
    }),
    clauses: [{ facts: [violation], check: (text) => (text as string | null) ?? undefined }],
  };
}

const pickOperations = ({ pick }: View, state: unknown): unknown => (pick ? pick(state) : state);

/** Returns the operations of a client in a state. */
export function readOperations(client: View, state: unknown): readonly Operation[] {
  const operations = pickOperations(client, state);
  const isOperation = (value: unknown) =>
    isRecord(value) &&
    value['input'] !== undefined &&
    Object.keys(value).every((key) => ['input', 'output', 'isAborted'].includes(key));
  if (Array.isArray(operations) && operations.every(isOperation)) return operations;
  throw new TypeError(
    `the operations of ${client.name}: ${preview(operations)}: expected a list of { input }, each of which later gets the field "output" or "isAborted", and no other`,
  );
}

export const hasEnded = ({ output, isAborted }: Operation): boolean =>
  output !== undefined || isAborted === true;

function listChanges(client: string, before: readonly Operation[], after: readonly Operation[]): Change[] {
  const rewritten = before.find(
    (old, index) =>
      !isSameJson(hasEnded(old) ? old : old.input, hasEnded(old) ? after[index] : after[index]?.input),
  );
  if (rewritten)
    throw new TypeError(
      `${client} removes or rewrites its operation ${canonical(rewritten)}; the list is a history, which must survive crashes, too`,
    );
  return after.flatMap((operation, index): Change[] => {
    const old = before[index];
    const identity = { id: `${client} ${index}`, client };
    const start = old ? [] : [{ ...identity, input: operation.input }];
    if (!hasEnded(operation) || (old && hasEnded(old))) return start;
    const { output } = operation;
    return [...start, output === undefined ? { ...identity, isAborted: true } : { ...identity, output }];
  });
}

/** Applies the changes of one step. They are in order for each client, but concurrent between clients. */
function applyChanges(
  model: SequentialModel<Any, Any>,
  history: History,
  changes: readonly Change[],
): History {
  if (changes.length === 0) return history;
  const results = changes.flatMap((change, index) =>
    changes.findIndex(({ client }) => client === change.client) === index
      ? [applyChanges(model, applyChange(model, history, change), changes.toSpliced(index, 1))]
      : [],
  );
  const valid = results.filter(({ violation }) => violation === undefined);
  if (valid.length <= 1) return (valid[0] ?? results[0]) as History;
  return {
    open: valid[0]!.open,
    candidates: sortDistinct(valid.flatMap(({ candidates }) => candidates)),
  };
}

function applyChange(model: SequentialModel<Any, Any>, history: History, change: Change): History {
  if (history.violation !== undefined) return history;
  const { id } = change;
  if ('input' in change) return { ...history, open: { ...history.open, [id]: change.input } };

  const all = extendCandidates(model, history);
  const valid =
    'output' in change ? all.filter(({ outputs }) => isSameJson(outputs[id], change.output)) : all;
  const { [id]: input, ...open } = history.open;
  if (valid.length > 0) {
    const candidates = valid.map(({ state, outputs: { [id]: _, ...outputs } }) => ({ state, outputs }));
    return { open, candidates: sortDistinct(candidates) };
  }
  const allowed = sortDistinct(all.flatMap(({ outputs }) => (id in outputs ? [outputs[id]] : []))).map(
    canonical,
  );
  return {
    open: {},
    candidates: [],
    violation: `${change.client} gets ${canonical((change as { output: unknown }).output)} for ${canonical(input)}, but after the earlier responses the model allows only ${allowed.join(' or ')}`,
  };
}

/** Returns the candidates in which any of the open operations have taken effect, in any order. */
function extendCandidates(model: SequentialModel<Any, Any>, { open, candidates }: History): Candidate[] {
  // The map doubles as the queue, since its iterator also yields the entries that are added in the loop.
  const all = new Map(candidates.map((candidate) => [canonical(candidate), candidate]));
  for (const { state, outputs } of all.values())
    for (const [id, input] of Object.entries(open)) {
      if (id in outputs) continue;
      const self = copyJson(state);
      const output = model.apply(self, copyJson(input)) ?? null;
      assertValue(output);
      const next = { state: self, outputs: { ...outputs, [id]: copyJson(output) } };
      all.getOrInsert(canonical(next), next);
    }
  return [...all.values()];
}
