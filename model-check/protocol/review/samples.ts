/** Samples calls of the user's functions on explored states. Each diagnosis of the review tries these calls again. */

import { upTo } from '../../containers/int-array.ts';
import { noteSystemCall } from '../../gateway/call-count.ts';
import { getOwn } from '../../json/get-own.ts';
import { actionEventOf, isFault } from '../../report/describe-step.ts';
import type { Explored } from '../../system/system.ts';
import { type ClaimSource, type Reader, SOURCE } from '../parts/claims.ts';
import { createEvent, type HandlerEvent, handlerNameOf } from '../parts/events.ts';
import { dispatch, listHandlerNames } from '../parts/handler-runner.ts';
import { readOperations } from '../parts/linearizable.ts';
import type { ProtocolParts } from '../parts/parts.ts';
import type { Any, AnyMessage, View } from '../parts/types.ts';
import { type Call, type Sample, type Trial, takeSample } from './calls.ts';
import { findFirstOrLoop } from './loops.ts';

export interface Search extends Explored<Any, AnyMessage, Any> {
  /** After a search by slots, returns the states from which to sample calls in place of `statesOf`. */
  statesToTry?(actor: string): readonly Any[];
  /**
   * After a search by slots, returns the states of some actors in up to `count` states in which the function at `place`
   * has read a new combination of values. For `everyStep`, the states after the step follow those before it.
   */
  witnessesOf?(place: string, actors: readonly string[], count: number): Any[][];
}

/** The number of steps of the search that are tried again. */
const SAMPLED_STEPS = 100;
/** The handlers share this number of further calls, but each gets at least `MIN_CALLS_PER_HANDLER`. */
const HANDLER_CALLS = 384;
const MIN_CALLS_PER_HANDLER = 16;
const CALLS_PER_CLAIM = 64;

/** What a diagnosis examines: a protocol, its search, and the sampled calls of its handlers and of its claims. */
export interface Subject extends ProtocolParts {
  readonly explored: Search;
  readonly handlerTrials: readonly Sample[];
  readonly claimTrials: readonly Sample[];
}

export const sampleCalls = (parts: ProtocolParts, explored: Search): Subject => ({
  ...parts,
  explored,
  handlerTrials: withoutLoops(listHandlerTrials(parts, explored)),
  claimTrials: withoutLoops(listClaimTrials(parts, explored).map(withCountedCalls)),
});

/** The sampled states need not occur together. Each loop costs a timeout, so the first ends the trials of its function. */
function withoutLoops(trials: readonly Trial[]): Sample[] {
  const loopingPlaces = new Set<string>();
  const returning = new Map<Trial, Sample>();
  const tryOne = (index: number): boolean => {
    const trial = trials[index]!;
    if (loopingPlaces.has(trial.place)) return false;
    returning.set(trial, takeSample(trial));
    return false;
  };
  for (let index = 0; index < trials.length; index++) {
    index = findFirstOrLoop(index, trials.length, tryOne);
    if (index < trials.length) loopingPlaces.add(trials[index]!.place);
  }
  return [...returning.values()];
}

/** A trial bypasses the gateway. A handler's runs are counted where `choose` is set up for them. */
const withCountedCalls = (trial: Trial): Trial => ({
  ...trial,
  run(call) {
    noteSystemCall();
    return trial.run(call);
  },
});

export const placeOfAccepts = (actor: string): string => `"accepts" of ${actor}`;

/** The multiples of these numbers spread evenly between 0 and 1, and independently of each other. */
const STRIDES = [2, 3, 5, 7, 11, 13, 17, 19].map(Math.sqrt);

/** Returns every combination of one element from each list or, if there are more than `count`, a sample of them. */
export function sampleCombinations(lists: readonly (readonly Any[])[], count: number): Any[][] {
  if (lists.reduce((product, { length }) => product * length, 1) <= count)
    return lists.reduce<Any[][]>(
      (rows, list) => rows.flatMap((row) => list.map((last) => [...row, last])),
      [[]],
    );
  return upTo(count).map((sample) =>
    lists.map((list, position) => {
      const stride = STRIDES[position % STRIDES.length]! * (1 + Math.floor(position / STRIDES.length));
      return list[Math.floor(((sample * stride) % 1) * list.length)];
    }),
  );
}

const listStatesToTry = (explored: Search, actors: readonly string[]) =>
  actors.map((name) => explored.statesToTry?.(name) ?? explored.statesOf(name));

const sampleStates = (explored: Search, actors: readonly string[], count: number) =>
  sampleCombinations(listStatesToTry(explored, actors), count);

const sampleWitnesses = (explored: Search, place: string, actors: readonly string[], count: number) =>
  explored.witnessesOf?.(place, actors, count) ?? [];

function listHandlerTrials({ actors, actions }: ProtocolParts, explored: Search): Trial[] {
  const handlerCount = actions.length + actors.flatMap(({ rules = [] }) => rules).length;
  const count = Math.max(MIN_CALLS_PER_HANDLER, Math.floor(HANDLER_CALLS / (handlerCount || 1)));
  const trials: Trial[] = [];
  const addSamples = (trial: Omit<Trial, 'states'>, inputs: readonly (readonly AnyMessage[])[] = [[]]) => {
    for (const [messages, ...states] of sampleCombinations(
      [inputs, ...listStatesToTry(explored, trial.of)],
      count,
    ))
      trials.push({ ...trial, messages, states });
    for (const states of sampleWitnesses(explored, trial.place, trial.of, count))
      trials.push({ ...trial, states });
  };
  const steps = explored.sampleSteps(SAMPLED_STEPS).filter((step) => !isFault(step) && !actionEventOf(step));

  for (const { name, behaviour } of actors) {
    if (!behaviour) continue;
    const of = [name];
    const toTrial = (event: HandlerEvent): Omit<Trial, 'states'> => ({
      place: `the handler "${handlerNameOf(event)}" of ${name}`,
      of,
      run: ({ states: [self], messages, send }) =>
        void dispatch(behaviour, self, event, event.message ? messages[0] : messages, send),
    });
    for (const { actor, event, before } of steps)
      if (actor === name)
        trials.push({
          ...toTrial(event),
          states: [before.state],
          messages: event.message ? [event.message] : (event.messages ?? []),
        });

    // A handler with a mistake may never have an effect, and is then not among the sampled steps.
    const { receive = {}, gather = {}, accepts, crash } = behaviour;
    const received = explored.messages.filter(({ to }) => to.includes(name));
    for (const rule of listHandlerNames(behaviour.steps ?? {})) {
      const event = createEvent(rule);
      addSamples({ ...toTrial(event), step: { actor: name, rule, event } as Any });
    }
    for (const type of new Set(received.map((message) => message.type))) {
      const messages = received.filter((message) => message.type === type);
      const singles = messages.map((message) => [message]);
      if (Object.hasOwn(receive, type))
        addSamples(toTrial({ type: 'receive', message: messages[0]! }), singles);
      const gatherer = getOwn(gather, type);
      if (gatherer)
        addSamples(toTrial({ ...createEvent(type), messages }), [
          ...singles,
          ...listBatches(messages, gatherer.from),
        ]);
      if (accepts)
        addSamples(
          { place: placeOfAccepts(name), of, run: (call) => accepts(call.states[0], call.messages[0]) },
          singles,
        );
    }
    if (crash)
      addSamples({ place: `the handler "crash" of ${name}`, of, run: ({ states }) => void crash(states[0]) });
  }
  for (const { name, of, run } of actions)
    if (run)
      addSamples({
        place: `the action "${name}"`,
        of,
        step: { actor: of[0], rule: name, event: { type: 'action', name, actors: of } } as Any,
        run: ({ states, send }) => void run(states, send),
      });
  return trials;
}

/**
 * Lists inputs for a gather handler: for each group the first message of every sender, then the second message of
 * every sender, and so on.
 */
function listBatches(
  messages: readonly AnyMessage[],
  groups: readonly (readonly string[])[],
): AnyMessage[][] {
  return groups.flatMap((group) => {
    const bySender = group.map((sender) => messages.filter(({ from }) => from === sender));
    const count = Math.max(...bySender.map(({ length }) => length));
    return upTo(count).map((index) => bySender.flatMap((sent) => sent[index] ?? []));
  });
}

/** Lists calls of each function of a property, a coverage goal or a constraint. */
function listClaimTrials({ claims }: ProtocolParts, explored: Search): Trial[] {
  return claims.flatMap(({ name, [SOURCE]: source }) =>
    (source?.readers ?? []).flatMap((reader) => [
      ...(reader.takesLists ? listStepTrials : listStateTrials)(`"${name}"`, reader, explored).map(
        (trial) => ({ ...trial, reader }),
      ),
      ...(source?.model ? listModelTrials(name, source.model, reader.views, explored) : []),
    ]),
  );
}

const pickViews = (views: readonly View[], states: readonly Any[], call: Call) =>
  views.map((view, position) => {
    const value = view.pick ? view.pick(states[position]) : states[position];
    return call.view ? call.view(value, view) : value;
  });

function listStateTrials(place: string, { views, read }: Reader, explored: Search): Trial[] {
  const of = views.map(({ name }) => name);
  const run = (call: Call) => read(...pickViews(views, call.states, call));
  return [
    ...sampleStates(explored, of, CALLS_PER_CLAIM),
    ...sampleWitnesses(explored, place, of, CALLS_PER_CLAIM).filter(({ length }) => length === of.length),
  ].map((states) => ({ place, of, states, run }));
}

/** The states of each trial are those before a step of one actor, followed by those after it. */
function listStepTrials(place: string, { views, read }: Reader, explored: Search): Trial[] {
  const names = views.map(({ name }) => name);
  const run = (call: Call) =>
    read(
      ...[call.states, call.states.slice(names.length)]
        .map((side) => pickViews(views, side, call))
        .map((values) => call.list?.(values) ?? values),
    );
  const samples = sampleStates(explored, names, CALLS_PER_CLAIM);
  const of = [...names, ...names];
  const pairs = explored
    .sampleSteps(CALLS_PER_CLAIM * names.length)
    .filter(({ actor, before, after }) => names.includes(actor) && before.state !== after.state)
    .map(({ actor, before, after }, sample) => {
      const others = samples[sample % samples.length] ?? [];
      return [before, after].flatMap(({ state }) =>
        names.map((name, position) => (name === actor ? state : others[position])),
      );
    });
  return [
    ...pairs,
    ...sampleWitnesses(explored, place, names, CALLS_PER_CLAIM).filter(({ length }) => length === of.length),
  ].map((states) => ({ place, of, states, run }));
}

/** Each trial applies the operations of the clients, one after the other, to the initial state of the model. */
function listModelTrials(
  property: string,
  model: NonNullable<ClaimSource['model']>,
  clients: readonly View[],
  explored: Search,
): Trial[] {
  const names = clients.map(({ name }) => name);
  return sampleStates(explored, names, CALLS_PER_CLAIM).map((sample) => ({
    place: `the model of "${property}"`,
    of: ['model', ...names],
    states: [model.state, ...sample],
    run: ({ states: [self, ...states] }) =>
      clients
        .flatMap((client, position) => readOperations(client, states[position]))
        .map(({ input }) => model.apply(self, input) ?? null),
  }));
}
