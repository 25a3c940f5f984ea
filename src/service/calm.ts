/** The second part of a run, without faults, in which the service must be live. */
import { formatInteger, formatList } from '../support/words.ts';
import { type Client, Clients } from './clients.ts';
import type { Cluster } from './cluster.ts';
import type { Machine } from './machine.ts';
import type { ServiceProperty } from './types.ts';
import { World } from './world.ts';

/** A run checks `recovers`, and then one of these properties, so that most of its steps go to the faults. */
export const LATER_PROPERTIES = ['survives-minority', 'needs-no-retry', 'keeps-leader'] as const;
export type LaterProperty = (typeof LATER_PROPERTIES)[number];

/** These durations are multiples of the failover time. */
export const PATIENCE = 200;
const RETRY = 0.1;
const SETTLING = 5;
const IDLE = 3;

const ATTEMPTS_WITHOUT_RETRY = 5;
/** A cluster keeps electing if its leader changes this often before one leader has lasted for so many idle periods. */
const MAX_LEADER_CHANGES = 10;
const STABLE_PERIODS = 20;

export class Calm {
  /** The number of steps before the first expectation that has failed. */
  stepsBeforeFailure: number | undefined;
  private readonly cluster: Cluster;
  private readonly world: World;
  private readonly clients: Clients;
  private readonly client: Client;
  private readonly patienceMs: number;

  /** Ends all faults, and loses the messages in transit. What follows depends only on the earlier steps. */
  constructor(cluster: Cluster, patience: number) {
    cluster.scheduler.clear();
    cluster.scheduler.now = cluster.steps.at(-1)?.time ?? 0;
    for (const machine of cluster.machines.values()) machine.pausedUntil = 0;
    const world = new World(cluster);
    this.cluster = cluster;
    this.world = world;
    this.clients = new Clients(world, world.toMs(RETRY));
    this.client = this.clients.create(world.latestReplier);
    this.patienceMs = world.toMs(patience);
  }

  async check(later: LaterProperty | undefined): Promise<void> {
    await this.recover();
    if (this.cluster.hasEnded) return;
    if (later === 'survives-minority') await this.surviveOutage(this.drawMinority());
    if (later === 'needs-no-retry') await this.answerWithoutRetry();
    if (later === 'keeps-leader') await this.keepLeader();
  }

  /** Returns how long the first reply takes, and the next one after the crash of each server. Stops at a stall. */
  async measureFailovers(): Promise<number[]> {
    const { cluster, world } = this;
    const machines = [...cluster.machines.values()];
    const failsOver = machines.length >= 3 && !cluster.subject.skip.includes('survives-minority');
    const durations: number[] = [];
    for (const machine of machines) world.start(machine);
    for (const down of [[], ...(failsOver ? machines.map((machine) => [machine]) : [])]) {
      const startedAt = world.now;
      await this.surviveOutage(down, /* requests */ 1);
      if (cluster.hasEnded) break;
      durations.push(world.now - startedAt);
    }
    return durations;
  }

  private async recover(): Promise<void> {
    const { cluster, world, clients } = this;
    for (const machine of cluster.machines.values()) world.start(machine);
    const waiting = cluster.operations
      .values()
      .filter(
        ({ returned, input }) =>
          returned === null && cluster.subject.sessions && !cluster.subject.reads.includes(input),
      )
      .map(({ firstStep: { event, server } }) => clients.resume(event as never, server))
      .toArray();
    await this.expect(
      'recovers',
      () => waiting.every(({ open }) => !open),
      () => {
        const { client, input } = waiting.find(({ open }) => open)!.open!;
        return `no server answers the request ${input} that ${client} repeats`;
      },
    );

    const { id, members, isDone } = cluster.change;
    // The operator believes `done`, unless an earlier change may still be on its way. Asking twice undoes that one.
    const isBelieved = isDone && id <= 1;
    const askForMembers = async () => {
      if (isBelieved || cluster.hasEnded) return;
      const describe = () => `the members do not become ${formatList(members)}`;
      await this.expect('recovers', clients.changeMembers(members), describe);
    };
    await askForMembers();
    // A service may call `done` while the new members are still learning the last decisions of the old ones.
    if (id > 0) await world.wait(world.toMs(SETTLING));
    await askForMembers();
    await world.wait(0);
    if (cluster.hasEnded) return;
    for (const machine of cluster.machines.values()) if (!members.includes(machine.id)) world.crash(machine);
    await this.expectReply('recovers', `while the members are ${formatList(members)}`);
  }

  private drawMinority(): Machine[] {
    const { cluster, world } = this;
    const { members } = cluster.change;
    const shuffled = world.chance.shuffle(members);
    const order = world.chance.happens(0.5) ? [...new Set([world.latestReplier, ...shuffled])] : shuffled;
    return order.slice(0, (members.length - 1) >> 1).map((id) => cluster.machines.get(id)!);
  }

  private async surviveOutage(down: readonly Machine[], requests = 3): Promise<void> {
    for (const machine of down) this.world.crash(machine);
    const outage = `while ${formatList(down.map(({ id }) => id))} ${down.length === 1 ? 'is' : 'are'} down`;
    for (let count = 0; count < requests; count++)
      await this.expectReply(
        down.length > 0 ? 'survives-minority' : 'recovers',
        down.length > 0 ? outage : 'at all',
      );
    for (const machine of down) this.world.start(machine);
  }

  /** Some member must answer a request that no member gets twice. */
  private async answerWithoutRetry(): Promise<void> {
    const { cluster, world, client } = this;
    const input = this.clients.drawInput();
    const stepCount = cluster.steps.length;
    for (let attempt = 0; attempt < ATTEMPTS_WITHOUT_RETRY; attempt++) {
      for (const server of new Set([world.latestReplier, ...cluster.change.members])) {
        let isAnswered = false;
        client.server = server;
        this.clients.send(client, input, (isRefused) => {
          isAnswered = !isRefused;
        });
        await world.runUntil(() => !client.open, world.toMs(IDLE));
        if (isAnswered) return;
      }
      await world.wait(world.toMs(SETTLING));
    }
    this.fail(
      'needs-no-retry',
      stepCount,
      `no member of a healthy cluster answers a request such as ${input()} at the first attempt`,
    );
  }

  /** Writes to the disk say nothing about elections, so this compares who replies, and who says that it leads. */
  private async keepLeader(): Promise<void> {
    const { cluster, world, client } = this;
    const input = this.clients.drawRead() ?? this.clients.drawInput();
    const describeLeader = () => {
      const leaders = cluster.machines.values().filter(({ server }) => server?.isLeader?.());
      return [client.server, ...leaders.map(({ id }) => id)].join();
    };
    const stepCount = cluster.steps.length;
    for (let changes = 0, stablePeriods = 0; changes < MAX_LEADER_CHANGES && !cluster.hasEnded;) {
      const before = describeLeader();
      const hasChanged = await world.runUntil(() => describeLeader() !== before, world.toMs(IDLE));
      await this.expectReply('recovers', 'after an idle time', input, /* isLoyal */ true);
      const isStable = !hasChanged && describeLeader() === before;
      stablePeriods = isStable ? stablePeriods + 1 : 0;
      if (!isStable) changes += 1;
      if (stablePeriods >= (changes === 0 ? 1 : STABLE_PERIODS)) return;
    }
    this.fail(
      'keeps-leader',
      stepCount,
      `the leader of an idle, healthy cluster has changed ${MAX_LEADER_CHANGES} times`,
    );
  }

  /** @param isLoyal whether the client first gives its own server a whole failover time */
  private async expectReply(
    property: ServiceProperty,
    when: string,
    input = this.clients.drawInput(),
    isLoyal = false,
  ): Promise<void> {
    const { world, client } = this;
    let isAnswered = false;
    const onEnd = (isRefused = false) => {
      isAnswered = !isRefused;
    };
    for (let attempt = 0; isLoyal && attempt < 2 && !isAnswered; attempt++) {
      this.clients.send(client, input, onEnd);
      await world.runUntil(() => isAnswered, world.toMs(1));
    }
    if (!isAnswered) this.clients.call(client, input, onEnd);
    await this.expect(
      property,
      () => isAnswered,
      () => `no server answers the request ${client.open?.input ?? input()} ${when}`,
    );
  }

  private async expect(
    property: ServiceProperty,
    isMet: () => boolean,
    describe: () => string,
  ): Promise<void> {
    const stepCount = this.cluster.steps.length;
    if (await this.world.runUntil(isMet, this.patienceMs)) return;
    this.fail(
      property,
      stepCount,
      `${describe()}, in ${formatInteger(Math.round(this.patienceMs))} ms without faults`,
    );
  }

  private fail(property: ServiceProperty, stepCount: number, message: string): void {
    if (this.cluster.hasEnded) return;
    this.cluster.violation = { property, message };
    this.stepsBeforeFailure = stepCount;
  }
}
