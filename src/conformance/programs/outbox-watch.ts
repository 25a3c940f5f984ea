import { hasSameContent } from './normalize-messages.ts';

type Message = { readonly to?: unknown };

const isSame = (first: Message, second: Message): boolean =>
  hasSameContent(first, second) && String(first.to) === String(second.to);

/** A server may retransmit a growing list, but does not keep adding copies of what the list already has. */
const MAX_STEPS_WITH_COPIES = 6;

export const UNCLEARED_OUTBOX =
  'keeps repeating all messages of its previous response, and adds more copies: expected only the new messages in "send". The wrapper probably does not clear its outbox after a response';

/** Notices a wrapper that never clears its outbox. Each delivery then causes more messages than the one before. */
export class OutboxWatch {
  private previous: readonly Message[] = [];
  private stepsWithCopies = 0;

  /** Takes the messages of each response in turn, and returns whether they keep piling up. */
  isPilingUp(send: readonly Message[]): boolean {
    const { previous } = this;
    this.previous = send;
    if (previous.length === 0) return false;
    const isCopy = (message: Message) => previous.some((old) => isSame(old, message));
    if (send.length < previous.length || previous.some((old, index) => !isSame(old, send[index]!)))
      this.stepsWithCopies = 0;
    else if (send.slice(previous.length).some(isCopy)) this.stepsWithCopies += 1;
    return this.stepsWithCopies > MAX_STEPS_WITH_COPIES;
  }
}
