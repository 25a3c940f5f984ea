/**
 * Draws the character of a run. Each run has only some kinds of fault, and its own rates (Groce et al., Swarm testing,
 * 2012). A deep mistake needs several rare events and nothing that disturbs them, so a run first draws a style, which
 * makes related choices together.
 */
import { Chance } from '../simulation/chance.ts';
import { STREAMS } from './cluster.ts';
import { MAX_SERVERS, type Subject } from './options.ts';
import type { Sign } from './signs.ts';
import type { Setup } from './steps.ts';
import type { Rates } from './world.ts';

const FAULTS = [
  'quorum',
  'isolate',
  'split',
  'links',
  'crash',
  'restarts',
  'pause',
  'disk',
  'members',
] as const;
export type Fault = (typeof FAULTS)[number];
export const MIN_FAULTS = 10;

interface Style {
  /** The kinds of fault that every run has, and the probability of each other kind. */
  readonly kinds: readonly Fault[];
  readonly density: number;
  /** The probabilities that a rate of noise is above 0, and that servers restart after some sign. */
  readonly noise: number;
  readonly restarting: number;
  /** The choices for the fields of the plan, and for its `restartSign`. */
  readonly resting: readonly number[];
  readonly patience: readonly number[];
  readonly aiming: readonly number[];
  readonly bridging: readonly number[];
  readonly signs: readonly Sign[];
}

/** Many kinds of fault strike at any time. */
const WILD: Style = {
  kinds: [],
  density: 0.5,
  noise: 0.5,
  restarting: 0.2,
  resting: [0.4, 0.8],
  patience: [0, 0.3, 0.6, 1],
  aiming: [0, 0.5],
  bridging: [0, 0.5],
  signs: ['write', 'write', 'rewrite', 'rewrite', 'rewrite', 'rare'],
};
/** The quorum changes just as a server does something. */
const AIMED: Style = {
  ...WILD,
  kinds: ['quorum'],
  density: 0.06,
  noise: 0.3,
  restarting: 0.75,
  resting: [0, 0, 0.4],
  patience: [0, 0, 0.3],
  aiming: [0.7, 1, 1],
};
/** The members change too. */
const MOVING: Style = { ...AIMED, kinds: ['quorum', 'members'], restarting: 0.3, resting: [0, 0.4] };
/** The network and the disks are so fast that an election and a write fit into the last moments of a lease. */
const FAST: Style = {
  ...AIMED,
  noise: 0.05,
  restarting: 0.3,
  resting: [0.4, 0.8],
  aiming: [0, 0.5, 1],
  bridging: [0, 0.5, 1],
};
/** One server loses power after it has sent a message, and rivals often reach each other only through that server. */
const FLAKY: Style = {
  ...AIMED,
  restarting: 1,
  resting: [0, 0.4],
  aiming: [1],
  bridging: [0.5],
  signs: ['send'],
};
const STYLES = [WILD, WILD, WILD, AIMED, AIMED, AIMED, AIMED, AIMED, MOVING, MOVING, FAST, FAST, FAST, FLAKY];

/** All durations are multiples of the failover time. */
export interface Plan extends Setup {
  readonly kinds: readonly Fault[];
  readonly faults: number;
  readonly maxChanges: number;
  /** The probabilities that a fault waits for some time, for some replies, and for a sign. */
  readonly resting: number;
  readonly patience: number;
  readonly aiming: number;
  /** The probabilities that a cut ends the earlier cuts, and that several kinds of fault strike together. */
  readonly healing: number;
  readonly together: number;
  /** The probabilities that one server reaches both sides of a new quorum, and that a server in it loses power. */
  readonly bridging: number;
  readonly outage: number;
  /** The sign after which a server may restart at once, how often it does, and whether the likely leader is exempt. */
  readonly restartSign: Sign | undefined;
  readonly restartRate: number;
  readonly sparesReplier: boolean;
  /** Whether only the last member restarts after that sign. That member is then also the bridge of a quorum. */
  readonly hasFlakyServer: boolean;
  /** Whether a restarted server gets old messages, which test whether it still knows how it has answered. */
  readonly echoesAtStart: boolean;
  readonly clients: number;
  /** Whether the clients only read, so that a server that is cut off misses few writes. */
  readonly isReadOnly: boolean;
  /** Whether a further client writes to each server that has just taken a rare step. */
  readonly hasVisitor: boolean;
  /** How long a client waits between requests, and before its first retry. */
  readonly think: number;
  readonly retry: number;
  /** The probabilities that a client changes its server, and that a reply makes probes read at every server. */
  readonly roaming: number;
  readonly probing: number;
  readonly latency: number;
  readonly sync: number;
  readonly loss: number;
  readonly duplication: number;
  readonly rates: Rates;
}

export function drawPlan(
  subject: Subject,
  seed: number,
  failoverMs: number,
  canChangeMembers: boolean,
): Plan {
  const chance = new Chance(seed, STREAMS.plan);
  const style = chance.oneOf(STYLES);
  const isFast = style === FAST;
  const isFlaky = style === FLAKY;
  const drawRate = (min: number, max: number) =>
    chance.happens(style.noise) ? chance.spanning(min, max) : 0;
  const members = chance.oneOf(subject.servers);
  const possible = FAULTS.filter((kind) => canChangeMembers || kind !== 'members');
  const kinds = possible.filter((kind) => style.kinds.includes(kind) || chance.happens(style.density));
  const restartSign = chance.happens(style.restarting) ? chance.oneOf(style.signs) : undefined;
  // A rewrite is rare, and a flaky server must forget most of what it has said.
  const restartsMostly = restartSign === 'rewrite' || isFlaky;
  const isReadOnly = chance.happens(isFast ? 0.6 : 0.05);
  return {
    seed,
    failoverMs,
    members,
    spares: kinds.includes('members') ? Math.min(MAX_SERVERS - members, chance.nextIntBelow(4)) : 0,
    isHasty: isFast || isFlaky || chance.happens(0.25),
    kinds,
    faults: kinds.length === 0 ? 0 : Math.floor(chance.spanning(MIN_FAULTS, 4 * MIN_FAULTS)),
    maxChanges: chance.oneOf([1, Infinity, Infinity]),
    resting: chance.oneOf(style.resting),
    patience: chance.oneOf(style.patience),
    aiming: chance.oneOf(style.aiming),
    healing: chance.oneOf([0, 0.5, 1]),
    together: chance.oneOf([0, 0.5, 1]),
    bridging: chance.oneOf(style.bridging),
    // A write that has survived a restart without a sync is lost only with the power.
    outage: chance.oneOf(restartSign === 'write' ? [0.5, 1] : [0, 0, 0.5]),
    restartSign,
    restartRate: restartsMostly ? chance.spanning(0.6, 1) : chance.spanning(0.08, 0.5),
    sparesReplier: !restartsMostly && chance.happens(0.7),
    hasFlakyServer: isFlaky,
    echoesAtStart: chance.happens(0.75),
    clients: subject.sessions ? 2 + chance.nextIntBelow(4) : 2,
    isReadOnly,
    hasVisitor: isFast || isReadOnly || chance.happens(0.5),
    think: chance.spanning(isReadOnly ? 0.3 : 0.03, 1),
    retry: chance.spanning(0.05, 0.5),
    roaming: chance.oneOf([0, 0.2, 1]),
    // Probes show stale reads, but make a run long.
    probing: chance.happens(style === WILD ? 0.5 : 0.2) ? chance.oneOf([0.1, 0.3, 1]) : 0,
    latency: isFast ? chance.spanning(0.0002, 0.002) : chance.spanning(0.005, 0.12),
    sync: isFast ? 0.001 : 0.02,
    loss: drawRate(0.01, 0.3),
    duplication: drawRate(0.007, 0.2),
    rates: {
      delays: drawRate(0.01, 0.3),
      unluckyKinds: drawRate(0.5, 1),
      echoes: drawRate(0.01, 0.3),
      slowSyncs: drawRate(0.017, 0.5),
      lostReplies: drawRate(0.017, 0.5),
    },
  };
}
