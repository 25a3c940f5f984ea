/**
 * Random walks of a Raft cluster with large terms, commands and numbers of queries. The lemmas in ../roles/raft/ are
 * checked with small ones. So each step is repeated with small ones here, and must have the same outcome.
 */
import type { Entry } from '../../raft/log.ts';
import type { RaftMessage } from '../../raft/message.ts';
import type { ServerContext, ServerEvent, ServerState } from '../../raft/states.ts';
import { BATCH_CHARACTERS, Choices } from './choices.ts';
import { Network } from './network.ts';
import { playMoves, type RandomCheck, Run } from './run.ts';

const LEMMAS = {
  'size-is-irrelevant':
    'A server acts with large terms, commands and numbers of queries exactly as with small ones.',
  'state-machine-safety': 'No two servers commit different entries at the same index.',
};

const MAX_NUMBER = 2 ** 48;

/** Returns a function that lowers the terms and the numbers of queries in any data, and shortens its commands. */
function createShrinker(termOffset: number, queryOffset: number, commands: readonly string[]) {
  return function shrink(data: unknown, field = ''): unknown {
    if (Array.isArray(data)) return data.map((item) => shrink(item));
    if (typeof data === 'object' && data !== null)
      return Object.fromEntries(Object.entries(data).map(([name, inner]) => [name, shrink(inner, name)]));
    // The term 0 stands for an entry that does not exist.
    if (['term', 'lastTerm', 'prevTerm'].includes(field))
      return data === 0 ? 0 : (data as number) - termOffset;
    if (field === 'query') return (data as number) - queryOffset;
    // A leader writes the command `change` itself.
    return field === 'command' && data !== 'change' ? `x${commands.indexOf(data as string)}` : data;
  };
}

export const raftRunsCheck: RandomCheck<keyof typeof LEMMAS> = {
  lemmas: LEMMAS,
  goals: ['a command larger than a batch is committed', 'an entry of a term above 2^32 is committed'],
  play(run, { setup: setupMove, acceptors: serverCount, values, moves }, { raftServer }) {
    const setup = new Choices(setupMove);
    const [firstTerm, firstQuery] = [setup.upTo(MAX_NUMBER), setup.upTo(MAX_NUMBER)];
    const shrink = createShrinker(firstTerm, firstQuery, values) as <T>(data: T) => T;
    const ids = Array.from({ length: serverCount }, (_, index) => `s${index + 1}`);
    const preVote = setup.oneIn(3);
    run.settings.push(
      `${serverCount} servers start in term ${firstTerm}${preVote ? ', with pre-votes' : ''}`,
    );
    const committed: Entry[] = [];
    let lastQuery = firstQuery;

    function checkCommitted({ log, commit }: ServerState): void {
      committed.push(...log.slice(committed.length, commit));
      run.expectEqual('state-machine-safety', 'committed', log.slice(0, commit), committed.slice(0, commit));
      const { term = 0, command = '' } = log[commit - 1] ?? {};
      run.reach('a command larger than a batch is committed', command.length > BATCH_CHARACTERS);
      run.reach('an entry of a term above 2^32 is committed', term > 2 ** 32);
    }

    function startServer(context: ServerContext) {
      const server = run.start(
        { ...raftServer, initial: { ...raftServer.initial, term: firstTerm } },
        context,
      );
      const { take, crash } = server;
      // The steps of the small server are no part of the reported run.
      const small = new Run().start(raftServer, context);
      const compareStates = () =>
        run.expectEqual('size-is-irrelevant', 'shrunk state', shrink(server.state), small.state);
      server.take = (event: ServerEvent) => {
        const sent = take(event);
        const expected = small.take(shrink(event));
        run.expectEqual('size-is-irrelevant', 'shrunk messages', shrink(sent), expected);
        compareStates();
        checkCommitted(server.state);
        return sent;
      };
      server.crash = () => {
        crash();
        small.crash();
        compareStates();
      };
      return server;
    }

    const network = new Network<RaftMessage>(() => {});
    const servers = ids.map((id) =>
      network.add(startServer({ id, others: ids.filter((other) => other !== id), preVote })),
    );

    /** Gives an event to a leader, which may be deposed, or lets a server campaign if there is none. */
    const atLeader =
      (createEvent: (choose: Choices, state: ServerState) => ServerEvent) => (choose: Choices) => {
        const leader = choose.pickRecent(servers.filter(({ state }) => state.role === 'leader'));
        network.trigger(
          leader ?? choose.pick(servers),
          leader ? createEvent(choose, leader.state) : { type: 'time-out' },
        );
        if (!choose.oneIn(5)) network.flush(choose);
      };
    const atAnyServer = (type: 'time-out' | 'compact') => (choose: Choices) => {
      network.trigger(choose.pick(servers), { type });
      network.flush(choose);
    };
    function toggleMember(choose: Choices, { log }: ServerState): ServerEvent {
      const [current, toggled] = [log.findLast(({ members }) => members)?.members ?? ids, choose.pick(ids)];
      const members = ids.filter((id) => current.includes(id) !== (id === toggled));
      return { type: 'change', members: members.length < 2 ? ids : members };
    }

    /** Cuts a leader off while another server campaigns, and then lets the old leader ask for confirmations. */
    function depose(choose: Choices): void {
      const leaders = servers.filter(({ state }) => state.role === 'leader');
      network.partition(leaders.map(({ id }) => id));
      atAnyServer('time-out')(choose);
      network.partition([]);
      for (const leader of leaders) network.trigger(leader, { type: 'query', query: ++lastQuery });
      network.flush(choose);
    }

    playMoves(moves, [
      [2, depose],
      [12, atLeader((choose) => ({ type: 'command', command: choose.pick(values) }))],
      [3, atLeader(() => ({ type: 'query', query: ++lastQuery }))],
      [2, atLeader(toggleMember)],
      [3, atAnyServer('time-out')],
      [3, atAnyServer('compact')],
      [4, (choose) => network.partition(choose.shuffle(ids).slice(0, choose.below(serverCount / 2)))],
      ...network.listFaults(servers),
    ]);
  },
};
