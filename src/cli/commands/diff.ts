import { PaxosConfiguration } from '../../../spec/index.ts';
import { type Comparison, compare, type Difference, type Kind } from '../../conformance/programs/diff.ts';
import { labelDifferences } from '../../conformance/programs/label-check.ts';
import { withRoles } from '../../conformance/programs/open.ts';
import type { ExternalRole } from '../../conformance/programs/role.ts';
import { paxosSetup } from '../../conformance/programs/setup.ts';
import { showAnyMessage, showInput } from '../../conformance/programs/show.ts';
import { machinesOf } from '../../conformance/vectors/machine.ts';
import { InputError } from '../../input-error.ts';
import { digits } from '../../words.ts';
import { flagName } from '../options.ts';
import { colors as pc } from '../report/colors.ts';
import { print, printJson } from '../report/terminal.ts';
import { callOptions, checkRequest, EVERY_RULE, hasPrograms } from '../request.ts';
import { programRoles } from '../run-options.ts';
import { systemOf } from './check.ts';
import { commandsOf } from './external.ts';

/** The actors of one program, compared with ours. */
interface Compared {
  readonly role: ExternalRole['name'];
  readonly command: string;
  readonly actors: readonly Comparison[];
  /** Answers that differ with other rounds, values or names. */
  readonly labels: readonly string[];
}

/** The severity of each kind of difference, the most severe first. */
const SEVERITIES: Readonly<Record<Kind, string>> = {
  finding: 'invalid answer',
  other: 'possibly harmful: run synod check',
  less: 'harmless by itself: like a lost message',
  again: 'harmless by itself: like a duplicated message',
  nack: 'harmless: nacks are advice',
};

/** `synod diff`: where programs do not send what our roles send. Returns the exit status. */
export async function runDiff({ json = false, ...given }: Record<string, unknown>): Promise<number> {
  const request = checkRequest('paxos', { ...EVERY_RULE, ...given });
  const { run } = request;
  if (!hasPrograms(run))
    throw new InputError(
      `diff: no program is named: expected ${programRoles.map((role) => `${flagName(role)} <command>`).join(', ')}`,
    );
  const built = await systemOf(request);
  const configuration = PaxosConfiguration.parse(built.configuration);
  const machines = await machinesOf(configuration);
  const setup = paxosSetup(configuration);
  const comparedWith = (role: ExternalRole): Compared => ({
    role: role.name,
    command: role.options.command,
    actors: machines
      .filter(({ self }) => role.actors.includes(self.id))
      .map((each) => compare(each, role, configuration.crashes)),
    labels: labelDifferences(role, setup),
  });
  const compared = await withRoles(setup, commandsOf(setup, run), callOptions(run), async (roles) =>
    roles.map(comparedWith),
  );
  if (json) printJson(compared);
  else print(...compared.flatMap((each, at) => [...(at === 0 ? [] : ['']), ...printed(each)]));
  const actors = compared.flatMap((each) => each.actors);
  const isDifferent = compared.some(({ labels }) => labels.length > 0);
  if (isDifferent || actors.some(({ differences }) => differences.length > 0)) return 1;
  return actors.some(({ isCut }) => isCut) ? 3 : 0;
}

function printed({ role, command, actors, labels }: Compared): string[] {
  const depends = labels.map((text) => `  with other rounds, values and names: ${text}`);
  return [`${pc.bold(role)} ${command}`, ...actors.flatMap(rows), ...depends];
}

function rows({ actor, steps, differences, isCut }: Comparison): string[] {
  const count = differences.reduce((sum, { times }) => sum + times, 0);
  const cut = isCut ? ' (comparison incomplete)' : '';
  const verdict =
    count === 0
      ? pc.green(`✓ sends what ours sends, in ${digits(steps)} steps${cut}`)
      : `differs in ${digits(count)} of ${digits(steps)} steps${cut}`;
  const kinds = Object.keys(SEVERITIES) as Kind[];
  const sorted = [...differences].sort((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
  return [`  ${actor} ${verdict}`, ...sorted.flatMap(row)];
}

function row({ kind, times, example }: Difference): string[] {
  const { path, input, ours, theirs, text } = example;
  const sends = (messages: typeof ours) => messages.map(showAnyMessage).join(', ') || 'nothing';
  return [
    '',
    `    ${digits(times)} × ${SEVERITIES[kind]}`,
    `      ${path.length === 0 ? 'at first' : `after ${path.map(showInput).join(', ')}`}, given ${showInput(input)}`,
    `      ${text ?? `it sends ${sends(theirs)}; ours sends ${sends(ours)}`}`,
  ];
}
