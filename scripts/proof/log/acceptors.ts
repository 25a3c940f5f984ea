/** The plain acceptor, and the full one, which also truncates slots and confirms reads. */
import { get, getBallot, getList, getNumber, getType, type Move, type RoleProof } from '../protocol.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import { equals } from '../translator/terms.ts';
import { columnOf, entriesOf, type List, type Value } from '../translator/values.ts';
import { FRONTIER, GHOST_HAS_SNAPSHOTS, getProposal, hasProposal } from './chosen.ts';
import { readOf } from './messages.ts';

function coupleAcceptor(state: Value, votes: List, paths: Paths): Claims {
  const promised = getBallot(state, 'promised');
  return {
    'the acceptor refuses the ballots below its promise': `
      (forall ((n Ballot)) (= (refuses id n) (below n ${promised})))`,
    'the acceptor stores its last vote in each slot': `
      (forall ((s Slot) (m Ballot) (v Value)) (= (remembers id s m v) ${hasProposal(votes, paths)}))`,
    'the acceptor has promised nothing higher': `(and
      (forall ((n Ballot)) (=> (below ${promised} n) (not (promise id n))))
      (forall ((n Ballot) (s Slot)) (=> (below ${promised} n) (not (omits id n s))))
      (forall ((n Ballot) (s Slot) (m Ballot) (v Value)) (=> (below ${promised} n) (not (reports id n s m v)))))`,
  };
}

function findAcceptorMove(message: Value): Move | undefined {
  if (getType(message) === 'accepted')
    return { action: 'Phase 2b', parameters: { A: 'id', ...getProposal(message) } };
  if (getType(message) === 'confirmed')
    return { action: 'Confirm a read', parameters: { A: 'id', X: readOf(message) } };
  if (getType(message) !== 'promise') return undefined;
  return {
    action: 'Phase 1b',
    parameters: { A: 'id', N: getBallot(message), S: getNumber(message, 'first') },
  };
}

/** A leader ignores a promise that starts after the slot that it has asked for, so such a promise would stall the log. */
function checkMessage(message: Value, input: Value): Claims {
  if (getType(message) !== 'promise') return {};
  const repeatsFirst =
    getType(input) === 'prepare' ? equals(getNumber(message, 'first'), getNumber(input, 'first')) : 'false';
  return { "a promise repeats the request's `first`": repeatsFirst };
}

const ACCEPTOR_ACTIONS = {
  'Phase 1b': '(= A id)',
  'Phase 2b': '(= A id)',
  Truncate: '(= A id)',
  'Confirm a read': '(= A id)',
};

export const plainAcceptor: RoleProof = {
  file: 'spec/multi-paxos/plain/acceptor.ts',
  name: 'plainAcceptor',
  describedIn: 'scripts/proof/log/acceptors.ts',
  context: ['id', 'tells', 'nacks'],
  owns: ACCEPTOR_ACTIONS,
  couple: (state, paths) => ({
    ...coupleAcceptor(state, columnOf(get(state, 'accepted'), 'value'), paths),
    'a vote is stored under its slot': paths.every(entriesOf(get(state, 'accepted')), (entry) =>
      equals(getNumber(entry, 'key'), getNumber(entry, 'value.slot')),
    ),
    'the acceptor truncates nothing': '(forall ((s Slot)) (not (truncated id s)))',
  }),
  findMove: findAcceptorMove,
  checkMessage,
};

export const fullAcceptor: RoleProof = {
  file: 'spec/multi-paxos/full/acceptor.ts',
  name: 'logAcceptor',
  describedIn: 'scripts/proof/log/acceptors.ts',
  context: ['id', 'tells', 'nacks'],
  owns: ACCEPTOR_ACTIONS,
  couple: (state, paths) => ({
    ...coupleAcceptor(state, getList(state, 'accepted'), paths),
    'the acceptor knows what it has truncated': `(and (>= ${getNumber(state, 'truncated')} 0)
      (forall ((s Slot)) (=> (truncated id s) (<= s ${getNumber(state, 'truncated')}))))`,
  }),
  findMove: findAcceptorMove,
  checkMessage,
  background: [FRONTIER, GHOST_HAS_SNAPSHOTS],
  sortedField: 'accepted',
  findSilentMove: (before, after) =>
    get(before, 'truncated') === get(after, 'truncated')
      ? undefined
      : { action: 'Truncate', parameters: { A: 'id', T: getNumber(after, 'truncated') } },
};
