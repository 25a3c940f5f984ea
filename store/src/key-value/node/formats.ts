/** What the store adds to the messages and the rows of a node. */
import { createMessageDecoder, type MessageDecoder } from '../../node/net/messages.ts';
import type { BatchFormat } from '../../node/runtime/request.ts';
import { MACHINE_PREFIX } from '../../node/storage/rows.ts';
import { isQuery, type StoreCommand } from '../machine/commands.ts';
import { decodeReplies, encodeCommands } from '../machine/encoding.ts';
import type { StoreReply } from '../machine/reply.ts';
import { estimateCommandBytes } from '../machine/sizes.ts';
import { estimateRowBytes } from '../machine/state.ts';
import { LeaseQuery, LeaseReport } from './lease-messages.ts';

export const storeBatches: BatchFormat<StoreCommand, StoreReply> = {
  isQuery,
  estimateCommandBytes,
  encodeCommands,
  decodeReplies,
};

export const decodeMessages: MessageDecoder = createMessageDecoder([LeaseQuery, LeaseReport]);

/** Estimates how much a stored row adds to the size of the store. */
export const estimateStoreBytes = (key: string, value: string): number =>
  key.startsWith(MACHINE_PREFIX) ? estimateRowBytes(key.slice(MACHINE_PREFIX.length), value) : 0;
