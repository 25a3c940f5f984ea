/** What a swarm walk draws before its first step. */
import type { Drawn } from './rates.ts';

const repeat = <T>(count: number, value: T): T[] => Array<T>(count).fill(value);

/** A walk draws one value from each list. Fractions are probabilities, and a delivery has the weight 1. */
export const SWARM_RATES = {
  steps: [...repeat(40, 100), ...repeat(12, 250), ...repeat(3, 600), 2000],
  /** The weight of a timeout. With the low weights, time passes only when no message is on its way. */
  timeoutWeight: [0.0003, 0.0003, 0.01],
  /** The weights of the requests of clients, as multiples of `timeoutWeight`. */
  commandFactor: [0.3, 1, 3],
  readFactor: [0.1, 0.5, 2],
  /** The factor of a server's first command after its election. */
  feedsNewLeader: [3, 10],
  /** The factor of the timeouts of the server that had the latest timeout or command. */
  insists: [1, 1, 3],
  /** The factor of the timeouts and commands of a server that is cut off. */
  outsiderSpeed: [0.2, 1],
  order: ['oldest', 'newest', 'newest', 'any', 'any'],
  loses: [0, 0, 0, 0.05],
  /** A message is put aside, and may arrive much later. */
  holds: [0, 0, 0, 0.1],
  /** A kind of message is held half of the time. */
  slowKinds: [0, 0, 0.2],
  /** The paused links are drawn anew: at any step, when a server broadcasts, and after a new decision. */
  rewires: [0, 0, 0.03],
  rewiresAtBroadcast: [0.3, 0.6, 0.9],
  rewiresAtDecision: [0.1, 0.4, 0.9],
  /** A kind of broadcast may leave its sender in a minority, and then does so with the probability `fallsShort`. */
  shortKinds: [0.5, 1, 1],
  fallsShort: [0.2, 0.4],
  /** A rewiring also holds all messages that are on their way. */
  freezes: [0, 0.5, 1],
  /** A rewiring leaves a bare majority or any majority connected, or pauses single links. */
  cut: [...repeat(14, 'bare-majority' as const), 'any-majority', 'links'],
  /** A link that opens delivers what it has held. */
  catchesUp: [0, 0.1, 0.5],
  /** A server receives old messages: at any step, and after a new decision. */
  hearsOld: [0, 0, 0.03, 0.12],
  hearsOldAtDecision: [0, 0, 0.5],
  /** A server that sends a request gets the replies to its earlier requests of that kind. */
  hearsOldReplies: [0, 0.2, 0.5, 0.5],
  /** The old messages have arrived before. Otherwise they have been held. */
  oldIsDuplicate: [0.1, 0.5, 0.9],
  maxOldAtOnce: [2, 4, 6],
  /** A server crashes: at any step, and at a rewiring. */
  crashes: [0, 0, 0.02, 0.06],
  crashesAtRewiring: [0, 0, 0.4],
  /** A restarted server crashes again within a few steps, which shows what its recovery has written. */
  restartsAgain: [0, 0.5],
  /** A server gets a read: right after any of its steps, and right after it has begun to lead. */
  readsAfterStep: [0, 0.03, 0.15],
  readsAtNewLeader: [0, 0.5, 0.9],
  /** After a new decision, each other server that may believe that it leads gets a read. */
  readsAtRival: [0.3, 0.9],
} as const;

export type SwarmRates = Drawn<typeof SWARM_RATES>;
