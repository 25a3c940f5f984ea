/** Runs one actor of the system `locks` by itself, through the same functions that the checker calls. */
import type { Outcome } from '../../../../model-check/index.ts';
import type { LocksSystem } from '../../../leases/locks/system.ts';
import type { Lemma } from '../open-actor.ts';

type LocksActor = LocksSystem['actors'][number];
export type LocksState = LocksActor['initial'];
export type LocksEvent = Parameters<LocksActor['transition']>[1];
export type LocksMessage = ReturnType<LocksActor['transition']>['send'][number];
export type LocksOutcome = Outcome<LocksState, LocksMessage>;

/** What a step can read from the other actors. */
export interface Surroundings {
  /** The time on the clock of the actor. */
  readonly now: number;
  /** The entries of the log. */
  readonly entries?: readonly unknown[];
  /** The replies that a node has sent. */
  readonly replies?: readonly LocksMessage[];
}

/**
 * The clocks of all other actors are ahead by this much, so that reading the wrong clock violates a lemma.
 */
const CLOCK_OFFSET_TICKS = 1000;

/** The fields that the environments in node.ts and client.ts supply, by message type or command. */
const KNOWN_FIELDS: Readonly<Record<string, readonly string[]>> = {
  request: ['type', 'from', 'to', 'name', 'command'],
  reply: ['type', 'from', 'to', 'name', 'token'],
  acquire: ['op', 'by', 'lasts'],
  renew: ['op', 'by', 'lasts'],
  release: ['op', 'by'],
  end: ['op', 'number', 'passed'],
};

function findUnknownField(kind: string, value: object): string | undefined {
  return Object.keys(value).find((field) => !KNOWN_FIELDS[kind]?.includes(field));
}

/**
 * An actor must not send anything that the recipient's environment never supplies, because no lemma would
 * check how the recipient handles it.
 */
export const MESSAGE_IS_KNOWN: Lemma<LocksState, unknown, unknown, LocksMessage> = {
  name: 'message-is-known',
  statement:
    "An actor sends only messages, commands and fields that the recipient's lemmas are checked against.",
  wrong({ sent }) {
    for (const message of sent) {
      const commandField =
        message.type === 'request' ? findUnknownField(message.command.op, message.command) : undefined;
      const field = findUnknownField(message.type, message) ?? commandField;
      if (field) return `the lemmas do not cover the field ${field} of ${JSON.stringify(message)}`;
    }
    return undefined;
  },
};

export function findActor(system: LocksSystem, name: string): LocksActor {
  const actor = system.actors.find((candidate) => candidate.name === name);
  if (!actor) throw new Error(`the system locks has no actor ${name}`);
  return actor;
}

/** Applies the only event that is enabled. Nothing changes if no event is enabled. */
export function applyEnabled(
  actor: LocksActor,
  state: LocksState,
  events: readonly LocksEvent[],
): LocksOutcome {
  const [event] = events;
  if (events.length > 1)
    throw new Error(
      `${actor.name} has several enabled events for one step, but the lock lemmas support only one`,
    );
  return event ? actor.transition(state, event) : { rule: null, state, send: [] };
}

/** Takes the joint step with this name. Nothing changes if the step is not enabled in these surroundings. */
export function takeJointStep(
  system: LocksSystem,
  actor: LocksActor,
  stepName: string,
  state: LocksState,
  { now, entries = [], replies = [] }: Surroundings,
): LocksOutcome {
  const step = system.jointSteps?.find(
    (candidate) => candidate.actor === actor.name && candidate.name === stepName,
  );
  const self = { state, sent: [] };
  if (!step || step.when?.(self) === false) return applyEnabled(actor, state, []);
  const clocks = Object.fromEntries(
    system.actors.map(({ name }) => [name, name === actor.name ? now : now + CLOCK_OFFSET_TICKS]),
  );
  const views = step.of.map((name) => {
    // The log reads as `entries`. A node is read only for the messages that it has sent, so its state is
    // irrelevant.
    const otherState = name === 'time' ? { passed: 0, clocks } : { entries };
    return step.view({ state: otherState as LocksState, sent: replies }, name);
  });
  return applyEnabled(actor, state, step.events(self, views));
}
