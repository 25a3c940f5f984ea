/** The HTTP endpoint of backups and restores. GET downloads a backup, and POST takes one step of a restore. */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { streamBackup } from '../node/backup.ts';
import { type RestoreProgress, RestoreStep, takeRestoreStep } from '../node/restore.ts';
import { describeFailure } from '../resp/errors.ts';
import { REQUEST_LIMITS } from '../resp/reader.ts';
import { MAX_KEY_BYTES } from '../resp/words.ts';
import type { PermitVerifier } from './permit.ts';
import type { NodeParts } from './status.ts';

export const STORE_PATH = '/store';

/** The body with which `synod backup` of 0.12.0 asks for a linearizable read. */
const READ_BODY = '[]';

/** The limits are those of a Redis request. */
const StepWithinLimits = RestoreStep.refine(
  (step) =>
    !('entries' in step) ||
    step.entries.every(
      ([key, value]) => key.length <= MAX_KEY_BYTES && value.length <= REQUEST_LIMITS.maxWordBytes,
    ),
  { error: `expected keys of at most ${MAX_KEY_BYTES} bytes, and values of ${REQUEST_LIMITS.maxWordBytes}` },
);

/** The body of the response to a POST. `error` is the reason why repeating the step cannot help. */
export type RestoreResponse = RestoreProgress | { readonly error: string };

/**
 * Handles a request for a backup or a restore. Responds with 401 if the request has no valid permit, with 409 if a backup
 * would hold a part of a restore, and with 503 if a step was refused for now or its outcome is unknown.
 */
export async function handleBackupOrRestore(
  { runtime, config }: NodeParts,
  permits: PermitVerifier,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = await permits.readAuthorizedBody(request, response, REQUEST_LIMITS.maxRequestBytes);
  if (body === undefined) return;
  response.setHeader('content-type', 'application/json');
  if (request.method !== 'POST') {
    if (runtime.isRestoring) response.writeHead(409).end();
    else await pipeline(Readable.from(streamBackup(config.cluster, runtime.states().replica)), response);
    return;
  }

  const step = StepWithinLimits.parse(
    body === READ_BODY ? { step: 'compare', entries: [] } : JSON.parse(body),
  );
  const result = await takeRestoreStep(runtime, step);
  if ('keys' in result) response.end(JSON.stringify(result));
  else if (
    'refused' in result &&
    (result.refused.kind === 'store-full' || result.refused.kind === 'too-large')
  )
    response.end(JSON.stringify({ error: describeFailure(result) }));
  else response.writeHead(503).end();
}
