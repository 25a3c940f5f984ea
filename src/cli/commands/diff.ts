/**
 * `synod diff`: gives the same inputs to external programs and to Synod's own Paxos roles, and lists the
 * steps in which they send different messages. A difference is not necessarily a bug: `synod check` decides
 * whether it can violate a property.
 */
import { PaxosConfiguration } from '../../../spec/index.ts';
import {
  type Comparison,
  comparePrograms,
  type Difference,
  type DifferenceKind,
  type ProgramComparison,
  showAnyMessage,
  showInput,
} from '../../conformance/diff.ts';
import { colors as pc } from '../../report/colors.ts';
import { print, printJson } from '../../report/terminal.ts';
import { InputError } from '../../support/input-error.ts';
import { formatInteger } from '../../support/words.ts';
import { loadRequestedSystem } from '../load-system.ts';
import { PAXOS_PROGRAM_ROLES, toFlagName } from '../options.ts';
import {
  BOUNDS_FIRING_EVERY_RULE,
  buildCheckRequest,
  getExternalCallLimits,
  hasExternalPrograms,
} from '../request.ts';
import { selectRoles } from './external.ts';

/** The printed severity of each kind of difference. The keys are in printing order, most severe first. */
const SEVERITY_BY_KIND: Readonly<Record<DifferenceKind, string>> = {
  finding: 'invalid response',
  other: 'possibly harmful: run synod check',
  less: 'harmless by itself: like a lost message',
  again: 'harmless by itself: like a duplicated message',
  nack: 'harmless: nacks are only hints',
};

/**
 * Runs `synod diff`.
 *
 * @returns the exit status: 0 if there is no difference, 1 if there is one, 3 if none was found but the
 *   comparison is incomplete
 */
export async function runDiff({ json = false, ...options }: Record<string, unknown>): Promise<number> {
  const request = buildCheckRequest('paxos', { ...BOUNDS_FIRING_EVERY_RULE, ...options });
  const { run } = request;
  if (!hasExternalPrograms(run))
    throw new InputError(
      `synod diff needs a program to compare: give at least one of ${PAXOS_PROGRAM_ROLES.map((role) => `${toFlagName(role)} <command>`).join(', ')}`,
    );

  const built = await loadRequestedSystem(request);
  const configuration = PaxosConfiguration.parse(built.configuration);
  const programs = await comparePrograms(
    configuration,
    selectRoles('paxos', run).commands,
    getExternalCallLimits(run),
  );

  if (json) printJson(programs);
  else
    print(...programs.flatMap((program, index) => [...(index === 0 ? [] : ['']), ...formatProgram(program)]));

  const actors = programs.flatMap((program) => program.actors);
  const dependsOnLabels = programs.some(({ labels }) => labels.length > 0);
  if (dependsOnLabels || actors.some(({ differences }) => differences.length > 0)) return 1;
  return actors.some(({ isCut }) => isCut) ? 3 : 0;
}

function formatProgram({ role, command, actors, labels }: ProgramComparison): string[] {
  const labelLines = labels.map((text) => `  with other rounds, values or actor names: ${text}`);
  return [`${pc.bold(role)} ${command}`, ...actors.flatMap(formatActor), ...labelLines];
}

/**
 * Returns a summary line for one actor, followed by its differences, most severe first. `isCut` is true if
 * the comparison stopped early, at a limit or because the program failed.
 */
function formatActor({ actor, steps, differences, isCut }: Comparison): string[] {
  const differingSteps = differences.reduce((sum, { times }) => sum + times, 0);
  const incompleteNote = isCut ? ' (comparison incomplete)' : '';
  const summary =
    differingSteps === 0
      ? pc.green(
          `✓ sends the same messages as Synod's role in ${formatInteger(steps)} steps${incompleteNote}`,
        )
      : `differs in ${formatInteger(differingSteps)} of ${formatInteger(steps)} steps${incompleteNote}`;

  const kinds = Object.keys(SEVERITY_BY_KIND) as DifferenceKind[];
  const sorted = [...differences].sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  return [`  ${actor} ${summary}`, ...sorted.flatMap(formatDifference)];
}

/**
 * Returns the lines that say how often a difference occurs, and show one example of it. In the example,
 * `path` holds the earlier inputs, `ours` the messages of Synod's role, and `theirs` those of the program.
 * `text` is set only if the program gave no valid response.
 */
function formatDifference({ kind, times, example }: Difference): string[] {
  const { path, input, ours, theirs, text } = example;
  const listMessages = (messages: typeof ours) => messages.map(showAnyMessage).join(', ') || 'nothing';
  const context = path.length === 0 ? 'in the initial state' : `after ${path.map(showInput).join(', ')}`;
  return [
    '',
    `    ${formatInteger(times)} × ${SEVERITY_BY_KIND[kind]}`,
    `      ${context}, given ${showInput(input)}`,
    `      ${text ?? `the program sends ${listMessages(theirs)}; Synod's role sends ${listMessages(ours)}`}`,
  ];
}
