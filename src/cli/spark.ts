/**
 * Implements `synod check --engine spark`: connects the distributed search to Spark and to checkpoint files.
 */
import {
  type ClusterOptions,
  ClusterPosition,
  checkOnCluster,
  LostStates,
} from '../../model-check/distributed/index.ts';
import type { Report } from '../../model-check/index.ts';
import { SparkCluster, SparkStorage } from '../spark/cluster.ts';
import { InputError, parseInput } from '../support/input-error.ts';
import { requirePosix } from '../support/posix.ts';
import type { AnySystem } from '../systems/registry.ts';
import type { SavedSparkSearch } from './checkpoint.ts';
import { createCheckpointWriter } from './long-run.ts';
import type { CheckRequest } from './request.ts';

/**
 * How far a search on Spark has come, as a checkpoint file records it. The states stay in Spark's storage,
 * and `storage` says where.
 */
const SparkPosition = ClusterPosition.extend({ storage: SparkStorage });

export interface SparkEvents {
  /** Called at the first checkpoint, with the folder that holds the states to which checkpoints refer. */
  readonly onFirstCheckpoint: (folder: string) => void;
  /**
   * Called with the path of Spark's diagnostic log when a Spark query has no executor (a worker process of
   * Spark) to run on.
   */
  readonly onWaitingForExecutor: (log: string) => void;
}

/**
 * Runs a check on Spark, resuming from `saved` if it is given. Always shuts down the Spark job afterwards.
 */
export async function checkOnSpark(
  system: AnySystem,
  request: CheckRequest,
  saved: SavedSparkSearch | undefined,
  options: ClusterOptions,
  { onFirstCheckpoint, onWaitingForExecutor }: SparkEvents,
): Promise<Report> {
  requirePosix('--engine spark');
  const resume = saved && { ...saved, position: parseInput(SparkPosition, saved.position, request.place) };
  const saveToFile = createCheckpointWriter(request);
  const cluster = new SparkCluster(
    /* keepsStates */ saveToFile !== undefined,
    resume?.position.storage,
    onWaitingForExecutor,
  );

  let isFirstCheckpoint = true;
  const save: ClusterOptions['save'] = (checkpoint) => {
    // The cluster knows its storage once the search has started.
    const storage = cluster.storage as SparkStorage;
    if (isFirstCheckpoint) onFirstCheckpoint(storage.folder);
    isFirstCheckpoint = false;
    saveToFile?.({ ...checkpoint, engine: 'spark', position: { ...checkpoint.position, storage } });
  };

  try {
    const report = await checkOnCluster(system, cluster, {
      ...options,
      ...(saveToFile && { save }),
      ...(resume && { resume }),
    });
    return { ...report, engine: 'spark' };
  } catch (error) {
    // LostStates means that Spark read back a different number of states than it had stored.
    if (!(error instanceof LostStates)) throw error;
    throw new InputError(
      `${cluster.storage?.folder}: ${error.message}, in a folder that all machines share (spark.sql.warehouse.dir)`,
    );
  } finally {
    await cluster.close();
  }
}
