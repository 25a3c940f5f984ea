/** Parsed requests, and their replies. */
import type { StoreCommand } from '../../systems/store/commands.ts';
import type { StoreReply } from '../../systems/store/reply.ts';
import { list, type Protocol } from './reply.ts';

/** What the reply to a command depends on, other than the store's reply. */
export interface ReplyContext {
  readonly command: StoreCommand;
  readonly protocol: Protocol;
  /** The number of a key's lease, and the milliseconds that are left of it, as far as this node knows. */
  readonly left: (key: string) => { readonly number: number; readonly left: number } | undefined;
}
export type Encode = (reply: StoreReply, context: ReplyContext) => string;

/** An immediate reply; a command for the store, with a function that writes its reply; or several of both, as a transaction. */
export type ParsedRequest =
  | { readonly reply: string; readonly quits?: true }
  | { readonly command: StoreCommand; readonly encode: (reply: StoreReply) => string }
  | {
      readonly transaction: readonly ParsedRequest[];
      /** The first command, which says whether the others are executed; if not, there is another reply. */
      readonly guard?: StoreCommand;
      readonly otherwise?: string;
    };

/** The commands for the store. */
export function commandsOf(request: ParsedRequest): readonly StoreCommand[] {
  if ('reply' in request) return [];
  if ('command' in request) return [request.command];
  const { guard, transaction } = request;
  return [...(guard ? [guard] : []), ...transaction.flatMap(commandsOf)];
}

/** The reply. It removes the replies to its own commands from those of the store, which are in the same order. */
export function replyTo(request: ParsedRequest, replies: Iterator<StoreReply>): string {
  if ('reply' in request) return request.reply;
  if ('transaction' in request) {
    const { guard, otherwise = '', transaction } = request;
    const isSkipped = guard !== undefined && replies.next().value === 0;
    const parts = transaction.map((each) => replyTo(each, replies));
    return isSkipped ? otherwise : list(parts);
  }
  return request.encode(replies.next().value ?? null);
}
