/**
 * Random walks of two replicas with an arbitrary state machine. The other checks use a machine whose state is a
 * growing string, so they would miss a rule that mistakes the state 0 for none, or merges two objects.
 */
import type { LogMessage } from '../../multi-paxos/message.ts';
import type { StateMachine } from '../../multi-paxos/state-machine.ts';
import { AWKWARD_VALUES, BATCH_CHARACTERS, Choices } from './choices.ts';
import { createCommandEntry } from './chosen-log.ts';
import { createMajorityElectorate } from './definitions.ts';
import { playMoves, type RandomCheck, selectByType } from './run.ts';

type Json = StateMachine['initial'];

const LEMMAS = {
  'state-is-opaque':
    "A replica keeps exactly the state that its machine has returned, whichever JSON value that is, through crashes and snapshots. It passes that state to the machine's next command or query.",
  'reply-is-opaque':
    'A replica sends exactly the reply that its machine has returned, whichever string that is, for a command, a retry and a read.',
};

const EMPTY_STATES: readonly Json[] = [null, false, 0, '', [], {}];
const NUMBERS = [1, -1, 0.1, 2 ** 53, 1e308, 5e-324];
const MAX_STATE_DEPTH = 3;
const REPLICAS = ['r1', 'r2'];

function chooseJson(choose: Choices, strings: readonly string[], depth = MAX_STATE_DEPTH): Json {
  const kind = choose.below(depth > 0 ? 6 : 4);
  if (kind < 2) return choose.pick(EMPTY_STATES);
  if (kind === 2) return choose.pick([true, ...NUMBERS]);
  if (kind === 3) return choose.pick(strings);
  const items = Array.from({ length: choose.count(5) }, () => chooseJson(choose, strings, depth - 1));
  return kind === 4 ? items : Object.fromEntries(items.map((item) => [choose.pick(strings), item]));
}

/** What the command of one slot does. A retry has the same number and result as the slot before it. */
interface Result {
  readonly number: number;
  /** The JSON text of the state, which a rule cannot change in place. */
  readonly state: string;
  readonly reply: string;
}

const nameGoal = (state: string) => `a snapshot of ${state}`;

export const stateMachineCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: [
    ...EMPTY_STATES.map((state) => nameGoal(JSON.stringify(state))),
    'a retry gets the empty reply',
    'a command larger than a batch is applied',
  ],
  play(run, { setup, values, moves }, { replicaOf, listQuorums }) {
    const chooseStrings = (choose: Choices) => [...values, ...choose.pick(AWKWARD_VALUES)];
    const chooseState = (choose: Choices) => JSON.stringify(chooseJson(choose, chooseStrings(choose)));
    /** The results by slot, after the initial state. */
    const results: Result[] = [{ number: 0, state: chooseState(new Choices(setup)), reply: '' }];
    const resultAt = (slot: number) => results[slot] as Result;
    const expectState = (subject: string, state: Json, slot: number) =>
      run.expectEqual('state-is-opaque', subject, JSON.stringify(state), resultAt(slot).state);
    run.settings.push(`the machine starts in the state ${resultAt(0).state}`);

    const operationOf = (number: number) => `${number} ${values[number % values.length]}`;
    // An operation starts with the number of its command. A query has the applied slot and the reply.
    const role = replicaOf({
      initial: JSON.parse(resultAt(0).state),
      apply(state, operation) {
        const slot = results.findIndex(({ number }) => number === Number.parseInt(operation, 10));
        run.expectEqual('state-is-opaque', 'operation', operation, operationOf(resultAt(slot).number));
        run.reach('a command larger than a batch is applied', operation.length > BATCH_CHARACTERS);
        expectState(`the state passed to command ${resultAt(slot).number}`, state, slot - 1);
        const { state: after, reply } = resultAt(slot);
        return { state: after === resultAt(slot - 1).state ? state : JSON.parse(after), reply };
      },
      query(state, query) {
        const [slot, reply] = JSON.parse(query);
        expectState('the state passed to a query', state, slot);
        return reply;
      },
    });
    const acceptors = ['a1', 'a2'];
    const context = {
      quorums: listQuorums(createMajorityElectorate(acceptors)),
      acceptors,
      announcesTo: ['p1'],
      replies: true,
    };
    const replicas = REPLICAS.map((id) =>
      run.start(role, { ...context, id, peers: REPLICAS.filter((peer) => peer !== id) }),
    );
    type Replica = (typeof replicas)[number];

    const expectReplies = (sent: readonly LogMessage[], expected: readonly string[]) =>
      run.expectEqual(
        'reply-is-opaque',
        'replies',
        selectByType(sent, 'reply').map(({ reply }) => reply),
        expected,
      );

    function extendLog(choose: Choices): void {
      const last = resultAt(results.length - 1);
      const state = choose.oneIn(6) ? last.state : chooseState(choose);
      const isRetry = last.number > 0 && choose.oneIn(3);
      results.push(
        isRetry ? last : { number: last.number + 1, state, reply: choose.pick(chooseStrings(choose)) },
      );
      run.reach('a retry gets the empty reply', isRetry && last.reply === '');
    }

    function voteInNextSlot(replica: Replica, choose: Choices): void {
      const slot = replica.state.applied + 1;
      if (slot === results.length) extendLog(choose);
      const { number, reply } = resultAt(slot);
      const { value } = createCommandEntry({ client: 'c1', number, operation: operationOf(number) });
      const vote = { to: [replica.id], ballot: { round: 1, proposer: 'p1' }, slot, value };
      expectReplies(
        // The last vote is a duplicate, which must not repeat the reply.
        [...acceptors, 'a1'].flatMap((from) => replica.receive({ type: 'accepted', from, ...vote })),
        [reply],
      );
    }

    function read(replica: Replica, choose: Choices): void {
      const [index, reply] = [replica.state.applied, choose.pick(chooseStrings(choose))];
      const request = { client: 'c2', number: 1, query: JSON.stringify([index, reply]), index };
      expectReplies(replica.receive({ type: 'read-index', from: 'p1', to: [replica.id], ...request }), [
        reply,
      ]);
    }

    /** Delivers the messages between the replicas, and their responses. */
    function deliver(messages: readonly LogMessage[]): void {
      for (const message of messages)
        for (const replica of replicas.filter(({ id }) => message.to.includes(id))) {
          const installs = message.type === 'snapshot' && message.last > replica.state.applied;
          deliver(replica.receive(message));
          if (!installs) continue;
          expectState('the installed state', replica.state.machine, message.last);
          run.reach(nameGoal(resultAt(message.last).state), true);
        }
    }

    function truncate(replica: Replica, choose: Choices): void {
      const sent = replica.take({ type: 'truncate' });
      if (replica.state.applied > 0)
        run.expectEqual('state-is-opaque', 'snapshots', selectByType(sent, 'snapshot').length, 1);
      if (!choose.oneIn(3)) deliver(sent);
    }

    function catchUp(replica: Replica): void {
      deliver(replica.take({ type: 'catch-up' }));
      expectState('the state after catching up', replica.state.machine, results.length - 1);
    }

    const atAnyReplica = (act: (replica: Replica, choose: Choices) => void) => (choose: Choices) => {
      act(choose.pick(replicas), choose);
      for (const { id, state } of replicas) expectState(`the state of ${id}`, state.machine, state.applied);
    };
    playMoves(moves, [
      [5, atAnyReplica(voteInNextSlot)],
      [2, atAnyReplica(read)],
      [3, atAnyReplica(truncate)],
      [2, atAnyReplica(catchUp)],
      [2, atAnyReplica((replica) => replica.crash())],
    ]);
  },
};
