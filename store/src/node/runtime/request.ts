/** How the commands of a service become operations of the log, and what becomes of them. */

export interface BatchFormat<Command, Reply> {
  isQuery(command: Command): boolean;
  estimateCommandBytes(commands: readonly Command[]): number;
  /** Encodes commands as one operation or one query of the state machine. */
  encodeCommands(commands: readonly Command[]): string;
  decodeReplies(reply: string): Reply[];
}

/** Why a node has refused a request. None of its commands has taken effect. */
export interface NodeRefusal {
  readonly kind: 'queue-full' | 'no-leader' | 'catching-up' | 'stopping';
}

/** Why the outcome of a request is unknown. Its commands may have taken effect, or may do so later. */
export interface UnknownOutcome {
  readonly kind: 'no-response';
}

/**
 * The result of a request: the replies in the order of its commands, a refusal if no command has taken
 * effect, or an unknown outcome.
 *
 * If all commands are queries and their replies are long, there may be replies to the first commands only.
 * The caller must then send the remaining commands again.
 */
export type BatchResult<Reply, Refusal> =
  | { readonly replies: readonly Reply[] }
  | { readonly refused: NodeRefusal | Refusal }
  | { readonly unknown: UnknownOutcome };
