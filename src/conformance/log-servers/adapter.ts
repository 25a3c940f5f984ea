/**
 * Lets a search use a Multi-Paxos server through `ExternalRole`, which expects a state in every response, and no
 * messages in the response to a start.
 */
import { createHash } from 'node:crypto';
import { canonical } from '../../../model-check/internal.ts';
import { previewValue, zodToInputError } from '../../support/input-error.ts';
import type { LineResponse } from '../programs/child.ts';
import { parseExactJson } from '../programs/exact-json.ts';
import { parseWithoutNulls } from '../programs/null-fields.ts';
import type { OutputLine } from '../programs/output-lines.ts';
import type { LineTransport } from '../programs/protocol-client.ts';
import {
  Hello,
  type ObservedServer,
  observe,
  Response,
  type ServerEvent,
  toProtocolEvent,
  UNSTARTED,
} from './protocol.ts';

export interface SearchedServer extends ObservedServer {
  /** The reported state. */
  readonly own: unknown;
  /** A hash of the inputs since the last reported state. It is empty if the latest response has a state. */
  readonly inputs: string;
}

interface ServerCall {
  readonly id: number;
  readonly type: 'hello' | 'init' | 'reset' | 'restart' | 'step';
  readonly state?: SearchedServer;
  readonly event?: ServerEvent;
}

const UNSEARCHED: SearchedServer = { ...UNSTARTED, own: null, inputs: '' };

const needsServer = ({ event }: ServerCall): boolean => event?.type !== 'start';

function formatCall({ state, event, ...call }: ServerCall): string {
  return JSON.stringify({
    ...call,
    state: state?.own,
    event: toProtocolEvent(event),
  });
}

const hashInputs = ({ inputs, own }: SearchedServer, call: ServerCall): string =>
  createHash('sha256')
    .update(inputs || canonical(own))
    .update(canonical(call.event ?? call.type))
    .digest('base64')
    .slice(0, 22);

export class ServerAdapter implements LineTransport {
  private readonly server: LineTransport;
  private current = UNSEARCHED;

  constructor(server: LineTransport) {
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
      const { error } = parseWithoutNulls(call.type === 'hello' ? Hello : Response, parsed.value);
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
    const before = call.type === 'init' || call.type === 'reset' ? UNSEARCHED : (call.state ?? this.current);
    const own = response.state ?? null;
    const inputs = own === null ? hashInputs(before, call) : '';
    // The history of the votes would multiply the states, so only the walks check the lemmas.
    this.current = { ...observe(before, call.event, { ...response, votes: null, reads: null }), own, inputs };
    const send = call.type === 'step' ? [...before.unsent, ...(response.send ?? [])] : undefined;
    return JSON.stringify({ id: call.id, state: this.current, send });
  }
}
