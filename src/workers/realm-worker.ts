/**
 * The entry point of the process that fresh-realm.ts starts. Loads the user's module again, replays the recorded
 * calls, and sends the result.
 */
import { findFirstMismatchIndex } from '../../model-check/internal.ts';
import { describeThrownValue } from '../input-error.ts';
import { importSelected } from '../select-system.ts';
import type { RealmRequest, RealmResult } from './fresh-realm.ts';

async function replay({ module, selection, recording }: RealmRequest): Promise<RealmResult> {
  try {
    const { system } = await importSelected(module, selection);
    return { mismatch: findFirstMismatchIndex(system, recording) };
  } catch (error) {
    return { failure: describeThrownValue(error) };
  }
}

process.once('message', async (request: RealmRequest) => process.send?.({ realm: await replay(request) }));
// The module may have started timers, which would keep this process alive after the check has ended.
process.once('disconnect', () => process.exit());
