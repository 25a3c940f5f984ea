/** `synod check --engine spark`. */
import {
  type ClusterOptions,
  ClusterPosition,
  checkOnCluster,
  LostStates,
} from '../../model-check/distributed/index.ts';
import type { Report } from '../../model-check/index.ts';
import { InputError, parseInput } from '../input-error.ts';
import { SparkCluster, Storage } from '../spark/cluster.ts';
import type { AnySystem } from '../systems/registry.ts';
import type { SavedOnSpark } from './checkpoint.ts';
import { checkpointWriter } from './long-run.ts';
import type { CheckRequest } from './request.ts';

const SparkPosition = ClusterPosition.extend({ storage: Storage });

export interface SparkEvents {
  /** Called once, with the folder of the states that checkpoints refer to. */
  readonly onKept: (folder: string) => void;
  /** Called with the path of Spark's log when a query has no executor to run on. */
  readonly onWaiting: (log: string) => void;
}

export async function checkOnSpark(
  system: AnySystem,
  request: CheckRequest,
  saved: SavedOnSpark | undefined,
  options: ClusterOptions,
  { onKept, onWaiting }: SparkEvents,
): Promise<Report> {
  const resume = saved && { ...saved, position: parseInput(SparkPosition, saved.position, request.place) };
  const write = checkpointWriter(request);
  const cluster = new SparkCluster(write !== undefined, resume?.position.storage, onWaiting);
  let isFirst = true;
  const save: ClusterOptions['save'] = (checkpoint) => {
    const storage = cluster.storage as Storage;
    if (isFirst) onKept(storage.folder);
    isFirst = false;
    write?.({ ...checkpoint, engine: 'spark', position: { ...checkpoint.position, storage } });
  };
  try {
    const report = await checkOnCluster(system, cluster, {
      ...options,
      ...(write && { save }),
      ...(resume && { resume }),
    });
    return { ...report, engine: 'spark' };
  } catch (error) {
    if (!(error instanceof LostStates)) throw error;
    throw new InputError(
      `${cluster.storage?.folder}: ${error.message}, in a folder that all machines share (spark.sql.warehouse.dir)`,
    );
  } finally {
    await cluster.close();
  }
}
