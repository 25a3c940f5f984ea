/** Three sources of steps for the model of the log to follow: a search, a counterexample and a random run. */
import type { z } from 'zod';
import type { Counterexample } from '../../model-check/report/report.ts';
import type { LogMessage } from '../../spec/log/message.ts';
import { logTopologyOf, type MultiPaxosConfiguration } from '../../spec/log/model/configuration.ts';
import { reconfigurationDelayOf } from '../../spec/log/model/contexts.ts';
import type { LogRoleState } from '../../spec/log/model/facts.ts';
import type { MultiPaxosSystem } from '../../spec/log/model/multi-paxos.ts';
import type { LeaderContext } from '../../spec/log/states.ts';
import { LemmaError, type Run } from '../../spec/verification/random/run.ts';
import { LogCorrespondence, type RoleStep } from './multi-paxos-correspondence.ts';

export type Bounds = z.input<typeof MultiPaxosConfiguration>;
type LogActor = MultiPaxosSystem['actors'][number];

export function createCorrespondence(bounds: Bounds): LogCorrespondence {
  const topology = logTopologyOf(bounds);
  return new LogCorrespondence({
    ...topology,
    changesAfter: reconfigurationDelayOf(topology),
    lastSlot: topology.slots.length,
  });
}

function takeStep(actor: LogActor, before: LogRoleState, event: RoleStep['event']): RoleStep {
  const { state, send } =
    event.type === 'crash'
      ? { state: actor.restart?.(before) as LogRoleState, send: [] }
      : actor.transition(before, event);
  return { actor: actor.name, role: actor.role, event, state, sent: send };
}

export function followCounterexample(
  tie: LogCorrespondence,
  { actors }: MultiPaxosSystem,
  { steps }: Counterexample,
): void {
  const states = new Map<string, LogRoleState>();
  for (const { actor: name, event } of steps) {
    const actor = actors.find((candidate) => candidate.name === name) as LogActor;
    const step = takeStep(actor, states.get(name) ?? actor.initial, event as RoleStep['event']);
    states.set(name, step.state);
    tie.follow(step);
  }
}

/**
 * Follows every step from every reachable pair of a state of the system and a state of the model. The checker
 * cannot do this, because its properties of steps see only one actor. Returns the number of states of the system.
 */
export function followAllRuns(tie: LogCorrespondence, { actors, crashes }: MultiPaxosSystem): number {
  const ids = new Map<string, number>();
  const idOf = (value: unknown) => {
    const text = JSON.stringify(value);
    return ids.get(text) ?? ids.set(text, ids.size).size - 1;
  };
  const modelStates = new Map<string, Set<number>>();

  function visit(
    states: readonly LogRoleState[],
    network: ReadonlyMap<number, LogMessage>,
    crashesLeft: number,
  ): void {
    const key = `${states.map(idOf)} ${[...network.keys()].sort()} ${crashesLeft}`;
    const seen = modelStates.get(key) ?? new Set();
    const modelState = idOf(tie.model.list().map(String).sort());
    if (seen.has(modelState)) return;
    modelStates.set(key, seen.add(modelState));
    for (const [index, actor] of actors.entries()) {
      const before = states[index] as LogRoleState;
      const events: RoleStep['event'][] = [...(actor.internal?.(before) ?? [])];
      for (const message of network.values())
        if (message.to.includes(actor.name)) events.push({ type: 'receive', message });
      if (crashesLeft > 0 && actor.restart) events.push({ type: 'crash' });
      for (const event of events) {
        const step = takeStep(actor, before, event);
        const isCrash = event.type === 'crash';
        if (!isCrash && step.sent.length === 0 && idOf(step.state) === idOf(before)) continue;
        const sent = step.sent.map((message) => [idOf(message), message] as const);
        tie.model.tentatively(() => {
          tie.follow(step);
          visit(
            states.with(index, step.state),
            new Map([...network, ...sent]),
            crashesLeft - Number(isCrash),
          );
        });
      }
    }
  }
  visit(
    actors.map(({ initial }) => initial),
    new Map(),
    crashes?.budget ?? 0,
  );
  return modelStates.size;
}

/** Records the steps that `play` takes in `run`, since the model needs all ballots in advance, and then follows them. */
export function followRandomRun(run: Run, play: () => void): LogCorrespondence {
  const steps: RoleStep[] = [];
  let leaderContext: unknown;
  const start = run.start.bind(run);
  run.start = (role, context, stored) => {
    if (role.name === 'leader') leaderContext = context;
    const actor = start(role, context, stored);
    const { take, crash } = actor;
    const record = (event: unknown, sent: unknown) =>
      steps.push({ actor: actor.id, role: role.name, event, state: actor.state, sent } as RoleStep);
    actor.take = (event) => {
      const sent = take(event);
      record(event, sent);
      return sent;
    };
    actor.crash = () => {
      crash();
      record({ type: 'crash' }, []);
    };
    return actor;
  };
  let violation: unknown;
  try {
    play();
  } catch (error) {
    // The model must judge the steps too, so that a violated requirement cannot take the credit.
    if (!(error instanceof LemmaError)) throw error;
    violation = error;
  }
  if (steps.length !== run.steps.length) throw new Error('some steps were not recorded');

  const messages = steps.flatMap(({ sent }) => sent);
  const tie = new LogCorrespondence({
    ...(leaderContext as LeaderContext),
    ballots: messages.flatMap((message) => ('ballot' in message ? [message.ballot] : [])),
    lastSlot: messages.reduce((last, message) => Math.max(last, 'slot' in message ? message.slot : 0), 0),
  });
  for (const step of steps) tie.follow(step);
  if (violation) throw violation;
  return tie;
}
