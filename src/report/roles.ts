/** Formats the results of the roles of a port. */
import type { Report } from '../../model-check/internal.ts';
import { type Extent, formatBounds, type SearchScope } from '../conformance/index.ts';
import { formatCount, formatList } from '../support/words.ts';
import { colors } from './colors.ts';
import type { AnyReport } from './rows.ts';
import { holdsSymbol, incompleteSymbol, violatedSymbol } from './tables.ts';

export type RoleRow = NonNullable<Report['roles']>[number];

const SYMBOLS = { holds: holdsSymbol, violated: violatedSymbol, incomplete: incompleteSymbol };
const ROLES_OF_A_SYSTEM = 3;
const NOT_REACHED = 'not checked, because the check has ended';
const TABLE_HEADINGS = ['searched', 'further searches', 'sampled', 'lacks'];

export const listRoleRows = (report: AnyReport): readonly RoleRow[] =>
  ('roles' in report && report.roles) || [];

export function describeRole({ verdict, missingRules }: RoleRow): string {
  if (!verdict) return NOT_REACHED;
  if (!missingRules) return verdict;
  return `${verdict}, and ${missingRules.length > 0 ? `lacks ${formatList(missingRules)}` : 'has every rule'}`;
}

const measureNames = (rows: readonly RoleRow[]): number => Math.max(...rows.map(({ role }) => role.length));

const formatRow = ({ verdict, role }: RoleRow, nameWidth: number, text: string): string =>
  `${verdict ? SYMBOLS[verdict]() : '-'} ${role.padEnd(nameWidth)}  ${text}`;

export function formatRoleLines(report: AnyReport): string[] {
  const rows = listRoleRows(report);
  return rows.map((row) => formatRow(row, measureNames(rows), describeRole(row)));
}

/** Gives each role one row with the extent of its check. A column that no role fills is left out. */
export function formatRoleTable(report: AnyReport, extents: readonly Extent[]): string[] {
  const rows = listRoleRows(report);
  const cells = extents.map((extent, index) => describeExtent(extent, rows[index]!));
  const columns = TABLE_HEADINGS.map((heading, index) => [heading, ...cells.map((row) => row[index]!)]);
  const [headings = '', ...texts] = alignColumns(columns.filter((column) => column.slice(1).some(Boolean)));
  const nameWidth = measureNames(rows);
  const indent = ' '.repeat('- '.length + nameWidth);
  return [
    `${indent}  ${colors.dim(headings)}`,
    ...rows.map((row, index) => formatRow(row, nameWidth, texts[index] ?? NOT_REACHED)),
  ];
}

/** Returns a cell for each of `TABLE_HEADINGS`. */
function describeExtent(
  { finishedSearches, walks, maxAcceptors }: Extent,
  { missingRules = [] }: RoleRow,
): string[] {
  const [first, ...further] = finishedSearches;
  return [
    first ? `${formatBounds(first)}${first.isRestricted ? ' (partial)' : ''}` : 'no configuration to its end',
    countSearches(further),
    walks > 0 ? `${formatCount(walks, 'walk')}, up to ${formatCount(maxAcceptors, 'acceptor')}` : '',
    formatList(missingRules),
  ];
}

/** The largest bounds of these searches would describe a configuration that none of them has explored. */
function countSearches(searches: readonly SearchScope[]): string {
  if (searches.length === 0) return '';
  const partial = searches.filter(({ isRestricted }) => isRestricted).length;
  return partial > 0 ? `${searches.length} (${partial} partial)` : `${searches.length}`;
}

/** Turns columns of equal length into lines. */
function alignColumns(columns: readonly (readonly string[])[]): string[] {
  const padded = columns.map((column) => {
    const width = Math.max(...column.map(({ length }) => length));
    return column.map((cell) => cell.padEnd(width));
  });
  const joinCells = (index: number) => padded.map((column) => column[index]).join('  ');
  return padded[0]!.map((_, index) => joinCells(index).trimEnd());
}

/** Says whether a port has every rule, if the check has shown that for all roles. */
export function formatCompleteness(report: AnyReport): string[] {
  const rows = listRoleRows(report);
  if (report.verdict !== 'holds' || rows.length < ROLES_OF_A_SYSTEM) return [];
  if (rows.some(({ missingRules }) => !missingRules)) return [];
  const original = report.system === 'paxos' ? 'single-decree Paxos' : 'the plain roles';
  return rows.some(({ missingRules }) => missingRules?.length)
    ? [`The program lacks rules of ${original}. Safety does not depend on those rules.`]
    : [`The program has every rule of ${original}.`];
}

/** Names who is at fault, as the end of the line with the verdict `violated`. */
export function describeBlame(report: AnyReport): string {
  const rows = listRoleRows(report);
  if (rows.length === 0) return '';
  const guilty = rows.find(({ verdict }) => verdict === 'violated');
  return guilty ? `, by the ${guilty.role}` : ', by the roles together';
}
