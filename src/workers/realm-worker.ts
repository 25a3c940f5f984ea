/**
 * The entry point of the thread that fresh-realm.ts starts. Loads the user's module again, replays the
 * recorded calls, and posts the index of the first call whose response differs, or undefined if none does.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { type CallRecording, findFirstMismatchIndex, type System } from '../../model-check/internal.ts';
import { type Selection, selectSystem } from '../select-system.ts';

const { module, selection, recording } = workerData as {
  /** The URL of the module that exports the system. */
  readonly module: string;
  readonly selection: Selection;
  readonly recording: CallRecording;
};

const { system } = selectSystem(await import(module), selection);
parentPort?.postMessage(findFirstMismatchIndex(system as System, recording));
