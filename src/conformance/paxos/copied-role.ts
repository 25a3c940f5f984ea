/** Turns a copy of one of Synod's role files into the functions that in-process.ts plays. */
import { isDeepStrictEqual } from 'node:util';
import type { z } from 'zod';
import type { Replicated } from '../../../spec/multi-paxos/state-machine.ts';
import { parse } from '../../../spec/parse.ts';
import { fire, type Identity, type Role, restart } from '../../../spec/role.ts';
import { describeThrownValue } from '../../support/input-error.ts';
import type { AnyEvent } from '../programs/local-state.ts';
import type { InputLimits } from '../programs/protocol.ts';
import { type AnyRoleFunctions, BadResult, readLimits } from './in-process.ts';
import { FEATURE_BY_INPUT } from './walks/features.ts';

export type CopiedRole = Role<Identity, object, unknown, unknown> & InputLimits;

export interface CopiedRoleOptions {
  /** Whether the rules get a parsed copy of the state, as in `transition`, instead of the state itself, as in `fire`. */
  readonly copiesState?: boolean;
  /** Is called if the event schema rejects a nack without saying that the type is the reason. */
  onUnexplainedRejection?(): void;
}

/**
 * Wires a `Role` as the manual says, with nacks, and with the elections and snapshots of the full roles. Each step is
 * validated by the role's own schemas, as in `transition`.
 */
export function toFunctions(
  role: CopiedRole,
  { copiesState, onUnexplainedRejection }: CopiedRoleOptions = {},
): AnyRoleFunctions {
  function validate(schema: 'state' | 'event' | 'message', value: unknown): unknown {
    try {
      return parse(role[schema], value);
    } catch (error) {
      throw new BadResult(`does not fit its own ${schema} schema: ${describeThrownValue(error)}`);
    }
  }
  /** Parsing makes a copy, which would hide shared references. But a schema may also drop or add a field. */
  function validateState(state: object): unknown {
    const parsed = validate('state', state);
    return isDeepStrictEqual(parsed, state) ? state : parsed;
  }
  /** Returns whether an event belongs to an optional feature, and may have a type that the role's schema does not list. */
  function lacksFeatureOf(event: AnyEvent): boolean {
    const type = event.type === 'receive' ? event.message.type : event.type;
    if (!(type in FEATURE_BY_INPUT)) return false;
    const issues = role.event.safeParse(event).error?.issues ?? [];
    if (rejectsType(issues, /* countsUnexplained */ false)) return true;
    const mayRejectType = rejectsType(issues, /* countsUnexplained */ true);
    if (mayRejectType && type === 'nack') onUnexplainedRejection?.();
    return mayRejectType;
  }
  return {
    ...readLimits(role),
    initial: () => validateState(role.initial),
    step(self, state, event) {
      const election = self.role === 'leader' && self.peers ? { peers: self.peers, backOff: 0 } : undefined;
      // V8 is slow to add fields to the result of a spread.
      const context = Object.assign(
        {},
        self,
        { nacks: true, election },
        'changesAfter' in self && { snapshots: true },
      );
      if (lacksFeatureOf(event as AnyEvent)) return { state };
      const given = copiesState ? validate('state', state) : state;
      const outcome = fire(role, context, given as object, validate('event', event));
      if (outcome.rule === null) return { state };
      return {
        state: validateState(outcome.state),
        send: outcome.send.map((message) => validate('message', message)),
      };
    },
    restart: (_self, state) => restart(role, state),
    log(state) {
      const { decided, applied, truncated, machine, sessions } = state as Replicated;
      return { decided, applied, truncated, machine, sessions };
    },
  };
}

/** @param countsUnexplained whether an issue counts if it does not say which field is rejected */
function rejectsType(
  issues: readonly z.core.$ZodIssue[],
  countsUnexplained: boolean,
  parent: readonly PropertyKey[] = [],
): boolean {
  return issues.some((issue) => {
    const path = [...parent, ...issue.path];
    // A union of Zod 3 has no `errors`.
    if (issue.code === 'invalid_union' && !issue.errors) return countsUnexplained;
    if (issue.code === 'invalid_union' && issue.errors.length > 0)
      return issue.errors.every((ofOption) => rejectsType(ofOption, countsUnexplained, path));
    const place = path.join('.');
    // A predicate on the whole event or message does not say which field it rejects.
    if (issue.code === 'custom' && ['', 'message'].includes(place)) return countsUnexplained;
    return ['type', 'message.type'].includes(place);
  });
}
