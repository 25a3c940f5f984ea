/**
 * Translates the fairness that a liveness property declares into numbered conditions (see fair.ts), one local
 * step at a time. docs/liveness.md has the definitions.
 */

import { canonical } from '../json/canonical.ts';
import { isFault } from '../report/describe-step.ts';
import { linksOf, resolveDelivery } from '../system/links.ts';
import type { Break, Delivery, Envelope, Link, Liveness, LocalStep, Receive } from '../system/system.ts';
import { SystemError } from '../system/system-error.ts';
import type { StepGraph } from './step-graph.ts';
import { isCrash, stepKey } from './untaken-steps.ts';

/** One message on its way to one recipient. */
export interface Route<M> {
  /** The index of the route, which stands for it in the lists of owed deliveries. */
  readonly id: number;
  /** The index of the receiving actor. */
  readonly recipient: number;
  readonly message: M;
  /** The link that carries the message. Undefined on the default network, which keeps every message. */
  readonly link: Link | undefined;
  readonly delivery: Delivery;
  /** The condition that the message is delivered while it is waiting. It is strong on a link, and else weak. */
  readonly arrives: number;
  /** The condition that each send requests under `fair-loss`. */
  readonly getsThrough: number;
}

/** What a local step means for fairness. */
interface StepMeaning<M> {
  /** The declared conditions that the step enables and takes. */
  readonly conditions: readonly number[];
  readonly sends: readonly Route<M>[];
  /** Whether the step sends a message. A message without recipients counts, although it has no route. */
  readonly hasSent: boolean;
  readonly receives: Route<M> | undefined;
  /** Whether fairness applies to the delivery in `receives`. */
  readonly isDueDelivery: boolean;
  /** The message that a lossy link loses in this step. */
  readonly drops: Route<M> | undefined;
}

export class Fairness<S, M extends Envelope, E> {
  readonly routes: Route<M>[] = [];
  /** Whether each condition is strong, indexed by condition. */
  readonly isStrong: boolean[] = [];
  /** The conditions that the property's `fairness` has returned, by strength and name. */
  readonly declared = { weak: new Map<string, number>(), strong: new Map<string, number>() };
  /** The rules of the steps that `isDue` has selected, other than deliveries. */
  readonly dueRules = new Set<string>();
  /** Whether `isDue` has exempted a delivery. */
  hasExemptDelivery = false;
  private readonly graph: StepGraph<S, M, E>;
  private readonly claim: Liveness<S, M, E>;
  private readonly links: ReadonlyMap<string, Link>;
  private readonly routesByKey = new Map<string, Route<M>>();
  /** The routes of each frozen message, keyed by recipient. They spare the text of the key. */
  private readonly routesByMessage = new Map<M, Map<string, Route<M>>>();
  private readonly conditionsByKey = new Map<string, number>();
  /** The meaning of each transition, indexed by transition id. */
  private readonly meanings: (StepMeaning<M> | undefined)[] = [];
  /** The results of `isInsistent`, indexed by route and by the recipient's local state. */
  private readonly insistence: Map<number, boolean>[] = [];

  constructor(graph: StepGraph<S, M, E>, claim: Liveness<S, M, E>) {
    this.graph = graph;
    this.claim = claim;
    this.links = new Map(linksOf(graph.system).map((link) => [`${link.from}->${link.to}`, link]));
  }

  meaningOf(transition: number): StepMeaning<M> {
    this.meanings[transition] ??= this.computeMeaning(transition);
    return this.meanings[transition];
  }

  /**
   * Returns whether a message on the default network must have an effect if it is delivered in this local state of
   * its recipient. If not, the run can deliver the message here for free, and then owes it nothing more.
   */
  isInsistent({ id, recipient, message }: Route<M>, localId: number): boolean {
    const cache = this.insistence[id]!;
    let isInsistent = cache.get(localId);
    if (isInsistent === undefined) {
      isInsistent = this.graph
        .deliveriesOf(recipient, localId, message)
        .every((transition) => this.meaningOf(transition).isDueDelivery && this.hasEffect(transition));
      cache.set(localId, isInsistent);
    }
    return isInsistent;
  }

  /** Returns whether a transition changes its actor or sends a message, which need not be new. */
  hasEffect(transition: number): boolean {
    const { before, after } = this.graph.stepOf(transition);
    return before !== after || this.meaningOf(transition).hasSent;
  }

  private computeMeaning(transition: number): StepMeaning<M> {
    const step = this.graph.stepOf(transition);
    const { type, message } = step.event as Partial<Receive<M>>;
    const receives = type === 'receive' ? this.routeOf(step.actor, message as M) : undefined;
    const isDue = !isCrash(step) && (this.claim.isDue?.(step) ?? receives !== undefined);
    if (receives && !isDue) this.hasExemptDelivery = true;

    const { to, dropped } = step.event as Partial<Break>;
    const sent = this.graph.messagesSentBy(transition);
    return {
      conditions: isCrash(step) ? [] : this.listConditions(step, isDue && !receives),
      sends: this.listRoutes(sent, step.queued ?? []),
      hasSent: sent.length > 0 || step.queued !== undefined,
      receives,
      isDueDelivery: isDue && receives !== undefined,
      drops: isFault(step) && dropped !== undefined ? this.routeOf(to as string, dropped as M) : undefined,
    };
  }

  private listRoutes(sent: readonly M[], queued: readonly M[]): Route<M>[] {
    const routes: Route<M>[] = [];
    // A message to several recipients may travel over links to some, and over the default network to others.
    for (const messages of [sent, queued])
      for (const message of messages)
        for (const recipient of message.to) {
          const route = this.routeOf(recipient, message);
          if ((route.link !== undefined) === (messages === queued)) routes.push(route);
        }
    return routes;
  }

  private listConditions(step: LocalStep<S, M, E>, isDue: boolean): number[] {
    const conditions = (this.claim.fairness?.(step) ?? []).map(({ name, strength }) => {
      const declared = this.declared[strength];
      if (!declared.has(name))
        declared.set(name, this.conditionOf(`${strength} ${name}`, strength === 'strong'));
      return declared.get(name)!;
    });
    if (!isDue) return conditions;
    if (step.rule !== null) this.dueRules.add(step.rule);
    return [...conditions, this.conditionOf(`due ${stepKey(step)}`, /* isStrong */ true)];
  }

  private conditionOf(key: string, isStrong: boolean): number {
    return this.conditionsByKey.getOrInsertComputed(key, () => this.isStrong.push(isStrong) - 1);
  }

  private routeOf(recipient: string, message: M): Route<M> {
    const routes = this.routesByMessage.getOrInsertComputed(message, () => new Map());
    return routes.getOrInsertComputed(recipient, () => this.internRoute(recipient, message));
  }

  private internRoute(recipient: string, message: M): Route<M> {
    const key = canonical([recipient, message]);
    const known = this.routesByKey.get(key);
    if (known) return known;

    const link = this.links.get(`${message.from}->${recipient}`);
    const declared = this.claim.delivery?.(message);
    if (link && declared === 'retransmitted')
      throw new SystemError(
        `${canonical(message)} cannot be retransmitted, because it travels over a link, which delivers it at most once; add a step that sends it again`,
      );
    const route: Route<M> = {
      id: this.routes.length,
      recipient: this.graph.names.indexOf(recipient),
      message,
      link,
      delivery: resolveDelivery(link, declared),
      arrives: this.conditionOf(`arrives ${key}`, link !== undefined),
      getsThrough: this.conditionOf(`gets through ${key}`, /* isStrong */ true),
    };
    this.routes.push(route);
    this.routesByKey.set(key, route);
    this.insistence.push(new Map());
    return route;
  }
}
