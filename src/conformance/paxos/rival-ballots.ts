/**
 * Adds calls for the check of labels, which repeats only recorded calls. A search with two ballots never lets a
 * proposer choose between two votes, nor an acceptor report its second vote. The runs here have a third ballot. They
 * use the actors of the search, so they work with any bounds.
 */
import type { AnyEvent, AnyMessage, OpaqueSystem } from '../programs/local-state.ts';
import type { ExternalRole } from '../programs/role.ts';
import { withPrograms } from '../programs/system.ts';
import type { Setup } from './setup/setup.ts';

type IsLost = (message: AnyMessage, recipient: string) => boolean;

/** Programs may answer one another forever. */
const MAX_MESSAGES_PER_EVENT = 200;
const losesNothing: IsLost = () => false;

/** Returns what the first and the second ballot of each run lose. */
function listLosses([first, second]: readonly string[]): [IsLost, IsLost][] {
  const letsOneVote =
    (voter?: string, unasked?: string): IsLost =>
    ({ type }, recipient) =>
      recipient === unasked || (type === 'accept' && recipient !== voter);
  const deliversOneVote =
    (voter?: string): IsLost =>
    ({ type, from }) =>
      type === 'accepted' && from !== voter;
  return [
    [letsOneVote(first), letsOneVote(second, first)],
    [letsOneVote(second), letsOneVote(first, second)],
    [deliversOneVote(first), deliversOneVote(second)],
    [({ type }) => type === 'accept', losesNothing],
  ];
}

/** The runs are not judged, because the random walks meet the same situations under the usual labels. */
export function recordRivalBallots(setup: Setup, roles: readonly ExternalRole[]): void {
  for (const role of roles) role.isGrowthCheckDisabled = true;
  const system = withPrograms({ ...setup, isWithinBounds: () => true }, roles);
  const listIds = (...names: string[]) =>
    setup.selves.filter(({ role }) => names.includes(role)).map(({ id }) => id);
  const [lower = '', higher = lower] = listIds('proposer', 'leader');
  for (const [firstLoss, secondLoss] of listLosses(listIds('acceptor', 'log-acceptor'))) {
    for (const hasCrash of system.crashes?.budget ? [false, true] : [false]) {
      const run = new ScriptedRun(system);
      run.runBallot(lower, setup.ballotEvents(lower), firstLoss);
      run.runBallot(higher, setup.ballotEvents(higher), secondLoss);
      if (hasCrash) run.restartAll();
      for (const id of [lower, higher]) run.runBallot(id, setup.ballotEvents(id), losesNothing);
    }
  }
}

class ScriptedRun {
  private readonly actors: OpaqueSystem['actors'];
  private readonly states: Map<string, unknown>;

  constructor({ actors }: OpaqueSystem) {
    this.actors = actors;
    this.states = new Map(actors.map(({ name, initial }) => [name, initial]));
  }

  runBallot(proposer: string, events: readonly AnyEvent[], isLost: IsLost): void {
    for (const event of events) {
      const queue = [...this.takeStep(proposer, event)];
      for (let left = MAX_MESSAGES_PER_EVENT; left > 0 && queue.length > 0; left--) {
        const message = queue.shift() as AnyMessage;
        for (const recipient of message.to.filter((id) => !isLost(message, id)))
          queue.push(...this.takeStep(recipient, { type: 'receive', message } as AnyEvent));
      }
    }
  }

  restartAll(): void {
    for (const { name, restart } of this.actors) {
      if (restart) this.states.set(name, restart(this.states.get(name)));
    }
  }

  private takeStep(id: string, event: AnyEvent): readonly AnyMessage[] {
    const actor = this.actors.find(({ name }) => name === id)!;
    const { state, send } = actor.transition(this.states.get(id), event);
    this.states.set(id, state);
    return send;
  }
}
