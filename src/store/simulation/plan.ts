/** The plan of a simulation: the requests of clients, and faults. It follows from the seed; a shrunk plan has fewer of both. */

import type { StoreCommand } from '../../systems/store/commands.ts';
import type { NodeId } from '../node/interfaces.ts';
import { Chance } from './chance.ts';
import { DRIFT } from './locks.ts';

/** A request of a client, `pause` milliseconds after its last answer, to the first running node from the `first`th on. */
export interface ClientRequest {
  readonly client: string;
  readonly pause: number;
  readonly first: number;
  readonly command: StoreCommand;
}

/** A node, or the current leader when the fault begins. */
export type Target = NodeId | 'leader';

/** A fault, with its start and its duration in milliseconds. */
export type Fault = { readonly at: number; readonly lasts: number } & FaultKind;

type FaultKind =
  /**
   * The nodes die together, at the `io`th time after `at` that the first of them sends, begins a write or ends one; they restart `lasts`
   * later. Of the unsynced writes, the first part `keeps` remains on disk, perhaps with a torn write; 1 means that power has not failed. If
   * `damages`, the disk of the first node has also lost a synced record.
   */
  | {
      readonly type: 'crash';
      readonly nodes: readonly Target[];
      readonly io: number;
      readonly keeps: number;
      readonly damages: boolean;
    }
  /** The node is suspended. */
  | { readonly type: 'pause'; readonly node: Target }
  /** No message gets from one side to the others (`out`), back (`in`), or either way. One of the others may be spared. */
  | {
      readonly type: 'partition';
      readonly side: readonly Target[];
      readonly spared: NodeId | null;
      readonly ways: 'out' | 'in' | 'both';
    }
  /** A part of the messages is lost, or arrives twice, or takes up to `most` milliseconds longer. */
  | { readonly type: 'loss' | 'duplication'; readonly rate: number }
  | { readonly type: 'delay'; readonly most: number }
  /** The disk has room for a part of a write only (with 1, the whole write fits but cannot be synced); or each sync takes longer. */
  | { readonly type: 'disk-full'; readonly node: Target; readonly fits: number }
  | { readonly type: 'slow-disk'; readonly node: Target; readonly sync: number }
  /** The node's clock is too fast or too slow by this factor. */
  | { readonly type: 'drift'; readonly node: Target; readonly rate: number };

/** A change of the voting nodes, requested from some time on until it is in force or given up. */
export interface Reconfiguration {
  readonly at: number;
  readonly voters: readonly NodeId[];
}

export interface Plan {
  readonly seed: number;
  /** The nodes that vote at first, and others that may vote later. */
  readonly nodes: readonly NodeId[];
  readonly spare: readonly NodeId[];
  readonly moves: readonly Reconfiguration[];
  /** The duration of a sync, in milliseconds, on a disk that is not slow. */
  readonly sync: number;
  /** Whether there are clients of a lock. Then the clocks of two nodes are no further apart than the clients assume. */
  readonly locks: boolean;
  readonly requests: readonly ClientRequest[];
  readonly faults: readonly Fault[];
}

/** Faults begin within this many milliseconds. */
const BUSY = 2000;
const CLIENTS = 6;
const KEYS = ['x', 'y'] as const;
const COUNTER = 'n';
/** The number of spare nodes in a plan with membership changes, and the maximum number of changes. */
const SPARE = 2;
const MOVES = 5;

/** The plan of a seed. Odd seeds have membership changes. */
export function planOf(
  seed: number,
  { nodes: size = seed % 4 === 0 ? 5 : 3, operations }: { nodes?: number | undefined; operations: number },
): Plan {
  const all = Array.from({ length: size + (seed % 2) * SPARE }, (_, at) => `n${at + 1}`);
  const [nodes, spare] = [all.slice(0, size), all.slice(size)];
  const chance = new Chance(seed, 1);
  const locks = seed % 3 === 0;
  const clients = Array.from({ length: CLIENTS }, (_, at) =>
    clientBy(chance, `c${at + 1}`, all.length, locks),
  );
  const requests = Array.from({ length: operations }, (_, at) =>
    clients[at % CLIENTS]!(`v${at}`, operations),
  );
  const sync = chance.oneOf([0.5, 2, 10]);
  // Damaged disks and leaving nodes could be a majority together.
  const planned = faultsBy(new Chance(seed, 2), all).map((fault) =>
    spare.length > 0 && fault.type === 'crash' ? { ...fault, damages: false } : fault,
  );
  const faults = locks ? [...planned.filter(({ type }) => type !== 'drift'), ...steadyDrift(all)] : planned;
  const moves = spare.length > 0 ? movesBy(new Chance(seed, 4), all, size) : [];
  return { seed, nodes, spare, moves, sync, locks, requests, faults };
}

/** The clock of every other node is too fast from the beginning on, by as much as clients of a lock assume. */
function steadyDrift(nodes: readonly NodeId[]): Fault[] {
  const fast = nodes.filter((_, at) => at % 2 === 0);
  return fast.map((node) => ({ type: 'drift', at: 0, lasts: 30 * BUSY, node, rate: 1 + DRIFT }));
}

/** The next voting nodes: one more or less; or any nodes, so that old and new majorities need not intersect. */
function movesBy(chance: Chance, all: readonly NodeId[], size: number): Reconfiguration[] {
  let voters = all.slice(0, size);
  return Array.from({ length: 1 + chance.below(MOVES) }, () => {
    const one = chance.oneOf(all);
    const without = voters.filter((node) => node !== one);
    if (chance.happens(0.5)) voters = shuffled(chance, all).slice(0, 1 + chance.below(size));
    else if (without.length < voters.length && without.length > 0) voters = without;
    else voters = [...without, one];
    return { at: chance.between(0, BUSY), voters: [...voters].sort() };
  }).sort((a, b) => a.at - b.at);
}

function shuffled(chance: Chance, nodes: readonly NodeId[]): NodeId[] {
  const rest = [...nodes];
  return nodes.map(() => rest.splice(chance.below(rest.length), 1)[0]!);
}

/** A client with its share of reads, and perhaps a node that it prefers. Returns its next request. */
function clientBy(chance: Chance, client: string, size: number, expires: boolean) {
  const reads = chance.oneOf([0.1, 0.4, 0.9]);
  const home = chance.happens(0.5) ? chance.below(size) : null;
  return (value: string, operations: number): ClientRequest => ({
    client,
    pause: chance.between(0, (2 * BUSY * CLIENTS) / operations),
    first: home ?? chance.below(size),
    command: chance.happens(reads) ? readBy(chance) : writeBy(chance, value, expires),
  });
}

function readBy(chance: Chance): StoreCommand {
  return chance.happens(0.6)
    ? { op: 'mget', keys: [...KEYS, COUNTER] }
    : { op: 'get', key: chance.oneOf([...KEYS, COUNTER]) };
}

/** Values are distinct, so that a read identifies its write. */
function writeBy(chance: Chance, value: string, expires: boolean): StoreCommand {
  const [key, other] = [chance.oneOf(KEYS), chance.oneOf(KEYS)];
  const kind = chance.below(expires ? 9 : 7);
  if (kind >= 7) return { op: 'put', key, value, lasts: 1 + chance.below(600) };
  if (kind < 3) return { op: 'set', key, value };
  if (kind < 4) return { op: 'set', key, value, if: chance.oneOf(['absent', 'present'] as const) };
  if (kind === 5) return { op: 'add', key: COUNTER, by: '-2' };
  if (kind < 6) return { op: 'incr', key: COUNTER };
  return {
    op: 'mset',
    pairs: [
      [key, value],
      [other, value],
    ],
  };
}

/** Kinds of faults, repeated by their frequency. */
const KINDS: readonly Fault['type'][] = [
  ...(['crash', 'crash', 'crash', 'partition', 'partition', 'partition', 'pause', 'loss', 'loss'] as const),
  ...(['duplication', 'delay', 'delay', 'disk-full', 'slow-disk', 'slow-disk', 'drift'] as const),
];

/** Each seed has faults of some kinds only, so that some runs have many of one kind. At most a minority of disks is damaged. */
function faultsBy(chance: Chance, nodes: readonly NodeId[]): Fault[] {
  const kinds = KINDS.filter(() => chance.happens(0.4));
  const count = kinds.length === 0 ? 0 : chance.below(20);
  const faults = Array.from({ length: count }, () => {
    const during = { at: chance.between(0, BUSY), lasts: chance.between(10, BUSY / 2) };
    const type = chance.oneOf(kinds);
    return { type, ...during, ...detailsBy(chance, nodes)[type]() } as Fault;
  });
  const mayBeDamaged = nodes.slice((nodes.length + 1) / 2);
  return faults.map((fault) =>
    fault.type === 'crash' && !mayBeDamaged.includes(fault.nodes[0]!) ? { ...fault, damages: false } : fault,
  );
}

/** For each kind of fault, a function that draws its details. */
function detailsBy(chance: Chance, nodes: readonly NodeId[]) {
  const target = (): Target => (chance.happens(0.5) ? 'leader' : chance.oneOf(nodes));
  return {
    crash: () => ({
      nodes: [target(), ...(chance.happens(0.25) ? nodes : [])],
      io: 1 + chance.below(8),
      keeps: chance.oneOf([0, 0, 1, chance.unit()]),
      damages: chance.happens(0.4),
    }),
    pause: () => ({ node: target() }),
    partition: () => ({
      side: Array.from({ length: 1 + chance.below(Math.max(1, (nodes.length - 1) >> 1)) }, target),
      spared: chance.happens(0.2) ? chance.oneOf(nodes) : null,
      ways: chance.oneOf(['out', 'in', 'both', 'both', 'both'] as const),
    }),
    loss: () => ({ rate: chance.between(0.05, 0.6) }),
    duplication: () => ({ rate: chance.between(0.05, 0.8) }),
    delay: () => ({ most: chance.between(5, 400) }),
    'disk-full': () => ({ node: target(), fits: chance.oneOf([0, 1, chance.unit()]) }),
    'slow-disk': () => ({ node: target(), sync: chance.between(5, 150) }),
    drift: () => ({ node: target(), rate: chance.between(0.2, 4) }),
  } satisfies { [Type in Fault['type']]: () => Omit<FaultKind & { type: Type }, 'type'> };
}
