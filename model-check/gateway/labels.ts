/** The options `configuration` and `mutant` only label a report, so they must describe the system that is checked. */
import { isSameJson } from '../json/equality.ts';
import { findOrigin } from '../system/origin.ts';
import type { System } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';

interface GivenLabels {
  readonly configuration?: Readonly<Record<string, unknown>> | undefined;
  readonly mutant?: string | null | undefined;
}

/** @throws SystemError if a report with the given labels would describe another system */
export function refuseFalseLabels(caller: string, system: object, given: GivenLabels): void {
  const refuse = (place: string, value: unknown, expected: string) => {
    throw new SystemError(
      `${caller}: ${place}: ${JSON.stringify(value)}: expected ${expected}; this option only labels the report, so build the system that you want to check`,
    );
  };
  const { bounds, reportLabels }: Partial<System> = Object(system);
  const { configuration = Object(bounds), mutants = [] } =
    findOrigin(Object(system))?.labels ?? reportLabels ?? {};
  for (const [name, value] of Object.entries(given.configuration ?? {})) {
    const actualValue: unknown = Reflect.get(configuration, name);
    if (value === undefined || isSameJson(value, actualValue ?? false)) continue;
    const expected = actualValue === undefined ? 'a bound that the system has' : JSON.stringify(actualValue);
    refuse(`configuration: ${name}`, value, expected);
  }
  if (given.mutant && !mutants.includes(given.mutant))
    refuse('mutant', given.mutant, mutants[0] ? `"${mutants[0]}"` : 'null, because the system is no mutant');
}
