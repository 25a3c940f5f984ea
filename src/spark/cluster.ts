import { z } from 'zod';
import type { Cluster, Key, Mask, Row, State, StoredLevel } from '../../model-check/distributed/index.ts';
import { SparkJob } from './job.ts';

/** Where Spark keeps the states of a run. */
export const Storage = z.strictObject({ folder: z.string(), buckets: z.int().min(1) });
export type Storage = z.infer<typeof Storage>;

/** Spark starts with the first query, so a system that is refused does not wait for it. */
export class SparkCluster implements Cluster {
  storage: Storage | undefined;
  private readonly isKept: boolean;
  private readonly onWaiting: (log: string) => void;
  private job: SparkJob | undefined;

  /**
   * @param isKept whether the states outlast the run, for a checkpoint
   * @param storage of the run that is resumed
   * @param onWaiting called with the path of Spark's log when a query has no executor to run on
   */
  constructor(isKept: boolean, storage: Storage | undefined, onWaiting: (log: string) => void) {
    this.onWaiting = onWaiting;
    this.isKept = isKept;
    this.storage = storage;
  }

  async open(fields: number, levels: readonly string[]): Promise<number> {
    type Opened = { storage: Storage; states: number };
    const { storage, states } = await this.request<Opened>('open', fields, levels, this.storage ?? null);
    this.storage = storage;
    return states;
  }

  async begin(states: readonly State[]): Promise<StoredLevel> {
    const level = await this.request<StoredLevel>('begin', states);
    // Not earlier: no checkpoint would refer to the folder.
    if (this.isKept) await this.request('keep');
    return level;
  }

  async keys(level: string, masks: readonly Mask[]): Promise<[Key, number][]> {
    return (await this.request<[Key, number][] | null>('keys', level, masks)) ?? [];
  }

  expand(level: string, masks: readonly Mask[], rows: readonly Row[]): Promise<StoredLevel> {
    return this.request('expand', level, masks, rows);
  }

  find(level: string, masks: readonly Mask[], keys: readonly Key[]): Promise<State | null> {
    return this.request('find', level, masks, keys);
  }

  async close(): Promise<void> {
    await this.job?.close();
  }

  private request<T>(method: string, ...args: readonly unknown[]): Promise<T> {
    this.job ??= new SparkJob(this.onWaiting);
    return this.job.request(method, ...args);
  }
}
