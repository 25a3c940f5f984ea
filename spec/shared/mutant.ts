/**
 * What the mutants of all systems have in common: their description, and helpers that derive a faulty rule or
 * role from a correct one.
 */
import type { z } from 'zod';
import type { Envelope, System } from '../../model-check/index.ts';
import type { Rule } from '../role.ts';

/** A variant of a system with one bug. `Bounds` is a configuration in which omitted fields have their defaults. */
export interface MutantOf<Bounds> {
  /** The mutant's name, in kebab-case. */
  readonly name: string;
  /** One sentence that says what the mutant does differently from the correct system. */
  readonly breaks: string;
  /** One sentence that says who makes this mistake, or where it has been seen. */
  readonly who: string;
  /** A citation or a link that supports `who`. */
  readonly source?: string;
  /**
   * Set if the mutant violates no requirement within the checked bounds. Explains why, and what the bug
   * costs.
   */
  readonly harmless?: string;
  /**
   * A small configuration that shows the bug. For a harmless mutant, the configuration in which it is
   * checked.
   */
  readonly smallest: Bounds;
  /**
   * Set if `smallest` is too large to explore. Lists the only requests that each acceptor or server receives,
   * such as `prepare 1.p1` or `request-vote 2`. Any message may be lost, so every restricted run is a run of
   * the mutant.
   */
  readonly hears?: Readonly<Record<string, readonly string[]>>;
  /** Other configurations that are recorded in the gallery. */
  readonly also?: readonly Bounds[];
  /** Further configurations, which take minutes and are run on demand only. */
  readonly large?: readonly Bounds[];
}

/** Marks a system as a mutant in its reports. */
export function asMutant<S, M extends Envelope, E>(
  system: System<S, M, E>,
  { name, breaks }: Pick<MutantOf<unknown>, 'name' | 'breaks'>,
): System<S, M, E> {
  const reportLabels = { ...system.reportLabels, mutants: [name] };
  return { ...system, reportLabels, covers: [...system.covers, `mutant ${name}: ${breaks}`] };
}

/**
 * Restricts a system to the runs in which each actor receives only the requests that `delivered` lists for
 * it. Returns the system unchanged if `delivered` is undefined.
 *
 * `describeRequest` returns the text of a request, or undefined for a message that is always delivered. An
 * entry of `delivered` matches a request if it equals the first words of that text.
 */
export function restrictDeliveries<S, M extends Envelope, E>(
  system: System<S, M, E>,
  delivered: MutantOf<unknown>['hears'],
  describeRequest: (message: M) => string | undefined,
): System<S, M, E> {
  if (!delivered) return system;
  const restrictRecipients = (message: M): M => {
    const request = describeRequest(message);
    if (request === undefined) return message;
    const matches = (words: string) => `${request} `.startsWith(`${words} `);
    return { ...message, to: message.to.filter((actor) => delivered[actor]?.some(matches)) };
  };
  const [recipient, requests] = Object.entries(delivered).findLast(([, list]) => list.length > 0) ?? [];
  const example = requests ? ` (for example, ${recipient} hears only ${requests.join(', ')})` : '';
  return {
    ...system,
    restricted: `only the runs in which all requests outside a fixed list are lost${example}`,
    actors: system.actors.map((actor) => ({
      ...actor,
      transition: (state, event) => {
        const outcome = actor.transition(state, event);
        return { ...outcome, send: outcome.send.map(restrictRecipients) };
      },
    })),
  };
}

/**
 * Returns a function that replaces some rules of the role `name`. Each rule keeps its name and its position
 * in the order in which rules are tried.
 */
export const createRuleReplacer =
  <Roles extends Record<Name, { readonly rules: object }>, Name extends keyof Roles>(name: Name) =>
  (roles: Roles, rules: Roles[Name]['rules']): Roles => ({
    ...roles,
    [name]: { ...roles[name], rules: { ...roles[name].rules, ...rules } },
  });

/** Transforms every rule of a role. */
export function mapRules<R>(rules: Readonly<Record<string, R>>, change: (rule: R, name: string) => R) {
  return Object.fromEntries(Object.entries(rules).map(([name, rule]) => [name, change(rule, name)]));
}

/** Returns the roles with one field of one role's state made volatile, so that a crash resets the field. */
export function withVolatileField<Roles extends Record<Name, AnyRole>, Name extends keyof Roles>(
  roles: Roles,
  name: Name,
  field: keyof Roles[Name]['initial'] & string,
): Roles {
  const durable = roles[name].durable.omit({ [field]: true } as never);
  return { ...roles, [name]: { ...roles[name], durable } };
}
type AnyRole = { readonly initial: object; readonly durable: z.ZodObject };

/** Wraps a rule so that the result of `fields` overwrites part of the rule's next state. */
export function withStateOverride<C, S, E, M>(
  rule: Rule<C, S, E, M> | undefined,
  fields: (before: S, after: S) => NoInfer<Partial<S>>,
): Rule<C, S, E, M> {
  return (context, state, event) => {
    const effect = rule?.(context, state, event);
    return effect && { ...effect, state: { ...effect.state, ...fields(state, effect.state) } };
  };
}

/** Wraps a rule so that every message it sends passes through `rewrite`. */
export function withRewrittenMessages<C, S, E, M>(
  rule: Rule<C, S, E, M> | undefined,
  rewrite: (message: M, after: S) => NoInfer<M>,
): Rule<C, S, E, M> {
  return (context, state, event) => {
    const effect = rule?.(context, state, event);
    return effect && { ...effect, send: effect.send.map((message) => rewrite(message, effect.state)) };
  };
}

/**
 * Wraps a rule so that it sees the result of `fields` in place of the real values of those state fields. The
 * next state keeps the real values.
 */
export function withAssumedState<C, S extends object, E, M>(
  rule: Rule<C, S, E, M> | undefined,
  fields: (state: S) => NoInfer<Partial<S>>,
): Rule<C, S, E, M> {
  return (context, state, event) => {
    const assumed = fields(state);
    const effect = rule?.(context, { ...state, ...assumed }, event);
    const realEntries = Object.entries(state).filter(([field]) => field in assumed);
    return effect && { ...effect, state: { ...effect.state, ...Object.fromEntries(realEntries) } };
  };
}

/**
 * Wraps a rule so that it sees the result of `fields` in place of the real values of those message fields.
 * The wrapped rule handles only messages of the given type, and ignores all other events.
 */
export function withMisreadMessage<
  C,
  S,
  E extends { type: string },
  M extends { type: string },
  T extends M['type'],
>(
  rule: Rule<C, S, E, M> | undefined,
  type: T,
  fields: (message: Extract<M, { type: T }>, state: S) => NoInfer<Partial<Extract<M, { type: T }>>>,
): Rule<C, S, E, M> {
  return (context, state, event) => {
    const { message } = event as { message?: Extract<M, { type: T }> };
    if (message?.type !== type) return undefined;
    return rule?.(context, state, { ...event, message: { ...message, ...fields(message, state) } });
  };
}
