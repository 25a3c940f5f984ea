/**
 * The plan of a simulation: the clients' requests, the faults and the membership changes, as plain data. A
 * plan is generated from a seed, and shrink.ts reduces a failing plan by removing faults and requests.
 * Changing the order of the random draws in this file changes the plan of every seed.
 */

import { Chance } from '../../../src/simulation/chance.ts';
import type { StoreCommand } from '../key-value/machine/commands.ts';
import type { NodeId } from '../node/contracts/interfaces.ts';
import { MAX_CLOCK_DRIFT } from './locks.ts';

/** A planned request of a client. */
export interface ClientRequest {
  readonly client: string;
  /** The delay after the client's previous request has completed, in milliseconds. */
  readonly pauseMs: number;
  /** The index of the node to try first. If that node is down, the next running node gets the request. */
  readonly preferredNodeIndex: number;
  readonly command: StoreCommand;
}

/** The node that a fault hits: a fixed node, or whichever node leads when the fault starts. */
export type FaultTarget = NodeId | 'leader';

/**
 * A fault that starts at time `at` and lasts for `lasts` milliseconds. Faults appear in reports, and in the
 * hashes by which runs are compared, so their field names are fixed.
 */
export type Fault = { readonly at: number; readonly lasts: number } & FaultKind;

type FaultKind =
  /** The nodes die together, and restart `lasts` milliseconds later. */
  | {
      readonly type: 'crash';
      readonly nodes: readonly FaultTarget[];
      /** The crash happens at the first node's `io`th I/O operation after `at` (see `Host.crashAtIo`). */
      readonly io: number;
      /**
       * The fraction of the unsynced writes that remains on disk, possibly ending in a torn write. The value
       * 1 means a crash of the process without a power failure.
       */
      readonly keeps: number;
      /** Whether a synced record on the disk of the first node is damaged as well. */
      readonly damages: boolean;
    }
  /**
   * The node's disk is copied, and `lasts` milliseconds later the node restarts from the copy. The restart is left out
   * unless a running peer within reach has seen a later vote, because otherwise no node could know.
   */
  | { readonly type: 'older-disk'; readonly node: NodeId }
  /** The node is suspended. */
  | { readonly type: 'pause'; readonly node: FaultTarget }
  /** The nodes in `side` are cut off from the other nodes. */
  | {
      readonly type: 'partition';
      readonly side: readonly FaultTarget[];
      /** A node outside `side` that stays connected to both sides, if any. */
      readonly spared: NodeId | null;
      /** Which messages are dropped: those that leave `side`, those that enter it, or both. */
      readonly ways: 'out' | 'in' | 'both';
    }
  /** Each message is lost, or duplicated, with probability `rate`. */
  | { readonly type: 'loss' | 'duplication'; readonly rate: number }
  /** Each message takes up to `most` milliseconds longer. */
  | { readonly type: 'delay'; readonly most: number }
  /** Each direction of each link has a limited bandwidth, and its messages wait in a queue. */
  | { readonly type: 'slow-links'; readonly charsPerMs: number }
  /**
   * Writes fail after storing the fraction `fits` of their record. With 1, the whole record is stored, but
   * the write still fails.
   */
  | { readonly type: 'disk-full'; readonly node: FaultTarget; readonly fits: number }
  /** Each sync takes `sync` milliseconds. */
  | { readonly type: 'slow-disk'; readonly node: FaultTarget; readonly sync: number }
  /** The node's clock runs at `rate` times the normal speed. */
  | { readonly type: 'drift'; readonly node: FaultTarget; readonly rate: number };

/**
 * A membership change. It is requested repeatedly from time `at` until it takes effect or is given up.
 * `voters` are the nodes that form the quorums afterwards.
 */
export interface Reconfiguration {
  readonly at: number;
  readonly voters: readonly NodeId[];
}

export interface SimulationPlan {
  readonly seed: number;
  /** The nodes that vote initially. */
  readonly nodes: readonly NodeId[];
  /** The nodes that do not vote initially, but may be added by a membership change. */
  readonly spareNodes: readonly NodeId[];
  /** The membership changes, in order of time. */
  readonly reconfigurations: readonly Reconfiguration[];
  /** The duration of a sync, in milliseconds, on a disk that is not slow. */
  readonly syncMs: number;
  /**
   * Whether lock clients take part: additional clients that compete for one lock and check mutual exclusion.
   * If so, no node's clock runs faster than those clients allow for (`MAX_CLOCK_DRIFT`).
   */
  readonly hasLockClients: boolean;
  readonly requests: readonly ClientRequest[];
  readonly faults: readonly Fault[];
}

/** Faults and membership changes start within this time. The requests are spread over about the same time. */
const FAULT_PERIOD_MS = 2000;
const CLIENT_COUNT = 6;
const KEYS = ['x', 'y'] as const;
const COUNTER_KEY = 'n';
/** The number of spare nodes in a plan with membership changes. */
const SPARE_NODE_COUNT = 2;
const MAX_RECONFIGURATIONS = 5;

/**
 * Generates the plan for a seed. Odd seeds have membership changes, every third seed has lock clients, every fifth
 * seed has slow links for a while, the seeds 6, 12, 18 and so on restart a node from an older disk, and by default every fourth seed has five nodes instead of three. `operations` is the number of requests of all
 * clients together.
 *
 * Random streams 1, 2, 4, 6 and 7 are used here, for requests, faults, membership changes, slow links and the older disk.
 * simulate.ts uses stream 3 for the network, stream 5 for the lock clients and stream 8 for connections.
 */
export function generatePlan(
  seed: number,
  {
    nodes: nodeCount = seed % 4 === 0 ? 5 : 3,
    operations,
  }: { nodes?: number | undefined; operations: number },
): SimulationPlan {
  const allNodes = Array.from(
    { length: nodeCount + (seed % 2) * SPARE_NODE_COUNT },
    (_, index) => `n${index + 1}`,
  );
  const nodes = allNodes.slice(0, nodeCount);
  const spare = allNodes.slice(nodeCount);

  const chance = new Chance(seed, /* stream */ 1);
  const withLocks = seed % 3 === 0;
  const clients = Array.from({ length: CLIENT_COUNT }, (_, index) =>
    createRequestGenerator(chance, `c${index + 1}`, allNodes.length, withLocks),
  );
  const requests = Array.from({ length: operations }, (_, index) =>
    clients[index % CLIENT_COUNT]!(`v${index}`, operations),
  );
  const syncDurationMs = chance.oneOf([0.5, 2, 10]);

  // Plans with membership changes damage no disks: damaged and leaving nodes together could be a majority.
  const drawnFaults = drawFaults(new Chance(seed, /* stream */ 2), allNodes).map((fault) =>
    spare.length > 0 && fault.type === 'crash' ? { ...fault, damages: false } : fault,
  );
  const faults = withLocks
    ? [...drawnFaults.filter(({ type }) => type !== 'drift'), ...createSteadyDrift(allNodes)]
    : drawnFaults;
  const drawnChanges =
    spare.length > 0 ? drawReconfigurations(new Chance(seed, /* stream */ 4), allNodes, nodeCount) : [];
  return {
    seed,
    nodes,
    spareNodes: spare,
    reconfigurations: drawnChanges,
    syncMs: syncDurationMs,
    hasLockClients: withLocks,
    requests,
    faults: [
      ...faults,
      ...(seed % 5 === 0 ? [drawSlowLinks(new Chance(seed, /* stream */ 6))] : []),
      ...(seed % 6 === 0 ? drawOlderDisk(new Chance(seed, /* stream */ 7), nodes) : []),
    ],
  };
}

/** Only the disks of a fixed minority of the nodes may be lost, because such a node never returns. */
const selectExpendable = (nodes: readonly NodeId[]) => nodes.slice(Math.floor(nodes.length / 2) + 1);

function drawOlderDisk(chance: Chance, nodes: readonly NodeId[]): Fault[] {
  const timing = { at: chance.between(0, FAULT_PERIOD_MS), lasts: chance.between(10, FAULT_PERIOD_MS / 2) };
  return selectExpendable(nodes)
    .slice(-1)
    .map((node) => ({ type: 'older-disk', ...timing, node }));
}

function drawSlowLinks(chance: Chance): Fault {
  const at = chance.between(0, FAULT_PERIOD_MS / 2);
  return { type: 'slow-links', at, lasts: FAULT_PERIOD_MS, charsPerMs: chance.between(5, 50) };
}

/**
 * Returns faults that make every second node's clock run fast from the start, by the largest drift that the
 * lock clients allow for.
 */
function createSteadyDrift(nodes: readonly NodeId[]): Fault[] {
  const fastNodes = nodes.filter((_, index) => index % 2 === 0);
  return fastNodes.map((node) => ({
    type: 'drift',
    at: 0,
    lasts: 30 * FAULT_PERIOD_MS,
    node,
    rate: 1 + MAX_CLOCK_DRIFT,
  }));
}

/**
 * Draws membership changes. Each change either adds or removes one node, or picks an arbitrary set of nodes,
 * whose majorities need not intersect the old majorities.
 */
function drawReconfigurations(
  chance: Chance,
  allNodes: readonly NodeId[],
  nodeCount: number,
): Reconfiguration[] {
  let voters = allNodes.slice(0, nodeCount);
  return Array.from({ length: 1 + chance.nextIntBelow(MAX_RECONFIGURATIONS) }, () => {
    const toggledNode = chance.oneOf(allNodes);
    const otherVoters = voters.filter((node) => node !== toggledNode);
    if (chance.happens(0.5)) voters = chance.shuffle(allNodes).slice(0, 1 + chance.nextIntBelow(nodeCount));
    else if (otherVoters.length < voters.length && otherVoters.length > 0) voters = otherVoters;
    else voters = [...otherVoters, toggledNode];
    return { at: chance.between(0, FAULT_PERIOD_MS), voters: [...voters].sort() };
  }).sort((a, b) => a.at - b.at);
}

/**
 * Draws the habits of a client: how often it reads, and whether it prefers one node. Returns a function that
 * draws the client's next request.
 */
function createRequestGenerator(chance: Chance, client: string, nodeCount: number, withExpiry: boolean) {
  const readProbability = chance.oneOf([0.1, 0.4, 0.9]);
  const preferredNode = chance.happens(0.5) ? chance.nextIntBelow(nodeCount) : null;
  return (value: string, operations: number): ClientRequest => ({
    client,
    // On average, a client's pauses add up to `FAULT_PERIOD_MS`.
    pauseMs: chance.between(0, (2 * FAULT_PERIOD_MS * CLIENT_COUNT) / operations),
    preferredNodeIndex: preferredNode ?? chance.nextIntBelow(nodeCount),
    command: chance.happens(readProbability) ? drawRead(chance) : drawWrite(chance, value, withExpiry),
  });
}

function drawRead(chance: Chance): StoreCommand {
  return chance.happens(0.6)
    ? { op: 'mget', keys: [...KEYS, COUNTER_KEY] }
    : { op: 'get', key: chance.oneOf([...KEYS, COUNTER_KEY]) };
}

/**
 * Draws a write. Each request has a distinct `value`, so that a read of one of `KEYS` identifies the write
 * that it saw.
 */
function drawWrite(chance: Chance, value: string, withExpiry: boolean): StoreCommand {
  const key = chance.oneOf(KEYS);
  const secondKey = chance.oneOf(KEYS);
  // 0 to 2: SET; 3: conditional SET; 4: INCR; 5: add; 6: MSET; 7 and 8: SET with a time to live.
  const kind = chance.nextIntBelow(withExpiry ? 9 : 7);
  if (kind >= 7) return { op: 'put', key, value, lasts: 1 + chance.nextIntBelow(600) };
  if (kind < 3) return { op: 'set', key, value };
  if (kind < 4) return { op: 'set', key, value, if: chance.oneOf(['absent', 'present'] as const) };
  if (kind === 5) return { op: 'add', key: COUNTER_KEY, by: '-2' };
  if (kind < 6) return { op: 'incr', key: COUNTER_KEY };
  return {
    op: 'mset',
    pairs: [
      [key, value],
      [secondKey, value],
    ],
  };
}

type WeightedFaultType = Exclude<Fault['type'], 'slow-links' | 'older-disk'>;

/** The types of faults. A type is repeated to make it more likely. */
const WEIGHTED_FAULT_TYPES: readonly WeightedFaultType[] = [
  'crash',
  'crash',
  'crash',
  'partition',
  'partition',
  'partition',
  'pause',
  'loss',
  'loss',
  'duplication',
  'delay',
  'delay',
  'disk-full',
  'slow-disk',
  'slow-disk',
  'drift',
];

/**
 * Draws the faults of a plan. Each seed enables only some types, so that some runs have many faults of one
 * type.
 */
function drawFaults(chance: Chance, nodes: readonly NodeId[]): Fault[] {
  const enabledTypes = WEIGHTED_FAULT_TYPES.filter(() => chance.happens(0.4));
  const count = enabledTypes.length === 0 ? 0 : chance.nextIntBelow(20);
  const faults = Array.from({ length: count }, () => {
    const timing = { at: chance.between(0, FAULT_PERIOD_MS), lasts: chance.between(10, FAULT_PERIOD_MS / 2) };
    const type = chance.oneOf(enabledTypes);
    return { type, ...timing, ...createDetailGenerators(chance, nodes)[type]() } as Fault;
  });
  const mayBeDamaged = selectExpendable(nodes);
  return faults.map((fault) =>
    fault.type === 'crash' && !mayBeDamaged.includes(fault.nodes[0]!) ? { ...fault, damages: false } : fault,
  );
}

/** Returns, for each type of fault, a function that draws the fields specific to that type. */
function createDetailGenerators(chance: Chance, nodes: readonly NodeId[]) {
  const drawTarget = (): FaultTarget => (chance.happens(0.5) ? 'leader' : chance.oneOf(nodes));
  return {
    crash: () => ({
      nodes: [drawTarget(), ...(chance.happens(0.25) ? nodes : [])],
      io: 1 + chance.nextIntBelow(8),
      keeps: chance.oneOf([0, 0, 1, chance.fraction()]),
      damages: chance.happens(0.4),
    }),
    pause: () => ({ node: drawTarget() }),
    partition: () => ({
      side: Array.from({ length: 1 + chance.nextIntBelow(Math.max(1, (nodes.length - 1) >> 1)) }, drawTarget),
      spared: chance.happens(0.2) ? chance.oneOf(nodes) : null,
      ways: chance.oneOf(['out', 'in', 'both', 'both', 'both'] as const),
    }),
    loss: () => ({ rate: chance.between(0.05, 0.6) }),
    duplication: () => ({ rate: chance.between(0.05, 0.8) }),
    delay: () => ({ most: chance.between(5, 400) }),
    'disk-full': () => ({ node: drawTarget(), fits: chance.oneOf([0, 1, chance.fraction()]) }),
    'slow-disk': () => ({ node: drawTarget(), sync: chance.between(5, 150) }),
    drift: () => ({ node: drawTarget(), rate: chance.between(0.2, 4) }),
  } satisfies { [Type in WeightedFaultType]: () => Omit<FaultKind & { type: Type }, 'type'> };
}
