/** The network of a random walk of a whole system. It loses, delays, reorders and duplicates messages. */
import type { ActorId } from '../../ballot.ts';
import type { Choices } from './choices.ts';
import type { Actions, RunningActor } from './run.ts';

interface Envelope {
  readonly type: string;
  readonly from: ActorId;
  readonly to: readonly ActorId[];
}

interface Delivery<M> {
  readonly message: M;
  readonly recipient: ActorId;
}

type AnyActor<M> = RunningActor<unknown, never, M>;

/** Stops a run in which edited roles answer one another forever. */
const MAX_DELIVERIES_IN_A_ROW = 100_000;

export class Network<M extends Envelope> {
  /** The actors that are cut off from all the others. They can still reach one another. */
  private cutOff: ReadonlySet<ActorId> = new Set();
  private readonly actors = new Map<ActorId, AnyActor<M>>();
  private readonly inTransit: Delivery<M>[] = [];
  /** Every message that was ever sent. Any of them may still arrive, even across a partition. */
  private readonly sentByType = new Map<string, M[]>();
  private readonly onStep: (actor: ActorId, received: M | undefined, sent: readonly M[]) => void;

  /** @param onStep is called after each step except a crash */
  constructor(onStep: Network<M>['onStep']) {
    this.onStep = onStep;
  }

  add<A extends AnyActor<M>>(actor: A): A {
    this.actors.set(actor.id, actor);
    return actor;
  }

  /** Gives an actor an event other than a message. */
  trigger<E>(actor: RunningActor<unknown, E, M>, event: NoInfer<E>): void {
    this.send(actor.id, undefined, actor.take(event));
  }

  partition(cutOff: readonly ActorId[]): void {
    this.cutOff = new Set(cutOff);
  }

  /** Delivers messages until none is in transit, or `isDone`. They arrive in order unless `choose` is given. */
  flush(choose?: Choices, isDone = () => false): void {
    for (let count = 0; count < MAX_DELIVERIES_IN_A_ROW && this.inTransit.length > 0 && !isDone(); count++) {
      const index = choose ? choose.count(this.inTransit.length) - 1 : 0;
      const delivery = this.inTransit.splice(index, 1)[0] as Delivery<M>;
      if (this.cutOff.has(delivery.message.from) === this.cutOff.has(delivery.recipient))
        this.deliver(delivery);
    }
  }

  /** Returns the faults that any system suffers. */
  listFaults(crashing: readonly AnyActor<M>[]): Actions {
    // Selecting the type first gives the few requests as good a chance as the many responses.
    const deliverLate = (choose: Choices) => {
      const messages = choose.pick([...this.sentByType.values(), []]);
      const first = messages.length - choose.count(messages.length);
      for (const message of messages.slice(first, first + choose.count(9)))
        for (const recipient of choose.some(message.to)) this.deliver({ message, recipient });
      if (!choose.oneIn(3)) this.flush(choose);
    };
    return [
      [1, (choose) => this.flush(choose, () => choose.oneIn(10))],
      [6, deliverLate],
      [1, () => this.inTransit.splice(0)],
      [2, (choose) => choose.some(crashing).forEach((actor) => void actor.crash())],
    ];
  }

  private deliver({ message, recipient }: Delivery<M>): void {
    const actor = this.actors.get(recipient);
    if (actor) this.send(recipient, message, actor.receive(message));
  }

  private send(actor: ActorId, received: M | undefined, sent: readonly M[]): void {
    this.onStep(actor, received, sent);
    for (const message of sent) {
      for (const recipient of message.to) this.inTransit.push({ message, recipient });
      this.sentByType.getOrInsertComputed(message.type, () => []).push(message);
    }
  }
}
