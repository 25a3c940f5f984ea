/** Repeats the calls of a program under other labels: its answers may not depend on them. */
import { canonical } from '../../../model-check/index.ts';
import { BreadthFirstQueue } from '../../runs/breadth-first.ts';
import { type Labels, relabelled } from './labels.ts';
import type { AnyMessage, ExternalAnswer, Input } from './local-state.ts';
import { ProgramError } from './protocol-client.ts';
import type { ExternalRole } from './role.ts';
import { sentSet } from './sent-set.ts';
import { representatives, type Setup } from './setup.ts';
import { showAnyMessage, showInput } from './show.ts';

/** Pairs of local states compared at most. */
const MOST_PAIRS = 20_000;

/** The result under some labels. `unreachable`: the program does not play actors of these names, or does not begin ballots in these rounds. */
export type LabelResult =
  | { readonly kind: 'same'; readonly calls: number }
  | { readonly kind: 'different'; readonly text: string }
  | { readonly kind: 'unreachable' | 'unexplored' };

/** Whether some programs choose the rounds of ballots. */
export const countRounds = (roles: readonly ExternalRole[]) =>
  roles.some(({ name }) => name === 'proposer' || name === 'leader');

/** Repeats the known transitions of a program under the labels of another setup. */
export function checkLabels(role: ExternalRole, usual: Setup, setup: Setup): LabelResult {
  const labels = setup.labels as Labels;
  const played = representatives(usual.selves.filter(({ id }) => role.actors.includes(id))).map(
    ({ id }) => id,
  );
  const selves = setup.selves.filter(({ id }) => relabelled(played, labels).includes(id));
  const everybody = setup.system.actors.map(({ name }) => name);
  try {
    const other = role.playing(selves, everybody, labels.beginnings);
    for (const id of played) {
      const result = compareUnder(labels, role, other, id, usual);
      if (result) return result;
    }
    return { kind: 'same', calls: other.calls };
  } catch (error) {
    // It refuses to play actors of these names.
    if (error instanceof ProgramError) return { kind: 'unreachable' };
    throw error;
  }
}

/** The answers of a program that depend on labels, in words; one for each set of labels. */
export function labelDifferences(role: ExternalRole, setup: Setup): string[] {
  if (role.findings.length > 0) return [];
  return setup.underOtherLabels(countRounds([role])).flatMap((other) => {
    const result = checkLabels(role, setup, other);
    return result.kind === 'different' ? [result.text] : [];
  });
}

/** @returns undefined if all answers are the same */
function compareUnder(
  labels: Labels,
  role: ExternalRole,
  other: ExternalRole,
  id: string,
  usual: Setup,
): LabelResult | undefined {
  const name = relabelled(id, labels);
  const start = { usual: role.initial(id), other: other.initial(name) };
  const queue = new BreadthFirstQueue(start, (pair) => [pair.usual.state, pair.other.state], MOST_PAIRS);
  for (const pair of queue) {
    for (const { input, result } of pair.usual.transitions.values()) {
      if (result.kind !== 'answer' || isBeyond(labels, result.answer)) continue;
      const renamed = relabelledInput(input, labels);
      const given = other.resultOf(name, pair.other.state, renamed);
      if (given.kind === 'unexplored') return { kind: 'unexplored' };
      const isBeginning = result.answer.send.some(({ type }) => type === 'prepare');
      if (isBeginning && given.kind === 'answer' && isBelow(labels, given.answer))
        return { kind: 'unreachable' };
      const expected = visible(relabelled(result.answer, labels), usual.nacks);
      const found = given.kind === 'answer' ? visible(given.answer, usual.nacks) : undefined;
      if (given.kind !== 'answer' || canonical(found) !== canonical(expected))
        return {
          kind: 'different',
          text: `${name}, given ${showInput(renamed)}, ${describe(found?.send, expected.send)}`,
        };
      queue.add({ usual: result.to, other: given.to });
    }
  }
  return undefined;
}

/** An input, with the recipients of a message in their order. */
function relabelledInput(input: Input, labels: Labels): Input {
  const renamed = relabelled(input, labels);
  if (renamed === 'restart' || renamed.type !== 'receive') return renamed;
  const [message] = sentSet([renamed.message]) as [AnyMessage];
  return { type: 'receive', message } as Input;
}

/** Whether an answer begins a ballot without a label. */
const isBeyond = ({ rounds }: Labels, { send }: ExternalAnswer) =>
  send.some((message) => message.type === 'prepare' && message.ballot.round > rounds);

/** Whether an answer begins a ballot below all that may be begun. */
function isBelow({ beginnings }: Labels, { send }: ExternalAnswer): boolean {
  const lowest = Math.min(...beginnings.map(({ round }) => round));
  return send.some((message) => message.type === 'prepare' && message.ballot.round < lowest);
}

/** What others see of an answer: the messages, and the log of a replica. */
function visible({ state, send }: ExternalAnswer, nacks: boolean) {
  const log = { ...state, state: undefined, history: undefined };
  return { log, send: sentSet(nacks ? send : send.filter(({ type }) => type !== 'nack')) };
}

function describe(found: readonly AnyMessage[] | undefined, expected: readonly AnyMessage[]): string {
  const sends = (messages: readonly AnyMessage[]) => messages.map(showAnyMessage).join(', ') || 'nothing';
  const answer = found ? `sends ${sends(found)}` : 'does not answer as it should';
  if (found && canonical(found) === canonical(expected)) return 'has another log than under the usual labels';
  return `${answer}; expected ${sends(expected)}, as under the usual labels`;
}
