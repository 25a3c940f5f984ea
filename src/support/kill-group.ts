/**
 * Sends a signal to a process and to the rest of its process group, which by default includes the processes
 * that it started. The process must be the leader of its own process group. Windows has no such groups, so
 * only the process itself is killed there.
 */
export function killProcessGroup(pid: number, signal: NodeJS.Signals = 'SIGKILL'): void {
  try {
    // A negative id addresses the whole group.
    process.kill(process.platform === 'win32' ? pid : -pid, signal);
  } catch {
    // Every error is ignored. The usual cause is that the process has already exited.
  }
}
