/** Public test data and samples of released formats. They are kept in `shared/` next to the checkout, and never committed. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `.ci/run` tests a copy of the checkout, so it passes the folder's location in SYNOD_SHARED. */
const folder = process.env['SYNOD_SHARED'] ?? fileURLToPath(new URL('../../shared/', import.meta.url));

/** Whether the folder exists. If it does, a missing file is a failure, not a reason to skip. */
export const hasShared: boolean = existsSync(folder);

export function sharedPath(...segments: string[]): string {
  return join(folder, ...segments);
}
