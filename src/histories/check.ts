/**
 * Checks whether a history is linearizable (see docs/histories.md). The history is split into partitions with
 * disjoint keys, and search.ts looks for a linearization of each. If a partition has none, further searches
 * find the first reply that cannot be explained, and the replies that would have been valid in its place.
 *
 * The *budget* limits the total work of all searches, counted in search configurations.
 *
 * If keys expire, a line of the history without a timestamp leaves open whether a key has expired by then.
 * The *lenient* check assumes that the key may have expired, so a violation that it finds is certain. The
 * *strict* check assumes that the key has not expired, so a linearization that it finds is certain.
 */
import type { KeyValues } from '../../spec/multi-paxos/key-value.ts';
import { findUntimedLines, findUnusableTime, type MissingTimes, withExpiries } from './expiry.ts';
import {
  DEFAULT_MAX_CONFIGURATIONS,
  type HistoryReply,
  type HistoryReport,
  type Operation,
  type Violation,
} from './format.ts';
import { searchLinearization } from './key-value-search.ts';
import { applyInPlace } from './machine.ts';
import { countOperations, keysOf, type Operations, partitionByKey, truncateHistory } from './operations.ts';
import type { Budget, LinearizationResult } from './search.ts';
import { findFailedWrite } from './values.ts';

/** The maximum number of valid replies that a report suggests in place of the wrong reply. */
const MAX_VALID_REPLIES = 8;

const MAX_REPORTED_INITIAL_VALUES = 5;

/**
 * Once one partition has proved non-linearizable, the unfinished partitions are searched for an earlier
 * violation. Those searches may explore as many search configurations as the check has explored so far, or
 * this many if that is more.
 */
const MIN_CONFIGURATIONS_FOR_EARLIER_VIOLATION = 100_000;

/** A partition of the history: the operations on some keys, and the initial values of these keys. */
interface Partition {
  readonly operations: readonly Operation[];
  readonly initial: KeyValues;
}

/** A partition and its search. */
interface PartitionSearch extends Partition {
  /** The suspended search. Each call of `next` runs it for a while. */
  readonly steps: Generator<void, LinearizationResult<Operation> | null>;
  /** The result of the search: undefined while the search runs, and null if the budget ran out. */
  found?: LinearizationResult<Operation> | null;
}

/**
 * Decides whether a history is linearizable, and if not, finds the first violation. The verdict `incomplete`
 * means that the budget ran out, or that keys expire and the history lacks the times to decide.
 *
 * Yields periodically, so that the caller can do other work, or cancel by setting the remaining budget to 0.
 */
export function* checkIncrementally(
  history: Operations,
  budget: Budget = { left: DEFAULT_MAX_CONFIGURATIONS },
): Generator<void, HistoryReport> {
  const report = yield* checkWithExpiries(history, budget, 'lenient');
  if (report.verdict !== 'holds' || findUntimedLines(history.operations).length === 0) return report;

  // Some times are unknown, and the lenient check let keys expire on those lines. The history is certainly
  // linearizable only if it also passes the strict check. Even that check proves nothing if a time is
  // unreadable or out of order, or if a write with a TTL has no time.
  if (findUnusableTime(history.operations)) return { ...report, verdict: 'incomplete' };
  const { verdict, configurations } = yield* checkWithExpiries(history, budget, 'strict');
  return { ...report, configurations, verdict: verdict === 'holds' ? 'holds' : 'incomplete' };
}

/** Checks a history once, with the given treatment of lines that have no time. */
function* checkWithExpiries(
  history: Operations,
  budget: Budget,
  missingTimes: MissingTimes,
): Generator<void, HistoryReport> {
  const { operations, initial = [] } = history;
  const initialByKey = new Map(initial);
  // `withExpiries` adds an `expire` operation, without a reply, for each write with a TTL.
  const partitions = partitionByKey(withExpiries(operations, missingTimes)).map(
    (partition): PartitionSearch => {
      const keys = new Set(initial.length === 0 ? [] : partition.flatMap(keysOf));
      const initialOfPartition = [...keys].flatMap((key): KeyValues => {
        const value = initialByKey.get(key);
        return value === undefined ? [] : [[key, value]];
      });
      return {
        operations: partition,
        initial: initialOfPartition,
        steps: searchLinearization(partition, budget, initialOfPartition),
      };
    },
  );

  yield* searchRoundRobin(partitions);
  const violation = yield* findFirstViolation(partitions, budget);
  const verdictWithoutViolation = partitions.every(({ found }) => found) ? 'holds' : 'incomplete';

  return {
    verdict: violation ? 'violated' : verdictWithoutViolation,
    ...countOperations(history),
    parts: partitions.length,
    configurations: budget.used ?? 0,
    ...sampleInitialValues(initial, violation),
    // `findFailedWrite` notes whether the value that was read comes from a write reported as failed.
    violation: violation && { ...violation, ...findFailedWrite(violation, history) },
  };
}

/** Returns a few of the initial values for a report. The keys of the violating command come first. */
function sampleInitialValues(initial: KeyValues, violation: Violation | null) {
  if (initial.length === 0) return {};
  const violatingKeys = new Set(violation ? keysOf(violation) : []);
  const sample = new Set([
    ...initial.filter(([key]) => violatingKeys.has(key)),
    ...initial.slice(0, MAX_REPORTED_INITIAL_VALUES),
  ]);
  return { initial: [...sample].slice(0, MAX_REPORTED_INITIAL_VALUES), initialKeys: initial.length };
}

/** Checks a history synchronously: runs `checkIncrementally` to completion. */
export function checkHistory(operations: Operations, budget?: Budget): HistoryReport {
  const steps = checkIncrementally(operations, budget);
  for (;;) {
    const { done, value } = steps.next();
    if (done) return value;
  }
}

/**
 * Searches the partitions round-robin until all have finished or one has proved non-linearizable, so that a
 * hard partition cannot use up the budget of the others.
 */
function* searchRoundRobin(partitions: readonly PartitionSearch[]): Generator<void> {
  for (let running: readonly PartitionSearch[] = partitions; running.length > 0;) {
    const unfinished: PartitionSearch[] = [];
    for (const partition of running) {
      const { done, value } = partition.steps.next();
      if (done) partition.found = value;
      else {
        unfinished.push(partition);
        yield;
      }
    }
    if (running.some(({ found }) => found?.linearizable === false)) return;
    running = unfinished;
  }
}

/**
 * Finds the first reply that makes the history non-linearizable, as far as the budget allows. Returns null if
 * no partition has proved non-linearizable.
 */
function* findFirstViolation(
  partitions: readonly PartitionSearch[],
  budget: Budget,
): Generator<void, Violation | null> {
  let first: Violation | null = null;
  const violated = partitions.flatMap((partition) =>
    partition.found?.linearizable === false ? [{ ...partition, found: partition.found }] : [],
  );
  // A partition's first unexplained line holds the first reply that its best partial order does not explain.
  // The partition's violation is on that line or later. So go through the partitions in the order of those
  // lines, and stop when no further partition can have a violation before `first`.
  for (const partition of violated.sort(
    (a, b) => a.found.firstUnexplainedLine! - b.found.firstUnexplainedLine!,
  )) {
    if (first && first.line <= partition.found.firstUnexplainedLine!) break;
    const violation = yield* buildViolation(partition, partition.found, budget);
    if (!first || violation.line < first.line) first = violation;
  }
  if (!first) return null;

  // A partition whose search did not finish may contain a violation before `first`. If the budget runs out
  // before that is known, `first` may not end the shortest non-linearizable prefix.
  const allowance = Math.max(budget.used ?? 0, MIN_CONFIGURATIONS_FOR_EARLIER_VIOLATION);
  const withheld = Math.max(0, budget.left - allowance);
  budget.left = Math.min(budget.left, allowance);
  for (const { operations, initial } of partitions.filter(({ found }) => !found)) {
    const earlier: Partition = { operations: truncateHistory(operations, first.line), initial };
    const found: LinearizationResult<Operation> | null = yield* searchLinearization(
      earlier.operations,
      budget,
      initial,
    );
    if (found === null) first = { ...first, shortest: false };
    else if (!found.linearizable) first = yield* buildViolation(earlier, found, budget);
  }
  budget.left += withheld;
  return first;
}

/**
 * Builds the report of the violation in a non-linearizable partition. `found` is the result of its search.
 */
function* buildViolation(
  partition: Partition,
  found: LinearizationResult<Operation>,
  budget: Budget,
): Generator<void, Violation> {
  const { line, shortest, order } = yield* findShortestViolatingPrefix(partition, found, budget);
  const { operations, initial } = partition;
  const operation = operations.find(({ returned }) => returned === line)!;
  const { client, command, reply } = operation;
  return {
    line,
    shortest,
    client,
    command,
    reply: reply!,
    ...(yield* findValidReplies(
      { operations: truncateHistory(operations, line), initial },
      operation,
      budget,
    )),
    keys: [...new Set(operations.flatMap(keysOf))].sort(),
    // The `expire` operations were added by the checker, and have no line in the history.
    order: order.filter((linearized) => linearized.command.op !== 'expire').map(({ invoked }) => invoked),
  };
}

/**
 * Finds the shortest non-linearizable prefix by binary search, which works because every extension of such a
 * prefix is non-linearizable too. Returns the line of its last reply, and a linearization that explains the
 * replies before that line. `shortest` is false if the budget ran out first.
 */
function* findShortestViolatingPrefix(
  { operations, initial }: Partition,
  found: LinearizationResult<Operation>,
  budget: Budget,
) {
  // The line numbers of all replies. `truncateHistory` cuts the history off after such a line.
  const lines = operations.flatMap(({ returned }) => returned ?? []).sort((a, b) => a - b);
  let { order, firstUnexplainedLine } = found;
  // Invariant: `order` explains the replies before lines[low], and the prefix that ends at lines[high] is
  // non-linearizable.
  let low = lines.indexOf(firstUnexplainedLine!);
  let high = lines.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    const result = yield* searchLinearization(truncateHistory(operations, lines[middle]!), budget, initial);
    if (result === null) break;
    if (!result.linearizable) high = middle;
    // If the prefix is linearizable, the first reply after it is the first one not yet explained.
    firstUnexplainedLine = result.firstUnexplainedLine ?? lines[middle + 1]!;
    // Keep the current `order` if it explains more replies than the order of this search does.
    if (firstUnexplainedLine < lines[low]!) continue;
    low = lines.indexOf(firstUnexplainedLine);
    order = result.order;
  }
  return { line: lines[high]!, shortest: low === high, order };
}

/**
 * Finds replies to `operation` that would make the partition linearizable. Each search excludes the replies
 * found so far. Returns the replies as `fitting`. `all` says whether the list is known to be complete.
 */
function* findValidReplies({ operations, initial }: Partition, operation: Operation, budget: Budget) {
  const fitting: HistoryReply[] = [];
  while (fitting.length < MAX_VALID_REPLIES) {
    // The last argument lets `operation` get any reply but the excluded ones, instead of its recorded reply.
    const found = yield* searchLinearization(operations, budget, initial, {
      operation,
      excludedReplies: fitting,
    });
    if (found === null || !found.linearizable) return { fitting, all: found !== null };
    fitting.push(computeReply(found.order, operation, initial));
  }
  return { fitting, all: false };
}

/** Executes a linearization, and returns the reply that `operation` gets in it. */
function computeReply(order: readonly Operation[], operation: Operation, initial: KeyValues): HistoryReply {
  const entries = new Map(initial.map((entry) => [entry[0], entry]));
  for (const { command, invoked } of order) {
    const reply = applyInPlace(entries, command);
    if (invoked === operation.invoked) return reply;
  }
  throw new Error(`the operation on line ${operation.invoked} is missing from the linearization`);
}
