/**
 * A system as a user might write it: its parts are instances of classes, whose methods they share and whose fields are getters, and
 * equal states, messages and views have their keys in different orders.
 */
import { canonical } from '../../model-check/json/canonical.ts';
import type { Any, AnyFact, AnyLocal, AnyPredicate, AnyProperty, AnySystem } from './untyped.ts';

/** An equal value, with its keys in an order that depends on what it is made from. */
function ordered(value: Any, ...from: unknown[]): Any {
  if (value === null || typeof value !== 'object') return value;
  if (Array.isArray(value)) return value.map((item) => ordered(item, ...from));
  const entries = Object.entries(value).map(([key, item]) => [key, ordered(item, ...from)]);
  const turn = canonical(from).length % (entries.length || 1);
  return Object.fromEntries([...entries.slice(turn), ...entries.slice(0, turn)]);
}

class Part {
  #own: Any;
  constructor(own: Any) {
    this.#own = own;
  }
  get own() {
    return this.#own;
  }
  get name() {
    return this.own.name;
  }
  get kind() {
    return this.own.kind;
  }
  get statement() {
    return this.own.statement;
  }
  get of() {
    return this.own.of;
  }
}

class Fact extends Part {
  view(local: AnyLocal, actor: string) {
    return ordered(this.own.view(local, actor), local);
  }
  combine(views: unknown[]) {
    return ordered(this.own.combine(views), views);
  }
}

const facts = new WeakMap();
const factOf = (fact: AnyFact) => facts.get(fact) ?? facts.set(fact, new Fact(fact)).get(fact);

/** A clause, or a kind of state. */
class Predicate extends Part {
  get facts() {
    return this.own.facts.map(factOf);
  }
  get unless(): Predicate | undefined {
    return this.own.unless && new Predicate(this.own.unless);
  }
  get extra() {
    return this.own.extra;
  }
  check(...values: unknown[]) {
    return this.own.check(...values);
  }
  holds(...values: unknown[]) {
    return this.own.holds(...values);
  }
}

/** A property, or a situation. */
class Claim extends Part {
  get clauses() {
    return this.own.clauses?.map((clause: unknown) => new Predicate(clause));
  }
  get alwaysReachable() {
    return this.own.alwaysReachable && new Predicate(this.own.alwaysReachable);
  }
  get state() {
    return this.own.state && new Predicate(this.own.state);
  }
  get step() {
    return this.own.step;
  }
}

class Actor extends Part {
  get role() {
    return this.own.role;
  }
  get initial() {
    return this.own.initial;
  }
  get writeBehind() {
    return this.own.writeBehind;
  }
  get internal() {
    return this.own.internal;
  }
  get restart() {
    return this.own.restart;
  }
  transition(state: unknown, event: unknown) {
    const { rule, send, state: after } = this.own.transition(state, event);
    return { send: ordered(send, state, event), state: ordered(after, state, event), rule };
  }
}

class Reading extends Part {
  get actor() {
    return this.own.actor;
  }
  get when() {
    return this.own.when;
  }
  view(local: AnyLocal, actor: string) {
    return ordered(this.own.view(local, actor), local);
  }
  events(self: unknown, views: unknown[]) {
    return ordered(this.own.events(self, views), self, views);
  }
}

class System {
  #own: Any;
  constructor(own: Any) {
    this.#own = own;
  }
  get name() {
    return this.#own.name;
  }
  get covers() {
    return this.#own.covers;
  }
  get crashes() {
    return this.#own.crashes;
  }
  get observers() {
    return this.#own.observers;
  }
  get actors() {
    return this.#own.actors.map((actor: unknown) => new Actor(actor));
  }
  get jointSteps() {
    return this.#own.jointSteps?.map((reading: unknown) => new Reading(reading));
  }
  get properties() {
    return this.#own.properties.map((property: unknown) => new Claim(property));
  }
  get coverageGoals() {
    return this.#own.coverageGoals?.map((situation: unknown) => new Claim(situation));
  }
}

/** States get a second field, so that there are two orders of their keys. */
function withTwins(system: AnySystem): AnySystem {
  const wide = (state: Any) => ({ at: state.at, odd: state.at % 2 === 1 });
  return {
    ...system,
    actors: system.actors.map((actor) => ({
      ...actor,
      initial: wide(actor.initial),
      transition: (state, event) => {
        const outcome = actor.transition(state, event);
        return { ...outcome, state: wide(outcome.state) };
      },
      ...(actor.restart && { restart: (state) => wide(actor.restart!(state)) }),
    })),
  };
}

export const asClasses = (system: AnySystem): AnySystem => new System(withTwins(system));
export const kindAsClass = (kind: AnyPredicate): AnyPredicate => new Predicate(kind);
export const factsAsClass = (some: readonly AnyFact[]) => some.map(factOf);
export const propertiesAsClass = (properties: readonly AnyProperty[]) =>
  properties.map((property) => new Claim(property));
