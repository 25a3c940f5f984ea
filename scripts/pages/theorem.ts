/** Renders the parts of docs/theorem.md from the formulas that the prover uses. */
import { createHash } from 'node:crypto';
import type { Assumption, Theorem } from '../../spec/verification/proofs/statement.ts';
import { ENVIRONMENT, logTheorem, paxosTheorem } from '../../spec/verification/proofs/theorem.ts';
import { readGeneratedFile } from '../generated.ts';
import { fence, linkFrom } from '../markdown.ts';
import { fullLogProtocol, plainLogProtocol } from '../proof/multi-paxos.ts';
import { paxosProtocol } from '../proof/paxos.ts';
import { isAssumed } from '../proof/theorem-claims.ts';
import { TRUSTED } from '../proof/trusted.ts';

const PAGE = 'docs/theorem.md';

/** These files of the prover say what is assumed about trusted code, the settings and the state machine. */
const ASSUMING_FILES = [
  'trusted',
  'settings',
  'log/stand-ins',
  'log/memberships',
  'log/chosen',
  'log/state-machine',
];

/** Removes the indentation that a formula has in its source file. */
function dedent(formula: string): string {
  const [, indentation = ''] = /^\n( *)/.exec(formula) ?? [];
  return formula.replaceAll(`\n${indentation}`, '\n').trim();
}

const renderStatement = ({ meaning, formula }: Assumption): string[] =>
  formula === undefined ? [meaning] : [meaning, fence('lisp', dedent(formula))];

const renderSummary = (claims: readonly string[]): string =>
  claims.length === 1 ? ` ${claims[0]}.` : `:\n\n${claims.map((claim) => `- ${claim}`).join(';\n')}.`;

function renderTheorem({
  files,
  summary,
  conditions,
  vocabulary,
  definitions,
  assumptions,
  conclusions,
}: Theorem): string {
  const links = files.map(
    (file) => `[${file.replace(/^spec\/(multi-paxos\/)?/, '')}](${linkFrom(PAGE, file)})`,
  );
  const defined = Object.entries(definitions).flatMap(([head, { meaning, formula }]) => [
    meaning,
    fence('lisp', `${head} :=\n${dedent(formula).replace(/^/gm, '  ')}`),
  ]);
  return [
    `**If** ${conditions}, **then**${renderSummary(summary)}`,
    `The code is in ${links.join(', ')}.`,
    '### Terms',
    Object.entries(vocabulary)
      .map(([symbol, meaning]) => `- \`${symbol}\`: ${meaning}`)
      .join('\n'),
    ...defined,
    '### Assumed',
    ...Object.values(assumptions).flatMap(renderStatement),
    '### Concluded',
    ...Object.values(conclusions).flatMap(renderStatement),
  ].join('\n\n');
}

/** The fingerprint makes an edit of trusted code, or of what the proof assumes about that code, show on the page. */
function renderTrustedCode(): string {
  const names = Object.keys(TRUSTED.declarations).map((key) => `\`${key.split('#')[1]}\``);
  const sources = ASSUMING_FILES.map((name) => readGeneratedFile(`scripts/proof/${name}.ts`));
  const fingerprint = createHash('sha256').update(sources.join('')).digest('hex').slice(0, 12);
  return `These are ${names.join(', ')}, and all that they use, such as \`majorities\`. Their fingerprint, which also covers what is assumed about them and about the settings, is \`${fingerprint}\`.`;
}

function describeListedQuorums(phase: 1 | 2, condition: string): string {
  const restriction = condition === 'true' ? '' : ` q with ${condition}`;
  return `; The setting quorums.phase${phase} lists every phase ${phase} quorum${restriction}.`;
}

/** Lists whatever else the descriptions of the roles let the solver assume, so that such an assumption shows on the page. */
function renderFurtherFacts(): string {
  const protocols = {
    Paxos: paxosProtocol,
    'The plain log': plainLogProtocol,
    'The full log': fullLogProtocol,
  };
  const groups = Object.entries(protocols).map(([name, { theorem, definitions, isListed, roles }]) => {
    const assumed = roles
      .flatMap(({ background = [] }) => background)
      .filter((fact) => !isAssumed(theorem, fact));
    const quorums = ([1, 2] as const).map((phase) => describeListedQuorums(phase, isListed(phase, 'q')));
    return [`; ${name}`, ...quorums, ...new Set([...Object.values(definitions), ...assumed])].join('\n');
  });
  const formulas = fence('lisp', groups.join('\n\n'));
  return ['<details>\n<summary>The facts as formulas</summary>', formulas, '</details>'].join('\n\n');
}

const PARTS: Readonly<Record<string, () => string>> = {
  environment: () => ENVIRONMENT.map(({ meaning }) => `- ${meaning}`).join('\n'),
  paxos: () => renderTheorem(paxosTheorem),
  log: () => renderTheorem(logTheorem),
  trusted: renderTrustedCode,
  facts: renderFurtherFacts,
};

export function renderTheoremPart(name: string): string {
  const render = PARTS[name];
  if (!render) throw new Error(`${PAGE}: theorem ${name}: expected one of ${Object.keys(PARTS).join(', ')}`);
  return render();
}
