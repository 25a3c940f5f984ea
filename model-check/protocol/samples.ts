/** Samples calls of the user's functions on explored states, so that the review can try them again. */
import { upTo } from '../containers/int-array.ts';
import { actionEventOf, isFault } from '../system/describe-step.ts';
import { getOwn } from '../system/get-own.ts';
import type { Explored } from '../system/system.ts';
import { dispatch, listHandlerNames } from './actor.ts';
import { tryAlternatives } from './choices.ts';
import { type ClaimSource, type Reader, SOURCE } from './claims.ts';
import { createEvent, type HandlerEvent, handlerNameOf } from './events.ts';
import { readOperations } from './linearizable.ts';
import type { ProtocolParts } from './parts.ts';
import type { Any, AnyMessage, Send, View } from './types.ts';

const SAMPLED_STEPS = 100;
const MAX_SAMPLED_ALTERNATIVES = 8;

/** One call of a user's function. `run` takes copies of `states` and of `input`. */
export interface Trial {
  readonly place: string;
  /** The names of the actors whose states the function takes. */
  readonly of: readonly string[];
  readonly states: readonly unknown[];
  /** The received message, or the gathered messages. */
  readonly input?: AnyMessage | readonly AnyMessage[] | undefined;
  run(states: Any[], input: Any, send: Send<Any>): unknown;
}

/** Runs the first alternatives of a function. Returns false if the function throws. */
export const attempt = (run: () => void): boolean => tryAlternatives(run, MAX_SAMPLED_ALTERNATIVES);

/** Returns one explored state of each actor. Each position takes its own stride, so that the combinations vary. */
export function sampleStates(
  explored: Explored<Any, AnyMessage, Any>,
  actors: readonly string[],
  sample: number,
): unknown[] {
  return actors.map((name, position) => {
    const states = explored.statesOf(name);
    return states[Math.floor(((sample * (position + 1) * Math.SQRT2) % 1) * states.length)];
  });
}

/**
 * Lists calls of every handler and action.
 *
 * @param stateCount the number of states in which each handler is tried, in addition to the sampled steps
 */
export function listHandlerTrials(
  { actors, actions }: ProtocolParts,
  explored: Explored<Any, AnyMessage, Any>,
  stateCount: number,
): Trial[] {
  const trials: Trial[] = [];
  const addSamples = (trial: Omit<Trial, 'states'>, inputs: readonly Trial['input'][] = []) => {
    for (let sample = 0; sample < stateCount; sample++) {
      const input = inputs[Math.floor((sample * inputs.length) / stateCount)];
      trials.push({ ...trial, input, states: sampleStates(explored, trial.of, sample) });
    }
  };
  const steps = explored.sampleSteps(SAMPLED_STEPS).filter((step) => !isFault(step) && !actionEventOf(step));

  for (const { name, behaviour } of actors) {
    if (!behaviour) continue;
    const of = [name];
    const toTrial = (event: HandlerEvent): Omit<Trial, 'states'> => ({
      place: `the handler "${handlerNameOf(event)}" of ${name}`,
      of,
      run: ([self], input, send) => void dispatch(behaviour, self, event, input, send),
    });
    for (const { actor, event, before } of steps)
      if (actor === name)
        trials.push({ ...toTrial(event), states: [before.state], input: event.message ?? event.messages });

    // A handler with a mistake may never have an effect, and is then not among the sampled steps.
    const { receive = {}, gather = {}, accepts, crash } = behaviour;
    const received = explored.messages.filter(({ to }) => to.includes(name));
    for (const step of listHandlerNames(behaviour.steps ?? {})) addSamples(toTrial(createEvent(step)));
    for (const type of new Set(received.map((message) => message.type))) {
      const messages = received.filter((message) => message.type === type);
      if (Object.hasOwn(receive, type))
        addSamples(toTrial({ type: 'receive', message: messages[0] as AnyMessage }), messages);
      const gatherer = getOwn(gather, type);
      if (gatherer)
        addSamples(toTrial({ ...createEvent(type), messages }), listBatches(messages, gatherer.from));
      if (accepts)
        addSamples(
          { place: `"accepts" of ${name}`, of, run: ([self], input) => accepts(self, input) },
          messages,
        );
    }
    if (crash) addSamples({ place: `the handler "crash" of ${name}`, of, run: ([self]) => void crash(self) });
  }
  for (const { name, of, handler } of actions)
    if (handler) addSamples({ place: `the action "${name}"`, of, run: (states) => void handler(...states) });
  return trials;
}

/**
 * Lists inputs for a gather handler: each message on its own, and for each group the first message of every sender,
 * then the second message of every sender, and so on.
 */
function listBatches(
  messages: readonly AnyMessage[],
  groups: readonly (readonly string[])[],
): AnyMessage[][] {
  const batches = groups.flatMap((group) => {
    const bySender = group.map((sender) => messages.filter(({ from }) => from === sender));
    const count = Math.max(...bySender.map(({ length }) => length));
    return upTo(count).map((index) => bySender.flatMap((sent) => sent[index] ?? []));
  });
  return [...messages.map((message) => [message]), ...batches];
}

/** Lists about `stateCount` calls of each function of a property, a coverage goal or a constraint. */
export function listClaimTrials(
  { claims }: ProtocolParts,
  explored: Explored<Any, AnyMessage, Any>,
  stateCount: number,
): Trial[] {
  return claims.flatMap(({ name, [SOURCE]: source }) =>
    (source?.readers ?? []).flatMap((reader) => [
      ...(reader.takesLists ? listStepTrials : listStateTrials)(`"${name}"`, reader, explored, stateCount),
      ...(source?.model ? listModelTrials(name, source.model, reader.views, explored, stateCount) : []),
    ]),
  );
}

const pickViews = (views: readonly View[], states: readonly Any[]) =>
  views.map(({ pick = (state) => state }, position) => pick(states[position]));

function listStateTrials(
  place: string,
  { views, read }: Reader,
  explored: Explored<Any, AnyMessage, Any>,
  count: number,
): Trial[] {
  const of = views.map(({ name }) => name);
  const run = (states: Any[]) => read(...pickViews(views, states));
  return upTo(count).map((sample) => ({ place, of, states: sampleStates(explored, of, sample), run }));
}

/** The states of each trial are those before a step of one actor, followed by those after it. */
function listStepTrials(
  place: string,
  { views, read }: Reader,
  explored: Explored<Any, AnyMessage, Any>,
  count: number,
): Trial[] {
  const names = views.map(({ name }) => name);
  const run = (states: Any[]) => read(pickViews(views, states), pickViews(views, states.slice(names.length)));
  return explored
    .sampleSteps(count * names.length)
    .filter(({ actor, before, after }) => names.includes(actor) && before.state !== after.state)
    .map(({ actor, before, after }, sample) => {
      const others = sampleStates(explored, names, sample);
      const states = [before, after].flatMap(({ state }) =>
        names.map((name, position) => (name === actor ? state : others[position])),
      );
      return { place, of: [...names, ...names], states, run };
    });
}

/** Each trial applies the operations of the clients, one after the other, to the initial state of the model. */
function listModelTrials(
  property: string,
  model: NonNullable<ClaimSource['model']>,
  clients: readonly View[],
  explored: Explored<Any, AnyMessage, Any>,
  count: number,
): Trial[] {
  const names = clients.map(({ name }) => name);
  return upTo(count).map((sample) => ({
    place: `the model of "${property}"`,
    of: ['model', ...names],
    states: [model.state, ...sampleStates(explored, names, sample)],
    run: ([self, ...states]) =>
      clients
        .flatMap((client, position) => readOperations(client, states[position]))
        .map(({ input }) => model.apply(self, input) ?? null),
  }));
}
