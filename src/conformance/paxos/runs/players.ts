import type { AnyMessage } from '../../programs/local-state.ts';
import type { Self } from '../../programs/protocol.ts';
import type { Cluster } from './cluster.ts';
import type { Player } from './step.ts';

/** Plays the actors that have a program. */
export interface Players {
  beginRun(cluster: Cluster): void;
  /** Returns an actor in its initial state. */
  createPlayer(command: string, self: Self): Player;
  /** Whether an actor must not get a message in its present state. */
  withholds?(message: AnyMessage, recipient: string): boolean;
}
