/** How the single-decree acceptor, proposer and learner relate to spec/verification/proofs/paxos.ts. */
import { paxos } from '../../spec/verification/proofs/paxos.ts';
import { expand } from '../../spec/verification/proofs/statement.ts';
import { paxosTheorem } from '../../spec/verification/proofs/theorem.ts';
import { get, getBallot, getString, getType, type Protocol, type RoleProof, unlessNull } from './protocol.ts';
import { encodeText, equals, implies, not } from './translator/terms.ts';
import { asList, entriesOf, termOf, type Value } from './translator/values.ts';

/** A proposal is a ballot and a value in the model. Null is the ballot `none` with the value `nothing`. */
const ballotOf = (proposal: Value) => unlessNull(proposal, 'none', (present) => getBallot(present));
const valueIn = (proposal: Value) =>
  unlessNull(proposal, 'nothing', (present) => getString(present, 'value'));
const pairOf = (proposal: Value) => `${ballotOf(proposal)} ${valueIn(proposal)}`;

const isChosen = (value: string) => `(let ((v ${value})) ${expand(paxosTheorem, '(chosen v)')})`;

const acceptor: RoleProof = {
  file: 'spec/acceptor.ts',
  name: 'acceptor',
  describedIn: 'scripts/proof/paxos.ts',
  context: ['id', 'tells', 'nacks'],
  owns: { 'Phase 1b': '(= A id)', 'Phase 2b': '(= A id)' },
  couple(state) {
    const vote = get(state, 'accepted');
    return {
      'the acceptor refuses the ballots below its promise': `
        (forall ((n Ballot)) (= (refuses id n) (below n ${getBallot(state, 'promised')})))`,
      'the acceptor stores its last vote': `
        (forall ((n Ballot) (v Value)) (= (remembers id n v) (and (= n ${ballotOf(vote)}) (= v ${valueIn(vote)}))))`,
    };
  },
  findMove(message) {
    if (getType(message) === 'accepted')
      return { action: 'Phase 2b', parameters: { A: 'id', N: getBallot(message), V: valueIn(message) } };
    if (getType(message) !== 'promise') return undefined;
    const vote = get(message, 'accepted');
    return {
      action: 'Phase 1b',
      parameters: { A: 'id', N: getBallot(message), M: ballotOf(vote), V: valueIn(vote) },
    };
  },
};

const proposer: RoleProof = {
  file: 'spec/proposer.ts',
  name: 'proposer',
  describedIn: 'scripts/proof/paxos.ts',
  context: ['id', 'acceptors', 'quorums'],
  owns: { 'Phase 2a': '(= (proposer N) id)' },
  counters: ['ballot'],
  couple(state, paths) {
    const ballot = getBallot(state);
    const prepares = equals(getString(state, 'phase'), encodeText('prepare'));
    const isPromised = (entry: Value) =>
      `(promise ${getString(entry, 'key')} ${ballot} ${pairOf(get(entry, 'value'))})`;
    return {
      "the proposer's ballot is its own": unlessNull(get(state, 'ballot'), not(prepares), (own) =>
        equals(getString(own, 'proposer'), 'id'),
      ),
      'the proposer has used no higher ballot, nor the one that it prepares': `
        (forall ((n Ballot) (v Value)) (=> (and (accept n v) (not (= n none)) (= (proposer n) id))
          (or (below n ${ballot}) (and (= n ${ballot}) ${not(prepares)}))))`,
      "the proposer's own value is a client's": implies(
        prepares,
        unlessNull(get(state, 'value'), 'true', (value) => `(input ${termOf(value, 'string')})`),
      ),
      'the proposer counts only promises for its ballot': implies(
        prepares,
        paths.every(entriesOf(get(state, 'promises')), isPromised),
      ),
    };
  },
  findMove: (message) =>
    getType(message) === 'accept'
      ? { action: 'Phase 2a', parameters: { N: getBallot(message), V: valueIn(message) } }
      : undefined,
};

const learner: RoleProof = {
  file: 'spec/learner.ts',
  name: 'learner',
  describedIn: 'scripts/proof/paxos.ts',
  context: ['id', 'quorums', 'announcesTo'],
  owns: {},
  couple: (state, paths) => ({
    'only a chosen value is learned': unlessNull(get(state, 'learned'), 'true', (value) =>
      isChosen(termOf(value, 'string')),
    ),
    'the learner counts only true votes': paths.every(
      asList(get(state, 'votes')),
      (vote) => `(accepted ${getString(vote, 'acceptor')} ${pairOf(get(vote, 'proposal'))})`,
    ),
  }),
};

export const paxosProtocol: Protocol = {
  theory: paxos,
  modelFile: 'spec/verification/proofs/paxos.ts',
  theorem: paxosTheorem,
  symbols: { nothing: '() Value' },
  changingSymbols: [],
  actorSymbols: [],
  definitions: {},
  lemmas: {},
  usedConjuncts: [],
  usedRequirements: [],
  alwaysHolds: 'true',
  isListed: () => 'true',
  isJustified(message) {
    switch (getType(message)) {
      case 'promise':
        return `(promise ${getString(message, 'from')} ${getBallot(message)} ${pairOf(get(message, 'accepted'))})`;
      case 'accept':
        return `(accept ${pairOf(message)})`;
      case 'accepted':
        return `(accepted ${getString(message, 'from')} ${pairOf(message)})`;
      case 'decision':
        return isChosen(valueIn(message));
      default:
        return 'true';
    }
  },
  roles: [acceptor, proposer, learner],
};
