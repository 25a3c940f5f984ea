/** The plain leader, and the full one with its truncations, elections, reads and changes of the acceptors. */
import type { Formula } from '../../../spec/verification/proofs/theory.ts';
import {
  get,
  getBallot,
  getList,
  getNumber,
  getString,
  getType,
  type Move,
  type RoleProof,
  unlessNull,
} from '../protocol.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import { and, encodeText, equals, implies, not, or } from '../translator/terms.ts';
import { entriesOf, isSingle, refuse, termOf, type Value } from '../translator/values.ts';
import { FRONTIER, forSlotsUpTo, getProposal, hasProposal, slotOf, tripleOf } from './chosen.ts';
import { hasNoLowerProposal, LEADER_CONTRACTS } from './leader-contracts.ts';
import {
  areChosenChanges,
  ERAS,
  GHOST_HAS_DERIVED,
  knowsChangeIn,
  membershipOf,
  WINDOW_FITS_INTO_DELAY,
} from './memberships.ts';
import { isWholePromise, readOf } from './messages.ts';

const prepares = (state: Value): Formula => equals(getString(state, 'phase'), encodeText('prepare'));
const leads = (state: Value): Formula => equals(getString(state, 'phase'), encodeText('lead'));
const isActive = (state: Value): Formula => or(prepares(state), leads(state));

/** Says that ballot n is another leader's, or is over, or is the one in progress, in which case `ifCurrent` holds. */
const isAccountedFor = (
  state: Value,
  ifCurrent: Formula,
): Formula => `(=> (and (not (= n none)) (= (proposer n) id))
  (or (below n ${getBallot(state)}) (and (= n ${getBallot(state)}) (not ${prepares(state)}) (=> ${leads(state)} ${ifCurrent}))))`;

/** Says that an acceptor has promised, and that `isHeld` is true of each of its reports (s, m, v) from `next` on. */
function isHeard(state: Value, acceptor: Formula, isHeld: Formula): Formula {
  const [by, next] = [`${acceptor} ${getBallot(state)}`, getNumber(state, 'next')];
  return `(and
    (promise ${by})
    (forall ((s Slot)) (=> (omits ${by} s) (< s ${next})))
    (forall ((s Slot) (m Ballot) (v Value)) (=> (and (reports ${by} s m v) (>= s ${next})) ${isHeld})))`;
}

const isQuorumHeard = (
  state: Value,
  membership: Formula,
  isHeld: Formula,
): Formula => `(exists ((q Phase1Quorum))
  (and (of1 q ${membership}) (forall ((a Acceptor)) (=> (in1 a q) ${isHeard(state, 'a', isHeld)}))))`;

/** Both leaders have this part of the coupling. */
function coupleBallot(state: Value, paths: Paths): Claims {
  const isReported = (vote: Value) =>
    `(exists ((b Acceptor)) (reports b ${getBallot(state)} ${tripleOf(vote)}))`;
  return {
    "the leader's ballot is its own": unlessNull(get(state, 'ballot'), not(isActive(state)), (own) =>
      equals(getString(own, 'proposer'), 'id'),
    ),
    'the leader has used no higher ballot, and no slot from `next` on in this one': `
      (forall ((s Slot) (n Ballot) (v Value)) (=> (accept s n v) ${isAccountedFor(state, `(< s ${getNumber(state, 'next')})`)}))`,
    'the leader holds only true reports': implies(
      isActive(state),
      paths.every(getList(state, 'reported'), isReported),
    ),
  };
}

export const plainLeader: RoleProof = {
  file: 'spec/multi-paxos/plain/leader.ts',
  name: 'plainLeader',
  describedIn: 'scripts/proof/log/leaders.ts',
  context: ['id', 'acceptors', 'quorums', 'window'],
  owns: { 'Phase 2a': '(= (proposer N) id)' },
  counters: ['ballot', 'next', 'chosenUpTo'],
  couple(state, paths) {
    const isHeld = hasProposal(getList(state, 'reported'), paths);
    return {
      ...coupleBallot(state, paths),
      'the leader counts only promises whose reports it holds': implies(
        prepares(state),
        paths.every(getList(state, 'promisedBy'), (acceptor) =>
          isHeard(state, termOf(acceptor, 'string'), isHeld),
        ),
      ),
      'the leader leads only while it holds the reports of a quorum': implies(
        leads(state),
        isQuorumHeard(state, 'initial', isHeld),
      ),
    };
  },
  findMove: (message) =>
    getType(message) === 'accept' ? { action: 'Phase 2a', parameters: getProposal(message) } : undefined,
};

function coupleDecisions(state: Value, paths: Paths): Claims {
  const changes = getList(state, 'changes');
  const isKnown = knowsChangeIn(changes, paths);
  return {
    'the leader knows the changes in its decided prefix': forSlotsUpTo(
      getNumber(state, 'chosenUpTo'),
      isKnown,
    ),
    'the leader knows the changes in its other decided slots': paths.every(getList(state, 'chosen'), (slot) =>
      isKnown(termOf(slot, 'number')),
    ),
    'the leader holds only chosen changes': areChosenChanges(changes, paths),
  };
}

function couplePhases(state: Value, paths: Paths): Claims {
  const [ballot, next] = [getBallot(state), getNumber(state, 'next')];
  const [chosenUpTo, covered] = [getNumber(state, 'chosenUpTo'), getNumber(state, 'covered')];
  const isHeld = hasNoLowerProposal(getList(state, 'reported'), 's', 'm', paths);
  return {
    'phase 1 starts from the decided prefix': and(
      `(<= 0 ${covered} ${chosenUpTo})`,
      `(<= 1 ${next})`,
      implies(prepares(state), `(<= ${next} (+ ${chosenUpTo} 1))`),
    ),
    'the leader counts only promises whose reports it holds': implies(
      prepares(state),
      paths.every(entriesOf(get(state, 'promises')), (entry) =>
        isWholePromise(`${getString(entry, 'key')} ${ballot}`, get(entry, 'value'), next, paths),
      ),
    ),
    'the leader holds the reports of a quorum of each membership that it covers': `(forall ((t Slot))
      (=> (and ${leads(state)} (is-era t) (<= (since ${next}) t ${covered})) ${isQuorumHeard(state, '(membership t)', isHeld)}))`,
    'the leader resends only what it has proposed in this ballot': paths.every(
      getList(state, 'proposed'),
      (entry) => `(accept ${slotOf(entry)} ${ballot} ${getString(entry, 'value')})`,
    ),
  };
}

function coupleReads(state: Value, paths: Paths): Claims {
  const [ballot, reads] = [getBallot(state), entriesOf(get(state, 'reads'))];
  const isRecorded = paths.some(
    reads,
    (entry) => `(and (= c ${getString(entry, 'key')}) (<= k ${getNumber(entry, 'value.number')}))`,
  );
  const isPending = (entry: Value, waiting: Value) => {
    const request = `${getString(entry, 'key')} ${getNumber(entry, 'value.number')}`;
    const read = `(read ${ballot} ${request})`;
    const slot = `(+ ${getNumber(waiting, 'index')} 1)`;
    return and(
      `(reading ${read} ${ballot} ${slot} ${membershipOf(slot)})`,
      `(<= 1 ${slot} (+ ${getNumber(state, 'chosenUpTo')} alpha))`,
      `(asked ${request} ${getString(waiting, 'query')})`,
      paths.every(
        getList(waiting, 'confirmed'),
        (acceptor) => `(confirmed ${termOf(acceptor, 'string')} ${read})`,
      ),
    );
  };
  return {
    'the leader takes on a read once in a ballot': `
      (forall ((n Ballot) (c Int) (k Int)) (=> (arrived (read n c k)) ${isAccountedFor(state, isRecorded)}))`,
    'a pending read has its own index and confirmations': paths.every(reads, (entry) =>
      unlessNull(get(entry, 'value.waiting'), 'true', (waiting) => isPending(entry, waiting)),
    ),
  };
}

/** `read` is the stored read or the message that has the read index. */
function createReadMove(action: string, message: Value, after: Value, read: Value): Move {
  const [N, S] = [getBallot(after), `(+ ${getNumber(read, 'index')} 1)`];
  return { action, parameters: { X: readOf(message, N), N, S, C: membershipOf(S) } };
}

const IS_OWN_READ = '(= (proposer (read-ballot X)) id)';

export const fullLeader: RoleProof = {
  file: 'spec/multi-paxos/full/leader.ts',
  name: 'leader',
  describedIn: 'scripts/proof/log/leaders.ts',
  context: [...plainLeader.context, 'changesAfter', 'replicas', 'election'],
  hasMemberships: true,
  hasExactSums: true,
  contracts: LEADER_CONTRACTS,
  background: [WINDOW_FITS_INTO_DELAY, FRONTIER, GHOST_HAS_DERIVED, ERAS],
  owns: { ...plainLeader.owns, 'Start a read': IS_OWN_READ, 'Forward a read': IS_OWN_READ },
  couple: (state, paths) => ({
    ...coupleBallot(state, paths),
    ...coupleDecisions(state, paths),
    ...couplePhases(state, paths),
    ...coupleReads(state, paths),
  }),
  findMove(message, before, after) {
    const type = getType(message);
    // A proposal that is sent again takes no action, so it is justified only if the model already has it.
    const hasAdvanced = get(after, 'next') !== get(before, 'next');
    if (type === 'accept' && hasAdvanced)
      return {
        action: 'Phase 2a',
        parameters: { ...getProposal(message), C: membershipOf(slotOf(message)) },
      };
    if (type === 'read-index') return createReadMove('Forward a read', message, after, message);
    if (type !== 'confirm') return undefined;
    const added =
      entriesOf(get(after, 'reads')).parts.findLast(isSingle) ?? refuse('a read that is not stored');
    return createReadMove('Start a read', message, after, get(added.element, 'value.waiting'));
  },
};
