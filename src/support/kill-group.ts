import { spawnSync } from 'node:child_process';

/** A process group outlives its leader, and reserves the leader's id. Windows may reuse an id as soon as its process ends. */
export const HAS_PROCESS_GROUPS = process.platform !== 'win32';

/**
 * Sends a signal to a process and to the rest of its process group, which by default includes the processes
 * that it started. The process must be the leader of its own process group. On a system without such groups, this
 * function kills the process and its descendants, and the process must not have ended.
 */
export function killProcessGroup(pid: number, signal: NodeJS.Signals = 'SIGKILL'): void {
  try {
    // A negative id addresses the whole group.
    if (HAS_PROCESS_GROUPS) process.kill(-pid, signal);
    else spawnSync('taskkill', ['/PID', String(pid), '/T', '/F'], { stdio: 'ignore', windowsHide: true });
  } catch {
    // Every error is ignored. The usual cause is that the process has already exited.
  }
}
