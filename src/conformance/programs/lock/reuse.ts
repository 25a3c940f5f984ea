/** Reuses the verdicts in a lock file while the responses of the programs are unchanged. */
import type { Report } from '../../../../model-check/internal.ts';
import { searchPart } from '../plan/run.ts';
import type { CheckResult } from '../plan/stage.ts';
import {
  createLock,
  describeChangedResponses,
  type Lock,
  type LockablePart,
  restoreResult,
  staleReason,
} from './lock.ts';

export interface LockStore {
  /** The version and the code digest of this Synod. */
  readonly checker: string;
  /** The lock of each part, if there is a file. */
  readonly locks: readonly Lock[];
  /** Why the file cannot be used, if it is damaged. */
  readonly damage?: string;
  /** Replaces the file. Without locks, it only tells the user that there is nothing to write. */
  write(locks: readonly Lock[] | undefined): void;
}

export class LockedParts {
  private readonly store: LockStore;
  /** An entry is undefined unless its part has finished with the verdict `holds`. */
  private readonly locks: (Lock | undefined)[] = [];

  constructor(store: LockStore) {
    this.store = store;
  }

  /** Returns the stored result of the next part if the programs confirm it, and otherwise searches that part. */
  async search(part: LockablePart): Promise<CheckResult> {
    const { checker, locks, damage } = this.store;
    const stored = locks[this.locks.length];
    const reason = damage ?? (stored && staleReason(stored, checker, part.checkInputs));
    const usable = reason === undefined ? stored : undefined;
    const confirmation = usable && (await part.confirm(usable));
    if (confirmation) {
      this.locks.push(usable);
      return restoreResult(usable, confirmation);
    }

    const result = await searchPart(part);
    this.locks.push(createLock(checker, part.checkInputs, result));
    if (!stored && !damage) return result;
    const changed = usable ? describeChangedResponses(usable, result.roles, part.formatter) : [];
    return {
      ...result,
      report: { ...result.report, lock: { unchanged: false, ...(reason && { reason }), changed } },
    };
  }

  /** Writes the file if a lock is new, and if the whole check has finished without a violation. */
  save({ stopped, failedByWarnings }: Report): void {
    const { locks, store } = this;
    if (locks.every((lock, index) => lock !== undefined && lock === store.locks[index])) return;
    // A limit may end a check between two parts that hold.
    const isFinished = stopped === null || failedByWarnings;
    store.write(isFinished && locks.every((lock) => lock !== undefined) ? locks : undefined);
  }
}
