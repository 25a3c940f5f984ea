/** One run of the shipped roles in which every rule fires. A new rule needs a step here. */

import type { LeaderEvent, ReplicaEvent } from '../../../spec/multi-paxos/full/states.ts';
import type { LogMessage } from '../../../spec/multi-paxos/message.ts';
import { logRoles } from '../../../spec/multi-paxos/model/multi-paxos.ts';
import { plainRoles } from '../../../spec/multi-paxos/model/plain-multi-paxos.ts';
import { majorities } from '../../../spec/quorum.ts';
import { type Identity, type Role, step } from '../../../spec/role.ts';
import {
  ChosenLog,
  createChangeEntry,
  createCommandEntry,
  type Entry,
} from '../../../spec/verification/random/chosen-log.ts';
import { createMajorityElectorate } from '../../../spec/verification/random/definitions.ts';
import type { LogKind } from '../../../spec/verification/random/run.ts';
import type { RealStep } from '../protocol.ts';
import { interpretHistory, interpretLog, type LogStep } from './interpretation.ts';

type AnyRole = Role<Identity, object, unknown, LogMessage>;
type Event = LeaderEvent | ReplicaEvent;

const ACCEPTORS = ['a1', 'a2', 'a3'];
const REPLICAS = ['r1', 'r2'];
const ALPHA = 2;

class Cluster {
  readonly steps: LogStep[] = [];
  /** The entries in the order in which they are requested, which is also the order in which they are chosen. */
  readonly entries: Entry[] = [];
  /** Messages to all other actors are lost. */
  connected: readonly string[] = [];
  private readonly actors = new Map<string, { role: AnyRole; context: Identity; state: object }>();

  constructor(kind: LogKind) {
    const roles = (kind === 'plain' ? plainRoles : logRoles) as unknown as Record<string, AnyRole>;
    const add = (name: string, id: string, settings: object) => {
      const role = roles[name] as AnyRole;
      const membership = { acceptors: ACCEPTORS, quorums: majorities(ACCEPTORS), changesAfter: ALPHA };
      this.actors.set(id, { role, context: { id, ...membership, ...settings }, state: role.initial });
    };
    for (const id of ACCEPTORS) add('acceptor', id, { tells: REPLICAS, nacks: true });
    for (const [own, other] of [
      [1, 2],
      [2, 1],
    ]) {
      add('leader', `p${own}`, {
        window: ALPHA,
        replicas: REPLICAS,
        election: { peers: [`p${other}`], backOff: 1 },
      });
      add('replica', `r${own}`, { announcesTo: [`p${own}`], peers: [`r${other}`, `p${own}`], replies: true });
    }
  }

  /** Gives an actor an event, and delivers the messages that follow. */
  trigger(firstId: string, firstEvent: Event): void {
    const queue: [string, Event][] = [[firstId, firstEvent]];
    for (const [id, event] of queue) {
      const actor = this.actors.get(id);
      if (!actor) continue;
      const { role, context, state } = actor;
      const outcome = step(role, context, state, event);
      this.steps.push({
        role: role.name,
        context,
        state,
        input: event.type === 'receive' ? event.message : event,
        outcome,
      });
      actor.state = outcome.state;
      for (const message of outcome.send) {
        const recipients = message.to.filter((name) => this.connected.includes(name));
        for (const recipient of recipients) queue.push([recipient, { type: 'receive', message }]);
      }
    }
  }

  request(leader: string, entry: Entry): void {
    this.entries.push(entry);
    this.trigger(leader, { type: 'request', value: entry.value });
  }
}

const command = (number: number): Entry =>
  createCommandEntry({ client: 'c1', number, operation: `${number}` });

/** The leader p2 takes over from p1, whose second proposal has only one vote. */
function playTakeover(cluster: Cluster): void {
  cluster.connected = ['p1', 'r1', 'a1', 'a2'];
  cluster.trigger('p1', { type: 'time-out' });
  cluster.request('p1', command(1));
  cluster.connected = ['a2'];
  cluster.request('p1', command(2));
  cluster.connected = REPLICAS;
  cluster.trigger('r2', { type: 'catch-up' });
  cluster.connected = ['p2', 'r2', ...ACCEPTORS];
  cluster.trigger('r2', { type: 'catch-up' });
  cluster.trigger('p2', { type: 'time-out' });
  cluster.connected = ['p1', 'a1'];
  cluster.trigger('p1', { type: 'request', value: command(2).value });
}

/** The leader p2 removes a1 and serves a read, and r1 catches up from a snapshot. */
function playFullFeatures(cluster: Cluster): void {
  cluster.connected = ['p1'];
  cluster.trigger('p2', { type: 'beat' });
  cluster.request('p2', createChangeEntry(['a2', 'a3'], 0));
  cluster.connected = ['p2', 'r2', ...ACCEPTORS];
  cluster.trigger('p2', { type: 'resend' });
  cluster.trigger('p2', { type: 'time-out' });
  cluster.trigger('p2', {
    type: 'receive',
    message: { type: 'read', from: 'c2', to: ['p2'], number: 1, query: '?' },
  });
  cluster.request('p2', command(2));
  cluster.request('p2', command(3));
  cluster.connected = ['p1', 'r1', ...ACCEPTORS];
  cluster.trigger('r2', { type: 'truncate' });
}

export function playWitnessRun(kind: LogKind): RealStep[] {
  const cluster = new Cluster(kind);
  playTakeover(cluster);
  if (kind === 'full') playFullFeatures(cluster);
  const { steps, entries } = cluster;
  const changesAfter = kind === 'full' ? ALPHA : undefined;
  const log = new ChosenLog({
    electorate: createMajorityElectorate(ACCEPTORS),
    window: ALPHA,
    changesAfter,
    skipped: 0,
  });
  for (const entry of entries) log.append(entry);
  return steps.map((each, index) => ({
    ...each,
    interpret: () =>
      `${interpretLog(log, entries)}\n${interpretHistory(log, steps.slice(0, index), each.input)}`,
  }));
}
