/** Saves the state of a user's machine as a JSON file, which can be the initial state of a new cluster. */
import { setTimeout as sleep, setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { InputError } from '../../../../src/support/input-error.ts';
import { StorageError } from '../contracts/interfaces.ts';
import { StepInterrupted } from '../runtime/user-machine.ts';
import { readIdentity } from '../storage/identity.ts';
import { openStorage } from '../storage/open.ts';
import { isMarkedOutvoted } from '../storage/outvoted-marker.ts';
import { parseDurableState } from '../storage/rows.ts';
import { writeBackupFile } from './backup-file.ts';
import { explainOtherInitialState, serializeInitialState } from './initial-state.ts';
import { MachineHost } from './machine-host.ts';
import { describeMachine, type Machine } from './options.ts';
import { sendRequest } from './requests.ts';
import type { MachineRuntime } from './runtime.ts';
import type { SavedState } from './saved-state.ts';
import { findJsonProblems } from './state-guards.ts';
import { Warnings } from './warnings.ts';

const TURN_MS = 10;
/** Peers that are down never send the digests for which a backup waits. */
const MAX_COMPARISON_TURNS = 200;

/** The options of `backup`. */
export interface BackupOptions {
  /** Overwrites an earlier backup, instead of keeping it under the next free number. */
  readonly replace?: boolean;
  /** Saves the state of a node that differs from a majority. */
  readonly allowOutvoted?: boolean;
  /** Saves a state that JSON changes, such as one with an object in two places. */
  readonly allowChangedState?: boolean;
}

/** What `backup` has written, and where it has kept the earlier file. */
export interface BackupResult {
  /** The last slot that the file includes. */
  readonly slot: number;
  /** The path at which the earlier backup was kept, if it had another state. */
  readonly keptAs?: string;
}

interface BackupRequest extends BackupOptions {
  readonly file: string;
  /** The node's data folder. */
  readonly folder: string;
}

/**
 * Saves the state of a running node.
 *
 * @throws StorageError if the node is outvoted, unless that is allowed
 */
export async function backUpRunningNode(
  runtime: MachineRuntime,
  host: MachineHost<unknown>,
  request: BackupRequest,
): Promise<BackupResult> {
  // The backup of an outvoted node promises no commands, and so needs no majority.
  if (!runtime.isOutvoted) await sendRequest(runtime, { kind: 'query', text: null });
  const { replica } = runtime.states();
  const saved = replica.machine as unknown as SavedState;
  const slot = replica.applied;
  // The last command may have made this node differ, and the peers' digests of its slot are still to come.
  for (let turn = 0; turn < MAX_COMPARISON_TURNS && runtime.awaitsDigests(slot); turn++) await sleep(TURN_MS);
  if (!runtime.isOutvoted)
    return await writeBackup(host, saved, slot, request, (chars) => runtime.announceWork(chars));
  if (request.allowOutvoted !== true) throw createOutvotedError(runtime.id);

  // The commands of a machine that is not deterministic would give another state, so the file gets the state in memory.
  while (runtime.isApplying) await yieldToEventLoop();
  const latest = runtime.states().replica;
  host.beginStep(() => false, /* isRepeated */ false);
  const { state } = host.load(latest.machine as unknown as SavedState);
  return await writeState(state, latest.applied, request);
}

const createOutvotedError = (id: string) =>
  new StorageError(
    `backup: the state of ${id} differs from that of a majority: back up another node, or pass { allowOutvoted: true } to save this state anyway`,
  );

/** @throws StorageError if the folder is in use, is damaged, or belongs to another machine or an outvoted node */
export async function backUpStoppedNode(
  machine: Machine<unknown>,
  allowChangedReplies: boolean,
  request: BackupRequest,
): Promise<BackupResult> {
  const { folder } = request;
  const identity = readIdentity(folder);
  if (!identity) throw new StorageError(`${folder} has no data of a node`);
  const initialJson = serializeInitialState(folder, machine.initial);
  const name = describeMachine(machine, initialJson);
  if (!identity.cluster.startsWith(name))
    throw new StorageError(
      explainOtherInitialState(folder, identity.cluster, name) ??
        `${folder}: data of cluster ${identity.cluster}; expected ${name}`,
    );
  if (isMarkedOutvoted(folder) && request.allowOutvoted !== true) throw createOutvotedError(identity.node);
  const storage = await openStorage({
    folder,
    cluster: identity.cluster,
    node: identity.node,
    firstStart: false,
  });
  const rows = await storage.load().finally(() => storage.close());
  const host = new MachineHost(machine, new Warnings(), initialJson, allowChangedReplies);
  const replica = parseDurableState(host as never, rows)?.replica;
  const saved = (replica?.machine as unknown as SavedState | undefined) ?? host.initial;
  return await writeBackup(host, saved, replica?.applied ?? 0, request);
}

/**
 * Computes the state anew from what the replica has saved, so a running node can go on changing its own state.
 *
 * @param announceWork is called before work on so many characters blocks the process
 */
async function writeBackup(
  original: MachineHost<unknown>,
  saved: SavedState,
  slot: number,
  request: BackupRequest,
  announceWork?: (chars: number) => void,
): Promise<BackupResult> {
  const host = original.fork();
  const chars = saved.base.reduce((sum, { length }) => sum + length, 0) || host.initialJson.length;

  announceWork?.(chars);
  const state = await loadInTurns(host, saved);
  if (host.warnings.has('not-deterministic') && !original.allowChangedReplies)
    throw new InputError(
      'backup: a stored command now gets another reply, so the file would not have the acknowledged state: use the machine that has applied the command, on the same version of Node, or allowChangedReplies: true if the command still has the same effect',
    );
  announceWork?.(chars);
  return await writeState(state, slot, request);
}

async function writeState(
  state: unknown,
  slot: number,
  { file, folder, replace, allowChangedState }: BackupRequest,
): Promise<BackupResult> {
  const { notJson, changed } = findJsonProblems(state, 'state');
  if (notJson) throw new InputError(`backup: ${notJson}`);
  if (changed && allowChangedState !== true)
    throw new InputError(
      `backup: a restored node would get another state, because JSON changes this one (${changed}): convert the state with a command, or pass { allowChangedState: true } to save it anyway`,
    );
  const keptAs = await writeBackupFile({ file, replace: replace === true }, folder, JSON.stringify(state));
  return { slot, ...(keptAs && { keptAs }) };
}

async function loadInTurns(host: MachineHost<unknown>, saved: SavedState): Promise<unknown> {
  for (; ; await yieldToEventLoop()) {
    const turnEndsAt = performance.now() + TURN_MS;
    host.beginStep(() => performance.now() > turnEndsAt, /* isRepeated */ true);
    try {
      return host.load(saved).state;
    } catch (error) {
      if (!(error instanceof StepInterrupted)) throw error;
    }
  }
}
