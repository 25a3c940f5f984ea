/**
 * Random walks of all roles of the replicated log, with partitions, crashes, truncations and changes of the
 * acceptors. As in the store, each replica counts the votes and informs leaders.
 */
import type { ActorId } from '../../ballot.ts';
import type { LogMessage } from '../../multi-paxos/message.ts';
import { Choices, PROPOSER_NAMES } from './choices.ts';
import { ChosenLog, createChangeEntry, createCommandEntry, type Entry } from './chosen-log.ts';
import { chooseAcceptors, chooseStoredBallot } from './definitions.ts';
import { LOG_REQUIREMENTS, LogJudge, type LogRequirement } from './log-requirements.ts';
import { Network } from './network.ts';
import { type LogKind, playMoves, type RandomCheck, selectLogRoles, weightIfFull } from './run.ts';

const REPLICAS = ['r1', 'r2'];
const CLIENTS = ['c1', 'c2', 'isPrototypeOf'];
/** A leader needs a new ballot after a refusal and after each change, and a replica catches up in batches. */
const MAX_FINAL_ATTEMPTS = 40;

export const createLogRunsCheck = (kind: LogKind): RandomCheck<LogRequirement> => ({
  lemmas: LOG_REQUIREMENTS,
  goals:
    kind === 'plain'
      ? ['a log has more than 256 slots']
      : [
          'a log of more than 256 slots changes its acceptors three times',
          'a read is served after a change',
          'the acceptors change while the window is below α',
        ],
  play(run, scenario, subjects) {
    const roles = selectLogRoles(subjects, kind);
    const setup = new Choices(scenario.setup);
    const { names, electorate } = chooseAcceptors(setup, scenario);
    const quorums = subjects.listQuorums(electorate);
    const window = setup.count(8);
    // The leaders' window is α, or two slots less.
    const changesAfter = kind === 'plain' ? undefined : [undefined, window, window + 2][setup.below(3)];
    const maxRequestsInARow = setup.oneIn(4) ? 400 : 8;
    const log = new ChosenLog({ electorate, window, changesAfter, skipped: 0 });
    const judge = new LogJudge(run, log);
    run.settings.push(...log.describe());

    /** The kind of each client's pending request. */
    const pending = new Map<ActorId, 'command' | 'query'>();
    const network = new Network<LogMessage>((id, received, sent) => {
      for (const message of sent) judge.judgeSent(message);
      const replica = replicas.find((actor) => actor.id === id);
      if (replica) judge.judgeReplica(id, replica.state);
      const isCompleted = pending.has(id) && clients.find((actor) => actor.id === id)?.state.pending === null;
      if (received?.type !== 'reply' || !isCompleted) return;
      judge.judgeReply(id, pending.get(id) === 'command', received);
      pending.delete(id);
    });

    const leaderIds = setup.shuffle(PROPOSER_NAMES).slice(0, 2);
    const { round } = chooseStoredBallot(setup, '') ?? {};
    const leaders = leaderIds.map((id) => {
      const election = { peers: leaderIds.filter((peer) => peer !== id), backOff: 3 };
      const context = {
        id,
        acceptors: electorate.acceptors,
        quorums,
        replicas: REPLICAS,
        window,
        changesAfter,
        election,
      };
      return network.add(run.start(roles.leader, context, round ? { round, proposer: id } : null));
    });
    const acceptors = (changesAfter ? names : electorate.acceptors).map((id) =>
      network.add(run.start(roles.acceptor, { id, tells: REPLICAS, nacks: true })),
    );
    const acceptorIds = acceptors.map(({ id }) => id);
    const replicas = REPLICAS.map((id, index) => {
      const [announcesTo, peers] = [
        leaderIds.slice(index, index + 1),
        REPLICAS.filter((peer) => peer !== id),
      ];
      const context = {
        id,
        quorums,
        changesAfter,
        announcesTo,
        replies: true,
        peers: kind === 'plain' ? [...announcesTo, ...peers] : peers,
        acceptors: acceptorIds,
        snapshots: true,
      };
      return network.add(run.start(roles.replica, context));
    });
    const clients = CLIENTS.map((id) => network.add(run.start(roles.client, { id, leaders: leaderIds })));
    const nodes = leaders.map((leader, index) => ({
      leader,
      replica: replicas[index] as (typeof replicas)[number],
    }));
    type Node = (typeof nodes)[number];

    /** The node that gets the requests: the one that has campaigned last. */
    let active = nodes[0] as Node;
    let commandCount = 0;

    function request(entry: Entry): void {
      judge.recordRequest(entry);
      network.trigger(active.leader, { type: 'request', value: entry.value });
    }
    const requestCommand = () =>
      request(createCommandEntry({ client: 'batch', number: ++commandCount, operation: 'x' }));

    /** Lets a node catch up, and truncate its log. */
    function catchUp({ replica }: Node): void {
      network.trigger(replica, { type: 'catch-up' });
      network.flush();
      if (kind === 'plain') return;
      network.trigger(replica, { type: 'truncate' });
      network.flush();
    }

    function campaign(choose: Choices, node = choose.pick(nodes)): void {
      active = node;
      for (let attempt = 0; attempt < 2 && (attempt === 0 || node.leader.state.phase !== 'lead'); attempt++) {
        network.trigger(node.leader, { type: 'time-out' });
        network.flush(choose);
      }
    }

    function recover(choose: Choices): void {
      catchUp(active);
      campaign(choose, active);
    }

    /** Cuts off the active node with a minority and one client, and lets the other node take over. */
    function failOver(choose: Choices): void {
      network.partition([]);
      if (!choose.oneIn(4)) recover(choose);
      const { acceptors: current } = log.electorateOf(log.lastSlot + 1);
      const minority = choose.shuffle(current).slice(0, (current.length - 1) / 2);
      network.partition([active.leader.id, active.replica.id, ...minority, choose.pick(CLIENTS)]);
      // These requests get votes, but too few.
      for (let count = choose.below(4); count > 0; count--) requestCommand();
      campaign(
        choose,
        nodes.find((node) => node !== active),
      );
      for (let count = choose.below(4); count > 0; count--) invoke(choose);
    }

    function requestMany(choose: Choices): void {
      const count = choose.count(maxRequestsInARow);
      let hasRecovered = false;
      for (let index = 0; index < count; index++) {
        const slotsBefore = log.lastSlot;
        if (choose.oneIn(4)) request({ value: choose.pick(scenario.values) });
        else requestCommand();
        if ((index + 1) % window !== 0) continue;
        network.flush(choose);
        if (log.lastSlot > slotsBefore) continue;
        if (hasRecovered) return;
        hasRecovered = true;
        recover(choose);
      }
    }

    function reconfigure(choose: Choices): void {
      if (changesAfter === undefined) return;
      const after = choose.oneIn(6) ? choose.pick(log.electorates).since : log.lastChangeSlot;
      request(createChangeEntry(choose.shuffle(names).slice(0, choose.pick([5, 7])), after));
      for (let count = choose.below(changesAfter + 1); count > 0; count--) requestCommand();
      network.flush(choose);
      if (!choose.oneIn(4)) campaign(choose, active);
    }

    /** Lets the clients take turns. A client gives up a pending request by restarting. */
    function invoke(choose: Choices): void {
      for (const client of choose.some(clients)) {
        if (pending.has(client.id)) client.crash();
        const asked = kind === 'plain' ? 'command' : choose.pick(['command', 'query'] as const);
        const operation = asked === 'query' ? '?' : choose.pick([...'abc']);
        const number = client.state.number + 1;
        if (asked === 'command')
          judge.recordRequest(createCommandEntry({ client: client.id, number, operation }));
        judge.recordInvocation(client.id);
        pending.set(client.id, asked);
        network.trigger(client, { type: 'invoke', kind: asked, operation });
        if (!choose.oneIn(4)) network.flush(choose);
      }
    }

    playMoves(scenario.moves, [
      [5, requestMany],
      [3, campaign],
      [5, failOver],
      [3, () => network.partition([])],
      [6, invoke],
      [weightIfFull(kind, 7), reconfigure],
      [2, (choose) => catchUp(choose.pick(nodes))],
      [
        weightIfFull(kind, 2),
        (choose) => network.trigger(choose.pick(leaders), { type: choose.pick(['resend', 'beat'] as const) }),
      ],
      ...network.listFaults([...acceptors, ...leaders, ...replicas]),
    ]);
    run.reach('a log has more than 256 slots', log.lastSlot > 256);
    run.reach(
      'a log of more than 256 slots changes its acceptors three times',
      log.lastSlot > 256 && log.electorates.length > 3,
    );

    run.reach(
      'the acceptors change while the window is below α',
      changesAfter !== window && log.electorateOf(log.lastSlot).since > 0,
    );

    network.partition([]);
    const lastCommand = createCommandEntry({ client: 'last', number: 1, operation: 'z' });
    const isApplied = () => replicas.every(({ state }) => Object.hasOwn(state.sessions, 'last'));
    for (let attempt = 0; attempt < MAX_FINAL_ATTEMPTS && !isApplied(); attempt++) {
      campaign(new Choices([]), active);
      request(lastCommand);
      network.flush();
      // A truncation would also tell a leader what is decided, but no timer guarantees one.
      for (const replica of replicas) network.trigger(replica, { type: 'catch-up' });
      network.flush();
    }
    if (!isApplied())
      run.fail('eventually-applied', 'all messages arrive, but a replica does not apply the command');
  },
});
