/** Randomly corrupted responses are either still valid, or refused with their line number. */

import { describe, expect, test } from 'vitest';
import { canonical, RandomStream } from '../../../model-check/internal.ts';
import {
  AcceptorState,
  acceptor,
  Message,
  PaxosConfiguration,
  restart,
  step,
  topologyOf,
} from '../../../spec/index.ts';
import { checkPaxosPrograms } from '../../../src/conformance/paxos/check.ts';
import { createPaxosSetup, listPaxosSelves } from '../../../src/conformance/paxos/setup/setup.ts';
import type { LineResponse } from '../../../src/conformance/programs/child.ts';
import type { Call, Self } from '../../../src/conformance/programs/protocol.ts';
import {
  type LineTransport,
  ProgramError,
  ProtocolClient,
} from '../../../src/conformance/programs/protocol-client.ts';
import { ExternalRole } from '../../../src/conformance/programs/role.ts';
import { finishConformanceReport } from '../../../src/conformance/programs/stop-reason.ts';
import { budget } from '../../budget.ts';

const SEED = 20_260;
type Kind = 'stateless' | 'stateful';
type Numbered = Call & { readonly id: number };

/** Our acceptor as a function that speaks the protocol; `spoil` may change a line, by its number. */
class Right implements LineTransport {
  readonly lines: string[] = [];
  private readonly kind: Kind;
  private readonly spoil: (line: string, number: number) => string;
  private self: Self | undefined;
  private state: unknown;
  private ended = false;

  constructor(kind: Kind, spoil: (line: string, number: number) => string = (line) => line) {
    this.kind = kind;
    this.spoil = spoil;
  }

  exchange(calls: readonly string[], fresh = false): LineResponse {
    if (fresh) this.ended = false;
    const lines: { number: number; text: string }[] = [];
    for (const call of calls) {
      // The simulated process dies when it is given an invalid state.
      const text = this.ended ? undefined : this.answer(JSON.parse(call) as Numbered);
      if (text === undefined) {
        this.ended = true;
        return { lines, problem: { kind: 'death', text: 'ends' } };
      }
      this.lines.push(text);
      lines.push({ number: this.lines.length, text: this.spoil(text, this.lines.length - 1) });
    }
    return { lines };
  }

  async stop(): Promise<void> {
    this.ended = true;
  }

  private answer(call: Numbered): string | undefined {
    const { id } = call;
    if (call.type === 'hello') return JSON.stringify({ id, protocol: 1, kind: this.kind, restart: true });
    if ('self' in call && call.self) this.self = call.self;
    if ('state' in call) this.state = call.state;
    if (this.state !== undefined && !AcceptorState.safeParse(this.state).success) return undefined;
    let send: readonly Message[] = [];
    if (call.type === 'restart') this.state = restart(acceptor, this.state);
    else if (call.type !== 'step') this.state = acceptor.initial;
    else {
      const context = { ...(this.self as Extract<Self, { role: 'acceptor' }>), nacks: false };
      ({ state: this.state, send } = step(acceptor, context, this.state, call.event));
    }
    return JSON.stringify({ id, state: this.state, ...(call.type === 'step' ? { send } : {}) });
  }
}

const TOKENS = [
  'null',
  '-1',
  '0',
  '1e999',
  '12345678901234567890',
  '0.1',
  '""',
  '"p1"',
  '"x\\ud800"',
  '[]',
  '{}',
  'true',
  'NaN',
];
const CHARACTERS = [
  '"',
  '{',
  '}',
  '[',
  ']',
  ',',
  ':',
  '\\',
  '0',
  '9',
  '-',
  'e',
  ' ',
  '\u0000',
  '\u2028',
  'é',
];

/** A line with one thing changed. */
function spoilt(line: string, chance: RandomStream): string {
  const pick = <T>(all: readonly T[]) => all[chance.nextIntBelow(all.length)] as T;
  const at = chance.nextIntBelow(line.length);
  const to = at + chance.nextIntBelow(line.length - at + 1);
  switch (chance.nextIntBelow(9)) {
    case 0:
      return line.slice(0, at) + line.slice(at + 1);
    case 1:
      return line.slice(0, at) + pick(CHARACTERS) + line.slice(at);
    case 2:
      return line.slice(0, at);
    case 3:
      return line.slice(0, at) + line.slice(to);
    case 4:
      return line.slice(0, to) + line.slice(at);
    case 5:
      return line + pick(TOKENS);
    case 6: {
      // A value: what stands after a colon, up to the next comma or bracket.
      const values = [...line.matchAll(/:("[^"]*"|[^,{}[\]]+|\{[^{}]*\}|\[[^[\]]*\])/g)];
      const value = pick(values);
      const from = value.index + 1;
      return line.slice(0, from) + pick(TOKENS) + line.slice(from + (value[1] as string).length);
    }
    case 7:
      return line.replace(
        '{',
        `{${pick(['"id":0,', '"extra":1,', '"__proto__":{},', '"send":[],', '"state":1,'])}`,
      );
    default:
      return line.replace(
        /"(p1|p2|a1|v1|v2|accepted|promise)"/,
        `"${pick(['p2', 'a9', 'v9', 'nack', 'prepare', '', 'toString'])}"`,
      );
  }
}

/** The calls of a run of a small configuration, each with its answer. */
function recorded(kind: Kind): { readonly self: Self; readonly call: Call; readonly line: string }[] {
  const self: Self = { role: 'acceptor', id: 'a1', tells: [] };
  const right = new Right(kind);
  const client = new ProtocolClient('acceptor', ['a1', 'p1', 'p2'], right);
  client.open();
  const ballots = [1, 2].flatMap((round) => ['p1', 'p2'].map((proposer) => ({ round, proposer })));
  const messages = ballots.flatMap((ballot): Message[] => [
    { type: 'prepare', from: ballot.proposer, to: ['a1'], ballot },
    { type: 'accept', from: ballot.proposer, to: ['a1'], ballot, value: 'v1' },
  ]);
  const named = (state: unknown) => (kind === 'stateless' ? { self, state } : {});
  const begin: Call = kind === 'stateless' ? { type: 'init', self } : { type: 'reset', self };
  let { state } = client.call([{ call: begin, self }])[0] as { state?: unknown };
  const steps = messages.map((message) => {
    const call: Call = { type: 'step', ...named(state), event: { type: 'receive', message } };
    ({ state } = client.call([{ call, self }])[0] as { state?: unknown });
    return call;
  });
  return [begin, ...steps].map((call, at) => ({ self, call, line: right.lines[at + 1] as string }));
}

/** Makes one call, and answers it with a given line. */
function answeredBy(kind: Kind, { self, call }: { self: Self; call: Call }, line: string) {
  const transport: LineTransport = {
    exchange: (calls) => {
      const { id, type } = JSON.parse(calls[0] as string) as Numbered;
      const hello = JSON.stringify({ id, protocol: 1, kind });
      return {
        lines: [{ number: 7, text: type === 'hello' ? hello : line.replace(/^\{"id":\d+/, `{"id":${id}`) }],
      };
    },
    stop: async () => {},
  };
  const client = new ProtocolClient('acceptor', ['a1', 'p1', 'p2'], transport);
  try {
    return { answer: client.call([{ call, self }])[0] };
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return { error };
  }
}

const RESPONSE_COUNT = budget({ ci: 1500, night: 5000 });

describe.each<Kind>(['stateless', 'stateful'])('corrupted responses of a %s program', (kind) => {
  test('are each either valid or refused with their line number', () => {
    const asked = recorded(kind);
    const chance = new RandomStream(SEED, kind.length);
    const counts = { garbage: 0, malformed: 0, taken: 0 };
    for (let k = 0; k < RESPONSE_COUNT; k++) {
      const each = asked[chance.nextIntBelow(asked.length)] as (typeof asked)[number];
      const line = spoilt(each.line, chance);
      const { answer, error } = answeredBy(kind, each, line);
      const label = `seed ${SEED}, number ${k}: ${line}`;
      if (error) {
        expect(['garbage', 'malformed'], label).toContain(error.kind);
        expect(error.message, label).toMatch(/^writes output line 7, which /);
        expect(error.message, label).not.toContain('\n');
        counts[error.kind as 'garbage' | 'malformed'] += 1;
        continue;
      }
      counts.taken += 1;
      // A valid answer has the content of its JSON, and nothing else.
      const json = JSON.parse(line, (key, value) =>
        ['to', 'send'].includes(key) ? (value ?? undefined) : value,
      ) as { state?: unknown; send?: object[] };
      expect(canonical(answer?.state ?? null), label).toBe(canonical(json.state ?? null));
      expect(answer?.send.length, label).toBe(json.send?.length ?? 0);
      for (const [at, message] of (answer?.send ?? []).entries()) {
        expect(Message.parse(message), label).toEqual(message);
        const { to, ...rest } = { ...json.send?.[at], from: 'a1' } as {
          to?: string | string[];
          from: string;
        };
        // A single recipient may be named without brackets.
        expect(message, label).toMatchObject(to === undefined ? rest : { ...rest, to: [to].flat() });
      }
    }
    expect(counts.garbage).toBeGreaterThan(RESPONSE_COUNT / 5);
    expect(counts.malformed).toBeGreaterThan(RESPONSE_COUNT / 25);
    expect(counts.taken).toBeGreaterThan(RESPONSE_COUNT / 50);
  });
});

/** Checks a small configuration with this acceptor. */
async function checkedWith(transport: LineTransport) {
  const configuration = PaxosConfiguration.parse({ acceptors: 1, proposers: 2, ballots: 1, crashes: 1 });
  const selves = listPaxosSelves(topologyOf(configuration));
  const everybody = selves.map(({ id }) => id);
  const options = { command: 'a function', timeout: 1, maxDeliveries: 4 };
  const role = new ExternalRole(
    'acceptor',
    selves.filter(({ id }) => id === 'a1'),
    everybody,
    options,
    transport,
  );
  role.start();
  return finishConformanceReport(await checkPaxosPrograms(createPaxosSetup(configuration), [role]));
}

describe.each<Kind>(['stateless', 'stateful'])(
  'a check with one corrupted response of a %s program',
  (kind) => {
    test('returns a verdict, which is never holds if the content changed', async () => {
      const right = new Right(kind);
      expect((await checkedWith(right)).verdict).toBe('holds');
      const verdicts = { violated: 0, incomplete: 0, holds: 0 };
      const runs = budget({ ci: 12, night: 60 });
      for (let k = 0; k < runs; k++) {
        const chance = new RandomStream(SEED + 1, 1000 * kind.length + k);
        // Skip the first two responses: corrupting the greeting or the initial state refuses the program
        // outright.
        const number = 2 + chance.nextIntBelow(right.lines.length - 2);
        const changed = { from: '', to: '' };
        const report = await checkedWith(
          new Right(kind, (line, at) => {
            if (at !== number) return line;
            Object.assign(changed, { from: line, to: spoilt(line, chance) });
            return changed.to;
          }),
        );
        verdicts[report.verdict] += 1;
        const label = `seed ${SEED + 1}, ${k}: line ${number}: ${changed.from} became ${changed.to}`;
        if (!isSame(changed.from, changed.to)) expect(report.verdict, label).not.toBe('holds');
        const findings = report.foreign?.flatMap((foreign) => foreign.findings) ?? [];
        if (report.verdict !== 'holds') expect(findings.length, label).toBeGreaterThan(0);
      }
      // Not all are violations: some responses are to calls that no run within the bounds makes.
      expect(verdicts.violated).toBeGreaterThan(runs / 2);
    });
  },
);

/** Whether two lines are the same answer; the senders and recipients of messages, which are optional, may differ. */
function isSame(one: string, other: string): boolean {
  const contentOf = (line: string) => {
    const { send = [], ...answer } = JSON.parse(line) as { send?: { from?: unknown; to?: unknown }[] };
    return canonical({ ...answer, send: send.map(({ from: _from, to: _to, ...message }) => message) });
  };
  try {
    return contentOf(one) === contentOf(other);
  } catch {
    return false;
  }
}
