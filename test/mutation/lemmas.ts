/** Holds an edit against the lemmas of the edited role. */
import type * as LockDomains from '../../spec/verification/roles/locks/domains.ts';
import { checkOpenActors, type LemmaCheckResult } from '../../spec/verification/roles/open-actor.ts';
import type * as RaftDomains from '../../spec/verification/roles/raft/domains.ts';
import type * as RaftScripts from '../../spec/verification/roles/raft/scripts.ts';
import type * as RaftWalks from '../../spec/verification/roles/raft/walks.ts';
import type * as RandomStatements from '../../src/suite/random-statements.ts';
import type { Edit } from './edits.ts';
import { editedModule } from './load.ts';
import { areaOf } from './rules.ts';

/** Returns the first violation of a lemma in the scripted runs of a Raft server. */
export function findBrokenLemmaInRaftScripts(edit: Edit): LemmaCheckResult['broken'] {
  const scripts = editedModule('spec/verification/roles/raft/scripts.ts', edit) as typeof RaftScripts;
  return scripts.offerEveryChange().broken ?? scripts.runLongLogs().broken;
}

export type RandomCheckName = keyof typeof RandomStatements.randomStatements;

const RANDOM_CHECKS_OF_THE_LOG = [
  'logAcceptor',
  'client',
  'replica',
  'stateMachine',
  'leader',
  'logRuns',
] as const;
const RANDOM_CHECKS_BY_AREA = {
  paxos: ['acceptor', 'proposer', 'learner', 'paxosRuns', ...RANDOM_CHECKS_OF_THE_LOG],
  'plain-log': ['plainLeader', 'plainReplica', 'plainAcceptor', 'plainLogRuns'],
  log: RANDOM_CHECKS_OF_THE_LOG,
  'lease-clock': ['leaseClock'],
} as const;

/** Returns the first violation in the random walks of the suite, or in the given share of those runs. */
export async function findBrokenLemmaInRandomRuns(
  edit: Edit,
  names: readonly RandomCheckName[],
  shares = [1],
): Promise<LemmaCheckResult['broken']> {
  const { randomStatements } = editedModule(
    'src/suite/random-statements.ts',
    edit,
  ) as typeof RandomStatements;
  for (const share of shares)
    for (const name of names) {
      const { decideSample, sample } = randomStatements[name];
      const runs = Math.ceil(sample.runs * share);
      const { verdict, wrong = '' } = await decideSample({ runs, maxShrinkingSteps: 0 });
      const [lemma = '', ...description] = wrong.split(': ');
      if (verdict === 'violated') return { lemma, wrong: description.join(': ') };
    }
  return undefined;
}

/** Returns the first violation of a lemma. */
export async function findBrokenLemma(edit: Edit): Promise<LemmaCheckResult['broken']> {
  const { name } = areaOf(edit.file);
  if (name === 'raft') {
    const { openServers } = editedModule(
      'spec/verification/roles/raft/domains.ts',
      edit,
    ) as typeof RaftDomains;
    const { broken } = checkOpenActors(openServers());
    if (broken) return broken;
    const { walkServers } = editedModule('spec/verification/roles/raft/walks.ts', edit) as typeof RaftWalks;
    return walkServers().broken ?? findBrokenLemmaInRaftScripts(edit);
  }
  if (name === 'locks') {
    const { openNodes, openClients, runManyLeases } = editedModule(
      'spec/verification/roles/locks/domains.ts',
      edit,
    ) as typeof LockDomains;
    return (
      checkOpenActors(openNodes()).broken ?? checkOpenActors(openClients()).broken ?? runManyLeases().broken
    );
  }
  // Most edits fail in the first few runs of one check, so those runs come first.
  return await findBrokenLemmaInRandomRuns(edit, RANDOM_CHECKS_BY_AREA[name], [0.05, 1]);
}
