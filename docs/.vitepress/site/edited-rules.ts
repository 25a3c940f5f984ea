/** The acceptor's rules as a reader writes them, checked in place of the specification's. */

import { parse } from 'acorn';
import { z } from 'zod';
import { type CheckOptions, type Report, SystemError } from '../../../model-check/index.ts';
import { goalAsProperty, searchSystem } from '../../../model-check/internal.ts';
import { type AcceptorRule, AcceptorState } from '../../../spec/acceptor.ts';
import { compareBallots, showBallot } from '../../../spec/ballot.ts';
import { findInnermostIssue } from '../../../spec/issues.ts';
import { Accepted, type Message, PromiseMessage } from '../../../spec/message.ts';
import { PaxosConfiguration, topologyOf } from '../../../spec/model/configuration.ts';
import { belongsToBallot, createPaxosFacts } from '../../../spec/model/facts.ts';
import type { PaxosProperty } from '../../../spec/model/properties.ts';
import { paxos, paxosRoles } from '../../../spec/model/system.ts';
import { withAcceptor } from '../../../spec/mutants/mutant.ts';
import { predicate } from '../../../spec/shared/clause.ts';
import { describeThrownValue, previewValue } from '../../../src/support/input-error.ts';
import { PEOPLE } from './frame.ts';
import { type Broken, brokenStory } from './story.ts';
import { digits, sentence, steps } from './words.ts';

/** What the checker says of some rules. */
export interface Verdict {
  /**
   * `searching`: the rules have passed the small search, and the large one is running. `useless`: they are safe, but
   * can get stuck. `error`: they cannot be run.
   */
  readonly kind: 'searching' | 'holds' | 'violated' | 'useless' | 'incomplete' | 'error';
  readonly sentence: string;
  /** The shortest run in which something goes wrong; if nothing does, one in which two ballots choose. */
  readonly story?: Broken;
}

/** Small enough for a verdict between two key strokes. */
export const configuration = PaxosConfiguration.parse({ acceptors: 3, proposers: 2, ballots: 1 });

interface Search {
  readonly configuration: typeof configuration;
  readonly bounds: string;
  /** Rules that count up without end have endless states. */
  readonly maxStates: number;
}

const SMALL_SEARCH: Search = {
  configuration,
  bounds: '3 acceptors, 2 proposers with one ballot each, and no crashes',
  maxStates: 100_000,
};

/** An acceptor that keeps the wrong one of two votes does harm only when a third ballot asks for that vote. */
const LARGE_SEARCH: Search = {
  configuration: PaxosConfiguration.parse({ acceptors: 3, proposers: 2, ballots: [1, 2] }),
  bounds: '3 acceptors, one ballot for Ann and two for Bo, and no crashes',
  maxStates: 3_000_000,
};

const NOT_STUCK = 'not-stuck';

type SearchOptions = Pick<CheckOptions, 'onProgress' | 'signal'>;

/** Checks every interleaving with these rules, first with two ballots and then with three. */
export async function checkRules(
  code: string,
  { onInterimVerdict, ...options }: SearchOptions & { onInterimVerdict?: (verdict: Verdict) => void } = {},
): Promise<Verdict> {
  try {
    const small = await searchRules(code, SMALL_SEARCH, options);
    if (small.kind !== 'holds') return small;
    onInterimVerdict?.({
      ...small,
      kind: 'searching',
      sentence: 'Nothing goes wrong with two ballots. Searching with a third ballot…',
    });
    const large = await searchRules(code, LARGE_SEARCH, options);
    return large.kind === 'holds' ? { ...small, sentence: large.sentence } : large;
  } catch (error) {
    return { kind: 'error', sentence: sentence(describeThrownValue(error)) };
  }
}

async function searchRules(code: string, search: Search, options: SearchOptions): Promise<Verdict> {
  const { configuration, bounds, maxStates } = search;
  const topology = { ...topologyOf(configuration), values: PEOPLE };
  const highest = topology.ballots.toSorted(compareBallots).at(-1)!;
  // Nobody can overtake the highest ballot, so only the acceptors' rules can stop it.
  const notStuck: PaxosProperty = {
    name: NOT_STUCK,
    kind: 'lemma',
    statement: 'The highest ballot can always choose a value.',
    alwaysReachable: predicate([createPaxosFacts(topology).chosen], (chosen) =>
      chosen.some(belongsToBallot(highest)),
    ),
  };
  const whole = paxos(configuration, withAcceptor(paxosRoles, acceptorRules(code)), topology);
  const system = { ...whole, properties: [...whole.properties, notStuck] };
  const goal = (wanted: string) => (whole.coverageGoals ?? []).filter(({ name }) => name === wanted);
  const explore = (properties: PaxosProperty[]) =>
    searchSystem({ ...system, properties, coverageGoals: goal('chosen') }, { ...options, maxStates });
  const report = await explore([...whole.properties.filter(({ kind }) => kind === 'requirement'), notStuck]);
  const needsExample = report.verdict === 'holds' && search === SMALL_SEARCH;
  const { counterexample: run } = needsExample
    ? await explore(goal('chosen-twice').map(goalAsProperty))
    : report;
  if (!run) return verdictOf(report, bounds);
  const facts =
    run.property === NOT_STUCK ? `ballot ${showBallot(highest)} can never choose a value` : run.facts;
  return {
    ...verdictOf(report, bounds),
    story: brokenStory({ ...run, facts }, system, paxos(configuration, paxosRoles, topology)),
  };
}

function verdictOf(
  { reached, counterexample, distinctStates, verdict, stopped }: Report,
  bounds: string,
): Verdict {
  if (verdict === 'incomplete')
    return { kind: 'incomplete', sentence: `There is no verdict: the check was ended by ${stopped}.` };
  const all = `all ${digits(distinctStates)} states of ${bounds}`;
  if (!counterexample)
    return { kind: 'holds', sentence: `At most one value is chosen, and one always can be, in ${all}.` };
  const { property, facts, length } = counterexample;
  if (property !== NOT_STUCK)
    return { kind: 'violated', sentence: `${sentence(facts)} It takes ${steps(length)} (the shortest run).` };
  return {
    kind: 'useless',
    sentence: reached.some(({ name, reached: isReached }) => name === 'chosen' && isReached)
      ? `These acceptors can get stuck: after ${steps(length)}, not even the highest ballot can choose a value.`
      : `These acceptors are useless: no value is chosen in ${all}.`,
  };
}

const address = { from: true, to: true } as const;
/** What a handler returns. To whom its messages go is not its affair. */
const Effect = z
  .strictObject({
    state: AcceptorState,
    send: z.array(
      z.discriminatedUnion('type', [PromiseMessage.omit(address), Accepted.omit(address)], {
        error: 'expected promise or accepted',
      }),
    ),
  })
  .optional();

type Handler = (state: AcceptorState, message: Message) => unknown;

/** The rules that a code defines, as the specification has them. */
export function acceptorRules(code: string): Record<'1b' | '2b', AcceptorRule> {
  const { prepare, accept } = handlersIn(code);
  return { '1b': ruleOf('prepare', prepare, code), '2b': ruleOf('accept', accept, code) };
}

function ruleOf(type: 'prepare' | 'accept', handler: Handler, code: string): AcceptorRule {
  return ({ id, tells }, state, { message }) => {
    if (message.type !== type) return undefined;
    const answer = inLine(code, () => handler(state, message));
    const { data, error } = Effect.safeParse(answer);
    if (error) throw new SystemError(describeInvalidResult(type, error, answer));
    return (
      data && {
        state: data.state,
        send: data.send.map((sent) => ({
          ...sent,
          from: id,
          to: sent.type === 'promise' ? [sent.ballot.proposer] : tells,
        })),
      }
    );
  };
}

const FILE = 'rules.js';

function handlersIn(code: string): Record<'prepare' | 'accept', Handler> {
  checkSyntax(code);
  const program = `'use strict'; (compareBallots) => { ${code}\nreturn { prepare, accept }; }\n//# sourceURL=${FILE}`;
  // biome-ignore lint/security/noGlobalEval: the reader writes a program; it runs in a worker
  return inLine(code, () => globalThis.eval(program)(compareBallots));
}

/** Runs some of the code. What it throws becomes one sentence with its line, where that is known. */
function inLine<T>(code: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const line = lineOf(error);
    const isInCode = line !== undefined && line <= code.split('\n').length;
    throw new SystemError(
      `${isInCode ? `Line ${line} fails: ` : 'The rules cannot run: '}${describeThrownValue(error)}`,
    );
  }
}

const lineOf = (error: unknown): number | undefined => {
  const [, line] = (error instanceof Error ? error.stack : '')?.match(`${FILE}:(\\d+)`) ?? [];
  return line === undefined ? undefined : Number(line);
};

/** Matches the tokens at which the parser stops in TypeScript, as in `x: T`, `x as T`, `x!` and `type T`. */
const TYPESCRIPT_TOKEN = /^([:<!?]|as|satisfies|interface|enum|[A-Z]\w*)$/;

/** A browser would name no line, and would blame the program around the code for an unbalanced brace. */
function checkSyntax(code: string): void {
  const program = `'use strict'; ${code.trimEnd()}`;
  try {
    parse(program, { ecmaVersion: 'latest' });
  } catch (error) {
    const { message, pos, loc } = error as SyntaxError & { pos: number; loc: { line: number } };
    const token = /^(\w+|\S)/u.exec(program.slice(pos))?.[0];
    const unexpected = token ? `unexpected "${token}"` : 'the code ends too early, perhaps without a "}"';
    const cause = message.startsWith('Unexpected token') ? unexpected : message.replace(/ \(\d+:\d+\)$/, '');
    const hint = TYPESCRIPT_TOKEN.test(token ?? '') ? '. The editor takes JavaScript, without types' : '';
    throw new SystemError(`Line ${loc.line} fails: ${cause}${hint}`);
  }
}

/** Describes the first problem with the value that one of the reader's functions returned. */
function describeInvalidResult(functionName: string, error: z.ZodError, result: unknown): string {
  const { path, value, names, expected } = findInnermostIssue(error.issues[0] as z.core.$ZodIssue, result);
  const subject = `The function ${functionName} returns an invalid ${path.join('.') || 'result'}`;
  if (names !== undefined) return `${subject}: ${previewValue(names)}: ${expected}`;
  return `${subject} (${previewValue(value)}): ${expected}`;
}
