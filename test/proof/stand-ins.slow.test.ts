/** Compares each trusted function of the log with its stand-in, which must allow the result that Node computes. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeToken, isValue } from '../../scripts/proof/comparison.ts';
import { interpretLog } from '../../scripts/proof/log/interpretation.ts';
import { CHANGE_FIELDS } from '../../scripts/proof/log/memberships.ts';
import { createMembership, sortedLists } from '../../scripts/proof/log/stand-ins.ts';
import { declareLiterals, declareUnknowns } from '../../scripts/proof/script.ts';
import { call } from '../../scripts/proof/translator/operators.ts';
import { Program } from '../../scripts/proof/translator/program.ts';
import { and, EXACT_PRELUDE, or } from '../../scripts/proof/translator/terms.ts';
import {
  integer,
  list,
  object,
  opaque,
  single,
  text,
  type Value,
} from '../../scripts/proof/translator/values.ts';
import { TRUSTED } from '../../scripts/proof/trusted.ts';
import * as entries from '../../spec/multi-paxos/entry.ts';
import * as reconfiguration from '../../spec/multi-paxos/reconfiguration.ts';
import * as stateMachine from '../../spec/multi-paxos/state-machine.ts';
import { majorities } from '../../spec/quorum.ts';
import { Choices } from '../../spec/verification/random/choices.ts';
import {
  ChosenLog,
  createChangeEntry,
  createCommandEntry,
  type Entry,
} from '../../spec/verification/random/chosen-log.ts';
import { createMajorityElectorate } from '../../spec/verification/random/definitions.ts';
import { budget, everyNth } from '../budget.ts';
import type { Any } from '../model-check/untyped.ts';
import { readEdited } from './edits.ts';
import { solve } from './solver.ts';

const shipped: Any = { ...entries, ...reconfiguration, ...stateMachine };
const ACCEPTORS = ['a1', 'a2', 'a3'];
const SLOTS = [1, 2, 3, 4, 5];

function chooseEntry(choose: Choices, log: ChosenLog): Entry {
  if (choose.oneIn(6)) return { value: choose.pick(['', 'c1:0:x', 'acceptors=', '__proto__:1:x']) };
  if (choose.oneIn(3))
    return createCommandEntry({ client: 'c1', number: choose.count(3), operation: choose.pick(['', 'a:b']) });
  const after = choose.oneIn(4) ? choose.below(3) : log.lastChangeSlot;
  const entry = createChangeEntry(choose.some(ACCEPTORS), after, choose.pick(['', 'x: y']));
  return { ...entry, value: entry.value.replace('a1,a2', 'a2,a1,a2') };
}

/** Returns a log, and what an actor may know of it. The proof assumes no order, and allows gaps and repetitions. */
function chooseWorld(choose: Choices) {
  const changesAfter = 1 + choose.below(3);
  const log = new ChosenLog({
    electorate: createMajorityElectorate(ACCEPTORS),
    window: 1,
    changesAfter,
    skipped: 0,
  });
  const meanings = SLOTS.map(() => {
    const entry = chooseEntry(choose, log);
    log.append(entry);
    return entry;
  });
  const entryAt = (slot: number) => ({ slot, value: log.valueAt(slot) });
  return {
    interpretation: interpretLog(log, meanings),
    context: { acceptors: ACCEPTORS, quorums: majorities(ACCEPTORS), changesAfter },
    changes: choose.some([...log.changes, ...log.changes]),
    sorted: SLOTS.filter(() => choose.oneIn(2)).map(entryAt),
    decided: choose.some([...SLOTS, 2]).map(entryAt),
    entry: entryAt(choose.pick(SLOTS)),
    first: choose.below(9),
    last: choose.oneIn(2) ? [] : [choose.below(9)],
  };
}
type World = ReturnType<typeof chooseWorld>;

const worlds = (
  await fc.sample(fc.noBias(fc.array(fc.nat(65_535), { minLength: 6, maxLength: 6 })), {
    numRuns: budget({ ci: 16, night: 300 }),
    seed: budget({ ci: 1, night: Math.floor(Date.now() / 86_400_000) }),
  })
)
  .map((numbers) => chooseWorld(new Choices(numbers)))
  .filter(({ changes }) => changes.length > 0);

const STEP =
  '(sum, { slot }) => (slot === 4 ? undefined : { state: sum + slot, answer: slot > 1 ? sum : undefined })';

/** Unrolls a loop over elements that are written out, but may be absent. */
function createProgram(): Program {
  const program: Program = new Program({
    read: (file) => (file === 'step.ts' ? `export const step = ${STEP};` : readEdited()(file)),
    summarizeLoop: ({ parts }, step, start) =>
      parts.reduce(
        (done, { guard, element }) => (program.paths.branch(guard) ? call(step, done, element) : done),
        start,
      ),
  });
  return program;
}

function toSymbolic(actual: Any, world: World, program: Program): Value {
  const convert = (each: unknown) => toSymbolic(each, world, program);
  if (actual === world.context) return object(createMembership(program.paths));
  if (world.changes.some(({ acceptors }) => acceptors === actual)) return opaque(encodeToken(actual));
  if (typeof actual === 'function') return program.import('step.ts', 'step');
  if (typeof actual !== 'object') return typeof actual === 'number' ? integer(actual) : text(actual);
  if (Array.isArray(actual)) {
    const elements = list(actual.map((each) => single(convert(each))));
    if (actual === world.sorted) sortedLists.add(elements);
    return elements;
  }
  const fields = Object.entries(actual).map(([name, field]) => [name, convert(field)]);
  const opaqueFields = world.changes.includes(actual) ? CHANGE_FIELDS : [];
  return object(
    Object.fromEntries([...fields, ...opaqueFields.map((name) => [name, opaque(encodeToken(actual[name]))])]),
  );
}

const standIns = new Map(
  Object.entries(TRUSTED.declarations).map(([key, { standIn }]) => [key.split('#')[1]!, standIn]),
);

async function compare(name: string, world: World, args: unknown[], actual: unknown) {
  const program = createProgram();
  const outcomes = program.paths.explore(() =>
    call(standIns.get(name)!(program), ...args.map((each) => toSymbolic(each, world, program))),
  );
  const isAllowed = or(...outcomes.map(({ facts, result }) => and(...facts, isValue(result, actual))));
  const script = [
    EXACT_PRELUDE,
    declareLiterals(`${world.interpretation} ${isAllowed}`, true),
    world.interpretation,
    '(define-fun ghost () Int 0) (define-fun learned ((r Int) (s Int) (v Int)) Bool true)',
    declareUnknowns(program.paths, isAllowed),
    `(assert ${isAllowed})`,
  ];
  return (await solve(script.join('\n'), 'witness')).result;
}

const withoutFirst = (result: Any) => result.slice(1);

// biome-ignore format: one function on each line
const FUNCTIONS: [name: string, listArguments: (world: World) => unknown[], plantFault: (result: Any, world: World) => unknown][] = [
  ['withEntry', ({ sorted, first }) => [sorted, { slot: first, value: 'new' }], (result, { sorted }) => [...sorted, ...result]],
  ['groupBySlot', ({ decided }) => [[...decided, { slot: 2, value: 'other' }]], (groups) => groups.map((group: Any) => group.slice(-1))],
  ['applyInTurn', ({ decided }) => [0, decided, new Function(`return ${STEP}`)()], (result) => ({ ...result, answers: [] })],
  ['decodeCommand', ({ entry }) => [entry.value], (command) => command && { ...command, number: command.number + 1 }],
  ['changesIn', ({ decided, entry }) => [[...decided, { ...entry, slot: 0 }]], withoutFirst],
  ['cachedChangesIn', ({ decided, entry }) => [shipped.withDecided(decided, entry)], withoutFirst],
  ['encodeChange', ({ changes: [change] }) => [change!.acceptors, change], (value) => value.split(' ')[0]],
  ['withDecided', ({ decided, entry }) => [decided, entry], withoutFirst],
  ['membersAt', ({ context, changes, first }) => [context, changes, first], (members, { context }) => ({ ...members, quorums: context.quorums })],
  ['membersFrom', ({ context, changes, first, last }) => [context, changes, first, ...last], (members) => members.slice(-1)],
  ['lastCoveredSlot', ({ context, changes, entry }) => [context, { changes, covered: entry.slot - 1 }], (slot) => slot + 1],
];

test('each trusted function with a stand-in is compared', () => {
  const names = [...standIns].flatMap(([name, standIn]) =>
    standIn && typeof shipped[name] === 'function' ? name : [],
  );
  expect(FUNCTIONS.map(([name]) => name)).toEqual(names);
  expect(worlds.length).toBeGreaterThan(10);
});

describe.each(FUNCTIONS)('the stand-in of %s', (name, listArguments, plantFault) => {
  test("allows Node's result", async () => {
    for (const world of everyNth(worlds, 2)) {
      const args = listArguments(world);
      expect(await compare(name, world, args, shipped[name](...args)), JSON.stringify(args)).toBe('sat');
    }
  });

  test('does not allow a wrong result', async () => {
    let answer = 'sat';
    for (const world of worlds) {
      const args = listArguments(world);
      if (answer !== 'unsat')
        answer = await compare(name, world, args, plantFault(shipped[name](...args), world));
    }
    expect(answer).toBe('unsat');
  });
});

test('the solver decides the largest comparison, in which every slot changes the acceptors', async () => {
  const world = chooseWorld(new Choices([293, 71, 692, 719, 487, 95]));
  const args = [world.context, world.changes, world.first, ...world.last];
  const members = shipped.membersFrom(...args);
  expect(members).toHaveLength(SLOTS.length + 1);
  expect(await compare('membersFrom', world, args, members)).toBe('sat');
});

test('a change that is decoded, encoded and decoded again stays the same', async () => {
  const pieces = fc.constantFrom('a1', 'a2', 'B', ',', ',', ' after 7', '0', '99999999', ': ', ' ', '\n');
  const values = await fc.sample(fc.array(pieces, { maxLength: 7 }), { numRuns: 5000, seed: 1 });
  const changes = reconfiguration.changesIn(
    values.map((each) => ({ slot: 9, value: `acceptors=${each.join('')}` })),
  );
  const encoded = changes.map((change) => ({
    slot: 9,
    value: reconfiguration.encodeChange(change.acceptors, change),
  }));
  expect(changes.length).toBeGreaterThan(500);
  expect(reconfiguration.changesIn(encoded)).toEqual(changes);
});
