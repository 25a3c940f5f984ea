import type { z } from 'zod';
import { canonical } from '../../../model-check/index.ts';
import type { Replicated } from '../../../spec/log/state-machine.ts';
import { inputError, preview } from '../../input-error.ts';
import type { Child, Line } from './child.ts';
import { readExactly } from './exact-json.ts';
import type { AnyMessage, Finding } from './local-state.ts';
import {
  addressed,
  answerSchemas,
  type Call,
  type ExternalRoleName,
  HelloAnswer,
  PROTOCOL,
  type Self,
  type SentMessage,
} from './protocol.ts';
import { inSlotOrder, sentSet } from './sent-set.ts';

/** A program did not answer as it should. */
export class ProgramError extends Error {
  override name = 'ProgramError';
  readonly kind: Finding['kind'];
  /** The index of the call among those sent together. */
  readonly at: number;

  constructor(kind: Finding['kind'], text: string, at = 0) {
    super(text);
    this.kind = kind;
    this.at = at;
  }
}

/** Sends lines and receives one in answer to each: from a child process or, in tests, a function. */
export type LineTransport = Pick<Child, 'exchange' | 'stop'>;

/** A call to one actor. */
export interface ActorCall {
  readonly call: Call;
  readonly self: Self;
}

/** An answer in the terms of the checker: the state and the log, if it has them, and the messages, each with sender and recipients. */
export interface ParsedAnswer {
  readonly state?: unknown;
  readonly log?: Replicated;
  readonly send: readonly AnyMessage[];
}

/** A line of output, with its JSON value. */
type JsonLine = Line & { readonly value: unknown };

/** The checker's side of the protocol: numbers the calls, and validates the answers. */
export class ProtocolClient {
  /** Lines sent, and so the id of the next call. */
  lines = 0;
  /** Whether a process is running. */
  isOpen = false;
  private readonly role: ExternalRoleName;
  private readonly everybody: readonly string[];
  private readonly child: LineTransport;
  private greeting: HelloAnswer | undefined;
  private schemas: ReturnType<typeof answerSchemas> | undefined;
  /** Whether the process has had any call but `hello`. */
  private isUsed = false;

  constructor(role: ExternalRoleName, everybody: readonly string[], child: LineTransport) {
    this.role = role;
    this.everybody = everybody;
    this.child = child;
  }

  /** The answer to `hello`. */
  get hello(): HelloAnswer {
    if (!this.greeting) throw new Error('the program has not answered hello yet');
    return this.greeting;
  }

  /**
   * Starts a new process.
   *
   * @throws ProgramError
   */
  open(): void {
    const call: Call = { type: 'hello', protocol: PROTOCOL, role: this.role };
    const [line] = this.exchange([call], true) as [JsonLine];
    const hello = { ...validated(HelloAnswer, line, 0), id: 0 };
    if (this.greeting && canonical(hello) !== canonical(this.greeting))
      throw new ProgramError(
        'differs',
        `answers hello with ${line.text} in a new process: expected the same answer as before`,
      );
    this.greeting = hello;
    this.isOpen = true;
    this.isUsed = false;
  }

  /**
   * Makes some calls, and returns the answers.
   *
   * @throws ProgramError
   */
  call(batch: readonly ActorCall[]): ParsedAnswer[] {
    if (!this.isOpen) this.open();
    const calls = batch.map(({ call }) => call);
    const lines = this.hello.freshProcess ? this.exchangeInNewProcesses(calls) : this.exchange(calls);
    return batch.map((each, at) => this.parse(each, lines[at] as JsonLine, at));
  }

  async stop(): Promise<void> {
    this.isOpen = false;
    await this.child.stop();
  }

  /** `exchange` with a new process for each `reset`. */
  private exchangeInNewProcesses(calls: readonly Call[]): JsonLine[] {
    const lines: JsonLine[] = [];
    while (lines.length < calls.length) {
      const from = lines.length;
      const next = calls.findIndex(({ type }, at) => at > from && type === 'reset');
      try {
        if (this.isUsed && calls[from]?.type === 'reset') this.open();
        this.isUsed = true;
        lines.push(...this.exchange(calls.slice(from, next === -1 ? undefined : next)));
      } catch (error) {
        if (!(error instanceof ProgramError)) throw error;
        throw new ProgramError(error.kind, error.message, from + error.at);
      }
    }
    return lines;
  }

  /** Sends each call as a line of JSON, and reads the line that answers it. */
  private exchange(calls: readonly Call[], fresh = false): JsonLine[] {
    const first = this.lines;
    this.lines += calls.length;
    const texts = calls.map((call, at) => JSON.stringify({ id: first + at, ...call }));
    const { lines, problem } = this.child.exchange(texts, fresh);
    const failure = (kind: Finding['kind'], text: string, at: number) => {
      this.isOpen = false;
      return new ProgramError(kind, text, at);
    };
    const read = lines.map((line, at) => {
      const found = readExactly(line.text);
      if ('problem' in found)
        throw failure('garbage', `${place(line)} ${found.problem}: ${preview(line.text)}`, at);
      const { id } = Object(found.value) as { id?: unknown };
      if (id !== first + at)
        throw failure(
          'garbage',
          `${place(line)} has the id ${preview(id)}: expected ${first + at}: ${preview(line.text)}`,
          at,
        );
      return { ...line, value: found.value };
    });
    if (problem) throw failure(problem.kind, problem.text, lines.length);
    return read;
  }

  private parse({ call, self }: ActorCall, line: JsonLine, at: number): ParsedAnswer {
    this.schemas ??= answerSchemas(this.role, this.hello.kind);
    const answer = validated(call.type === 'step' ? this.schemas.step : this.schemas.start, line, at);
    const { state, log, send = [] } = answer as Omit<ParsedAnswer, 'send'> & { send?: SentMessage[] };
    const event = call.type === 'step' ? call.event : undefined;
    const received = event?.type === 'receive' ? event.message : undefined;
    try {
      const messages = send.map((message) => addressed(message, self, received, this.everybody));
      return {
        send: sentSet(self.role === 'log-acceptor' ? messages.map(inSlotOrder) : messages),
        ...(state === undefined ? {} : { state }),
        ...(log ? { log: decidedInOrder(log) } : {}),
      };
    } catch (error) {
      throw malformed(line, error as Error, at);
    }
  }
}

/** A replica may report its decisions in any order. */
const decidedInOrder = (log: Replicated): Replicated => ({
  ...log,
  decided: [...log.decided].sort((a, b) => a.slot - b.slot),
});

const place = ({ number }: Line) => `writes output line ${number}, which`;

const malformed = (line: Line, { message }: Error, at: number) =>
  new ProgramError(
    'malformed',
    `${place(line)} is not a valid answer: ${message}: ${preview(line.text)}`,
    at,
  );

function validated<S extends z.ZodType>(schema: S, line: JsonLine, at: number): z.infer<S> {
  const { success, data, error } = schema.safeParse(line.value);
  if (success) return data;
  const where = (path: readonly PropertyKey[]) => path.map(String).join('.') || 'the answer';
  throw malformed(line, inputError(error, line.value, where), at);
}
