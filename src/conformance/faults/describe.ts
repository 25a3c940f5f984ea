import type { Report } from '../../../model-check/index.ts';
import type { Message, PaxosSystem } from '../../../spec/index.ts';
import type { PaxosInput } from '../programs/local-state.ts';
import { showAnyMessage, showInput, showPath } from '../programs/show.ts';
import { answerOf, type Machine, type PaxosActor } from '../vectors/machine.ts';
import { expected } from '../vectors/suite.ts';
import { lineOf } from '../vectors/write.ts';
import type { DifferingAnswer } from './differing.ts';
import type { WrongAnswers } from './wrong-answers.ts';

type Reported = NonNullable<Report['guiltyAnswers']>;
type Described = Reported['answers'][number];

/** The wrong answers of a report: in words, and as vectors. */
export function describeWrongAnswers({ alone, answers, others }: WrongAnswers, ours: PaxosSystem): Reported {
  const each = (answer: DifferingAnswer) => describeAnswer(answer, ours);
  return { alone, answers: answers.map(each), others: others.map(each) };
}

function describeAnswer(answer: DifferingAnswer, ours: PaxosSystem): Described {
  const { actor: name, role, step, after, input, shown } = answer;
  const actor = ours.actors.find((each) => each.name === name) as PaxosActor;
  const self = { role, id: name } as Machine['self'];
  const steps = expected({ self, take: (state, each) => answerOf(actor, state, each) }, actor.initial, [
    ...after,
    input,
    ...shown,
  ]);
  const vector = lineOf({ reached: after.length + 1, steps }) as unknown as Described['vector'];
  return { actor: name, role, step, text: textOf(answer, steps.at(-1)?.send ?? []), vector };
}

/** An input; with its sender, if that is not clear from the message. */
function describeInput(input: PaxosInput): string {
  const message = input !== 'restart' && input.type === 'receive' ? input.message : undefined;
  const isClear = message?.type === 'prepare' || message?.type === 'accept';
  return `${showInput(input)}${message && !isClear ? ` from ${message.from}` : ''}`;
}

/** The sent and the expected messages; with their recipients, if only those differ. */
function compare(sent: readonly Message[], expectedMessages: readonly Message[]): string {
  const words = (show: (message: Message) => string) =>
    [sent, expectedMessages].map((messages) => messages.map(show).join('; ') || 'nothing');
  const [one, other] = words(showAnyMessage);
  const [did, should] =
    one === other
      ? words((message) => `${showAnyMessage(message)} to ${message.to.join(', ')}`)
      : [one, other];
  return `sends ${did}; expected ${should}`;
}

function textOf({ after, input, isLost, sent, shown }: DifferingAnswer, right: readonly Message[]): string {
  const call = `${showPath(after.map(describeInput))}, given ${isLost ? 'a restart without its last write' : describeInput(input)}`;
  return shown.length === 0
    ? `${call}, it ${compare(sent, right)}`
    : `${call}, it continues from a wrong state: given ${shown.map(describeInput).join('; ')} next, it ${compare(sent, right)}`;
}
