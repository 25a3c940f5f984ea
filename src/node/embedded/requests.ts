/** Turns the commands and queries of a user's machine into requests of the runtime, and their results into promises. */
import { describeValueType } from '../../input-error.ts';
import type { NodeEnvironment } from '../ports/interfaces.ts';
import { computeLogLimits, usableHeapBytes } from '../runtime/log-limits.ts';
import type { BatchFormat, BatchResult } from '../runtime/request.ts';
import { rolesFor } from '../runtime/roles.ts';
import { NodeRuntime, type RuntimeOptions, startRuntime } from '../runtime/runtime.ts';
import type { MachineHost, MachineReply } from './machine-host.ts';
import type { SavedState } from './saved-state.ts';

interface Request {
  readonly kind: 'command' | 'query';
  readonly text: string;
}

export type MachineRuntime = NodeRuntime<Request, MachineReply>;

const MAX_REQUEST_CHARS = 2 ** 20;

const FORMAT: BatchFormat<Request, MachineReply> = {
  isQuery: ({ kind }) => kind === 'query',
  estimateCommandBytes: (requests) => requests.reduce((sum, { text }) => sum + text.length, 0),
  encodeCommands: (requests) => JSON.stringify(requests.map(({ text }) => text)),
  decodeReplies: (reply) => JSON.parse(reply),
};

const CAUSES = {
  'queue-full': 'too many requests are waiting',
  'no-leader': 'no leader with a majority has responded in time',
  'catching-up': 'the node is receiving a snapshot',
  stopping: 'the node has stopped',
  'no-response': 'no majority has confirmed it in time, or the node has stopped',
};

/** Why a request has no reply. docs/your-own-server.md explains each reason. */
export type RequestFailureReason =
  | 'invalid'
  | 'machine-failed'
  | 'reply-too-long'
  | 'queue-full'
  | 'no-leader'
  | 'catching-up'
  | 'stopping'
  | 'no-response';

/** The error with which `submit` and `read` reject. */
export class RequestError extends Error {
  override name = 'RequestError';
  readonly reason: RequestFailureReason;
  /** If false, the command has had no effect and never will, so it is safe to submit it again. */
  readonly mayHaveBeenApplied: boolean;

  constructor(reason: RequestFailureReason, cause: string) {
    const outcomes: Partial<Record<RequestFailureReason, string>> = {
      'no-response': 'the command may have been applied, or may be applied later',
      'reply-too-long': 'the command was applied, but has no reply',
    };
    super(`${outcomes[reason] ?? 'the request had no effect'}: ${cause}`);
    this.reason = reason;
    this.mayHaveBeenApplied = reason in outcomes;
  }
}

export function startMachineRuntime<State>(
  machine: MachineHost<State>,
  given: Omit<RuntimeOptions, 'roles' | 'limits'>,
  environment: NodeEnvironment,
): Promise<MachineRuntime> {
  const roles = { ...rolesFor(machine), savesBeforeReply: true };
  const options = { ...given, roles, limits: computeLogLimits(usableHeapBytes()) };
  return startRuntime(options, environment, (stored) => {
    // A machine that does not fit the data fails the start, instead of the first request.
    if (stored) machine.load(stored.replica.machine as unknown as SavedState);
    return new NodeRuntime(options, environment, stored, FORMAT);
  });
}

export async function sendRequest(runtime: MachineRuntime, request: Request): Promise<string> {
  const { kind, text } = request;
  if (typeof text !== 'string')
    throw new RequestError(
      'invalid',
      `${kind}: ${describeValueType(text)}: expected a string, such as the result of JSON.stringify`,
    );
  if (text.length > MAX_REQUEST_CHARS)
    throw new RequestError(
      'invalid',
      `${kind}: ${text.length} characters: expected at most ${MAX_REQUEST_CHARS}`,
    );

  const result = await new Promise<BatchResult<MachineReply, never>>((resolve) =>
    runtime.execute([request], resolve),
  );
  if (!('replies' in result)) {
    const reason = 'refused' in result ? result.refused.kind : result.unknown.kind;
    throw new RequestError(reason, CAUSES[reason]);
  }
  const reply = result.replies[0] as MachineReply;
  if (typeof reply !== 'string') throw new RequestError(reply.reason, reply.text);
  return reply;
}
