/**
 * Plays roles in this process, behind the transport of external programs, so that they get the very same check. Every
 * call and response is JSON text, so a role cannot change a state that the search has recorded.
 */
import { assertJson } from '../../../model-check/internal.ts';
import type { Replicated } from '../../../spec/multi-paxos/state-machine.ts';
import { fire, type Identity, type Role, restart } from '../../../spec/role.ts';
import { describeThrownValue } from '../../support/input-error.ts';
import type { LineResponse } from '../programs/child.ts';
import type { OutputLine } from '../programs/output-lines.ts';
import {
  type BuiltInRoleName,
  type Call,
  type Feature,
  PROTOCOL_VERSION,
  type Self,
} from '../programs/protocol.ts';
import type { LineTransport } from '../programs/protocol-client.ts';

/** `RoleFunctions` of any role. */
export interface AnyRoleFunctions {
  initial(self: Self): unknown;
  step(self: Self, state: unknown, event: unknown): unknown;
  restart(self: Self, state: unknown): unknown;
  log?(state: unknown): Replicated;
  readonly features?: readonly Feature[];
}

export type FunctionsByRole = Readonly<Partial<Record<BuiltInRoleName, AnyRoleFunctions>>>;

/** Wires a `Role` as the manual says, with nacks, and with the elections and snapshots of the full roles. */
export function toFunctions(role: Role<Identity, object, unknown, unknown>): AnyRoleFunctions {
  return {
    initial: () => role.initial,
    step(self, state, event) {
      const election = self.role === 'leader' && self.peers ? { peers: self.peers, backOff: 0 } : undefined;
      const context = { ...self, nacks: true, election, ...('changesAfter' in self && { snapshots: true }) };
      const outcome = fire(role, context, state as object, event);
      return { state: outcome.state, send: outcome.send };
    },
    restart: (_self, state) => restart(role, state),
    log(state) {
      const { decided, applied, truncated, machine, sessions } = state as Replicated;
      return { decided, applied, truncated, machine, sessions };
    },
  };
}

export class InProcessTransport implements LineTransport {
  private readonly roles: FunctionsByRole;
  private readonly onThrow: (text: string, error: unknown) => void;

  /** @param onThrow gets each exception of a role, with the text that stands for the exception in a report */
  constructor(roles: FunctionsByRole, onThrow: InProcessTransport['onThrow'] = () => {}) {
    this.roles = roles;
    this.onThrow = onThrow;
  }

  exchange(calls: readonly string[]): LineResponse {
    const lines: OutputLine[] = [];
    for (const line of calls) {
      const call = JSON.parse(line) as Call & { readonly id: number };
      let response: Response;
      try {
        response = this.respond(call);
      } catch (error) {
        const text = `throws ${error instanceof Error ? `${error.name}: ` : ''}${describeThrownValue(error)}`;
        this.onThrow(text, error);
        return { lines, problem: { kind: 'death', text } };
      }
      const problem = call.type === 'hello' ? undefined : findProblem(response);
      if (problem) return { lines, problem: { kind: 'garbage', text: problem } };
      lines.push({ number: 0, text: JSON.stringify({ ...response, id: call.id }) });
    }
    return { lines };
  }

  async stop(): Promise<void> {}

  private respond(call: Call): Response {
    if (call.type === 'hello') {
      const { features } = this.roles[call.role as BuiltInRoleName]!;
      return { protocol: PROTOCOL_VERSION, kind: 'stateless', restart: true, needsProposers: true, features };
    }
    const self = call.self!;
    const role = this.roles[self.role as BuiltInRoleName]!;
    let response: Response;
    if (call.type === 'step') response = role.step(self, call.state, call.event) as Response;
    else response = { state: call.type === 'restart' ? role.restart(self, call.state) : role.initial(self) };
    const hasLog = self.role === 'replica' && response?.state !== undefined;
    return hasLog ? { ...response, log: role.log?.(response!.state) } : response;
  }
}

type Response = { readonly state?: unknown; readonly [field: string]: unknown } | undefined;

/** `JSON.stringify` would silently turn a Map, a Set or a promise into an empty object. */
function findProblem(response: Response): string | undefined {
  if (response instanceof Promise) {
    response.catch(() => {});
    return 'returns a promise: expected a function that is not async';
  }
  if (response?.state === undefined)
    return 'returns no state: expected the next state, even if it is unchanged';
  try {
    assertJson(response);
    return undefined;
  } catch (error) {
    return `returns something that is ${describeThrownValue(error)}`;
  }
}
