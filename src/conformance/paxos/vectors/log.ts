/**
 * Generates the test vectors of `synod vectors multi-paxos` (see docs/vectors.md). The usual mistakes in a log
 * need more slots and ballots than an exhaustive search reaches. So each vector is what one actor does in a
 * seeded random run of the whole system, which also ensures that its inputs are possible.
 */
import { RandomStream } from '../../../../model-check/internal.ts';
import { majorities } from '../../../../spec/index.ts';
import type { LogMessage } from '../../../../spec/log/message.ts';
import { READ } from '../../../../spec/log/model/journal.ts';
import { encodeCommand } from '../../../../spec/log/state-machine.ts';
import { numberedNames } from '../../../../spec/single-decree/configuration.ts';
import {
  Choices,
  type Move,
  NUMBER_LIMIT,
  NUMBERS_PER_MOVE,
} from '../../../../spec/verification/random/choices.ts';
import { Network } from '../../../../spec/verification/random/network.ts';
import { type Actions, playMoves } from '../../../../spec/verification/random/run.ts';
import { startAcceptor, startLeader, startReplica } from './log-actors.ts';
import type { LogVector } from './log-format.ts';

/** Plain Multi-Paxos, and each feature that can be added to it, with the roles that the feature changes. */
const FEATURES = {
  plain: { runs: 40, roles: ['acceptor', 'leader', 'replica'] },
  nacks: { runs: 10, roles: ['leader'] },
  reads: { runs: 10, roles: ['acceptor', 'leader', 'replica'] },
  snapshots: { runs: 10, roles: ['acceptor', 'leader', 'replica'] },
  election: { runs: 10, roles: ['leader'] },
  // Catch-up is part of plain Multi-Paxos, but released runners know these files by name.
  'catch-up': { runs: 10, roles: ['replica'] },
} as const;
type Feature = keyof typeof FEATURES;

const MOVES_PER_RUN = 60;
const ACCEPTOR_COUNTS = [3, 4, 5, 3, 7];
const WINDOWS = [4, 2, 8, 1];
const LEADERS = ['p1', 'p2'];
const WRITERS = ['c1', 'c2', 'c3'];
const READERS = ['c4', 'c5', 'c6'];
const REPLICAS = ['r1', 'r2'];

/** Returns the vectors of each feature and role, by names such as `plain-leader`. */
export function generateLogVectors(): Map<string, LogVector[]> {
  return new Map(
    Object.entries(FEATURES).flatMap(([feature, { runs, roles }]) => {
      const recorded = Array.from({ length: runs }, (_, index) => recordRun(feature as Feature, index));
      return roles.map((role) => [`${feature}-${role}`, recorded.map((vectors) => vectors[role])] as const);
    }),
  );
}

/** Plays one run, and returns the longest vector of each role. */
function recordRun(feature: Feature, index: number) {
  const random = new RandomStream(1, index);
  const drawMove = (): Move =>
    Array.from({ length: NUMBERS_PER_MOVE }, () => random.nextIntBelow(NUMBER_LIMIT));
  const cluster = new Cluster(feature, index);
  cluster.failOver(new Choices(drawMove()));
  playMoves(Array.from({ length: MOVES_PER_RUN }, drawMove), cluster.listActions(feature));

  const pickLongest = (actors: readonly { readonly vector: LogVector }[]) =>
    actors.map(({ vector }) => vector).reduce((a, b) => (b.steps.length > a.steps.length ? b : a));
  const { acceptors, leaders, replicas } = cluster;
  return { acceptor: pickLongest(acceptors), leader: pickLongest(leaders), replica: pickLongest(replicas) };
}

type Leader = ReturnType<typeof startLeader>;

/** The actors of one run, and what their environment can do to them. */
class Cluster {
  readonly acceptors: readonly ReturnType<typeof startAcceptor>[];
  readonly leaders: readonly Leader[];
  readonly replicas: readonly ReturnType<typeof startReplica>[];
  private readonly network = new Network<LogMessage>(() => {});
  private readonly commands: string[] = [];
  private readCount = 0;
  /** The leader that has started a ballot last. */
  private active: Leader;

  constructor(feature: Feature, runIndex: number) {
    const { network } = this;
    // Half of an even number of acceptors can confirm a read, but a correct leader may wait for a majority.
    const counts = ACCEPTOR_COUNTS.filter((count) => feature !== 'reads' || count % 2 === 1);
    const acceptors = numberedNames('a', counts[runIndex % counts.length] as number);
    const members = { acceptors, quorums: majorities(acceptors) };
    const window = WINDOWS[runIndex % WINDOWS.length] as number;
    this.acceptors = acceptors.map((id) =>
      network.add(startAcceptor({ role: 'log-acceptor', id, tells: REPLICAS })),
    );
    this.leaders = LEADERS.map((id) => {
      const election = feature === 'election' && { peers: LEADERS.filter((peer) => peer !== id) };
      const self = { role: 'leader' as const, id, ...members, replicas: REPLICAS, window, ...election };
      return network.add(startLeader(self, { getsNacks: feature === 'nacks' }));
    });
    this.replicas = REPLICAS.map((id) => {
      const peers = REPLICAS.filter((peer) => peer !== id);
      const announcesTo = [...LEADERS, ...peers];
      return network.add(
        startReplica({ role: 'replica', id, ...members, peers, announcesTo, replies: true }),
      );
    });
    this.active = this.leaders[0] as Leader;
  }

  listActions(feature: Feature): Actions {
    const { network, acceptors, leaders, replicas } = this;
    const featureActions: Partial<Record<Feature, (choose: Choices) => void>> = {
      reads: (choose) => this.read(choose),
      snapshots: (choose) => network.trigger(choose.pick(replicas), { type: 'truncate' }),
      election: (choose) =>
        network.trigger(this.pickLeader(choose), { type: choose.pick(['beat', 'resend'] as const) }),
    };
    const useFeature = featureActions[feature];
    return [
      [10, (choose) => this.requestCommands(choose)],
      [5, (choose) => this.failOver(choose)],
      [2, (choose) => this.duel(choose)],
      [3, (choose) => this.repeatDecisions(choose)],
      [
        feature === 'catch-up' ? 6 : 2,
        (choose) => network.trigger(choose.pick(replicas), { type: 'catch-up' }),
      ],
      ...(useFeature ? [[6, useFeature] as const] : []),
      ...network.listFaults([...acceptors, ...leaders, ...replicas]),
    ];
  }

  /** Lets a leader start ballots with a bare majority, so that the acceptors come to have different votes. */
  failOver(choose: Choices): void {
    this.active = choose.pick(this.leaders);
    this.cutOffAcceptors(choose, (this.acceptors.length - 1) / 2);
    for (let attempt = 0; attempt < 4; attempt++) {
      this.network.trigger(this.active, { type: 'time-out' });
      if (choose.oneIn(4)) this.duplicateFirstPromise(choose);
      this.network.flush(choose, () => this.active.state.phase === 'lead');
      if (this.active.state.phase === 'lead') return;
    }
  }

  private duplicateFirstPromise(choose: Choices): void {
    const { network, active } = this;
    network.flush(choose, () => Object.keys(active.state.promises).length > 0);
    const last = active.vector.steps.at(-1);
    if (last?.type === 'step' && last.event.type === 'receive') network.trigger(active, last.event);
  }

  /** Each of several ballots reaches only one acceptor, so that promises report different values for a slot. */
  private duel(choose: Choices): void {
    for (let ballot = 0; ballot < 3; ballot++) {
      this.failOver(choose);
      this.repeatDecisions(choose);
      this.cutOffAcceptors(choose, this.acceptors.length - 1);
      this.network.trigger(this.active, { type: 'request', value: this.createCommand(choose) });
      this.network.flush(choose);
    }
  }

  /** Each request may reach too few acceptors, which leaves gaps in the log. Some requests are retries. */
  private requestCommands(choose: Choices): void {
    const leader = this.pickLeader(choose);
    for (let count = 1 + choose.below(3); count > 0; count--) {
      this.cutOffAcceptors(choose, choose.oneIn(2) ? choose.below(this.acceptors.length + 1) : 0);
      const retried = choose.oneIn(3) ? choose.pickRecent(this.commands) : undefined;
      this.network.trigger(leader, { type: 'request', value: retried ?? this.createCommand(choose) });
      this.network.flush(choose);
    }
  }

  private createCommand(choose: Choices): string {
    const client = choose.pick(WRITERS);
    const number = this.commands.filter((command) => command.startsWith(`${client}:`)).length + 1;
    const command = encodeCommand({ client, number, operation: choose.pick([...'uvwxyz']) });
    this.commands.push(command);
    return command;
  }

  /** Delivers the earlier decisions again. A leader that has missed one then moves its window without a new ballot. */
  private repeatDecisions(choose: Choices): void {
    const { active } = this;
    const sent = this.replicas.flatMap(({ vector }) => vector.steps.flatMap(({ send }) => send));
    for (const message of choose.oneIn(4) ? choose.shuffle(sent) : sent)
      if (
        message.type === 'decision' &&
        message.to.includes(active.id) &&
        message.slot > active.state.chosenUpTo
      )
        this.network.trigger({ ...active, take: active.receive }, message);
  }

  /** A leader may serve either of two pending reads of one client, so a client with a pending read sends none. */
  private read(choose: Choices): void {
    const from = READERS.find((id) => this.leaders.every(({ state }) => !state.reads[id]?.waiting));
    if (from === undefined) return;
    const message = { type: 'read' as const, from, to: LEADERS, number: ++this.readCount, query: READ };
    this.network.trigger(this.pickLeader(choose), { type: 'receive', message });
  }

  private pickLeader(choose: Choices): Leader {
    return choose.oneIn(4) ? choose.pick(this.leaders) : this.active;
  }

  /** Sometimes cuts off a replica too, which then falls behind. */
  private cutOffAcceptors(choose: Choices, count: number): void {
    const acceptors = choose
      .shuffle(this.acceptors)
      .slice(0, count)
      .map(({ id }) => id);
    this.network.partition(choose.oneIn(8) ? [...acceptors, choose.pick(REPLICAS)] : acceptors);
  }
}
