/**
 * Finds the spare acceptors for the walks with changes. A program may know only the acceptors of the first
 * configuration, so each further name is tried in the plainest changes. Only a failure there counts as a refusal.
 */

import { numberedNames } from '../../../../spec/model/configuration.ts';
import { encodeChange } from '../../../../spec/multi-paxos/reconfiguration.ts';
import { Choices } from '../../../../spec/verification/random/choices.ts';
import { chooseCluster, type FirstChange, WRITERS } from './cluster.ts';
import { pendingCommandOf } from './moves.ts';
import { type RunOptions, settle } from './numbered-run.ts';
import type { Players } from './players.ts';
import { PortRun, Violation } from './run.ts';
import type { RunEvent } from './step.ts';

/** With one initial acceptor, these spares allow for sets of up to five. */
const SPARE_COUNT = 4;

export interface Spares {
  readonly names: readonly string[];
  /** The first name that a program does not accept, and how that program has failed. */
  readonly refusal?: { readonly name: string; readonly text: string };
}

export function findSpares(players: Players, options: RunOptions, { initial, added }: FirstChange): Spares {
  const names = [...added];
  const candidates = numberedNames('a', initial.length + SPARE_COUNT).slice(initial.length);
  for (const name of candidates.filter((each) => !added.includes(each))) {
    try {
      // A leader may ignore either the addition or the replacement of an acceptor.
      for (const kept of [initial, initial.slice(1)]) {
        const withSpare = { ...options, spares: [...names, name].sort() };
        playChange(players, withSpare, [...kept, name]);
        // Unless the user's bounds say otherwise, the run above has a distinguished learner. Some walks have none.
        playChange(players, { ...withSpare, learning: 'all' }, [...kept, name]);
      }
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      return { names: names.sort(), refusal: { name, text: error.message } };
    }
    names.push(name);
  }
  return { names: names.sort() };
}

/**
 * Requests a change without any fault, and gives each actor a reason to address the new acceptor.
 *
 * @throws Violation only if a program misbehaves
 */
function playChange(players: Players, options: RunOptions, acceptors: readonly string[]): void {
  const cluster = chooseCluster(new Choices([]), options);
  const actors = settle(cluster, options.assignPrograms(cluster), undefined);
  const run = new PortRun({ ...actors, properties: [], hasCrashes: false, hasNacks: false }, players);
  const { proposers, learners, window } = cluster;
  const take = (id: string, event: RunEvent) => {
    run.trigger(id, event);
    run.network.flush();
  };
  for (let round = 0; round <= window; round++) {
    const value = round === 0 ? encodeChange(acceptors) : pendingCommandOf(run, WRITERS[0]!);
    for (const leader of proposers) {
      take(leader, { type: 'time-out' });
      take(leader, { type: 'request', value });
    }
  }
  for (const replica of learners) take(replica, { type: 'truncate' });
}
