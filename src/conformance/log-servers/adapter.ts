/**
 * Translates between a Multi-Paxos server (docs/multi-paxos-server.md) and `ExternalRole`, which expects a state in
 * every response, and no messages in the response to a start.
 */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonical, isSameJson } from '../../../model-check/internal.ts';
import { previewValue, zodToInputError } from '../../input-error.ts';
import type { LineResponse } from '../programs/child.ts';
import { parseExactJson } from '../programs/exact-json.ts';
import type { OutputLine } from '../programs/output-lines.ts';
import type { LineTransport } from '../programs/protocol-client.ts';

/** What the checker remembers about a server, also across the server's crashes. */
export interface ObservedServer {
  /** A hash of all inputs since the reset, so that walks assume nothing about states. Empty if `own` is trusted. */
  readonly inputs: string;
  /** The reported state, if it is trusted, or if the program is stateless and gets it back with the next call. */
  readonly own?: unknown;
  /** The first decision that the server has reported for each slot. */
  readonly decided: Readonly<Record<string, unknown>>;
  /** A later decision that differs from the first. */
  readonly revised?: readonly [slot: number, value: unknown];
  readonly timers: readonly string[];
  /** Null if the server does not say whether it leads. */
  readonly leads: boolean | null;
  readonly commandCount: number;
  /** The messages of the latest start. They leave with the server's next step. */
  readonly unsent: readonly unknown[];
}

export type ServerEvent =
  | { readonly type: 'command'; readonly command: string }
  /** The server gets both as `timer`. Walks draw an event by its type, and must tell elections from heartbeats. */
  | { readonly type: 'timer' | 'election'; readonly name: string }
  /** Only sends `unsent`, without a call. */
  | { readonly type: 'start' };

interface ServerCall {
  readonly id: number;
  readonly type: 'hello' | 'init' | 'reset' | 'restart' | 'step';
  readonly state?: ObservedServer;
  readonly event?: ServerEvent;
}

const unsupported = z.literal(false, { error: 'expected false for a Multi-Paxos server' }).optional();
/** `ProtocolClient` validates the other fields. */
const Hello = z.looseObject({
  writeBehind: unsupported,
  failingCalls: unsupported,
  snapshots: unsupported,
  matchIndexes: unsupported,
  quorums: z.never({ error: 'expected no quorums for a Multi-Paxos server' }).optional(),
});

/** Go writes an empty list as null. */
const Response = z.strictObject({
  id: z.int(),
  send: z
    .array(
      z.looseObject({
        to: z.union([z.string(), z.array(z.string())], { error: 'expected a server or a list of servers' }),
      }),
    )
    .nullish(),
  decided: z.array(z.tuple([z.int().min(0), z.json()], { error: 'expected [slot, command]' })).nullish(),
  timers: z.array(z.string()).nullish(),
  leads: z.boolean().nullish(),
  state: z.unknown().optional(),
});
type Response = z.infer<typeof Response>;

const UNSTARTED: ObservedServer = {
  inputs: '',
  decided: {},
  timers: [],
  leads: null,
  commandCount: 0,
  unsent: [],
};

const needsServer = ({ event }: ServerCall): boolean => event?.type !== 'start';

/** Returns an event as the protocol names it. */
export const toProtocolEvent = <Event>(event: Event): Event =>
  Object(event).type === 'election' ? { ...event, type: 'timer' } : event;

function formatCall({ state, event, ...call }: ServerCall): string {
  return JSON.stringify({
    ...call,
    state: state?.own,
    event: toProtocolEvent(event),
  });
}

const hashInputs = ({ inputs, own = null }: ObservedServer, call: ServerCall): string =>
  createHash('sha256')
    .update(inputs || canonical(own))
    .update(canonical(call.event ?? call.type))
    .digest('base64')
    .slice(0, 22);

function observe(
  before: ObservedServer,
  call: ServerCall,
  response: Response,
  trustsState: boolean,
): ObservedServer {
  const decided = { ...before.decided };
  let { revised } = before;
  for (const [slot, value] of response.decided ?? []) {
    if (!(slot in decided)) decided[slot] = value;
    else if (!isSameJson(decided[slot], value)) revised ??= [slot, value];
  }
  const own = response.state ?? null;
  const isTrusted = trustsState && own !== null;
  return {
    inputs: isTrusted ? '' : hashInputs(before, call),
    ...((isTrusted || call.type === 'init' || call.state) && { own }),
    decided,
    ...(revised && { revised }),
    timers: [...new Set(response.timers)].sort(),
    leads: response.leads ?? null,
    commandCount: before.commandCount + (call.event?.type === 'command' ? 1 : 0),
    // A server may iterate over its peers in any order.
    unsent:
      call.type === 'step'
        ? []
        : (response.send ?? []).toSorted((a, b) => String(a.to).localeCompare(String(b.to))),
  };
}

export class ServerAdapter implements LineTransport {
  private readonly server: LineTransport;
  private readonly trustsState: boolean;
  private current = UNSTARTED;

  /** @param trustsState whether two equal reported states count as the same state, as a search needs */
  constructor(server: LineTransport, trustsState: boolean) {
    this.trustsState = trustsState;
    this.server = server;
  }

  stop(): Promise<void> {
    return this.server.stop();
  }

  exchange(texts: readonly string[], startsNewProcess = false): LineResponse {
    const calls = texts.map((text) => JSON.parse(text) as ServerCall);
    const forwarded = calls.filter(needsServer).map(formatCall);
    const result: LineResponse =
      forwarded.length > 0 ? this.server.exchange(forwarded, startsNewProcess) : { lines: [] };
    const received = result.lines.values();
    const lines: OutputLine[] = [];
    for (const call of calls) {
      if (!needsServer(call)) {
        const before = call.state ?? this.current;
        this.current = { ...before, inputs: before.inputs && hashInputs(before, call), unsent: [] };
        lines.push({
          number: 0,
          text: JSON.stringify({ id: call.id, state: this.current, send: before.unsent }),
        });
        continue;
      }
      const line = received.next().value;
      if (!line) break;
      const parsed = parseExactJson(line.text);
      // `ProtocolClient` explains a line that is no response to this call.
      if ('problem' in parsed || Object(parsed.value).id !== call.id)
        return { ...result, lines: [...lines, line] };
      const { error } = (call.type === 'hello' ? Hello : Response).safeParse(parsed.value);
      if (error) {
        const { message } = zodToInputError(error, parsed.value, (path) => path.join('.') || 'the response');
        const text = `writes output line ${line.number}, which is not a valid response: ${message}: ${previewValue(line.text)}`;
        return { ...result, lines, problem: { kind: 'garbage', text } };
      }
      lines.push(
        call.type === 'hello' ? line : { ...line, text: this.translate(call, parsed.value as Response) },
      );
    }
    return { ...result, lines };
  }

  private translate(call: ServerCall, response: Response): string {
    const before = call.type === 'init' || call.type === 'reset' ? UNSTARTED : (call.state ?? this.current);
    this.current = observe(before, call, response, this.trustsState);
    const send = call.type === 'step' ? [...before.unsent, ...(response.send ?? [])] : undefined;
    return JSON.stringify({ id: call.id, state: this.current, send });
  }
}
