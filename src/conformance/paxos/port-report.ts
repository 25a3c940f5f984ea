/** Merges the reports of the roles of a port into one. */
import { addWarnings, listWarnings, type Report, type Warning } from '../../../model-check/internal.ts';
import { sumOf } from '../../support/collections.ts';
import type { CombinedResult, PortOverview } from '../programs/kind.ts';
import type { CheckLimits } from '../programs/limits.ts';
import { measureExtent } from '../programs/plan/scope.ts';
import type { CheckResult } from '../programs/plan/stage.ts';
import type { BuiltInRoleName } from '../programs/protocol.ts';
import { describeConformanceStop } from '../programs/stop-reason.ts';
import { optionNameOf } from './startup.ts';

export interface RoleResult extends CheckResult {
  readonly role: BuiltInRoleName;
  readonly missingRules: string[] | undefined;
  /** The properties that read the state of this role. In the check of another role, they read Synod's own. */
  readonly internalProperties: readonly string[];
}

type Scope = NonNullable<Report['scope']>;
type Property = Report['properties'][number];

/**
 * @param results those of the first roles, up to a violation or a limit
 * @param together the result of all roles together, if the check has got that far
 */
export function mergeReports(
  roles: readonly BuiltInRoleName[],
  results: readonly RoleResult[],
  together: CheckResult | undefined,
  limits: CheckLimits,
): CombinedResult {
  const all = [...results, ...(together ? [together] : [])];
  const violated = all.find(({ report }) => report.verdict === 'violated');
  const blamed = together && together === violated ? findBlamedRole(together.report) : undefined;
  const lines = roles.map((role) => {
    const result = results.find((each) => each.role === role);
    const name = optionNameOf(role);
    if (name === blamed) return { role: name, verdict: 'violated' as const };
    if (!result) return { role: name };
    const { report, missingRules } = result;
    return { role: name, verdict: report.verdict, ...(missingRules && { missingRules }) };
  });
  const common = { roles: lines, seconds: limits.elapsedSeconds() };
  if (violated) return { system: violated.system, report: { ...violated.report, ...common } };

  // A selected property may judge only some of the roles.
  const exercised = all.filter(({ stopped }) => stopped?.kind !== 'not-exercised');
  const incomplete = exercised.filter(({ report }) => report.verdict === 'incomplete');
  const unfinished = incomplete.find(({ report }) => !report.failedByWarnings);
  // The merged report takes its verdict and its reason from the worst part: one that has not finished, or else one
  // that warnings have failed. Without such a part, the last role's report serves.
  const base =
    unfinished ?? incomplete[0] ?? results.findLast((each) => exercised.includes(each)) ?? results[0]!;
  const { warnings: _, namedWarnings: __, failedByWarnings, ...fields } = base.report;
  // A limit may also end the check between two parts, each of which has finished.
  const isCut = !together && !unfinished;
  const report: Report = {
    ...fields,
    ...common,
    ...(isCut
      ? { verdict: 'incomplete', stopped: describeConformanceStop(limits.explainEarlyStop()) }
      : failedByWarnings && { failedByWarnings }),
    ...addFigures(results),
    properties: mergeProperties(results, /* isFinished */ !isCut && !unfinished),
    covers: mergeLines(results, ({ report }) => report.covers),
    scope: mergeScopes(results, together),
    foreign: results.flatMap((each) => each.report.foreign ?? []),
    // Each role's gaps in coverage are among its warnings.
    reached: [],
    rules: [],
  };
  return {
    system: base.system,
    report: addWarnings(report, listRoleWarnings(results, together, report)),
    overview: createOverview(results, together),
  };
}

function findBlamedRole({ guiltyAnswers, foreign = [] }: Report): string | undefined {
  const role = guiltyAnswers?.answers[0]?.role ?? foreign.find(({ findings }) => findings.length > 0)?.role;
  return role && optionNameOf(role as BuiltInRoleName);
}

function addFigures(results: readonly RoleResult[]) {
  const total = (field: 'distinctStates' | 'transitions' | 'questions') =>
    sumOf(results, ({ report }) => report[field]);
  return {
    distinctStates: total('distinctStates'),
    transitions: total('transitions'),
    questions: total('questions'),
    diameter: Math.max(...results.map(({ report }) => report.diameter)),
  };
}

/** A property gets its worst verdict among the roles to which it applies. */
function mergeProperties(results: readonly RoleResult[], isFinished: boolean): Property[] {
  const properties = results.flatMap(({ report }) => report.properties);
  return [...Map.groupBy(properties, ({ name }) => name)].map(([name, same]): Property => {
    const { kind, statement } = same[0]!;
    if (results.some(({ internalProperties }) => internalProperties.includes(name)))
      return {
        name,
        kind,
        statement,
        verdict: 'incomplete',
        notApplicable: 'reads the internal state of a role',
      };
    const applicable = same.filter(({ notApplicable }) => !notApplicable);
    const worst = applicable.find(({ verdict }) => verdict === 'violated') ?? applicable[0] ?? same[0]!;
    return worst.verdict === 'holds' && !isFinished ? { ...worst, verdict: 'incomplete' } : worst;
  });
}

/** Lists each line once, after the roles that it applies to unless it applies to all of them. */
function mergeLines(
  results: readonly RoleResult[],
  select: (result: RoleResult) => readonly string[],
): string[] {
  const lines = results.flatMap((result) =>
    [...new Set(select(result))].map((text) => ({ role: result.role, text })),
  );
  const merged = [...Map.groupBy(lines, ({ text }) => text)].map(([text, same]) => {
    const isCommon = same.length === results.length && results.length > 1;
    return { prefix: isCommon ? '' : `${same.map(({ role }) => optionNameOf(role)).join(', ')}: `, text };
  });
  return [...Map.groupBy(merged, ({ prefix }) => prefix).values()]
    .flat()
    .map(({ prefix, text }) => prefix + text);
}

const hasHeld = (result: CheckResult | undefined): boolean => result?.report.verdict === 'holds';

const describeWalksTogether = (together: CheckResult | undefined): string[] =>
  hasHeld(together) ? ['further random walks with all these roles together'] : [];

function mergeScopes(results: readonly RoleResult[], together: CheckResult | undefined): Scope {
  const merge = (heading: keyof Scope) => mergeLines(results, ({ report }) => report.scope?.[heading] ?? []);
  return {
    searched: merge('searched'),
    sampled: [...merge('sampled'), ...describeWalksTogether(together)],
    notChecked: [...merge('notChecked'), ...(hasHeld(together) ? [] : ['the roles together'])],
    assumed: merge('assumed'),
  };
}

function createOverview(results: readonly RoleResult[], together: CheckResult | undefined): PortOverview {
  const measure = ({ scope = [] }: RoleResult) => measureExtent(scope);
  const remarks = mergeLines(results, (result) => measure(result).sampleRemarks);
  return { extents: results.map(measure), sampled: [...remarks, ...describeWalksTogether(together)] };
}

function listRoleWarnings(
  results: readonly RoleResult[],
  together: CheckResult | undefined,
  merged: Report,
): Warning[] {
  const known = results.flatMap(({ report }) => listWarnings(report).map(({ text }) => text));
  const ofRoles = results.flatMap(({ role, report }) =>
    listWarnings(report).map(({ name, text }) => ({ name, text: `${optionNameOf(role)}: ${text}` })),
  );
  const ofAll = together?.report.namedWarnings?.filter(({ text }) => !known.includes(text)) ?? [];
  // A report that holds derives this warning from its properties.
  const isDerived = ({ name }: { name: string }) => name === 'violated-lemma' && merged.verdict === 'holds';
  return [...ofRoles, ...ofAll].filter((warning) => !isDerived(warning)) as Warning[];
}
