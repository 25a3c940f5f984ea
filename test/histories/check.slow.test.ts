/** Compares the history checker with brute force, and with the model checker's linearizability observer. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { encodeKeyValue, type KeyValueCommand, keyValue } from '../../spec/multi-paxos/key-value.ts';
import { emptyHistory, invoked, returned } from '../../spec/multi-paxos/model/linearizability.ts';
import type { StateMachine } from '../../spec/multi-paxos/state-machine.ts';
import { checkHistory } from '../../src/histories/check.ts';
import type { HistoryLine, HistoryReport } from '../../src/histories/format.ts';
import { keysOf, pairOperations, truncateHistory } from '../../src/histories/operations.ts';
import { budget } from '../budget.ts';
import { explains, explanation, histories, isLinearizable } from './histories.ts';

/** The observer's verdict. A client that gave up on an operation continues under a new name. */
function observed(lines: readonly HistoryLine[]): boolean {
  const machine = keyValue as StateMachine;
  const failed = new Set<HistoryLine>();
  const open = new Map<string, HistoryLine>();
  for (const line of lines) {
    if (line.type === 'invoke') open.set(line.client, line);
    if (line.type === 'fail') failed.add(open.get(line.client)!);
  }
  const lives = new Map<string, number>();
  let history = emptyHistory(machine);
  for (const line of lines) {
    const client = `${line.client}.${lives.get(line.client) ?? 0}`;
    if (line.type === 'unknown') lives.set(line.client, (lives.get(line.client) ?? 0) + 1);
    if (line.type === 'invoke' && !failed.has(line)) {
      const asked = { kind: 'command' as const, operation: encodeKeyValue(line.command as KeyValueCommand) };
      history = invoked(machine, history, client, asked);
    }
    if (line.type === 'return') history = returned(history, client, JSON.stringify(line.reply));
  }
  return history.wrong === null;
}

describe('checkHistory on random histories', () => {
  test('agrees with brute force on the verdict and on the explanation of a violation', async () => {
    const seen = { holds: 0, violated: 0, unknown: 0, several: 0 };
    await fc.assert(
      fc.property(histories(6), (lines) => {
        const given = pairOperations(lines);
        const { operations } = given;
        const report = checkHistory(given);
        const { verdict, violation, unknown, parts } = report;
        expect(verdict).toBe(isLinearizable(operations) ? 'holds' : 'violated');
        seen[verdict as 'holds' | 'violated'] += 1;
        if (unknown > 0 && violation) seen.unknown += 1;
        if (parts > 1 && violation) seen.several += 1;
        const expected = explanation(operations);
        expect(violation === null).toBe(expected === null);
        if (violation && expected) expectExplained(violation, expected, operations);
      }),
      { numRuns: budget({ ci: 100, night: 500 }), seed: 1990 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(budget({ ci: 10, night: 30 }));
  });

  function expectExplained(
    violation: NonNullable<HistoryReport['violation']>,
    expected: NonNullable<ReturnType<typeof explanation>>,
    operations: ReturnType<typeof pairOperations>['operations'],
  ) {
    expect({
      ...expected,
      shortest: true,
      all: true,
    }).toEqual({
      line: violation.line,
      fitting: violation.fitting.map((each) => JSON.stringify(each)).sort(),
      shortest: violation.shortest,
      all: violation.all,
    });
    const prefix = truncateHistory(operations, violation.line);
    // The order explains all replies before the first wrong reply.
    const before = truncateHistory(operations, violation.line - 1).filter((each) =>
      keysOf(each).some((key) => violation.keys.includes(key)),
    );
    const order = violation.order.map((line) => before.find((each) => each.invoked === line)!);
    expect(explains(order, before)).toBe(true);
    expect(prefix.find(({ returned: line }) => line === violation.line)).toMatchObject({
      client: violation.client,
      command: violation.command,
      reply: violation.reply,
    });
  }

  test('agrees with the observer of the specification, also on longer histories', async () => {
    const seen = { holds: 0, violated: 0 };
    await fc.assert(
      fc.property(histories(14), (lines) => {
        const { verdict } = checkHistory(pairOperations(lines));
        expect(verdict).toBe(observed(lines) ? 'holds' : 'violated');
        seen[verdict as 'holds' | 'violated'] += 1;
      }),
      { numRuns: budget({ ci: 80, night: 400 }), seed: 1990 },
    );
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(budget({ ci: 10, night: 30 }));
  });
});
