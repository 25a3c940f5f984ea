import { statSync } from 'node:fs';
import { join } from 'node:path';
import { StorageError } from '../contracts/interfaces.ts';

const CHECK_INTERVAL_MS = 100;

/** Notices that the data folder is deleted. Writes to a deleted file still succeed, but no later start finds them. */
export class FolderWatch {
  private readonly files: readonly { readonly path: string; readonly inode: number | undefined }[];
  private checkedAtMs = Number.NEGATIVE_INFINITY;

  constructor(folder: string) {
    const paths = ['journal-0', 'journal-1', 'db/LOCK'].map((name) => join(folder, name));
    this.files = paths.map((path) => ({ path, inode: findInode(path) }));
  }

  findLoss(): StorageError | null {
    if (performance.now() - this.checkedAtMs < CHECK_INTERVAL_MS) return null;
    this.checkedAtMs = performance.now();
    const lost = this.files.find(({ path, inode }) => findInode(path) !== inode);
    return lost
      ? new StorageError(`${lost.path} was deleted, moved or replaced while the node was running`)
      : null;
  }
}

function findInode(path: string): number | undefined {
  try {
    return statSync(path).ino;
  } catch {
    return undefined;
  }
}
