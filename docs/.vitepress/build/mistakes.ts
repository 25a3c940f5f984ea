/** Finds the declarations of the specification that each mutant breaks, by comparing its roles with the correct ones. */
import type ts from 'typescript';
import { parseSource } from '../../../scripts/pages/excerpt.ts';
import { PaxosConfiguration, topologyOf } from '../../../spec/model/configuration.ts';
import { paxosRoles } from '../../../spec/model/system.ts';
import { logTopologyOf, MultiPaxosConfiguration } from '../../../spec/multi-paxos/model/configuration.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { logMutants } from '../../../spec/multi-paxos/mutants/index.ts';
import { mutants } from '../../../spec/mutants/index.ts';
import type { MutantOf } from '../../../spec/shared/mutant.ts';
import { findObject, findOrigin, findProperty, findRole } from './declarations.ts';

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

const IN_APPLYING = [
  'gap-applied',
  'applied-twice',
  'retry-answered-anew',
  'overtaken-retry-answered',
  'answered-before-applied',
];

/**
 * The mutants of the full log whose mistake also breaks the plain log, by role and section. The plain log has no
 * mutants of its own, so test/docs/plain-mistakes.slow.test.ts plants each of these mistakes in the plain rules.
 */
const PLAIN_MISTAKES: Record<string, Record<string, readonly string[]>> = {
  acceptor: {
    phase1b: ['promise-reports-one-slot'],
    phase2b: ['promise-per-slot'],
    nack: ['repetition-refused'],
    role: ['log-promise-not-durable'],
  },
  leader: {
    phase1a: ['phase-1-skipped'],
    phase2a: [
      'phase-1-for-one-slot',
      'log-of-one-acceptor',
      'lowest-reported-in-each-slot',
      'hole-filled-with-nothing',
      'waits-for-all',
      'one-report-at-a-time',
    ],
    propose: ['window-exceeded'],
    decided: ['decision-ignored'],
    preempted: ['deposer-forgotten'],
    role: ['leader-ballot-reused'],
  },
  replica: {
    remind: ['decision-announced-once'],
    supply: ['catch-up-with-votes', 'catch-up-without-slots'],
    learn: ['believes-one', 'learned-in-silence', ...IN_APPLYING],
    learnFromDecision: IN_APPLYING,
    role: ['sessions-not-durable', 'machine-not-durable'],
  },
};

function findLogMutant(name: string): MutantOf<unknown> {
  const mutant = logMutants.find((candidate) => candidate.name === name);
  if (!mutant) throw new Error(`${name}: expected a mutant of the log`);
  return mutant;
}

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
  return [...inPaxos, ...inLog, ...listPlainLogMistakes()];
}

export function listPlainLogMistakes(): Mistake[] {
  return Object.entries(PLAIN_MISTAKES).flatMap(([role, sections]) =>
    Object.entries(sections).flatMap(([name, mutantNames]) =>
      mutantNames
        .map(findLogMutant)
        .map((mutant) => ({ file: `spec/multi-paxos/plain/${role}.ts`, name, mutant })),
    ),
  );
}

export function findChanges<Name extends string>(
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
export function findRule(source: ts.SourceFile, rule: string): Declaration {
  const rules = findObject(findProperty(findRole(source)!, 'rules')!)!;
  const name = findProperty(rules, rule)?.getText().match(/^\w+/)?.[0] ?? rule;
  return { file: findOrigin(source, name), name };
}
