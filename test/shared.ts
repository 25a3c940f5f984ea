/** Other people's test data is never committed. Tests read it from the folder that SYNOD_SHARED names. */
import { join } from 'node:path';

const folder = process.env['SYNOD_SHARED'] ?? '';

/** Once the folder is named, a missing file is a failure, not a reason to skip. */
export const hasShared: boolean = folder !== '';

export function sharedPath(...segments: string[]): string {
  return join(folder, ...segments);
}
