/**
 * Repeats single states of a search by slots with the tables of the general search, which run every function on plain
 * values and through the gateway. The test of purity and the review work on these calls.
 */
import type { Any } from '../protocol/parts/types.ts';
import { withoutTries } from '../purity/reuse.ts';
import { SystemTables } from '../search/system-tables.ts';
import type { SlotClaims } from './slot-claims.ts';
import type { SlotSpace } from './slot-space.ts';
import type { AnySystem } from './translation.ts';

type Tables = SystemTables<Any, Any, Any>;

/** The first states are all audited. After them, each audited state lies this much further on than the last. */
const FULLY_AUDITED_STATES = 16;
const AUDIT_SPACING = 1.25;

/** Returns a function that says whether to audit the state with this number. The numbers must ascend. */
export function createAuditSchedule(): (stateNumber: number) => boolean {
  let next = 0;
  return (stateNumber) => {
    if (stateNumber < next) return false;
    next = stateNumber < FULLY_AUDITED_STATES ? stateNumber + 1 : AUDIT_SPACING * stateNumber;
    return true;
  };
}

function toLocals({ tabulation }: Tables, states: readonly unknown[], vector: Int32Array): Int32Array {
  const locals = states.map((state, actor) => tabulation.internInitial(actor, state));
  return Int32Array.from([...locals, vector.at(-1)!]);
}

const statesIn = ({ system, tabulation }: Tables, locals: Int32Array): unknown[] =>
  system.actors.map((_, actor) => tabulation.localOf(actor, locals[actor]!).state);

export const toVector = (tables: Tables, space: SlotSpace, locals: Int32Array): Int32Array =>
  space.encode(statesIn(tables, locals), tables.crashesIn(locals));

/** Returns whether the slots give a state the same successors and the same violations as the tables do. */
export function agreesWithTables(
  tables: Tables,
  space: SlotSpace,
  claims: SlotClaims,
  vector: Int32Array,
): boolean {
  const { checker, globalChecks } = tables;
  const locals = toLocals(tables, space.decode(vector), vector);
  const expected = withoutTries(() => tables.stepsFrom(locals))
    .map((taken) => toVector(tables, space, tables.successor(locals, taken)).join())
    .filter((text) => text !== vector.join());
  const found = new Set(
    [...checker.properties, ...checker.coverageGoals].filter((each) => checker.isViolatedIn(each, locals)),
  );
  withoutTries(() =>
    globalChecks.visitResults(locals, (tracked, extraSteps) => extraSteps === 0 && found.add(tracked)),
  );

  space.expand(vector);
  const successors: string[] = [];
  space.hasSuccessor(vector, (next) => {
    successors.push(next.join());
    return false;
  });
  return (
    successors.sort().join(' ') === expected.sort().join(' ') &&
    [...checker.properties, ...checker.coverageGoals].every(
      (each) => claims.isViolatedIn(each, vector) === found.has(each),
    )
  );
}

/**
 * Makes all calls for one state in new tables, which repeat every one of their first calls.
 *
 * @param known the tables of the search, whose copy of the state may have its keys in another order than the slots have
 * @throws SystemError for the mistake in the system, if the calls show one
 */
export function explainFailure(system: AnySystem, known: Tables, space: SlotSpace, vector: Int32Array): void {
  withoutTries(() => {
    const tables = new SystemTables(system);
    const states = statesIn(known, toLocals(known, space.decode(vector), vector));
    const locals = toLocals(tables, states, vector);
    tables.checker.evaluate(tables.checker.checkSets.fullSetId, locals, /* depth */ 0);
    tables.stepsFrom(locals);
    tables.globalChecks.recordResults(locals, /* depth */ 0);
    tables.gateway.repeatCalls();
  });
}
