/**
 * The reasons why a request gets no replies. ../resp/errors.ts turns them into the errors that clients see.
 */
import type { BatchResult, NodeRefusal, UnknownOutcome } from '../../node/runtime/request.ts';
import type { RequestBatcher } from '../../node/runtime/request-batcher.ts';
import type { StoreCommand } from '../machine/commands.ts';
import type { StoreReply } from '../machine/reply.ts';

/** A refusal that only some commands of a request have caused. */
export interface PartialRefusal {
  readonly causes: readonly StoreCommand[];
}

/** A request would add data to a store that is larger than its limit. */
export interface StoreFull extends PartialRefusal {
  readonly kind: 'store-full';
  readonly bytes: number;
  readonly maxBytes: number;
}

/** A request, or its reply, takes more memory as JSON than the node's heap allows. */
export interface TooLarge {
  readonly kind: 'too-large';
  readonly part: 'request' | 'reply';
  readonly bytes: number;
  readonly maxBytes: number;
}

/** Why a request was refused. None of its commands has taken effect, so the client may send it again. */
export type RequestRefusal =
  | StoreFull
  | TooLarge
  | NodeRefusal
  | ({ readonly kind: 'reserved-key' } & PartialRefusal)
  | { readonly kind: 'no-memory-for-reply' | 'restoring' };

/** The result of a request that has no replies. */
export type RequestFailure = { readonly refused: RequestRefusal } | { readonly unknown: UnknownOutcome };

export type RequestResult = BatchResult<StoreReply, RequestRefusal>;
export type StoreBatcher = RequestBatcher<StoreCommand, StoreReply, RequestRefusal>;
