/** Turns the commands and queries of a user's machine into requests of the runtime, and their results into promises. */
import { describeValueType } from '../../../../src/support/input-error.ts';
import type { BatchResult } from '../runtime/request.ts';
import type { MachineReply } from './machine-calls.ts';
import { describeOutvoted } from './majority.ts';
import type { MachineRequest, MachineRuntime } from './runtime.ts';

const MAX_REQUEST_CHARS = 2 ** 20;

const CAUSES = {
  'queue-full': 'too many requests are waiting, or they have waited too long',
  'no-leader': 'no leader with a majority has responded in time',
  'catching-up': 'the node is receiving a snapshot',
  stopping: 'the node has stopped',
  'no-response': 'no majority has confirmed it in time, or the node has stopped',
};

/** Why a request has no reply. store/docs/your-own-server.md explains each reason. */
export type RequestFailureReason =
  | 'invalid'
  | 'machine-failed'
  | 'outvoted'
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
  /** If false, the command has had no effect on any node and never will, so it is safe to submit it again. */
  readonly mayHaveBeenApplied: boolean;

  /** @param hasReachedPeers whether other nodes apply the command too, whose code may differ */
  constructor(reason: RequestFailureReason, cause: string, hasReachedPeers = false) {
    const outcomes: Partial<Record<RequestFailureReason, string>> = {
      'no-response': 'the command may have been applied, or may be applied later',
      'reply-too-long': 'the command was applied, but has no reply',
      ...(hasReachedPeers && {
        'machine-failed': 'this node has skipped the command, but other nodes may apply it',
        outvoted: 'the command is in the log, but this node does not know its reply',
      }),
    };
    super(`${outcomes[reason] ?? 'the request had no effect'}: ${cause}`);
    this.reason = reason;
    this.mayHaveBeenApplied = reason in outcomes;
  }
}

export async function sendText(
  runtime: MachineRuntime,
  kind: MachineRequest['kind'],
  text: string,
): Promise<string> {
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
  if (runtime.isOutvoted) throw new RequestError('outvoted', describeOutvoted(runtime.id));
  const reply = await sendRequest(runtime, { kind, text });
  if (runtime.isOutvoted)
    throw new RequestError('outvoted', describeOutvoted(runtime.id), kind === 'command');
  return reply;
}

export async function sendRequest(runtime: MachineRuntime, request: MachineRequest): Promise<string> {
  const result = await new Promise<BatchResult<MachineReply, never>>((resolve) =>
    runtime.execute([request], resolve),
  );
  if (!('replies' in result)) {
    const reason = 'refused' in result ? result.refused.kind : result.unknown.kind;
    throw new RequestError(reason, (reason === 'no-leader' && runtime.describeWait()) || CAUSES[reason]);
  }
  const reply = result.replies[0]!;
  if (typeof reply !== 'string')
    throw new RequestError(reply.reason, reply.text, request.kind === 'command' && !runtime.isAlone);
  return reply;
}
