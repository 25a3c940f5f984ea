import {
  addWarnings,
  concludeCheck,
  type Report,
  type Warning,
  type WarningPolicy,
} from '../../../../model-check/internal.ts';

interface PropertyRow {
  readonly name: string;
  readonly notApplicable?: string | undefined;
}

/** Only the end of a check shows whether the programs have done what a selected property judges. */
export function warnOfUncheckedProperties(
  properties: readonly PropertyRow[],
  selected: readonly string[] = [],
): Warning[] {
  return selected.flatMap((name): Warning[] => {
    const row = properties.find((each) => each.name === name);
    const reason = row ? row.notApplicable : 'it does not apply to this program';
    return reason
      ? [{ name: 'unchecked-property', text: `${name} is selected, but not checked: ${reason}` }]
      : [];
  });
}

/** Gives a search of programs its verdict. For a port, one role is enough to exercise a selected property. */
export function concludeProgramCheck(
  report: Report,
  policy: WarningPolicy,
  selected: readonly string[] | undefined,
): Report {
  const isFinished = report.verdict === 'holds' || report.failedByWarnings;
  const warnings = isFinished ? warnOfUncheckedProperties(report.properties, selected) : [];
  return concludeCheck(addWarnings(report, warnings), policy);
}
