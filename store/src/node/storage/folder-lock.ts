/**
 * Keeps a second node out of a data folder. LevelDB's own lock is not enough: POSIX releases it when any code of the
 * process closes the lock file, as a copy of the folder does, or a second attempt to open the folder from another
 * thread. This lock belongs to one descriptor instead, and ends with the process. Windows needs no second lock.
 */
import { once } from 'node:events';
import { closeSync, constants, fstatSync, openSync, realpathSync } from 'node:fs';
import { createServer } from 'node:net';
import { StorageUnavailable } from '../contracts/interfaces.ts';

/** The flag of macOS and the BSDs that takes a `flock` while it opens a file. Node.js does not name it. */
const O_EXLOCK = 0x20;
/** The longest name of an abstract socket. Some versions of Node.js pad a shorter name, and others do not. */
const SOCKET_NAME_BYTES = 108;

/** The real paths of the folders that this thread has locked. */
const lockedFolders = new Set<string>();

/**
 * Locks a folder, and returns the function that releases the lock.
 *
 * @throws StorageUnavailable if the folder is locked
 */
export async function lockFolder(folder: string): Promise<() => void> {
  const realPath = realpathSync.native(folder);
  if (lockedFolders.has(realPath))
    throw new StorageUnavailable(
      `${folder}: this process already has it open; wait until the other node has stopped, or give each node its own data folder`,
    );
  lockedFolders.add(realPath);
  const release = await takeSystemLock(realPath).catch(({ code }: NodeJS.ErrnoException) => {
    // A sandbox may forbid Unix sockets, and a file system may lack `flock`. LevelDB's own lock then has to do.
    if (code !== 'EADDRINUSE' && code !== 'EAGAIN') return undefined;
    lockedFolders.delete(realPath);
    throw new StorageUnavailable(
      `${folder}: another process has it open, or another thread of this process; each node needs its own data folder`,
    );
  });
  return () => {
    release?.();
    lockedFolders.delete(realPath);
  };
}

async function takeSystemLock(folder: string): Promise<() => void> {
  if (process.platform === 'darwin' || process.platform.endsWith('bsd')) {
    const descriptor = openSync(folder, constants.O_RDONLY | constants.O_NONBLOCK | O_EXLOCK);
    return () => closeSync(descriptor);
  }
  if (process.platform !== 'linux') return () => {};

  // Node.js has no `flock`, but only one socket can have a given abstract name. The open descriptor keeps the inode
  // of a deleted folder from going to a new folder.
  const descriptor = openSync(folder, 'r');
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  const path = `\0synod-folder-${dev}-${ino}`.padEnd(SOCKET_NAME_BYTES, '.');
  const server = createServer((socket) => socket.destroy()).unref();
  const release = () => {
    server.close();
    closeSync(descriptor);
  };
  try {
    // Without `exclusive`, the workers of `node:cluster` would share the socket.
    await once(server.listen({ path, exclusive: true }), 'listening');
  } catch (error) {
    release();
    throw error;
  }
  server.on('error', () => {});
  return release;
}
