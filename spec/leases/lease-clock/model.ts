/**
 * A model that checks the rules of the lease clock (rules.ts). It has one lease, one client that asks for the
 * lease's time to live, and two nodes on top of an abstract log. The whole cluster is a single actor.
 *
 * Either node may become the timekeeper at any time, which covers restarts and elections. Proposals may be
 * delayed, and replicas may lag. All clocks have the same rate here.
 */
import type { Envelope, Local, System } from '../../../model-check/index.ts';
import { clause, viewOf } from '../../shared/clause.ts';
import { endsLease } from '../expiry.ts';
import { INITIAL_LEASE_CLOCK, type LeaseClock, type LeaseClockRules, leaseClockRules } from './rules.ts';

export interface LeaseClockBounds {
  /** The duration of a run, in ticks. */
  readonly time: number;
  /** The duration of the lease, in ticks. */
  readonly lease: number;
  /** How far the horizon of a checkpoint lies ahead of the checkpoint's time, in ticks. */
  readonly horizon: number;
  /** The maximum number of epochs in a run. */
  readonly epochs: number;
  /** The maximum number of checkpoints that are proposed in a run. */
  readonly checkpoints: number;
}

/** A command that the timekeeper proposes. `passed` is the age of the lease on the timekeeper's clock. */
type Command =
  | { readonly op: 'checkpoint'; readonly checkpoint: LeaseClock }
  | { readonly op: 'expire'; readonly epoch: number; readonly passed: number };

/** The replicated state after some entry of the log. */
interface Replica {
  readonly clock: LeaseClock;
  /** The node that has started the current epoch. */
  readonly timekeeper: number | null;
  /** The start time that was stored with the lease, or null while there is no lease. */
  readonly latestStart: number | null;
}

interface Node {
  /** The index in `log` of the state that the node has applied. */
  readonly applied: number;
  /** The time that the node's copy of the lease clock shows. */
  readonly reading: number;
  /**
   * The clock reading from which the node counts the lease, or null if the node has not applied the lease.
   */
  readonly start: number | null;
  /** The command that the node has proposed and that is not decided yet. */
  readonly proposal: Command | null;
}

/** The whole state of the model. */
interface World {
  /** The real time, in ticks. */
  readonly now: number;
  /** The replicated state after each chosen entry, starting with the state of the node that lags most. */
  readonly log: readonly Replica[];
  readonly nodes: readonly Node[];
  /** The number of checkpoints proposed so far. */
  readonly checkpoints: number;
  /** The highest time in a checkpoint that has taken effect. */
  readonly checkpointed: number;
  /** The real time at which the granted duration ends, or null before the lease is granted. */
  readonly grantedUntil: number | null;
  /** The real time at which the key was removed, or null if that has not happened. */
  readonly expiredAt: number | null;
  /** The latest real time until which any report of the time to live has promised that the key will exist. */
  readonly promisedUntil: number;
}

/**
 * The name of a rule, and the index of the node that fires it. The rules of the environment ignore the node.
 */
interface RuleEvent {
  readonly type: string;
  readonly node: number;
}

/** A rule returns the next state, or undefined if it is not enabled. */
type Rule = (world: World, node: number) => World | undefined;

const NODE_INDEXES = [0, 1];
const LEASE_NUMBER = 1;

const latestReplica = ({ log }: World): Replica => log.at(-1) as Replica;
const nodeAt = ({ nodes }: World, index: number): Node => nodes[index] as Node;
/** Returns the replicated state that a node has applied. */
const replicaOf = (world: World, index: number): Replica =>
  world.log[nodeAt(world, index).applied] as Replica;
/**
 * Returns whether a node believes that it is the timekeeper. A node that lags may have been replaced already.
 */
const isTimekeeper = (world: World, index: number): boolean => replicaOf(world, index).timekeeper === index;

function withNode(world: World, index: number, changes: Partial<Node>): World {
  return { ...world, nodes: world.nodes.with(index, { ...nodeAt(world, index), ...changes }) };
}

/** Appends an entry to the log, given the changes that the entry makes to the replicated state. */
function append(world: World, changes: Partial<Replica>): World {
  return { ...world, log: [...world.log, { ...latestReplica(world), ...changes }] };
}

/** Drops the states that every node has passed, so that runs that differ only in their past are merged. */
function truncate(world: World): World {
  const first = Math.min(...world.nodes.map(({ applied }) => applied));
  const nodes = world.nodes.map((node) => ({ ...node, applied: node.applied - first }));
  return { ...world, log: world.log.slice(first), nodes };
}

/** Returns the rules by which time passes and the client's lease is granted. */
function environmentRules(bounds: LeaseClockBounds, rules: LeaseClockRules): Record<string, Rule> {
  return {
    tick(world) {
      if (world.now === bounds.time) return undefined;
      const nodes = world.nodes.map((node, index) => ({
        ...node,
        reading: rules.advance(node.reading, 1, replicaOf(world, index).clock),
      }));
      return { ...world, now: world.now + 1, nodes };
    },
    grant(world) {
      if (world.grantedUntil !== null) return undefined;
      const granted = append(world, { latestStart: rules.latestStart(latestReplica(world).clock) });
      return { ...granted, grantedUntil: world.now + bounds.lease };
    },
  };
}

/** Returns the rules of a node. */
function nodeRules(bounds: LeaseClockBounds, rules: LeaseClockRules): Record<string, Rule> {
  return {
    'start-epoch'(world, index) {
      const { clock } = latestReplica(world);
      if (clock.epoch === bounds.epochs) return undefined;
      // The nodes are interchangeable, so it is enough to let node 0 be the first timekeeper.
      if (clock.epoch === 0 && index > 0) return undefined;
      return append(world, { clock: rules.startEpoch(clock), timekeeper: index });
    },
    apply(world, index) {
      const node = nodeAt(world, index);
      const before = replicaOf(world, index);
      const after = world.log[node.applied + 1];
      if (!after) return undefined;
      // Within an epoch, a node counts the lease from the moment at which it applied the grant. In a new
      // epoch the clock continues from the last checkpoint, so the node counts from the stored start instead.
      const isGranted = before.latestStart === null && after.latestStart !== null;
      const sameEpochStart = isGranted ? node.reading : node.start;
      const start = after.clock.epoch === before.clock.epoch ? sameEpochStart : after.latestStart;
      const reading = rules.adjust(node.reading, before.clock, after.clock);
      return truncate(withNode(world, index, { applied: node.applied + 1, reading, start }));
    },
    'propose-checkpoint'(world, index) {
      const { reading, proposal } = nodeAt(world, index);
      if (!isTimekeeper(world, index) || proposal || world.checkpoints === bounds.checkpoints)
        return undefined;
      const { epoch, horizon } = replicaOf(world, index).clock;
      const checkpoint = { epoch, time: reading, horizon: reading + bounds.horizon };
      if (checkpoint.horizon <= horizon) return undefined;
      const proposed = withNode(world, index, { proposal: { op: 'checkpoint', checkpoint } });
      return { ...proposed, checkpoints: world.checkpoints + 1 };
    },
    'propose-expiry'(world, index) {
      const { reading, start, proposal } = nodeAt(world, index);
      if (!isTimekeeper(world, index) || proposal || start === null) return undefined;
      const passed = reading - start;
      if (passed < bounds.lease) return undefined;
      const { epoch } = replicaOf(world, index).clock;
      return withNode(world, index, { proposal: { op: 'expire', epoch, passed } });
    },
    decide(before, index) {
      const { proposal } = nodeAt(before, index);
      if (!proposal) return undefined;
      const world = withNode(before, index, { proposal: null });
      const { clock } = latestReplica(world);
      if (proposal.op === 'checkpoint') {
        const next = rules.applyCheckpoint(clock, proposal.checkpoint);
        if (next === clock) return world;
        return { ...append(world, { clock: next }), checkpointed: Math.max(world.checkpointed, next.time) };
      }
      const end = { number: LEASE_NUMBER, passed: proposal.passed };
      const isOver = endsLease(end, { number: LEASE_NUMBER, lasts: bounds.lease });
      return isOver && rules.acceptsExpiry(clock, proposal.epoch)
        ? { ...world, expiredAt: world.now }
        : world;
    },
  };
}

/**
 * Updates `promisedUntil`, as if the client asked every node for the time to live in every state, and read
 * the current epoch at once to validate the report. Reading the epoch later would promise no more, because
 * the report stays the same and a change of the epoch can only invalidate it.
 */
function recordPromises(world: World, bounds: LeaseClockBounds, rules: LeaseClockRules): World {
  if (world.grantedUntil === null || world.expiredAt !== null) return world;
  const promises = NODE_INDEXES.filter(
    (index) =>
      isTimekeeper(world, index) &&
      rules.trustsReport(replicaOf(world, index).clock.epoch, latestReplica(world).clock.epoch),
  ).map((index) => {
    const { reading, start } = nodeAt(world, index);
    // A lease that the timekeeper has not applied yet is reported with its whole duration.
    const remainingTicks = bounds.lease - Math.max(0, reading - (start ?? reading));
    return world.now + Math.max(0, remainingTicks);
  });
  return { ...world, promisedUntil: Math.max(world.promisedUntil, ...promises) };
}

/** Builds the model. Tests pass the rules of a mutant to show that the properties can fail. */
export function leaseClockModel(
  bounds: LeaseClockBounds,
  rules: LeaseClockRules = leaseClockRules,
): System<World, Envelope, RuleEvent> {
  const rulesOfEnvironment = environmentRules(bounds, rules);
  const rulesOfNodes = nodeRules(bounds, rules);
  const allRules = { ...rulesOfEnvironment, ...rulesOfNodes };
  const steps: RuleEvent[] = [
    ...Object.keys(rulesOfEnvironment).map((type) => ({ type, node: 0 })),
    ...Object.keys(rulesOfNodes).flatMap((type) => NODE_INDEXES.map((node) => ({ type, node }))),
  ];
  // A run ends when the key is removed.
  const applyRule = (world: World, { type, node }: RuleEvent) =>
    world.expiredAt === null ? allRules[type]?.(world, node) : undefined;

  const invariant = (name: string, statement: string, isViolated: (world: World) => boolean) => {
    const violated = viewOf(name, 'cluster', ({ state }: Local<World, Envelope>) => isViolated(state));
    const clauses = [clause([violated], (found) => (found ? `expected that ${statement}` : undefined))];
    return { name, kind: 'requirement' as const, statement, clauses };
  };

  const initial: World = {
    now: 0,
    log: [{ clock: INITIAL_LEASE_CLOCK, timekeeper: null, latestStart: null }],
    nodes: NODE_INDEXES.map(() => ({ applied: 0, reading: 0, start: null, proposal: null })),
    checkpoints: 0,
    checkpointed: 0,
    grantedUntil: null,
    expiredAt: null,
    promisedUntil: 0,
  };
  return {
    name: 'lease-clock',
    covers: [`2 nodes and one lease, within the bounds ${JSON.stringify(bounds)}`],
    actors: [
      {
        name: 'cluster',
        role: 'cluster',
        initial,
        internal: (world) => steps.filter((step) => applyRule(world, step) !== undefined),
        transition(world, event) {
          const next = 'node' in event ? applyRule(world, event) : undefined;
          return {
            rule: next ? event.type : null,
            state: next ? recordPromises(next, bounds, rules) : world,
            send: [],
          };
        },
      },
    ],
    properties: [
      invariant(
        'never-early',
        'a key lasts for the duration of its lease',
        ({ expiredAt, grantedUntil }) => expiredAt !== null && expiredAt < (grantedUntil ?? 0),
      ),
      invariant(
        'ttl-is-kept',
        'a key lasts for as long as the client was told',
        ({ expiredAt, promisedUntil }) => expiredAt !== null && expiredAt < promisedUntil,
      ),
      invariant(
        'checkpoint-is-kept',
        'the clock of a node that has applied the whole log is not behind the last checkpoint',
        ({ nodes, log, checkpointed }) =>
          nodes.some(({ applied, reading }) => applied === log.length - 1 && reading < checkpointed),
      ),
    ],
    coverageGoals: [
      {
        name: 'expires-after-takeover',
        statement: 'the second timekeeper ends a lease',
        step: ({ after: { state } }) => state.expiredAt !== null && latestReplica(state).clock.epoch === 2,
      },
    ],
    rules: Object.keys(allRules),
  };
}
