/** Finds the declarations of the specification that each mutant breaks, by comparing its roles with the correct ones. */
import { posix } from 'node:path';
import ts from 'typescript';
import { parseSource } from '../../../scripts/pages/excerpt.ts';
import { logTopologyOf, MultiPaxosConfiguration } from '../../../spec/multi-paxos/model/configuration.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { mutants } from '../../../spec/mutants/index.ts';
import type { MutantOf } from '../../../spec/shared/mutant.ts';
import { PaxosConfiguration, topologyOf } from '../../../spec/single-decree/configuration.ts';
import { paxosRoles } from '../../../spec/single-decree/system.ts';

interface Declaration {
  readonly file: string;
  readonly name: string;
}

export interface Mistake extends Declaration {
  readonly mutant: MutantOf<unknown>;
}

interface AnyRole {
  readonly rules: Readonly<Record<string, unknown>>;
}

const PAXOS_ROLES = {
  acceptor: { file: 'spec/acceptor.ts', name: 'acceptor' },
  proposer: { file: 'spec/proposer.ts', name: 'proposer' },
  learner: { file: 'spec/learner.ts', name: 'learner' },
};
const LOG_ROLES = {
  acceptor: { file: 'spec/multi-paxos/full/acceptor.ts', name: 'logAcceptor' },
  leader: { file: 'spec/multi-paxos/full/leader.ts', name: 'leader' },
  replica: { file: 'spec/multi-paxos/full/replica.ts', name: 'replicaOf' },
  client: { file: 'spec/multi-paxos/full/client.ts', name: 'client' },
};
const QUORUMS = { file: 'spec/quorum.ts', name: 'QuorumSystem' };

export function listMistakes(): Mistake[] {
  const inPaxos = mutants.flatMap((mutant) => {
    const roles =
      mutant.roles?.(paxosRoles, topologyOf(PaxosConfiguration.parse(mutant.smallest))) ?? paxosRoles;
    return [
      ...findChanges(PAXOS_ROLES, paxosRoles, roles),
      ...(roles.acceptorWritesBehind ? [PAXOS_ROLES.acceptor] : []),
      ...(mutant.quorums ? [QUORUMS] : []),
    ].map((declaration) => ({ ...declaration, mutant }));
  });
  const inLog = logMutants.flatMap((mutant) => {
    const roles = mutant.roles(logRoles, logTopologyOf(MultiPaxosConfiguration.parse(mutant.smallest)));
    return findChanges(LOG_ROLES, logRoles, roles).map((declaration) => ({ ...declaration, mutant }));
  });
  return [...inPaxos, ...inLog];
}

function findChanges<Name extends string>(
  declarations: Record<Name, Declaration>,
  correct: Record<NoInfer<Name>, AnyRole>,
  mutated: Record<NoInfer<Name>, AnyRole>,
): Declaration[] {
  return (Object.keys(declarations) as Name[]).flatMap((role) => {
    if (mutated[role] === correct[role]) return [];
    const rules = Object.keys(correct[role].rules);
    const changed = rules.filter((rule) => mutated[role].rules[rule] !== correct[role].rules[rule]);
    // A mutant that changes the durable state, adds a rule or wraps every rule concerns the role as a whole.
    if (changed.length === 0 || changed.length === rules.length) return [declarations[role]];
    const source = parseSource(declarations[role].file);
    return changed.map((rule) => findRule(source, rule));
  });
}

/** Follows an entry of a role's `rules`, such as `'1b': phase1b` or `learn: learn(machine)`, to its function. */
function findRule(source: ts.SourceFile, rule: string): Declaration {
  const findEntry = (node: ts.Node): ts.Expression | undefined =>
    ts.isPropertyAssignment(node) &&
    node.name.getText() === 'rules' &&
    ts.isObjectLiteralExpression(node.initializer)
      ? node.initializer.properties
          .filter(ts.isPropertyAssignment)
          .find((entry) => entry.name.getText().replaceAll("'", '') === rule)?.initializer
      : ts.forEachChild(node, findEntry);
  const name = findEntry(source)?.getText().match(/^\w+/)?.[0] ?? rule;
  const specifier = source.statements
    .filter(ts.isImportDeclaration)
    .find(({ importClause }) => importClause?.getText().split(/\W+/).includes(name))?.moduleSpecifier;
  const file = specifier
    ? posix.join(source.fileName, '..', (specifier as ts.StringLiteral).text)
    : source.fileName;
  return { file, name };
}
