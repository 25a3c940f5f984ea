/** The plain and the full replica: the state machine is the result of a chosen prefix of the log. */
import { get, getList, getNumber, getString, type RoleProof } from '../protocol.ts';
import type { Contract } from '../translator/contracts.ts';
import type { Claims, Paths } from '../translator/paths.ts';
import type { Program } from '../translator/program.ts';
import { arrayOf, BOOLEAN, INT, STRING, schemaOf, struct } from '../translator/schemas.ts';
import { and, equals, or } from '../translator/terms.ts';
import { byCases, type Value } from '../translator/values.ts';
import { FRONTIER, forSlotsUpTo, GHOST_HAS_LEARNED, hasSlot, isChosen, slotOf, tripleOf } from './chosen.ts';
import { GHOST_HAS_DERIVED, knowsChangeIn, REENCODING_KEEPS_A_CHANGE, reencode } from './memberships.ts';
import { isJustified } from './messages.ts';
import { isAnswerAt, isResultOfPrefix, NO_SESSIONS_AT_START } from './state-machine.ts';

function coupleLog(state: Value, paths: Paths): Claims {
  const applied = getNumber(state, 'applied');
  const truncated = getNumber(state, 'truncated');
  const decided = getList(state, 'decided');
  return {
    ...isResultOfPrefix(state, applied, paths),
    'only applied slots are truncated': `(<= 0 ${truncated} ${applied})`,
    'the applied slots are chosen, and their changes are kept': forSlotsUpTo(
      applied,
      knowsChangeIn(decided, paths),
    ),
    'only chosen values are learned': paths.every(decided, (entry) => {
      const [slot, value] = [slotOf(entry), getString(entry, 'value')];
      const chosen = `(log-at ${slot})`;
      const isFromSnapshot = and(
        `(< 0 ${truncated})`,
        `(<= ${slot} ${truncated})`,
        `(is-change ${chosen})`,
        equals(value, reencode(chosen)),
      );
      return and(isChosen(slot), or(equals(value, chosen), isFromSnapshot));
    }),
  };
}

const couple = (state: Value, paths: Paths): Claims => ({
  ...coupleLog(state, paths),
  'the replica counts only true votes': paths.every(
    getList(state, 'votes'),
    (vote) => `(accepted ${getString(vote, 'acceptor')} ${tripleOf(get(vote, 'proposal'))})`,
  ),
});

/** The plain replica passes its whole state to `applyReady`, and the full replica only its log. */
function describeApplyReady({ paths }: Program, stateSchema: Value): Contract {
  const answers = arrayOf(struct({ client: STRING, number: INT, reply: STRING }));
  const result = struct({ state: schemaOf(stateSchema), answers });
  const ensures = (done: Value, _machine: Value, before: Value): Claims => {
    const applied = getNumber(done, 'state.applied');
    return {
      ...coupleLog(get(done, 'state'), paths),
      'no slot is undone or truncated': and(
        `(>= ${applied} ${getNumber(before, 'applied')})`,
        equals(getNumber(done, 'state.truncated'), getNumber(before, 'truncated')),
      ),
      'no decision is lost': paths.every(getList(before, 'decided'), (entry) =>
        hasSlot(getList(done, 'state.decided'), slotOf(entry), paths),
      ),
      "an answer is the machine's output for that command": paths.every(
        getList(done, 'answers'),
        (answer) =>
          `(exists ((k Int)) (and (<= 1 k ${applied}) ${isAnswerAt('k', getString(answer, 'client'), answer)}))`,
      ),
    };
  };
  return {
    parameters: ['constant', schemaOf(stateSchema)],
    result,
    requires: (_machine, state) => coupleLog(state, paths),
    ensures,
    loop: {
      accumulator: result,
      holds: (done, _seen, machine, before) => ensures(done, machine, before),
      unfoldAt: (done) => getNumber(done, 'state.applied'),
    },
  };
}

function describeLearnPendingSlots(program: Program): Contract {
  const { paths } = program;
  const options = ['LogDecision', 'LogReply', 'LogTruncated'].map((name) =>
    schemaOf(program.import('spec/multi-paxos/message.ts', name)),
  );
  const effectSchema = struct({
    state: schemaOf(program.import('spec/multi-paxos/full/states.ts', 'ReplicaState')),
    send: arrayOf({ type: 'union', options }),
  });
  const isRight = (effect: Value): Claims => ({
    ...couple(get(effect, 'state'), paths),
    'the messages are justified': paths.every(getList(effect, 'send'), (each) =>
      byCases(each, (message) => isJustified(message, paths)),
    ),
  });
  return {
    parameters: ['constant', 'constant', effectSchema],
    result: effectSchema,
    requires: (_machine, _context, effect) => isRight(effect),
    ensures: isRight,
  };
}

/** Safety does not depend on the result of `hasEntry`, and one unknown makes fewer paths than the code. */
const describeHasEntry = (): Contract => ({
  parameters: [arrayOf(struct({ slot: INT, value: STRING })), INT],
  result: BOOLEAN,
  ensures: () => ({}),
});

const FILE = 'scripts/proof/log/replicas.ts';

export const plainReplica: RoleProof = {
  file: 'spec/multi-paxos/plain/replica.ts',
  name: 'plainReplicaOf',
  describedIn: FILE,
  takesMachine: true,
  context: ['id', 'quorums', 'announcesTo', 'replies', 'peers'],
  hasExactSums: true,
  contracts: {
    file: FILE,
    functions: {
      'spec/multi-paxos/entry.ts#hasEntry': describeHasEntry,
      'spec/multi-paxos/state-machine.ts#applyReady': (program) =>
        describeApplyReady(program, program.import('spec/multi-paxos/plain/replica.ts', 'ReplicaState')),
    },
  },
  background: [NO_SESSIONS_AT_START, GHOST_HAS_LEARNED],
  owns: {},
  couple: (state, paths) => ({
    ...couple(state, paths),
    'the replica truncates nothing': equals(getNumber(state, 'truncated'), '0'),
  }),
};

export const fullReplica: RoleProof = {
  ...plainReplica,
  file: 'spec/multi-paxos/full/replica.ts',
  name: 'replicaOf',
  context: [...plainReplica.context, 'acceptors', 'changesAfter', 'snapshots'],
  hasMemberships: true,
  contracts: {
    file: FILE,
    functions: {
      'spec/multi-paxos/entry.ts#hasEntry': describeHasEntry,
      'spec/multi-paxos/state-machine.ts#applyReady': (program) =>
        describeApplyReady(program, program.import('spec/multi-paxos/state-machine.ts', 'Replicated')),
      'spec/multi-paxos/full/replica.ts#learnPendingSlots': describeLearnPendingSlots,
    },
  },
  background: [
    NO_SESSIONS_AT_START,
    GHOST_HAS_LEARNED,
    FRONTIER,
    GHOST_HAS_DERIVED,
    REENCODING_KEEPS_A_CHANGE,
  ],
  couple,
};
