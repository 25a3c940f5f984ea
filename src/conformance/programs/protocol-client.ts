import { z } from 'zod';
import { canonical, type Link } from '../../../model-check/internal.ts';
import type { Replicated } from '../../../spec/multi-paxos/state-machine.ts';
import { escapeLineSeparators } from '../../support/escape.ts';
import { previewValue, zodToInputError } from '../../support/input-error.ts';
import type { ChildProgram, LineResponse } from './child.ts';
import { parseExactJson } from './exact-json.ts';
import type { AnyMessage, Finding } from './local-state.ts';
import { normalizeForLinks, sortPromiseBySlot } from './normalize-messages.ts';
import { findOmittedNull, parseWithoutNulls } from './null-fields.ts';
import { OutboxWatch, UNCLEARED_OUTBOX } from './outbox-watch.ts';
import type { OutputLine } from './output-lines.ts';
import {
  type Call,
  completeEnvelope,
  createResponseSchemas,
  type ExternalRoleName,
  HelloResponse,
  PROTOCOL_VERSION,
  type Self,
  type SentMessage,
  usesBuiltInMessages,
} from './protocol.ts';
import { type ReadAnswers, SERVER_CAPABILITIES } from './server-state.ts';
import { LOGGING_HINT, withQuotedStderr } from './stderr.ts';

/** Follows the description of a line that begins like a response, but is not JSON. */
const ESCAPING_HINT = 'write each response on one line, and escape its strings as JSON';

/** The fields of the response to `hello` that only the check of Paxos roles obeys. */
const PAXOS_FIELDS = ['features', 'needsProposers', 'maxValueBytes', 'noNulInValues', 'fixedNames'] as const;

/**
 * Thrown when a program misbehaves. The message has no subject ("does not respond within ..."), so that the
 * caller can put the actor and the call in front of it.
 */
export class ProgramError extends Error {
  override name = 'ProgramError';
  readonly kind: Finding['kind'];
  /** The index of the failed call in its batch. */
  readonly callIndex: number;

  constructor(kind: Finding['kind'], text: string, callIndex = 0, cause?: unknown) {
    super(text, { cause });
    this.kind = kind;
    this.callIndex = callIndex;
  }

  /** @param text the message, after the actor and the call */
  toFinding(actor: string, text: string): Finding {
    const finding = { kind: this.kind, actor, text };
    exceptionByFinding.set(finding, this.cause);
    return finding;
  }
}

/** What a role in this process has thrown. A finding is part of a report, and so can hold only JSON. */
export const exceptionByFinding = new WeakMap<Finding, unknown>();

/**
 * Sends lines, and receives one line in response to each. The other end is a process or, in tests, a
 * function.
 */
export type LineTransport = Pick<ChildProgram, 'exchange' | 'stop'>;

/** A call, and the actor for which it is made. */
export interface ActorCall {
  readonly call: Call;
  readonly self: Self;
}

/** A response that has been validated and normalized. */
export interface ParsedResponse {
  /** The next state, if the program reports its state. */
  readonly state?: unknown;
  /** The replicated log, if the actor is a replica. */
  readonly log?: Replicated | undefined;
  /** The messages to send, sorted, each with its sender and recipients filled in. */
  readonly send: readonly AnyMessage[];
  /** The reads that a Raft server answers. */
  readonly reads?: ReadAnswers | undefined;
}

interface ValidResponse extends Omit<ParsedResponse, 'send'> {
  readonly send?: SentMessage[];
}

/** A line of output, with its parsed JSON value and the standard error of its batch of calls. */
export type JsonLine = OutputLine & {
  readonly value: unknown;
  readonly readStderr: LineResponse['readStderr'];
};

/** Validates and normalizes the responses of one program, whether it is a process or a function. */
export class ResponseReader {
  protected readonly role: ExternalRoleName;
  private readonly allActorIds: readonly string[];
  private readonly links: readonly Link[];
  private readonly outbox = new OutboxWatch();
  private helloResponse: HelloResponse | undefined;
  private schemas: ReturnType<typeof createResponseSchemas> | undefined;

  constructor(role: ExternalRoleName, allActorIds: readonly string[], links: readonly Link[] = []) {
    this.role = role;
    this.allActorIds = allActorIds;
    this.links = links;
  }

  /** The program's response to `hello`. */
  get hello(): HelloResponse {
    if (!this.helloResponse) throw new Error('the program has not responded to hello yet');
    return this.helloResponse;
  }

  /** @throws ProgramError if the response is invalid, or differs from that of an earlier process */
  protected acceptHello(line: JsonLine): void {
    // The id is cleared so that the responses of different processes can be compared.
    const hello = { ...validateLine(HelloResponse, line, /* callIndex */ 0), id: 0 };
    if (this.helloResponse && canonical(hello) !== canonical(this.helloResponse))
      throw new ProgramError(
        'differs',
        `responds to hello with ${line.text} in a new process: expected the same response as before`,
      );
    const capability = [...SERVER_CAPABILITIES, 'quorums' as const].find((name) => hello[name]);
    if (this.role !== 'server' && capability)
      throw new ProgramError('malformed', `announces ${capability}, but is no Raft server`);
    const ofPaxos = PAXOS_FIELDS.find((name) => hello[name]);
    if (!usesBuiltInMessages(this.role) && ofPaxos)
      throw new ProgramError('malformed', `announces ${ofPaxos}, but is no role of Paxos`);
    this.helloResponse = hello;
  }

  parseResponse({ call, self }: ActorCall, line: JsonLine, callIndex = 0): ParsedResponse {
    this.schemas ??= this.createSchemas();
    // The schema `start` is for `init`, `reset` and `restart`, whose responses have no messages.
    const schema = call.type === 'step' ? this.schemas.step : this.schemas.start;
    const response = (this.role === 'server' ? validateInPlace : validateLine)(schema, line, callIndex);
    const { state, log, send = [], reads } = response as ValidResponse;
    return {
      state,
      log: log && sortDecisions(log),
      send: this.normalize(send, { call, self }, line, callIndex),
      reads,
    };
  }

  private createSchemas() {
    const { start, step } = createResponseSchemas(this.role, this.hello);
    // Nearly all responses are those of steps, and a compiled schema is several times as fast.
    return { start: this.role === 'server' ? z.compile(start) : start, step: z.compile(step) };
  }

  /**
   * Fills in the senders and recipients of a response's messages, and puts the messages into a fixed order.
   *
   * @throws ProgramError if a sender or recipient is invalid
   */
  normalize(
    send: readonly SentMessage[],
    { call, self }: ActorCall,
    line: JsonLine,
    callIndex = 0,
  ): AnyMessage[] {
    if (this.role === 'server' && this.outbox.isPilingUp(send))
      throw new ProgramError('malformed', UNCLEARED_OUTBOX, callIndex);
    if (send.length === 0) return [];
    const event = call.type === 'step' ? call.event : undefined;
    const received = event?.type === 'receive' ? event.message : undefined;
    try {
      const messages = send.map((message) => completeEnvelope(message, self, received, this.allActorIds));
      const links = this.hello.orderedLinks
        ? this.allActorIds.map((to) => ({ to }))
        : this.links.filter(({ from }) => from === self.id);
      // A Multi-Paxos acceptor may list the proposals in its promise in any order.
      return normalizeForLinks(
        self.role === 'log-acceptor' ? messages.map(sortPromiseBySlot) : messages,
        links,
      );
    } catch (error) {
      throw createMalformedError(line, error as Error, callIndex);
    }
  }
}

/**
 * The checker's side of the protocol in protocol.ts. The client starts processes and sends each the opening
 * call `hello`, gives each call an id, and validates the responses. It does not remember responses;
 * `ExternalRole` does that.
 */
export class ProtocolClient extends ResponseReader {
  /** The number of lines sent so far, which is also the id of the next call. */
  sentLineCount = 0;
  /** Whether a process is ready for calls. If not, the next call starts a new process. */
  isOpen = false;
  private readonly transport: LineTransport;
  /**
   * Whether the current process has received any call after `hello`. Tracked only for a program that declares
   * `freshProcess`, which means that it needs a new process for each `reset` to its initial state.
   */
  private isProcessUsed = false;

  constructor(
    role: ExternalRoleName,
    allActorIds: readonly string[],
    transport: LineTransport,
    links: readonly Link[] = [],
  ) {
    super(role, allActorIds, links);
    this.transport = transport;
  }

  /**
   * Starts a new process, sends it `hello`, and returns the response.
   *
   * @throws ProgramError if the response is missing or invalid, or differs from that of an earlier process
   */
  open(): JsonLine {
    const call: Call = { type: 'hello', protocol: PROTOCOL_VERSION, role: this.role };
    const [line] = this.exchange([call], /* startsNewProcess */ true) as [JsonLine];
    this.acceptHello(line);
    this.isOpen = true;
    this.isProcessUsed = false;
    return line;
  }

  /**
   * Makes a batch of calls, and returns one response for each call.
   *
   * @throws ProgramError if a response is missing or invalid
   */
  call(batch: readonly ActorCall[]): ParsedResponse[] {
    const lines = this.callUnvalidated(batch.map(({ call }) => call));
    return batch.map((actorCall, index) => this.parseResponse(actorCall, lines[index]!, index));
  }

  /** Makes one call, for a caller that validates the content of the response itself. */
  callOnce(call: Call): JsonLine {
    return this.callUnvalidated([call])[0]!;
  }

  async stop(): Promise<void> {
    this.isOpen = false;
    await this.transport.stop();
  }

  private callUnvalidated(calls: readonly Call[]): JsonLine[] {
    if (!this.isOpen) this.open();
    return this.hello.freshProcess ? this.exchangeInNewProcesses(calls) : this.exchange(calls);
  }

  /** Works like `exchange`, but sends each `reset` and the calls that follow it to an unused process. */
  private exchangeInNewProcesses(calls: readonly Call[]): JsonLine[] {
    const lines: JsonLine[] = [];
    while (lines.length < calls.length) {
      const startIndex = lines.length;
      const nextResetIndex = calls.findIndex(({ type }, index) => index > startIndex && type === 'reset');
      try {
        if (this.isProcessUsed && calls[startIndex]?.type === 'reset') this.open();
        this.isProcessUsed = true;
        lines.push(
          ...this.exchange(calls.slice(startIndex, nextResetIndex === -1 ? undefined : nextResetIndex)),
        );
      } catch (error) {
        if (!(error instanceof ProgramError)) throw error;
        throw new ProgramError(error.kind, error.message, startIndex + error.callIndex);
      }
    }
    return lines;
  }

  /**
   * Sends each call as a line of JSON, and checks that each response is JSON with the id of its call. With
   * `startsNewProcess`, a new process is started first.
   */
  private exchange(calls: readonly Call[], startsNewProcess = false): JsonLine[] {
    const firstId = this.sentLineCount;
    this.sentLineCount += calls.length;
    // A released wrapper may refuse a field that it does not know.
    const hideProposers = (call: Call) =>
      'self' in call && !this.hello.needsProposers && { self: { ...call.self, proposers: undefined } };
    const texts = calls.map((call, index) =>
      escapeLineSeparators(JSON.stringify({ id: firstId + index, ...call, ...hideProposers(call) })),
    );
    // If the process exits, hangs or writes unreadable output, `problem` says so, and `lines` has only the
    // responses before that.
    const { lines, problem, thrown, readStderr } = this.transport.exchange(texts, startsNewProcess);

    // After any of these errors, the process is dead or out of step with the calls, and has to be replaced.
    const closeWithError = (kind: Finding['kind'], text: string, callIndex: number) => {
      this.isOpen = false;
      return new ProgramError(kind, text, callIndex, thrown);
    };
    const jsonLines = lines.map((line, index) => {
      const parsed = parseExactJson(line.text);
      if ('problem' in parsed)
        throw closeWithError(
          'garbage',
          `${formatLinePrefix(line)} ${parsed.problem}: ${previewValue(line.text)} (${line.text.startsWith('{"') ? ESCAPING_HINT : LOGGING_HINT})`,
          index,
        );
      const { id } = Object(parsed.value) as { id?: unknown };
      if (id !== firstId + index)
        throw closeWithError(
          'garbage',
          `${formatLinePrefix(line)} ${id === undefined ? 'has no id' : `has the id ${previewValue(id)}`}: expected ${firstId + index}: ${previewValue(line.text)}${id === undefined ? ` (${LOGGING_HINT})` : ''}`,
          index,
        );
      return { number: line.number, text: line.text, value: parsed.value, readStderr };
    });
    if (problem) throw closeWithError(problem.kind, problem.text, lines.length);
    return jsonLines;
  }
}

/** Sorts the decisions of a log by slot, since a replica may report them in any order. */
const sortDecisions = (log: Replicated): Replicated => ({
  ...log,
  decided: [...log.decided].sort((a, b) => a.slot - b.slot),
});

/** Returns the start of an error message about a line. A line that no process has written has the number 0. */
const formatLinePrefix = ({ number }: OutputLine) =>
  number === 0 ? 'returns a value that' : `writes output line ${number}, which`;

const createMalformedError = (line: JsonLine, { message }: Error, callIndex: number) =>
  new ProgramError(
    'malformed',
    withQuotedStderr(
      `${formatLinePrefix(line)} is not a valid response: ${message}: ${previewValue(line.text)}`,
      line.readStderr?.(),
    ),
    callIndex,
  );

/** Works like `validateLine` for a schema that changes no value, but returns the line's own value instead of a copy. */
export function validateInPlace<S extends z.ZodType>(
  schema: S,
  line: JsonLine,
  callIndex: number,
): z.input<S> {
  if (!z.validate(schema, line.value)) validateLine(schema, line, callIndex);
  return line.value as z.input<S>;
}

export function validateLine<S extends z.ZodType>(schema: S, line: JsonLine, callIndex: number): z.infer<S> {
  const { success, data, error } = parseWithoutNulls(schema, line.value);
  if (success) return data;
  const formatPath = (path: readonly PropertyKey[]) => path.map(String).join('.') || 'the response';
  const omitted = findOmittedNull(schema, line.value, error);
  if (omitted) {
    const text = `${formatPath(omitted)}: nothing: expected a value or null; make your JSON library write null fields`;
    throw createMalformedError(line, new Error(text), callIndex);
  }
  throw createMalformedError(line, zodToInputError(error, line.value, formatPath), callIndex);
}
