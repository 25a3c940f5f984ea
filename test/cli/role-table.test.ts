import { expect, test } from 'vitest';
import { measureExtent, type ScopePart } from '../../src/conformance/programs/plan/scope.ts';
import { formatRoleTable, type RoleRow } from '../../src/report/roles.ts';
import type { AnyReport } from '../../src/report/rows.ts';
import { renderWithoutColors } from '../../src/report/terminal.ts';

const search = (acceptors: number, ballots: number, isRestricted = false): ScopePart => ({
  kind: 'search',
  isFinished: true,
  sizes: { acceptors, ballots },
  isRestricted,
});
const UNFINISHED: ScopePart = { kind: 'search', isFinished: false };
const WALKS = { rounds: 9, slots: 20, features: [] };

const formatTable = (roles: RoleRow[], ...scopes: ScopePart[][]): string[] =>
  formatRoleTable({ roles } as AnyReport, scopes.map(measureExtent)).map(renderWithoutColors);

test('a row has the bounds of one search, counts the other searches, and adds up the walks', () => {
  const scope: ScopePart[] = [
    search(3, 2),
    search(1, 3),
    search(5, 4, /* isRestricted */ true),
    { kind: 'large-runs', seed: 1, runs: 1000, acceptors: [1, 7], ...WALKS },
    { kind: 'server-runs', runs: 8, acceptors: [3], ...WALKS },
  ];
  expect(formatTable([{ role: 'leader', verdict: 'holds', missingRules: ['the rule skip'] }], scope)).toEqual(
    [
      '          searched                   further searches  sampled                         lacks',
      '✓ leader  3 acceptors and 2 ballots  2 (1 partial)     1,008 walks, up to 7 acceptors  the rule skip',
    ],
  );
});

test('the table of an interrupted check claims no unfinished search, and no role that was not reached', () => {
  const roles: RoleRow[] = [
    { role: 'acceptor', verdict: 'incomplete' },
    { role: 'proposer', verdict: 'incomplete' },
    { role: 'learner' },
  ];
  expect(formatTable(roles, [UNFINISHED, search(5, 4, /* isRestricted */ true)], [UNFINISHED])).toEqual([
    '            searched',
    '? acceptor  5 acceptors and 4 ballots (partial)',
    '? proposer  no configuration to its end',
    '- learner   not checked, because the check has ended',
  ]);
});
