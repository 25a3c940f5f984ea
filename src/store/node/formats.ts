/** What the store adds to the messages and the rows of a node. */
import { z } from 'zod';
import type { RowChange } from '../../node/contracts/interfaces.ts';
import { createMessageDecoder, type MessageDecoder } from '../../node/net/messages.ts';
import type { BatchFormat } from '../../node/runtime/request.ts';
import { MACHINE_PREFIX } from '../../node/storage/rows.ts';
import { isQuery, type StoreCommand } from '../machine/commands.ts';
import { decodeReplies, encodeCommands } from '../machine/encoding.ts';
import type { StoreReply } from '../machine/reply.ts';
import { estimateCommandBytes } from '../machine/sizes.ts';
import { estimateRowBytes, isStoreState, PROTOCOL_ROW } from '../machine/state.ts';
import { LeaseQuery, LeaseReport } from './lease-messages.ts';

export const storeBatches: BatchFormat<StoreCommand, StoreReply> = {
  isQuery,
  estimateCommandBytes,
  encodeCommands,
  decodeReplies,
};

export const decodeMessages: MessageDecoder = createMessageDecoder(
  [LeaseQuery, LeaseReport],
  // Zod would take a second to validate a few megabytes of arbitrary JSON, and would block the node for that time.
  z.custom(isStoreState, { error: 'expected a state of the store' }),
);

const PROTOCOL_KEY = `${MACHINE_PREFIX}${PROTOCOL_ROW}`;

/** Estimates how much a stored row adds to the size of the store. */
export const estimateStoreBytes = (key: string, value: string): number =>
  key.startsWith(MACHINE_PREFIX) ? estimateRowBytes(key.slice(MACHINE_PREFIX.length), value) : 0;

/**
 * Returns whether a change writes the row that records the cluster's protocol version. Rows that only later
 * versions understand are never written before this row.
 */
export const recordsProtocol = ([key]: RowChange): boolean => key === PROTOCOL_KEY;
