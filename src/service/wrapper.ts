/** Implements `wrapService`: lets the checks of Multi-Paxos and Raft servers drive a service's server, call by call. */
import type { CreateServer, ServerCall, ServerEvent } from '../conformance/index.ts';
import { Chance } from '../simulation/chance.ts';
import { Scheduler } from '../simulation/scheduler.ts';
import { InputError, previewValue } from '../support/input-error.ts';
import { Machine, type Surroundings, settle } from './machine.ts';
import { parseService, type Subject } from './options.ts';

/** The checker fires this timer to complete the pending syncs. */
const SYNC_TIMER = 'sync';
/** The timers without a name share this one, and fire in their order. */
const UNNAMED_TIMER = 'timer';
/** A message that has one of these fields, or is no object, travels in the field `raw`. */
const RESERVED_FIELDS = ['to', 'from', 'raw'];

export async function prepareWrapper(system: string, service: unknown): Promise<CreateServer> {
  if (system !== 'multi-paxos' && system !== 'raft')
    throw new InputError(`wrapService: ${previewValue(system)}: expected multi-paxos or raft`);
  const subject = await parseService('wrapService', service);
  return () => {
    const wrapper = new Wrapper(subject, system === 'raft');
    return (call) => wrapper.respond(call);
  };
}

class Wrapper implements Surroundings {
  members: readonly string[] = [];
  private readonly subject: Subject;
  private readonly isRaft: boolean;
  private readonly scheduler = new Scheduler();
  private machine!: Machine;
  private chance!: Chance;
  private outbox: object[] = [];
  private readonly answeredReads: string[] = [];
  private readonly errors: unknown[] = [];

  constructor(subject: Subject, isRaft: boolean) {
    this.subject = subject;
    this.isRaft = isRaft;
  }

  async respond(call: ServerCall): Promise<object> {
    const { isRaft, subject } = this;
    if (call.type === 'hello') {
      const reads = subject.reads.length > 0;
      return { protocol: 1, kind: 'stateful', restart: true, reads, ...(isRaft && { timers: true }) };
    }
    if (call.type === 'reset') {
      this.members = call.self.servers;
      this.scheduler.now = 0;
      this.machine = new Machine(call.self.id, this.scheduler);
      this.chance = new Chance(/* seed */ 0, this.members.indexOf(call.self.id));
    }
    // A handler may wait for the disk beyond this step, so it is not awaited.
    const result = call.type === 'step' ? this.handle(call.event) : this.restart();
    if (result instanceof Promise) result.catch((error) => this.errors.push(error));
    await settle();
    // An async `start` may wait for its disk, and no other server can notice that time.
    while (!this.machine.server && this.machine.syncs.length > 0) {
      this.machine.completeSyncs(Infinity);
      await settle();
    }
    if (this.errors.length > 0) throw this.errors.splice(0)[0];

    const { server, syncs } = this.machine;
    if (!server?.observe) throw new InputError('wrapService: expected the server to have a function observe');
    const { applied, ...observed } = server.observe();
    const reads = this.answeredReads.splice(0).map((id) => [id, applied]);
    const send = call.type === 'step' || !isRaft ? this.outbox.splice(0) : [];
    const names = new Set(this.machine.timers.values().map(({ name = UNNAMED_TIMER }) => name));
    if (syncs.length > 0) names.add(SYNC_TIMER);
    if (!isRaft) return { leads: server.isLeader?.(), ...observed, send, reads, timers: [...names] };
    // Raft's check has an event of its own for the election timer.
    names.delete('election');
    return { state: { ...observed, applied, timers: [...names] }, send, reads };
  }

  send(to: string, { message }: { message: string }): void {
    const raw = JSON.parse(message);
    const isPlain = raw?.constructor === Object && RESERVED_FIELDS.every((field) => !(field in raw));
    this.outbox.push(isPlain ? { ...raw, to } : { raw, to });
  }

  random(): number {
    return this.chance.fraction();
  }

  findCause = (): number => 0;
  onTimer(): void {}
  onSync(): void {}
  reached(): void {}

  private restart(): unknown {
    this.outbox = [];
    this.machine.crash(/* keptFraction */ 0);
    return this.machine.start(this.subject, this);
  }

  private handle(event: ServerEvent<Record<string, unknown>>): unknown {
    const { machine, subject } = this;
    const request = (client: string, input: string, onReply = () => {}) =>
      machine.server?.request({ client, seq: 1, input: JSON.parse(input) }, onReply, () => {});
    if (event.type === 'command') return request(event.command, this.chance.oneOf(subject.writes));
    if (event.type === 'read')
      return request(
        event.id,
        this.chance.oneOf(subject.reads),
        () => void this.answeredReads.push(event.id),
      );
    if (event.type === 'receive') {
      const { from, to: _, ...message } = event.message;
      return machine.server?.receive(from, 'raw' in message ? message['raw'] : message);
    }
    const firedName = event.type === 'timer' ? event.name : 'election';
    if (firedName === SYNC_TIMER && machine.syncs.length > 0) return machine.completeSyncs(Infinity);
    const named = [...machine.timers].filter(({ name = UNNAMED_TIMER }) => name === firedName);
    const [timer] = named.sort((a, b) => a.dueAt - b.dueAt);
    if (!timer) return;
    this.scheduler.runUntil(timer.dueAt);
    return machine.fire(timer);
  }
}
