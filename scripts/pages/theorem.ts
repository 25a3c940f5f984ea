/** Renders the parts of docs/theorem.md from the formulas that the prover uses. */
import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { sep } from 'node:path';
import type { Assumption, Conclusion, Theorem } from '../../spec/verification/proofs/statement.ts';
import { ENVIRONMENT, logTheorem, paxosTheorem } from '../../spec/verification/proofs/theorem.ts';
import { readGeneratedFile } from '../generated.ts';
import { fence, linkFrom } from '../markdown.ts';
import { type ReadFile, toJavaScript } from '../proof/translator/source.ts';
import { TRUSTED } from '../proof/trusted.ts';

const PAGE = 'docs/theorem.md';

/** Lists the prover, its descriptions of the roles, and the models. An edit of any can make the solver assume more. */
function listProofFiles(): string[] {
  const inFolders = ['scripts/proof', 'spec/verification/proofs'].flatMap((folder) =>
    readdirSync(new URL(`../../${folder}`, import.meta.url), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts') && !name.startsWith('raft'))
      .map((name) => `${folder}/${name.replaceAll(sep, '/')}`),
  );
  return ['scripts/prove.ts', 'scripts/solver.ts', ...inFolders.sort()];
}

/** Removes the indentation that a formula has in its source file. */
function dedent(formula: string): string {
  const [, indentation = ''] = /^\n( *)/.exec(formula) ?? [];
  return formula.replaceAll(`\n${indentation}`, '\n').trim();
}

type Scope = Pick<Assumption, 'received'> & Pick<Conclusion, 'stateOf' | 'sent' | 'byInductionWith'>;

const shorten = (file: string): string => file.replace(/^spec\/(multi-paxos\/)?/, '');

/** Returns comments that say what the prover applies a formula to. */
function describeScope({ received, stateOf, sent, byInductionWith }: Scope): string[] {
  return [
    received && `for each \`${received}\` that an actor gets`,
    stateOf && `for each state of ${stateOf.map(shorten).join(' and ')}`,
    sent && `for each \`${sent}\` message that is sent`,
    byInductionWith && 'for each k from 0, by induction over the slots',
  ].flatMap((scope) => (scope ? [`; ${scope}`] : []));
}

const renderStatement = ({ meaning, formula, ...scope }: Assumption & Scope): string[] =>
  formula === undefined
    ? [meaning]
    : [meaning, fence('lisp', [...describeScope(scope), dedent(formula)].join('\n'))];

const renderSummary = (claims: readonly string[]): string =>
  claims.length === 1 ? ` ${claims[0]}.` : `:\n\n${claims.map((claim) => `- ${claim}`).join(';\n')}.`;

const renderClaim = ({ conditions, summary }: Theorem): string =>
  `if ${conditions}, then${renderSummary(summary)}`;

function renderTheorem({ files, vocabulary, definitions, assumptions, conclusions }: Theorem): string {
  const links = files.map((file) => `[${shorten(file)}](${linkFrom(PAGE, file)})`);
  const defined = Object.entries(definitions).flatMap(([head, { meaning, formula }]) => [
    meaning,
    fence('lisp', `${head} :=\n${dedent(formula).replace(/^/gm, '  ')}`),
  ]);
  return [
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

/** The fingerprint makes an edit of anything that the proof trusts show on the page. It ignores comments and types. */
export function computeFingerprint(read: ReadFile = readGeneratedFile): string {
  const sources = listProofFiles().map((file) => [file, toJavaScript(file, read(file))]);
  return createHash('sha256').update(JSON.stringify(sources)).digest('hex').slice(0, 12);
}

function renderTrustedCode(): string {
  const names = Object.keys(TRUSTED.declarations).map((key) => `\`${key.split('#')[1]}\``);
  return `These are ${names.join(', ')}, and all that they use, such as \`majorities\`.`;
}

const renderFingerprint = (): string =>
  [
    'The solver takes three results of that induction as given. Two of them connect the code to the model of the log: the model lets a replica learn any chosen value, and take a snapshot of any chosen prefix. The third is that the chosen changes determine the membership of each slot, up to `changesAfter` slots beyond the chosen prefix.',
    'The proof assumes of the trusted code that a new encoding of a change is the same change.',
    'The proof also trusts that the models give the terms above their stated meaning, and assume nothing else about the start of a run.',
    `The fingerprint of the prover, the models and the trusted declarations is \`${computeFingerprint()}\`. If an edit changes the fingerprint, check that the edit assumes nothing new.`,
  ].join('\n\n');

const PARTS: Readonly<Record<string, () => string>> = {
  summary: () =>
    `**In Paxos,** ${renderClaim(paxosTheorem)}\n\n**In Multi-Paxos,** ${renderClaim(logTheorem)}`,
  environment: () => ENVIRONMENT.map(({ meaning }) => `- ${meaning}`).join('\n'),
  paxos: () => renderTheorem(paxosTheorem),
  log: () => renderTheorem(logTheorem),
  trusted: renderTrustedCode,
  fingerprint: renderFingerprint,
};

export function renderTheoremPart(name: string): string {
  const render = PARTS[name];
  if (!render) throw new Error(`${PAGE}: theorem ${name}: expected one of ${Object.keys(PARTS).join(', ')}`);
  return render();
}
