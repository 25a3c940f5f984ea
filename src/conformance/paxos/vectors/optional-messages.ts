/** The optional messages of Paxos test vectors, which an implementation may send or omit without failing. */
import { canonical } from '../../../../model-check/internal.ts';
import { type AcceptorState, compareBallots, type Message } from '../../../../spec/index.ts';
import type { PaxosInput } from '../../programs/local-state.ts';

/** The messages that a test vector expects for one input. */
export interface ExpectedMessages {
  /**
   * The messages that Synod's role sends. An implementation must send them too, unless they are also in
   * `may`.
   */
  readonly send: readonly Message[];
  /** The optional messages. */
  readonly may: readonly Message[];
}

/**
 * Returns the messages that an acceptor may send or omit for an input. It may repeat its promise for the
 * ballot that it has promised, because the network could have duplicated the first promise anyway. It may
 * also nack a repeated prepare or a prepare or accept with a lower ballot than it has promised, because a
 * nack is only advice.
 */
export function listOptionalMessages(acceptorId: string, state: unknown, input: PaxosInput): Message[] {
  if (input === 'restart' || input.type !== 'receive') return [];
  // `state` is the state before the input: the highest ballot promised, or null, and the last vote.
  const { promised, accepted } = state as AcceptorState;
  const { message } = input;
  if ((message.type !== 'prepare' && message.type !== 'accept') || promised === null) return [];

  const { ballot, from } = message;
  const comparison = compareBallots(ballot, promised);
  const commonFields = { from: acceptorId, to: [from], ballot };
  const isRepeatedPrepare = comparison === 0 && message.type === 'prepare';
  return [
    ...(isRepeatedPrepare ? [{ ...commonFields, type: 'promise' as const, accepted }] : []),
    ...(isRepeatedPrepare || comparison < 0 ? [{ ...commonFields, type: 'nack' as const, promised }] : []),
  ];
}

/** Returns whether the sent messages equal the expected messages as a set, apart from optional messages. */
export function isAsExpected({ send, may }: ExpectedMessages, sent: readonly Message[]): boolean {
  const toKeySet = (messages: readonly Message[]) => new Set(messages.map(canonical));
  const expectedKeys = toKeySet(send);
  const optionalKeys = toKeySet(may);
  const sentKeys = toKeySet(sent);
  return expectedKeys.symmetricDifference(sentKeys).isSubsetOf(optionalKeys);
}
